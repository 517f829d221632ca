/** The facts that conditions and checks judge. An optional field is undefined if it was not read. */
import type {
  AwsFacts,
  DnsAnswer,
  InterfaceFacts,
  NamedFacts,
  PrivateZoneFacts,
  VpcDependentFacts,
} from "./aws.ts";
import type { BalancerSettings } from "./balancers.ts";
import type { EngineStep } from "./engine/step.ts";
import type {
  EtcdMemberFacts,
  EtcdVolumeFacts,
  KubeadmFacts,
  Member,
  OtherEtcdFacts,
  SnapshotFacts,
} from "./etcd/facts.ts";
import type { Inventory } from "./inventory.ts";
import type { LoadFacts, MachineConfigFacts, TalosFacts, TokenFacts } from "./server/facts.ts";
import type { SourceFacts } from "./vpc/copy/source.ts";
import type { RangeSettings } from "./vpc/settings.ts";

export interface Artefact {
  readonly text: string;
  /** The parsed value or the parse error, if the file is YAML. */
  readonly yaml?:
    { readonly ok: true; readonly value: unknown } | { readonly ok: false; readonly why: string };
}

export interface World {
  readonly inventory: Inventory;
  /** Artefacts by name; null if the file does not exist. */
  readonly artefacts?: Readonly<Record<string, Artefact | null>>;
  /** One entry for each endpoint that answered. */
  readonly etcd?: readonly EtcdMemberFacts[];
  /** Also undefined if the ConfigMap is missing or may not be read, so a condition that needs it is judged without it. */
  readonly kubeadm?: KubeadmFacts | undefined;
  readonly aws?: AwsFacts;
  /**
   * The network interfaces in the VPCs of `aws`. They are separate because there can be thousands and few conditions use
   * them.
   */
  readonly interfaces?: readonly InterfaceFacts[];
  /** The gateways, endpoints and ACLs in the VPCs of `aws`. */
  readonly tenants?: readonly VpcDependentFacts[];
  /** The EC2 resources whose `Name` tag contains the requested text. */
  readonly named?: readonly NamedFacts[];
  /** The Auto Scaling groups that copy mode copies, and their copies. */
  readonly sources?: SourceFacts;
  /** The listeners and attributes of the load balancers in the VPCs of `aws`. */
  readonly balancers?: readonly BalancerSettings[];
  /** The private hosted zones of the VPCs of `aws`. */
  readonly privateZones?: readonly PrivateZoneFacts[];
  readonly dns?: readonly DnsAnswer[];
  /** Raw Kubernetes objects, including custom resources. */
  readonly objects?: readonly unknown[];
  /** `objects` has only some kinds, so the absence of an object proves nothing. */
  readonly objectsIncomplete?: boolean;
  /** etcd's member list, with the health that each endpoint reports. */
  readonly members?: readonly Member[];
  /** Further etcd clusters by name, such as kOps' `events`. */
  readonly otherEtcd?: Readonly<Record<string, OtherEtcdFacts>>;
  readonly etcdVolumes?: readonly EtcdVolumeFacts[];
  readonly apiServers?: readonly ApiServerFacts[];
  /** The version of the kubectl that wrote the files. */
  readonly kubectl?: string;
  /** Null if there is no snapshot. */
  readonly snapshot?: SnapshotFacts | null;
  /** The time in ISO 8601. Analyses have no clock. */
  readonly now?: string;
  /** The CIDRs in the stack's config. */
  readonly ranges?: RangeSettings;
  /** The URL that was used to reach the API server. */
  readonly server?: string;
  readonly talos?: TalosFacts;
  /** The config for the new machine. */
  readonly candidate?: MachineConfigFacts;
  readonly load?: LoadFacts;
  /** Whether each `address:port` accepts connections. */
  readonly listening?: Readonly<Record<string, boolean>>;
  /** The service-account tokens of all running pods. */
  readonly tokens?: readonly TokenFacts[];
  readonly callers?: readonly ApiCaller[];
  /** The resources that a preview plans. */
  readonly resources?: readonly PlannedResource[];
  /** The preview's steps, with each resource's old and new state. */
  readonly steps?: readonly EngineStep[];
}

/** A pod that is given the API's address instead of using the Service `kubernetes`. */
export interface ApiCaller {
  /** `namespace/name` */
  readonly pod: string;
  readonly source: "kubeconfig-in-cluster" | "KUBERNETES_SERVICE_HOST";
  /** Null if the source names no server. */
  readonly host: string | null;
  /** The source has changed since the pod read it. */
  readonly stale: boolean;
}

export interface ApiServerFacts {
  /** The name of its node, or its address. */
  readonly name: string;
  /** Names and addresses in the certificate that it serves. */
  readonly certificateNames?: readonly string[];
  /** `--service-account-issuer`, with the signing issuer first. */
  readonly issuers?: readonly string[];
}

/** One step of `pulumi preview --json`. */
export interface PlannedResource {
  readonly urn: string;
  /** `aws:lb/targetGroup:TargetGroup`. */
  readonly type: string;
  /** Its name in Pulumi, not in AWS. */
  readonly name: string;
  /** As the engine calls it: `create`, `update`, `replace`, `delete`, `same`, … */
  readonly op: string;
  /** New inputs; for a `delete` the old ones. */
  readonly inputs: Readonly<Record<string, unknown>>;
  /** Its inputs in the state. Absent if the resource is new or the state is unknown. */
  readonly oldInputs?: Readonly<Record<string, unknown>>;
  /** URNs. */
  readonly dependencies: readonly string[];
}

/** For commands that judge only facts outside the cluster. Do not use it with a condition on nodes or pods. */
export const NO_INVENTORY: Inventory = {
  cluster: { uid: "", serverVersion: "" },
  nodes: [],
  pods: [],
  budgets: [],
  workloads: [],
};

/** The parts that a condition can declare as needed. `cluster/world.ts` reads only the needed parts. */
export type Need =
  | "apiServers"
  | "artefacts"
  | "aws"
  | "balancers"
  | "callers"
  | "candidate"
  | "dns"
  | "etcd"
  | "etcdVolumes"
  | "interfaces"
  | "kubeadm"
  | "listening"
  | "load"
  | "members"
  | "named"
  | "now"
  | "otherEtcd"
  | "privateZones"
  | "server"
  | "sources"
  | "talos"
  | "tenants"
  | "tokens";

/** The one need that may be undefined after it was read. */
export const OPTIONAL_NEED = "kubeadm";

/** A world in which these parts were read. */
export type WorldWith<Parts extends keyof World> = World &
  Required<Pick<World, Exclude<Parts, typeof OPTIONAL_NEED>>>;
