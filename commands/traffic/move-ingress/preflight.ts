/** Finds reasons not to move the ingress pods, before the first eviction. */
import { INGRESS_ALONE } from "../../../analysis/conditions/vpc/ingress.ts";
import { budgetFindings } from "../../../analysis/budgets/findings.ts";
import { SERVICE_ABSENT } from "../../../analysis/conditions/services.ts";
import { isServing, servicePods } from "../../../analysis/workloads/service-pods.ts";
import { classifyPods, drainFindings } from "../../../analysis/drain/filters.ts";
import {
  podKey,
  type Inventory,
  type NodeFacts,
  type PodFacts,
  type ServiceFacts,
} from "../../../analysis/inventory.ts";
import { defineRule, UNDECIDED, blocks, type Finding } from "../../../analysis/finding.ts";
import { obstacle, VolumeIndex } from "../../../analysis/placement/obstacles.ts";
import { placePods } from "../../../analysis/placement/placement.ts";
import { Refusal } from "../../runtime/context.ts";
import { replicasOf } from "./replicas.ts";
import { sideText } from "./sides.ts";
import type { MoveSpec } from "./spec.ts";

const INGRESS_DAEMONSET = defineRule({
  code: "INGRESS-DAEMONSET",
  severity: "refuse",
  rule: "eviction cannot move a DaemonSet's pods, which follow its node selector and tolerations even on cordoned nodes",
  repair:
    "give the DaemonSet a node affinity for the new workers (each already runs one of its pods), or remove its toleration of the migration taint and delete its old pods",
});

const INGRESS_MAY_RETURN = defineRule({
  code: "INGRESS-MAY-RETURN",
  severity: "refuse",
  rule: "before the ingress pods move, the old workers must have a taint that these pods do not tolerate",
  repair: "apply stage 'taint' first, and remove any toleration without a key",
});

const INGRESS_NO_ROOM = defineRule({
  code: "INGRESS-NO-ROOM",
  severity: "refuse",
  rule: "an ingress pod is evicted only if its replacement fits on a new worker",
  repair:
    "compare the pod's node selector, tolerations and requests with the new pools, or raise a pool's desired size",
});

const SERVICE_PODS_NONE = defineRule({
  code: "SERVICE-PODS-NONE",
  severity: "refuse",
  rule: "the ingress Service must have a Ready pod before the move starts",
  repair: "get the ingress pods running first",
});

interface NodesBySide {
  readonly old: readonly NodeFacts[];
  readonly new: readonly NodeFacts[];
}

export function requireService(inventory: Inventory, { namespace, service }: MoveSpec): ServiceFacts {
  const found = inventory.services?.find((one) => one.namespace === namespace && one.name === service);
  if (found !== undefined && Object.keys(found.selector).length > 0) return found;
  const problem = found === undefined ? "does not exist" : "has no selector";
  throw new Refusal("no ingress pod was evicted", [
    SERVICE_ABSENT(
      `Service ${namespace}/${service}`,
      inventory.services === undefined ? "could not be read" : problem,
      {
        repair:
          "set its name in the config as kubectl get services -A shows it, and allow this account to list Services",
      },
    ),
  ]);
}

export function moveFindings(
  inventory: Inventory,
  service: ServiceFacts,
  { old, new: newNodes }: NodesBySide,
  spec: MoveSpec,
): Finding[] {
  const names = new Set(old.map(({ name }) => name));
  const oldPods = servicePods(inventory, service).filter(({ nodeName }) => names.has(nodeName ?? ""));
  const buckets = classifyPods(oldPods, { acknowledged: spec.acknowledge, workloads: inventory.workloads });
  const toEvict = buckets.evict.map(({ pod }) => pod);
  const daemons = oldPods.filter(isDaemon);
  return [
    ...(spec.evictDaemons === true
      ? returnFindings(inventory, daemons, old, spec)
      : daemons.map(daemonFinding)),
    // Acknowledgements for other pods do not concern this command.
    ...drainFindings(buckets, []).filter(blocks),
    ...budgetFindings(inventory, toEvict).filter(({ severity }) => severity === "refuse"),
    ...returnFindings(inventory, toEvict, old, spec),
    ...roomFindings(inventory, toEvict, newNodes, spec),
    ...availabilityFindings(inventory, service, old, spec),
  ];
}

export const isDaemon = ({ controller }: PodFacts): boolean => controller?.kind === "DaemonSet";

const daemonFinding = (pod: PodFacts): Finding =>
  INGRESS_DAEMONSET(
    `pod ${podKey(pod)}`,
    `belongs to DaemonSet ${pod.controller?.name ?? ""}, so it would be recreated on node ${pod.nodeName ?? ""}`,
  );

/** A replacement pod must not be schedulable on an old worker. */
function returnFindings(
  inventory: Inventory,
  pods: readonly PodFacts[],
  old: readonly NodeFacts[],
  spec: MoveSpec,
): Finding[] {
  const volumes = new VolumeIndex(inventory);
  const seen = new Set<string>();
  return pods.flatMap((pod): Finding[] => {
    const open = old.filter((node) => obstacle(pod, node, volumes) === null);
    const owner = pod.controller?.uid ?? pod.uid;
    if (open.length === 0 || seen.has(owner)) return [];
    seen.add(owner);
    return [
      INGRESS_MAY_RETURN(
        `pod ${podKey(pod)}`,
        `its replacement may be scheduled in ${sideText(spec, "old")} again: ${open.length} of ${old.length} old workers accept it, such as ${open[0]?.name ?? ""}`,
      ),
    ];
  });
}

function roomFindings(
  inventory: Inventory,
  pods: readonly PodFacts[],
  newNodes: readonly NodeFacts[],
  spec: MoveSpec,
): Finding[] {
  const placement = placePods(inventory, { pods, nodes: newNodes });
  if (!placement.decided) {
    return [
      UNDECIDED(
        sideText(spec, "new"),
        `may have no room for the replacement pods: ${placement.missing.join(", ")} could not be read`,
        { severity: "refuse", repair: "allow this account to read them (docs/permissions.md)" },
      ),
    ];
  }
  return placement.unplaced.map(({ pod, why }) =>
    INGRESS_NO_ROOM(`pod ${pod}`, `does not fit on any worker in ${sideText(spec, "new")}: ${why}`),
  );
}

/** Refuses if the Service is already down, or if its only pod would be evicted before a replacement exists. */
function availabilityFindings(
  inventory: Inventory,
  service: ServiceFacts,
  old: readonly NodeFacts[],
  spec: MoveSpec,
): Finding[] {
  const [one, ...others] = servicePods(inventory, service).filter(isServing);
  if (one !== undefined) {
    const alone = others.length === 0 && (replicasOf(service, inventory.workloads) ?? 1) < 2;
    if (!alone || isDaemon(one) || !old.some(({ name }) => name === one.nodeName)) return [];
    return [
      INGRESS_ALONE(
        `pod ${podKey(one)}`,
        `is the only Ready pod of Service ${spec.namespace}/${spec.service}, so evicting it would leave none`,
        {
          repair: `add a second replica, which will be scheduled in ${sideText(spec, "new")}; then run \`pulumi up\` again`,
        },
      ),
    ];
  }
  return [
    SERVICE_PODS_NONE(`Service ${spec.namespace}/${spec.service}`, "has no Ready pod", {
      repair: `get its pods running first: kubectl -n ${spec.namespace} get pods -o wide`,
    }),
  ];
}
