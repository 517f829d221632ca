/**
 * Finds volumes that no planned pool in the new VPC could mount (STO-01), before the pools are created. An EBS volume
 * is bound to a zone, not to a VPC, so it can move if the new VPC has that zone.
 */

import {
  podKey,
  type Inventory,
  type NodeTerm,
  type PodFacts,
  type Taint,
  type VolumeFacts,
} from "../inventory.ts";
import { defineRule, type Finding } from "../finding.ts";
import { isZoneKey, matchesTerms, termsText, ZONE_LABEL } from "../workloads/node-affinity.ts";
import { untolerated, VolumeIndex } from "../placement/obstacles.ts";

export interface PlannedPool {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
  readonly zones: readonly string[];
}

/**
 * Reports each volume that is bound to a single node, or whose zone has no pool that can run its pod.
 * @param inventory must include claims and volumes
 */
export function volumeZoneFindings(
  inventory: Inventory,
  pods: readonly PodFacts[],
  pools: readonly PlannedPool[],
): Finding[] {
  const index = new VolumeIndex(inventory);
  return pods.flatMap((pod) => {
    const possible = pools.filter((pool) => mayRun(pod, pool));
    return index.persistent(pod).flatMap((volume) => {
      const found = volumeFinding(volume, pod, possible);
      return found === null ? [] : [found];
    });
  });
}

const VOLUME_NODE = defineRule({
  code: "VOLUME-NODE",
  severity: "refuse",
  rule: "a volume on a node's local disk cannot move, and is lost with the instance",
  repair: "before starting this plan, copy the data to a volume that can move and switch the workload to it",
});

const VOLUME_POOL = defineRule({
  code: "VOLUME-POOL",
  severity: "refuse",
  rule: "a pod needs a node in its volume's zone that matches its node selector and has only taints that it tolerates",
  repair:
    "give a pool in the volume's zone the labels that the pod selects, and only taints that it tolerates",
});

const VOLUME_ZONE = defineRule({
  code: "VOLUME-ZONE",
  severity: "refuse",
  rule: "an EBS volume is bound to its zone (EC2 user guide), so its pod stays Pending without a node in that zone",
  repair:
    "give the new VPC and the pool a subnet in the volume's zone, or move the data to one of their zones",
});

function volumeFinding(volume: VolumeFacts, pod: PodFacts, pools: readonly PlannedPool[]): Finding | null {
  const terms = zoneTermsOf(volume);
  if (terms === null) return null;
  const subject = `PersistentVolume ${volume.name}`;
  const used = `of pod ${podKey(pod)}`;
  if (terms.length === 0) {
    return VOLUME_NODE(subject, `${used} is bound to ${termsText(volume.nodeAffinity ?? [])}`);
  }
  const needed = zonesText(terms);
  if (pools.length === 0) {
    return VOLUME_POOL(subject, `${used} can be mounted only in ${needed}, and no new pool can run its pod`, {
      repair: `give a pool in ${needed} the labels that the pod selects, and only taints that it tolerates`,
    });
  }
  const zones = [...new Set(pools.flatMap((pool) => pool.zones))].sort();
  if (zones.some((zone) => matchesTerms(terms, { name: "", labels: { [ZONE_LABEL]: zone } }))) return null;
  return VOLUME_ZONE(
    subject,
    `${used} can be mounted only in ${needed}; the new pools for its pod (${pools.map(({ name }) => name).join(", ")}) have ${zones.join(", ")}`,
    { repair: `give the new VPC and the pool a subnet in ${needed}, or move the data to one of their zones` },
  );
}

/**
 * The zone terms of a volume's node affinity. Null if any zone will do; empty if the volume is bound to a node. Other
 * labels, such as a CSI driver's, are unknown for future nodes and are left to the scheduler.
 */
function zoneTermsOf({ nodeAffinity }: VolumeFacts): NodeTerm[] | null {
  if (nodeAffinity === null) return null;
  const free = nodeAffinity.filter((term) => !isOneNode(term));
  const zoned = free.map((term) => ({
    expressions: term.expressions.filter(({ key }) => isZoneKey(key)),
    fields: [],
  }));
  return zoned.some(({ expressions }) => expressions.length === 0) ? null : zoned;
}

const isOneNode = ({ expressions, fields }: NodeTerm): boolean =>
  fields.length > 0 ||
  expressions.some(({ key, operator }) => key === "kubernetes.io/hostname" && operator === "In");

const zonesText = (terms: readonly NodeTerm[]): string =>
  [...new Set(terms.flatMap(({ expressions }) => expressions.flatMap(({ values }) => values)))]
    .sort()
    .join(", ");

/** Ignores zones, and labels that the pool's settings do not mention. */
function mayRun(pod: PodFacts, pool: PlannedPool): boolean {
  if (untolerated(pod, pool.taints) !== null) return false;
  const contradicts = (key: string, value: string): boolean =>
    !isZoneKey(key) && pool.labels[key] !== undefined && pool.labels[key] !== value;
  return !Object.entries(pod.nodeSelector ?? {}).some(([key, value]) => contradicts(key, value));
}
