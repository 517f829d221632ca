/**
 * Whether pods find room on certain nodes: requests against what is left, number of pods, taints, node selector, required
 * affinity to nodes and pods, topology spread, where volumes can be mounted and how many, ports of the machine. A heuristic in
 * two tries, so a placement that it finds is one that exists, while one that it does not find may exist all the same; then
 * priorities decide who goes without. Not looked at: how many extended resources are taken, and pods that wait for a node already.
 */

import { askingOf, fitting, whyUnplaced, type Asking } from "./pod-needs.ts";
import { Beside } from "./constraints.ts";
import { binsOf, minus, roomOf, tightest, type Bin } from "./capacity.ts";
import { podKey } from "../drain/filters.ts";
import { driverOf } from "./node-usage.ts";
import type { Inventory, NodeFacts, PodFacts, Resources } from "../inventory.ts";
import { VolumeIndex } from "./obstacles.ts";
import { placeByPriority, priorityOf, type Preemption } from "./preemption.ts";

export interface PlacementQuestion {
  /** To be placed. */
  readonly pods: readonly PodFacts[];
  /** Where to; those that are not Ready or cordoned take none. */
  readonly nodes: readonly NodeFacts[];
}

export interface Unplaced {
  /** `namespace/name`. Of the pods asked about, or one that has to go for them. */
  readonly pod: string;
  /** For people, as the scheduler would put it: how many nodes fail for which reason. */
  readonly why: string;
  /** False: no node fits whatever room there is. */
  readonly forWantOfRoom: boolean;
}

export type Placement =
  | {
      readonly decided: true;
      /** Pod to node. */
      readonly placed: ReadonlyMap<PodFacts, string>;
      readonly unplaced: readonly Unplaced[];
      /** Where there is room only because others go. */
      readonly preemptions: readonly Preemption[];
    }
  /** What was not read, for people. */
  | { readonly decided: false; readonly missing: readonly string[] };

export function placePods(inventory: Inventory, { pods, nodes }: PlacementQuestion): Placement {
  const volumes = new VolumeIndex(inventory);
  // Read only where one of them needs it.
  const limited = pods.some((pod) => volumes.of(pod).some((volume) => driverOf(volume) !== null));
  const missing = [
    ...whatIsMissing(inventory, pods, nodes),
    ...(limited && inventory.volumeLimits === undefined
      ? ["how many volumes a node takes: kubectl get csinodes -o json"]
      : []),
  ];
  if (missing.length > 0) return { decided: false, missing };
  const bins = binsOf(inventory, nodes, pods);
  const toAsking = askingOf(bins, volumes);
  const asking = pods.map(toAsking);
  const leaving = new Set(pods);
  const staying = inventory.pods.filter((pod) => !leaving.has(pod));
  const beside = (): Beside => new Beside(inventory, volumes, pods, staying);
  // Largest first, each on the first node with room; then those with the least choice first, each where it fits tightest.
  const first = tryAll(
    asking.toSorted((a, b) => b.share - a.share),
    bins,
    beside(),
    ([bin]) => bin,
  );
  const second =
    first.size === pods.length
      ? first
      : tryAll(
          asking.toSorted((a, b) => a.bins.length - b.bins.length || b.share - a.share),
          bins,
          beside(),
          tightest,
        );
  const inTheEnd = beside();
  const tell = (one: Asking, before = ""): Unplaced => ({
    pod: podKey(one.pod),
    why: before + whyUnplaced(one, bins, volumes, inTheEnd),
    forWantOfRoom: one.bins.length > 0,
  });
  if (second.size === pods.length || !isRanked(asking, staying, bins)) {
    const placed = second.size > first.size ? second : first;
    settle(asking, placed, bins, inTheEnd);
    const unplaced = asking.filter(({ pod }) => !placed.has(pod)).map((one) => tell(one));
    return { decided: true, placed, unplaced, preemptions: [] };
  }
  const { placed, preemptions, displaced } = placeByPriority(inventory, asking, {
    bins,
    beside: inTheEnd,
    askingOf: toAsking,
  });
  const winners = new Map(
    preemptions.flatMap(({ pod, victims }) => victims.map((victim) => [victim.pod, podKey(pod)])),
  );
  return {
    decided: true,
    placed,
    unplaced: [
      ...asking.filter(({ pod }) => !placed.has(pod)).map((one) => tell(one)),
      ...displaced.map((one) => tell(one, `has to make room for ${winners.get(one.pod) ?? ""}, and `)),
    ],
    preemptions,
  };
}

/** Somebody who asks has a higher priority than somebody who asks too, or is there. */
function isRanked(asking: readonly Asking[], staying: readonly PodFacts[], bins: readonly Bin[]): boolean {
  const names = new Set(bins.map(({ node }) => node.name));
  const there = staying.filter(({ nodeName }) => nodeName !== null && names.has(nodeName));
  const all = asking.map(({ pod }) => priorityOf(pod));
  const highest = all.reduce((most, one) => Math.max(most, one), -Infinity);
  return [...all, ...there.map(priorityOf)].some((one) => one < highest);
}

function whatIsMissing(
  inventory: Inventory,
  pods: readonly PodFacts[],
  nodes: readonly NodeFacts[],
): string[] {
  const names = new Set(nodes.map(({ name }) => name));
  const onThem = inventory.pods.filter(({ nodeName }) => nodeName !== null && names.has(nodeName));
  const missing: string[] = [];
  if (nodes.some(({ allocatable }) => allocatable === undefined)) missing.push("what nodes have to give");
  if ([...pods, ...onThem].some(({ requests }) => requests === undefined)) missing.push("what pods ask for");
  if (
    pods.some(
      ({ nodeSelector, requiredAffinity }) => nodeSelector === undefined || requiredAffinity === undefined,
    )
  )
    missing.push("pods' node selectors and affinities");
  if (pods.some(({ claims }) => claims === undefined)) missing.push("pods' claims");
  const claimed = pods.some(({ claims = [] }) => claims.length > 0);
  if (claimed && (inventory.claims === undefined || inventory.volumes === undefined))
    missing.push("claims and volumes");
  return missing;
}

/** Leaves the bins as it found them. */
function tryAll(
  asking: readonly Asking[],
  bins: readonly Bin[],
  beside: Beside,
  choose: (fitting: readonly Bin[], requests: Resources) => Bin | undefined,
): Map<PodFacts, string> {
  const before = bins.map(({ free }) => free);
  const placed = new Map<PodFacts, string>();
  for (const one of asking) {
    const bin = choose(fitting(one, beside), one.requests);
    if (bin === undefined) continue;
    bin.free = minus(bin.free, roomOf(one.pod));
    placed.set(one.pod, bin.node.name);
    beside.add(one.pod, bin.node.name);
  }
  for (const [index, bin] of bins.entries()) bin.free = before[index] ?? bin.free;
  return placed;
}

/** Takes the placed pods' room and puts them beside the others, so that reasons tell of what is left in the end. */
function settle(
  asking: readonly Asking[],
  placed: ReadonlyMap<PodFacts, string>,
  bins: readonly Bin[],
  beside: Beside,
): void {
  const byName = new Map(bins.map((bin) => [bin.node.name, bin]));
  for (const { pod } of asking) {
    const bin = byName.get(placed.get(pod) ?? "");
    if (bin === undefined) continue;
    bin.free = minus(bin.free, roomOf(pod));
    beside.add(pod, bin.node.name);
  }
}
