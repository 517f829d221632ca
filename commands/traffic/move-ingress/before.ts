/** What speaks against moving the ingress pods, looked at before the first one is touched. */
import { budgetFindings } from "../../../analysis/budgets/findings.ts";
import { isServing, servicePods } from "../../../analysis/conditions/services.ts";
import { placeText } from "../../../analysis/conditions/vpc/selection.ts";
import { classifyPods, drainFindings, podKey } from "../../../analysis/drain/filters.ts";
import { blocks, type Finding } from "../../../analysis/finding.ts";
import type { Inventory, NodeFacts, PodFacts, ServiceFacts } from "../../../analysis/inventory.ts";
import { obstacle, VolumeIndex } from "../../../analysis/placement/obstacles.ts";
import { placePods } from "../../../analysis/placement/placement.ts";
import { Refusal } from "../../runtime/context.ts";
import type { MoveSpec } from "./index.ts";
import { replicasOf } from "./replicas.ts";
import { placeOf } from "./sides.ts";

export interface Places {
  readonly old: readonly NodeFacts[];
  readonly fresh: readonly NodeFacts[];
}

export function serviceFound(inventory: Inventory, { namespace, service }: MoveSpec): ServiceFacts {
  const found = inventory.services?.find((one) => one.namespace === namespace && one.name === service);
  if (found !== undefined && Object.keys(found.selector).length > 0) return found;
  throw new Refusal("no ingress pod was evicted", [
    {
      code: "SERVICE-ABSENT",
      severity: "refuse",
      subject: `Service ${namespace}/${service}`,
      message:
        inventory.services === undefined
          ? "could not be read"
          : found === undefined
            ? "is not there"
            : "has no selector",
      rule: "the ingress pods are those that the Service selects",
      repair:
        "name it in the config as kubectl get services -A shows it; this account must be allowed to list services",
    },
  ]);
}

export function moveFindings(
  inventory: Inventory,
  service: ServiceFacts,
  { old, fresh }: Places,
  spec: MoveSpec,
): Finding[] {
  const names = new Set(old.map(({ name }) => name));
  const here = servicePods(inventory, service).filter(({ nodeName }) => names.has(nodeName ?? ""));
  const buckets = classifyPods(here, { acknowledged: spec.acknowledge, workloads: inventory.workloads });
  const leaving = buckets.evict.map(({ pod }) => pod);
  return [
    ...here.filter(({ controller }) => controller?.kind === "DaemonSet").map(daemonFinding),
    // Acknowledgements for pods elsewhere are none of this command's business.
    ...drainFindings(buckets, []).filter(blocks),
    ...budgetFindings(inventory, leaving).filter(({ severity }) => severity === "refuse"),
    ...returnFindings(inventory, leaving, old, spec),
    ...roomFindings(inventory, leaving, fresh, spec),
    ...lonelyFindings(inventory, service, old, spec),
  ];
}

const daemonFinding = (pod: PodFacts): Finding => ({
  code: "INGRESS-DAEMONSET",
  severity: "refuse",
  subject: `pod ${podKey(pod)}`,
  message: `belongs to DaemonSet ${pod.controller?.name ?? ""}: evicted, it comes back on node ${pod.nodeName ?? ""}`,
  rule: "a DaemonSet's pods go where its node selector and tolerations say, cordon or not",
  repair:
    "give the DaemonSet a node affinity to the new workers (one already runs on each of them), or remove its toleration of the migration taint and delete its old pods",
});

/** An evicted pod's substitute must not find a place here again. */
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
      {
        code: "INGRESS-MAY-RETURN",
        severity: "refuse",
        subject: `pod ${podKey(pod)}`,
        message: `its substitute may land in ${placeText(placeOf(spec, "old"))} again: ${open.length} of ${old.length} workers there take it, such as ${open[0]?.name ?? ""}`,
        rule: "the old workers carry a taint that the ingress pods do not tolerate, before these are moved",
        repair: "go through stage 'taint' first; take away a toleration without a key",
      },
    ];
  });
}

function roomFindings(
  inventory: Inventory,
  pods: readonly PodFacts[],
  fresh: readonly NodeFacts[],
  spec: MoveSpec,
): Finding[] {
  const placement = placePods(inventory, { pods, nodes: fresh });
  const rule = "a pod is evicted only when there is a place for its substitute";
  if (!placement.decided) {
    return [
      {
        code: "NOT-DECIDED",
        severity: "refuse",
        subject: placeText(placeOf(spec, "new")),
        message: `whether there is room cannot be told: ${placement.missing.join(", ")} could not be read`,
        rule,
        repair: "give this account the right to read them (docs/permissions.md)",
      },
    ];
  }
  return placement.unplaced.map(({ pod, why }) => ({
    code: "INGRESS-NO-ROOM",
    severity: "refuse",
    subject: `pod ${pod}`,
    message: `finds no place on the workers in ${placeText(placeOf(spec, "new"))}: ${why}`,
    rule,
    repair:
      "compare its node selector, tolerations and requests with the new pools; raise the desired size of one",
  }));
}

/**
 * With nothing serving at all there is nothing to keep serving: that is not what this command is for. A single Ready pod
 * that has to go would have to go before its substitute is there.
 */
function lonelyFindings(
  inventory: Inventory,
  service: ServiceFacts,
  old: readonly NodeFacts[],
  spec: MoveSpec,
): Finding[] {
  const [one, ...others] = servicePods(inventory, service).filter(isServing);
  if (one !== undefined) {
    const alone = others.length === 0 && (replicasOf(service, inventory.workloads) ?? 1) < 2;
    if (!alone || !old.some(({ name }) => name === one.nodeName)) return [];
    return [
      {
        code: "INGRESS-ALONE",
        severity: "refuse",
        subject: `pod ${podKey(one)}`,
        message: `is the only Ready one of Service ${spec.namespace}/${spec.service}: evicted, it would leave none`,
        rule: "at least one Ready pod at every moment of the move",
        repair: `give its workload a second replica, which lands in ${placeText(placeOf(spec, "new"))}; then \`pulumi up\` again`,
      },
    ];
  }
  return [
    {
      code: "SERVICE-PODS-NONE",
      severity: "refuse",
      subject: `Service ${spec.namespace}/${spec.service}`,
      message: "has no Ready pod",
      rule: "at least one Ready pod at every moment of the move",
      repair: `kubectl -n ${spec.namespace} get pods -o wide; bring them back first`,
    },
  ];
}
