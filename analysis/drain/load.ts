/** The load that a drain adds to the remaining nodes, and how many pods start on them at the same time. */

import { podKey, type Inventory, type NodeFacts, type Resources } from "../inventory.ts";
import type { Forecast } from "./forecast.ts";
import { durationText } from "./forecast-text.ts";
import { fraction, NO_CAPACITY, plus, usageOf, usesCapacity } from "../placement/capacity.ts";
import { counted } from "../support/text.ts";

export interface AddedLoad {
  /** Number of nodes that can accept pods now. */
  readonly nodes: number;
  /** Number of replacement pods. */
  readonly pods: number;
  /** Peak number of pods that are created but not yet Ready. They all pull images and fill caches at once. */
  readonly startingAtOnce: number;
  /** Time of that peak, in virtual seconds. */
  readonly busiestAt: number;
  /** Requests on these nodes before and after the drain, as a fraction of allocatable. Null if not read. */
  readonly requests: Readonly<Record<"cpu" | "memory", Change>> | null;
}

interface Change {
  readonly before: number;
  readonly after: number;
}

/** @param nodes the nodes for the replacement pods; cordoned and NotReady nodes are ignored */
export function addedLoad(
  inventory: Inventory,
  { evictions }: Pick<Forecast, "evictions">,
  nodes: readonly NodeFacts[],
): AddedLoad {
  const schedulable = nodes.filter(({ ready, unschedulable }) => ready && !unschedulable);
  const replaced = evictions.filter(({ replacementReadyAt }) => replacementReadyAt !== null);
  return {
    nodes: schedulable.length,
    pods: replaced.length,
    ...busiest(
      replaced.map(({ replacementCreatedAt }) => replacementCreatedAt ?? 0).sort((a, b) => a - b),
      replaced.map(({ replacementReadyAt }) => replacementReadyAt ?? 0).sort((a, b) => a - b),
    ),
    requests: requestsOf(inventory, new Set(replaced.map(({ pod }) => pod)), schedulable),
  };
}

/** Both lists must be sorted. */
function busiest(
  createdAt: readonly number[],
  readyAt: readonly number[],
): Pick<AddedLoad, "startingAtOnce" | "busiestAt"> {
  let most = 0;
  let when = 0;
  let ready = 0;
  for (const [index, startedAt] of createdAt.entries()) {
    while ((readyAt[ready] ?? Infinity) <= startedAt) ready++;
    const starting = index + 1 - ready;
    if (starting > most) [most, when] = [starting, startedAt];
  }
  return { startingAtOnce: most, busiestAt: when };
}

function requestsOf(
  { pods }: Inventory,
  replaced: ReadonlySet<string>,
  nodes: readonly NodeFacts[],
): AddedLoad["requests"] {
  const names = new Set(nodes.map(({ name }) => name));
  let total = NO_CAPACITY;
  for (const { allocatable } of nodes) {
    if (allocatable === undefined) return null;
    total = plus(total, allocatable);
  }
  let [existing, added] = [NO_CAPACITY, NO_CAPACITY];
  for (const pod of pods) {
    const moves = replaced.has(podKey(pod));
    const stays = pod.nodeName !== null && names.has(pod.nodeName);
    if ((!moves && !stays) || !usesCapacity(pod)) continue;
    if (pod.requests === undefined) return null;
    if (moves) added = plus(added, usageOf(pod));
    else existing = plus(existing, usageOf(pod));
  }
  const change = (resource: keyof Resources): Change => ({
    before: fraction(existing[resource], total[resource]),
    after: fraction(existing[resource] + added[resource], total[resource]),
  });
  return { cpu: change("cpuMillis"), memory: change("memoryBytes") };
}

export function loadText({ nodes, pods, startingAtOnce, busiestAt, requests }: AddedLoad): string[] {
  if (pods === 0) return [];
  const change = ({ before, after }: Change): string => `from ${percent(before)} to ${percent(after)}`;
  return [
    `  added to ${counted(nodes, "other node")}: ${counted(pods, "pod")}, at most ` +
      `${startingAtOnce} starting at the same time (after ${durationText(busiestAt)})`,
    ...(requests === null
      ? []
      : [`  requests on those nodes: CPU ${change(requests.cpu)}, memory ${change(requests.memory)}`]),
  ];
}

const percent = (part: number): string => `${Math.round(part * 100)} %`;
