/** Conditions on the workers of one VPC, and on what runs on them. */
import { z } from "zod";
import type { AwsFacts } from "../../aws.ts";
import { budgetFindings } from "../../budgets/findings.ts";
import { comebackFindings } from "../../placement/comeback.ts";
import { drainFindings } from "../../drain/filters.ts";
import { podKey, type Inventory, type PodFacts } from "../../inventory.ts";
import { bucketsOn, podsOn } from "../../drain/on-nodes.ts";
import { servingPods } from "../../workloads/endpoints.ts";
import { defineRule, type Finding } from "../../finding.ts";
import { groupsIn, hasAutoscalerTags, untaggedFinding, untaggedGroups } from "../../vpc/autoscaler.ts";
import { placePods } from "../../placement/placement.ts";
import { preemptionFindings } from "../../placement/preemption-findings.ts";
import type { Worker } from "../../vpc/select.ts";
import { volumeZoneFindings } from "../../vpc/volume-zones.ts";
import { admissionFindings, NODE_NOT_EMPTY } from "../drains.ts";
import { onService } from "../services.ts";
import { servicePods } from "../../workloads/service-pods.ts";
import {
  GroupsBySide,
  Drained,
  InVpc,
  onWorkers,
  selectionText,
  Selected,
  TaintParam,
  type WorkerSelection,
} from "./selection.ts";
import { shortList } from "../../support/text.ts";
import { attempt, notRead, required } from "../../unread.ts";
import { condition } from "../condition.ts";

const namesOf = (workers: readonly Worker[]): string[] => workers.map(({ node }) => node.name);

const NODE_UNTAINTED = defineRule({
  code: "NODE-UNTAINTED",
  severity: "hold",
  rule: "every worker that will be drained must have the plan's taint, so that no new pod is scheduled on it",
  repair: "add the taint with kubectl taint",
});

const NODE_TAINTED = defineRule({
  code: "NODE-TAINTED",
  severity: "hold",
  rule: "workers that should accept pods must not have the plan's taint",
  repair: "remove the taint with kubectl taint",
});

/** Every selected worker has the taint, or none has it if `present` is false. It also holds if no worker is left. */
export const nodesTainted = condition(
  InVpc.extend({ taint: TaintParam, present: z.boolean() }),
  (world, { taint, present, ...selection }) =>
    onWorkers(world, selection, ({ workers }) => [
      ...workers
        .filter(({ node }) => {
          const own = node.taints.find(({ key, effect }) => key === taint.key && effect === taint.effect);
          return (own?.value === taint.value) !== present;
        })
        .map(({ node }): Finding => {
          const text = `${taint.key}=${taint.value}:${taint.effect}`;
          const message = `is a worker in ${selectionText(selection)} and ${present ? "lacks" : "has"} the taint ${text}`;
          return (present ? NODE_UNTAINTED : NODE_TAINTED)(`Node ${node.name}`, message, {
            repair: `kubectl taint node ${node.name} ${text}${present ? "" : "-"}`,
          });
        }),
      ...(present ? autoscalerTagFindings(world.aws, selection, workers, taint) : []),
    ]),
  ["aws"],
);

/** These are only warnings, so files without groups or subnets still decide the condition. */
function autoscalerTagFindings(
  aws: AwsFacts,
  selection: WorkerSelection,
  workers: readonly Worker[],
  taint: z.output<typeof TaintParam>,
): Finding[] {
  const groups = attempt(() => groupsIn(aws, selection).filter(hasAutoscalerTags));
  if (!groups.decided) return [];
  return untaggedGroups(groups.value, workers, taint).map((group) => untaggedFinding(group, taint));
}

/** Like `drain-allowed`, for workers that are selected by their VPC. */
export const workersDrainable = condition(
  Drained.extend({ taints: z.array(TaintParam) }),
  (world, { acknowledge, taints, ...selection }) =>
    onWorkers(world, selection, ({ workers }) => {
      const { inventory } = world;
      const buckets = bucketsOn(inventory, namesOf(workers), acknowledge);
      const evicted = [...buckets.evict, ...buckets.refuse].map(({ pod }) => pod);
      return [
        ...drainFindings(buckets, acknowledge),
        ...budgetFindings(inventory, evicted),
        ...comebackFindings(inventory, evicted, { extraTaints: taints }),
        // DaemonSet pods count too, because each instance is terminated once it is empty.
        ...admissionFindings(inventory, podsOn(inventory, namesOf(workers))),
      ];
    }),
  ["aws"],
);

/** Nothing that a drain would evict, or wait for, is left on these workers. */
export const workersEmpty = condition(
  Drained,
  (world, { acknowledge, ...selection }) =>
    onWorkers(world, selection, ({ workers }) => {
      const buckets = bucketsOn(world.inventory, namesOf(workers), acknowledge);
      const left = [...buckets.evict, ...buckets.refuse, ...buckets.waitFor].map(({ pod }) => pod);
      return [...Map.groupBy(left, (pod) => pod.nodeName ?? "")].map(([node, pods]) =>
        NODE_NOT_EMPTY(
          `Node ${node}`,
          `${pods.length} pods are still on it: ${shortList(pods.map(podKey))}`,
          {
            repair: `list them with kubectl get pods -A --field-selector spec.nodeName=${node} and describe them, then run pulumi up again`,
          },
        ),
      );
    }),
  ["aws"],
);

export const VOLUME_ATTACHED = defineRule({
  code: "VOLUME-ATTACHED",
  severity: "hold",
  rule: "volumes must be detached before their instance is terminated, or their pods wait about six minutes for a forced detach (aws-ebs-csi-driver#1107)",
  repair: "wait. If the volume stays attached, look for the pod that still uses it",
});

/** No volume is attached to these workers. An attachment to a deleted node is a warning. */
export const attachmentsGone = condition(
  Selected,
  (world, selection) =>
    onWorkers(world, selection, ({ workers }) => {
      const { attachments, nodes } = world.inventory;
      const selected = new Set(namesOf(workers));
      const known = new Set(nodes.map(({ name }) => name));
      return required(attachments)
        .filter(({ node }) => selected.has(node) || !known.has(node))
        .map(({ name, node, volume, attached }) => {
          const message = `volume ${volume ?? "(inline)"} is ${attached ? "attached" : "about to be attached"} to ${node}${selected.has(node) ? "" : ", which is no longer a node of the cluster"}`;
          return VOLUME_ATTACHED(`VolumeAttachment ${name}`, message, {
            severity: selected.has(node) ? "hold" : "warn",
            repair: `${VOLUME_ATTACHED.repair}: kubectl describe volumeattachment ${name}`,
          });
        });
    }),
  ["aws"],
);

const CAPACITY_SHORT = defineRule({
  code: "CAPACITY-SHORT",
  severity: "hold",
  rule: "the remaining workers must have room for every replacement pod, or PodDisruptionBudgets stop the drain halfway",
  repair: "raise the desired size of a pool that the pod can run on, or lower the pods' requests",
});

const CAPACITY_NOWHERE = defineRule({
  code: "CAPACITY-NOWHERE",
  severity: "hold",
  rule: "every replacement pod must be allowed on a remaining worker, or PodDisruptionBudgets stop the drain halfway",
  repair: "give a new pool the labels, taints or zones that the pod needs",
});

/** The pods that a drain evicts from the workers in `from` fit on the workers in `to`. */
export const capacityFits = condition(
  z.strictObject({
    from: z.string(),
    to: z.string(),
    clusterTag: z.string(),
    labels: z.record(z.string(), z.string()),
    acknowledge: z.array(z.string()),
    apart: GroupsBySide.optional(),
  }),
  (world, { from, to, clusterTag, labels, acknowledge, apart }) =>
    onWorkers(world, { vpc: from, clusterTag, labels, groups: apart?.from }, ({ workers }) =>
      onWorkers(world, { vpc: to, clusterTag, groups: apart?.to }, (destination) => {
        const { inventory } = world;
        const pods = replacedPods(inventory, namesOf(workers), acknowledge);
        const placement = placePods(inventory, { pods, nodes: destination.workers.map(({ node }) => node) });
        if (!placement.decided) return notRead();
        const unplaced = placement.unplaced.map(({ pod, why, lacksCapacity }) =>
          (lacksCapacity ? CAPACITY_SHORT : CAPACITY_NOWHERE)(
            `pod ${pod}`,
            `cannot be scheduled on the workers in ${selectionText({ vpc: to, groups: apart?.to })}: ${why}`,
          ),
        );
        return [...unplaced, ...preemptionFindings(placement.preemptions)];
      }),
    ),
  ["aws"],
);

/** Each pod on these workers can mount its volumes in a zone of a new pool that it may run on. */
export const volumeZones = condition(
  Selected.extend({
    pools: z.array(
      z.strictObject({
        name: z.string(),
        labels: z.record(z.string(), z.string()),
        taints: z.array(TaintParam),
        zones: z.array(z.string()),
      }),
    ),
  }),
  (world, { pools, ...selection }) =>
    onWorkers(world, selection, ({ workers }) => {
      const { inventory } = world;
      const pods = replacedPods(inventory, namesOf(workers), []);
      const known = inventory.claims !== undefined && inventory.volumes !== undefined;
      if (!known || pods.some(({ claims }) => claims === undefined)) notRead();
      return volumeZoneFindings(inventory, pods, pools);
    }),
  ["aws"],
);

/** The pods that a drain evicts and a controller replaces. */
function replacedPods(
  inventory: Inventory,
  nodes: readonly string[],
  acknowledge: readonly string[],
): PodFacts[] {
  const { evict, refuse } = bucketsOn(inventory, nodes, acknowledge);
  return [...evict, ...refuse].map(({ pod }) => pod).filter(({ controller }) => controller !== null);
}

const POD_ELSEWHERE = defineRule({
  code: "POD-ELSEWHERE",
  severity: "hold",
  rule: "all pods of the ingress Service must run on the expected workers before traffic depends on that",
  repair:
    "run pulumi up again. If the pod returns to the wrong nodes, compare its tolerations with their taints",
});

const SERVICE_PODS_FEW = defineRule({
  code: "SERVICE-PODS-FEW",
  severity: "hold",
  rule: "the ingress Service must have enough ready endpoints on the expected workers",
  repair: "check the Service's pods and EndpointSlices",
});

/** Every pod of the Service runs on a selected worker, and `atLeast` of them are ready endpoints. */
export const servicePodsIn = condition(
  InVpc.extend({ namespace: z.string(), service: z.string(), atLeast: z.number() }),
  (world, { namespace, service, atLeast, ...selection }) => {
    const { inventory } = world;
    // A Ready pod gets no traffic until it is listed in the endpoints.
    if (inventory.endpoints === undefined) notRead();
    return onService(inventory, { namespace, service }, (found) =>
      onWorkers(world, selection, ({ workers }) => {
        const selected = new Set(namesOf(workers));
        const pods = servicePods(inventory, found);
        const ready = servingPods(inventory, found).filter(({ nodeName }) => selected.has(nodeName ?? ""));
        const elsewhere = pods.filter((pod) => pod.nodeName !== null && !selected.has(pod.nodeName));
        const subject = `Service ${namespace}/${service}`;
        const findings = elsewhere.map((pod) =>
          POD_ELSEWHERE(
            subject,
            `its pod ${pod.name} is on ${pod.nodeName ?? ""}, which is not a worker in ${selectionText(selection)}`,
          ),
        );
        if (ready.length >= atLeast) return findings;
        const message = `has ${ready.length} ready endpoints on workers in ${selectionText(selection)}; expected at least ${atLeast}`;
        const repair = `look for pods that are not ready: kubectl -n ${namespace} get pods -o wide, and get endpointslices -l kubernetes.io/service-name=${service} -o yaml`;
        return [...findings, SERVICE_PODS_FEW(subject, message, { repair })];
      }),
    );
  },
  ["aws"],
);
