/**
 * Volumes that could be mounted nowhere in the new place (STO-01). A volume of EBS is bound to its zone, not to a VPC: where
 * the zone is there, it goes along. Judged on the planned pools, before they stand.
 */

import { podKey } from "../drain/filters.ts";
import { refuse, type Finding } from "../finding.ts";
import type { Inventory, NodeTerm, PodFacts, Taint, VolumeFacts } from "../inventory.ts";
import { isZoneKey, matchesTerms, termsText, ZONE_LABEL } from "../workloads/node-affinity.ts";
import { untolerated, VolumeIndex } from "../placement/obstacles.ts";

export interface PlannedPool {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
  readonly zones: readonly string[];
}

/**
 * One refusal for each volume of these pods whose zone no pool has on which its pod may run; one for each volume that is
 * bound to a single node.
 * @param inventory with claims and volumes read
 */
export function volumeZoneFindings(
  inventory: Inventory,
  pods: readonly PodFacts[],
  pools: readonly PlannedPool[],
): Finding[] {
  const index = new VolumeIndex(inventory);
  return pods.flatMap((pod) => {
    const possible = pools.filter((pool) => mayRun(pod, pool));
    return index.lasting(pod).flatMap((volume) => {
      const found = volumeFinding(volume, pod, possible);
      return found === null ? [] : [found];
    });
  });
}

function volumeFinding(volume: VolumeFacts, pod: PodFacts, pools: readonly PlannedPool[]): Finding | null {
  const terms = zoneTermsOf(volume);
  if (terms === null) return null;
  const subject = `PersistentVolume ${volume.name}`;
  const used = `of pod ${podKey(pod)}`;
  if (terms.length === 0) {
    return refuse(
      "VOLUME-NODE",
      subject,
      `${used} is bound to ${termsText(volume.nodeAffinity ?? [])}`,
      "a volume on one node's own disk does not move: it is lost with its instance",
      "copy its data to a volume that can move, and let the workload use that one, before this plan starts",
    );
  }
  const needed = zonesText(terms);
  if (pools.length === 0) {
    return refuse(
      "VOLUME-POOL",
      subject,
      `${used} can be mounted in ${needed} only, and no new pool takes its pod`,
      "a pod runs where its node selector fits and the taints are tolerated; with a volume also in that volume's zone",
      `give a pool in ${needed} the labels that the pod selects, and no taint that it does not tolerate`,
    );
  }
  const zones = [...new Set(pools.flatMap((pool) => pool.zones))].sort();
  if (zones.some((zone) => matchesTerms(terms, { name: "", labels: { [ZONE_LABEL]: zone } }))) return null;
  return refuse(
    "VOLUME-ZONE",
    subject,
    `${used} can be mounted in ${needed} only; the new pools for its pod (${pools.map(({ name }) => name).join(", ")}) have ${zones.join(", ")}`,
    "an EBS volume is bound to its zone (EC2 user guide), so its pod would stay Pending",
    `give the new place and the pool a subnet in ${needed}, or move the data to a zone that is there`,
  );
}

/**
 * What of a volume's affinity speaks of zones; null: nothing binds it to a place that might be missing. Empty: it is
 * bound to a node. Other labels (of a CSI driver's own) are left to the scheduler: nobody knows them of nodes to come.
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

/** Zones apart, and of labels only those that the pool's own settings say something about. */
function mayRun(pod: PodFacts, pool: PlannedPool): boolean {
  if (untolerated(pod, pool.taints) !== null) return false;
  const contradicts = (key: string, value: string): boolean =>
    !isZoneKey(key) && pool.labels[key] !== undefined && pool.labels[key] !== value;
  return !Object.entries(pod.nodeSelector ?? {}).some(([key, value]) => contradicts(key, value));
}
