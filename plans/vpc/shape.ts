/**
 * Which networks and worker resources exist at each stage of plan `vpc`, as a pure function. A step between two stages
 * changes only what differs between their shapes.
 */
import { FLEETS, type Fleet, type VpcSide } from "../../analysis/vpc/groups.ts";
import type { StageOrder } from "./order.ts";

export interface Shape {
  /** The VPCs, with their subnets and routes. If both exist, they are peered. */
  readonly networks: readonly VpcSide[];
  /** Fleets whose security group, load balancer and target group exist. */
  readonly shared: readonly Fleet[];
  /** The old control plane and the new workers allow each other's traffic, until the control plane has moved too. */
  readonly controlPlaneAllowed: boolean;
  readonly pools: readonly Fleet[];
  /** Fleets whose groups launch nodes with the migration taint. */
  readonly tainted: readonly Fleet[];
  /** Fleets whose groups do not scale automatically and may shrink to zero. */
  readonly quiet: readonly Fleet[];
  /** Fleets whose groups cannot shrink below their initial size, because a cluster autoscaler would terminate empty workers. */
  readonly awaitingPods: readonly Fleet[];
  /** The `externalTrafficPolicy` of the ingress Service. */
  readonly trafficPolicy: "Cluster" | "Local";
  /** The fleet whose load balancer the ingress names point to. */
  readonly serving: Fleet;
  /** The target groups that each fleet registers with. With policy Local, every node with an ingress pod must be a target. */
  readonly targetOf: Readonly<Record<Fleet, readonly Fleet[]>>;
  /** The fleet that owns the instance profile, role and policies. They belong to no VPC, so they exist only once. */
  readonly iamOwner: Fleet;
  /** The previous owner, if it changes in this stage. The new owner declares aliases to it. */
  readonly iamFrom: Fleet | null;
  /** The resources that the engine refuses to delete or replace. */
  readonly protects: {
    readonly networks: readonly VpcSide[];
    readonly balancers: readonly Fleet[];
    readonly pools: readonly Fleet[];
  };
}

/** The stages at which a fleet changes. Null means never. */
interface Lifecycle {
  readonly shared: string;
  readonly pools: string;
  /** A new resource is protected in a later stage than the one that creates it, so that its creation can be undone. */
  readonly balancerProtected: string;
  readonly poolsProtected: string;
  readonly tainted: string | null;
  readonly quiet: string | null;
  /** The fleet has pods by now, so its groups may shrink to the configured minimum. */
  readonly filled: string;
  /** Protection ends one stage before deletion, so that no stage both unprotects and deletes. */
  readonly unprotected: string | null;
  readonly gone: string | null;
}

const LIFECYCLES: Readonly<Record<Fleet, Lifecycle>> = {
  old: {
    shared: "baseline",
    pools: "baseline",
    balancerProtected: "baseline",
    poolsProtected: "baseline",
    tainted: "taint",
    quiet: "drain",
    filled: "baseline",
    unprotected: "handover",
    gone: "retire",
  },
  migration: {
    shared: "shared",
    pools: "workers",
    balancerProtected: "dns",
    poolsProtected: "taint",
    tainted: "final-taint",
    // While the workers empty over time, a cluster autoscaler may terminate the empty ones, but nothing may terminate the
    // rest.
    quiet: "final-taint",
    // This waits until after 'handover', whose preview should show only the handover.
    filled: "retire",
    unprotected: "final-handover",
    gone: "final-retire",
  },
  final: {
    shared: "final-shared",
    pools: "final-workers",
    balancerProtected: "final-dns",
    poolsProtected: "final-taint",
    tainted: null,
    quiet: null,
    filled: "final-retire",
    unprotected: null,
    gone: null,
  },
};

/** @param oldNetwork  what the clean-up does with the old VPC */
export function shapeAt(stage: string, order: StageOrder, oldNetwork: "delete" | "keep" = "delete"): Shape {
  const from = (first: string | null): boolean => first !== null && order.reached(stage, first);
  const fleets = (is: (lifecycle: Lifecycle) => boolean): Fleet[] =>
    FLEETS.filter((fleet) => is(LIFECYCLES[fleet]));
  const sides = (hasOld: boolean, hasNew: boolean): VpcSide[] => [
    ...(hasOld ? (["old"] as const) : []),
    ...(hasNew ? (["new"] as const) : []),
  ];
  const deletingFrom = (at: string): boolean => oldNetwork === "delete" && from(at);
  return {
    networks: sides(!deletingFrom("final-network"), from("network")),
    shared: fleets(({ shared, gone }) => from(shared) && !from(gone)),
    controlPlaneAllowed: from("shared") && !from("control-plane-retire"),
    pools: fleets(({ pools, gone }) => from(pools) && !from(gone)),
    tainted: fleets(({ tainted, gone }) => from(tainted) && !from(gone)),
    quiet: fleets(({ quiet, gone }) => from(quiet) && !from(gone)),
    awaitingPods: fleets(({ pools, filled }) => from(pools) && !from(filled)),
    trafficPolicy: from("traffic-open") && !from("traffic-local") ? "Cluster" : "Local",
    serving: from("final-dns") ? "final" : from("dns") ? "migration" : "old",
    targetOf: {
      old: ["old"],
      migration: from("final-shared") ? ["migration", "final"] : ["migration"],
      final: from("final-retire") ? ["final"] : ["migration", "final"],
    },
    iamOwner: from("final-handover") ? "final" : from("handover") ? "migration" : "old",
    iamFrom: stage === "handover" ? "old" : stage === "final-handover" ? "migration" : null,
    protects: {
      networks: sides(!deletingFrom("final-retire"), from("shared")),
      balancers: fleets(
        ({ balancerProtected, unprotected }) => from(balancerProtected) && !from(unprotected),
      ),
      pools: fleets(({ poolsProtected, unprotected }) => from(poolsProtected) && !from(unprotected)),
    },
  };
}

/** This stage declares every worker resource that `vpc.adopt` can name. */
export const adoptsWorkers = (stage: string): boolean => stage === "baseline";
