/** Conditions on the workers of one VPC, and on what runs on them. */
import { z } from "zod";
import type { AwsFacts } from "../../aws.ts";
import { budgetFindings } from "../../budgets/findings.ts";
import { comebackFindings } from "../../placement/comeback.ts";
import { drainFindings, podKey } from "../../drain/filters.ts";
import { servingPods } from "../../workloads/endpoints.ts";
import type { Finding } from "../../finding.ts";
import { attempt } from "../../gaps.ts";
import { groupsIn, hasAutoscalerTags, untaggedFinding, untaggedGroups } from "../../vpc/autoscaler.ts";
import type { Inventory, PodFacts } from "../../inventory.ts";
import { placePods } from "../../placement/placement.ts";
import { preemptionFindings } from "../../placement/preemption-findings.ts";
import type { Worker } from "../../vpc/select.ts";
import { volumeZoneFindings } from "../../vpc/volume-zones.ts";
import { askedWebhooks, bucketsOn, podsOn } from "../drains.ts";
import { onService, servicePods } from "../services.ts";
import {
  Apart,
  Drained,
  InVpc,
  onWorkers,
  placeText,
  Selected,
  someOf,
  TaintParam,
  type Place,
} from "./selection.ts";
import { condition, NOT_DECIDED } from "../condition.ts";

const namesOf = (workers: readonly Worker[]): string[] => workers.map(({ node }) => node.name);

/** Every worker of the VPC carries the taint, or none does. Where no worker is left there is nothing to taint. */
export const nodesTainted = condition(
  InVpc.extend({ taint: TaintParam, present: z.boolean() }),
  (world, { taint, present, ...place }) =>
    onWorkers(world, place, ({ workers }) => [
      ...workers
        .filter(({ node }) => {
          const own = node.taints.find(({ key, effect }) => key === taint.key && effect === taint.effect);
          return (own?.value === taint.value) !== present;
        })
        .map(({ node }): Finding => {
          const text = `${taint.key}=${taint.value}:${taint.effect}`;
          return {
            code: present ? "NODE-UNTAINTED" : "NODE-TAINTED",
            severity: "hold",
            subject: `Node ${node.name}`,
            message: present ? `does not carry the taint ${text}` : `carries the taint ${text}`,
            rule: present
              ? `every worker in ${placeText(place)} carries it, so that no pod lands there again`
              : `no worker in ${placeText(place)} carries it here`,
            repair: `pulumi up again, or kubectl taint node ${node.name} ${text}${present ? "" : "-"}`,
          };
        }),
      ...(present ? untaggedWarnings(world.aws, place, workers, taint) : []),
    ]),
  ["aws"],
);

/** These are only warnings, so files without groups or subnets still decide the condition. */
function untaggedWarnings(
  aws: AwsFacts | undefined,
  place: Place,
  workers: readonly Worker[],
  taint: z.output<typeof TaintParam>,
): Finding[] {
  const groups = attempt(() => (aws === undefined ? [] : groupsIn(aws, place).filter(hasAutoscalerTags)));
  if (!groups.decided) return [];
  return untaggedGroups(groups.value, workers, taint).map((group) => untaggedFinding(group, taint));
}

/** A drain of these workers would end: the same as `drain-allowed`, for nodes found by their VPC. */
export const workersDrainable = condition(
  Drained.extend({ taints: z.array(TaintParam) }),
  (world, { acknowledge, taints, ...place }) =>
    onWorkers(world, place, ({ workers }) => {
      const { inventory } = world;
      const buckets = bucketsOn(inventory, namesOf(workers), acknowledge);
      const leaving = [...buckets.evict, ...buckets.refuse].map(({ pod }) => pod);
      return [
        ...drainFindings(buckets, acknowledge),
        ...budgetFindings(inventory, leaving),
        ...comebackFindings(inventory, leaving, { extraTaints: taints }),
        // Those of DaemonSets too: here each instance ends when it is empty.
        ...askedWebhooks(inventory, podsOn(inventory, namesOf(workers))),
      ];
    }),
  ["aws"],
);

/** Nothing that a drain would evict, or wait for, is left on these workers. */
export const workersEmpty = condition(
  Drained,
  (world, { acknowledge, ...place }) =>
    onWorkers(world, place, ({ workers }) => {
      const buckets = bucketsOn(world.inventory, namesOf(workers), acknowledge);
      const left = new Map<string, string[]>();
      for (const { pod } of [...buckets.evict, ...buckets.refuse, ...buckets.waitFor]) {
        const node = pod.nodeName ?? "";
        left.set(node, [...(left.get(node) ?? []), podKey(pod)]);
      }
      return [...left].map(([node, pods]): Finding => ({
        code: "NODE-NOT-EMPTY",
        severity: "hold",
        subject: `Node ${node}`,
        message: `${pods.length} pods are still on it: ${someOf(pods)}`,
        rule: "a drained node holds no pod but those of DaemonSets and the node itself",
        repair: `kubectl get pods -A --field-selector spec.nodeName=${node}; describe those, then pulumi up again`,
      }));
    }),
  ["aws"],
);

/** No volume is attached to these workers: an instance that ends before its volumes are detached keeps them for minutes. */
export const attachmentsGone = condition(
  Selected,
  (world, place) =>
    onWorkers(world, place, ({ workers }) => {
      const { attachments, nodes } = world.inventory;
      if (attachments === undefined) return NOT_DECIDED;
      const here = new Set(namesOf(workers));
      const known = new Set(nodes.map(({ name }) => name));
      return attachments
        .filter(({ node }) => here.has(node) || !known.has(node))
        .map((one): Finding => ({
          code: "VOLUME-ATTACHED",
          severity: here.has(one.node) ? "hold" : "warn",
          subject: `VolumeAttachment ${one.name}`,
          message: `volume ${one.volume ?? "(inline)"} is ${one.attached ? "attached" : "about to be attached"} to ${one.node}${here.has(one.node) ? "" : ", which is no node of the cluster any more"}`,
          rule: "an instance ends only after its volumes are detached, else their pods wait about six minutes for a forced detach (aws-ebs-csi-driver#1107)",
          repair: `wait; if it stays, look for the pod that still uses it: kubectl describe volumeattachment ${one.name}`,
        }));
    }),
  ["aws"],
);

/** What a drain of the workers of one place would evict finds room on those of the other. */
export const capacityFits = condition(
  z.strictObject({
    from: z.string(),
    to: z.string(),
    clusterTag: z.string(),
    labels: z.record(z.string(), z.string()),
    acknowledge: z.array(z.string()),
    apart: Apart.optional(),
  }),
  (world, { from, to, clusterTag, labels, acknowledge, apart }) =>
    onWorkers(world, { vpc: from, clusterTag, labels, groups: apart?.from }, ({ workers }) =>
      onWorkers(world, { vpc: to, clusterTag, groups: apart?.to }, (there) => {
        const { inventory } = world;
        const pods = comingBack(inventory, namesOf(workers), acknowledge);
        const placement = placePods(inventory, { pods, nodes: there.workers.map(({ node }) => node) });
        if (!placement.decided) return NOT_DECIDED;
        const unplaced = placement.unplaced.map(({ pod, why, forWantOfRoom }): Finding => ({
          code: forWantOfRoom ? "CAPACITY-SHORT" : "CAPACITY-NOWHERE",
          severity: "hold",
          subject: `pod ${pod}`,
          message: `finds no place on the workers in ${placeText({ vpc: to, groups: apart?.to })}: ${why}`,
          rule: "what is evicted must find a place at once, else the budgets stop the drain half-way",
          repair: forWantOfRoom
            ? "raise the desired size of a pool it fits on, or lower what pods ask for"
            : "give a new pool the labels, taints or zones that it needs",
        }));
        return [...unplaced, ...preemptionFindings(placement.preemptions)];
      }),
    ),
  ["aws"],
);

/** Volumes of the pods on these workers can be mounted in the zones of the new pools on which their pods may run. */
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
  (world, { pools, ...place }) =>
    onWorkers(world, place, ({ workers }) => {
      const { inventory } = world;
      const pods = comingBack(inventory, namesOf(workers), []);
      const known = inventory.claims !== undefined && inventory.volumes !== undefined;
      if (!known || pods.some(({ claims }) => claims === undefined)) return NOT_DECIDED;
      return volumeZoneFindings(inventory, pods, pools);
    }),
  ["aws"],
);

/** The pods that a drain evicts and that a controller makes again. */
function comingBack(
  inventory: Inventory,
  nodes: readonly string[],
  acknowledge: readonly string[],
): PodFacts[] {
  const { evict, refuse } = bucketsOn(inventory, nodes, acknowledge);
  return [...evict, ...refuse].map(({ pod }) => pod).filter(({ controller }) => controller !== null);
}

/** Every pod of the Service is on a worker of this VPC, and so many of them are Ready. */
export const servicePodsIn = condition(
  InVpc.extend({ namespace: z.string(), service: z.string(), atLeast: z.number() }),
  (world, { namespace, service, atLeast, ...place }) => {
    const { inventory } = world;
    // A pod may be Ready and not be among the endpoints yet: then nothing is sent to it.
    if (inventory.endpoints === undefined) return NOT_DECIDED;
    return onService(inventory, { namespace, service }, (found) =>
      onWorkers(world, place, ({ workers }) => {
        const here = new Set(namesOf(workers));
        const pods = servicePods(inventory, found);
        const ready = servingPods(inventory, found).filter(({ nodeName }) => here.has(nodeName ?? ""));
        const elsewhere = pods.filter((pod) => pod.nodeName !== null && !here.has(pod.nodeName));
        const subject = `Service ${namespace}/${service}`;
        return [
          ...elsewhere.map((pod): Finding => ({
            code: "POD-ELSEWHERE",
            severity: "hold",
            subject,
            message: `its pod ${pod.name} is on ${pod.nodeName ?? ""}, no worker in ${placeText(place)}`,
            rule: "all its pods are there before anything relies on it",
            repair:
              "pulumi up again; if the pod comes back there, compare its tolerations with the nodes' taints",
          })),
          ...(ready.length >= atLeast
            ? []
            : [
                {
                  code: "SERVICE-PODS-FEW",
                  severity: "hold" as const,
                  subject,
                  message: `${ready.length} ready endpoints on workers in ${placeText(place)}`,
                  rule: `at least ${atLeast}`,
                  repair: `kubectl -n ${namespace} get pods -o wide, and get endpointslices -l kubernetes.io/service-name=${service} -o yaml; look at those that are not ready`,
                },
              ]),
        ];
      }),
    );
  },
  ["aws"],
);
