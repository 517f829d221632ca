/** What a drain adds to the nodes that take the pods, and how many start there at the same time. */

import { podKey } from "./filters.ts";
import type { Forecast } from "./forecast.ts";
import { seconds } from "./forecast-text.ts";
import type { Inventory, NodeFacts, Resources } from "../inventory.ts";

export interface AddedLoad {
  /** That can take pods now. */
  readonly nodes: number;
  /** Pods that come; those without a substitute don't. */
  readonly pods: number;
  /** Most of them that are started and not Ready yet at one moment: images are pulled and caches filled all at once. */
  readonly startingAtOnce: number;
  /** When that is, in virtual seconds. */
  readonly busiestAt: number;
  /** Requests of all pods there, before and after, as a part of what the nodes have to give. Null: not read. */
  readonly requests: Readonly<Record<"cpu" | "memory", Change>> | null;
}

interface Change {
  readonly before: number;
  readonly after: number;
}

/** @param nodes  where the substitutes go; cordoned ones and those that are not Ready take none */
export function addedLoad(
  inventory: Inventory,
  { evictions }: Pick<Forecast, "evictions">,
  nodes: readonly NodeFacts[],
): AddedLoad {
  const taking = nodes.filter(({ ready, unschedulable }) => ready && !unschedulable);
  const coming = evictions.filter(({ substituteReadyAt }) => substituteReadyAt !== null);
  return {
    nodes: taking.length,
    pods: coming.length,
    ...busiest(
      coming.map(({ substituteMadeAt }) => substituteMadeAt ?? 0).sort((a, b) => a - b),
      coming.map(({ substituteReadyAt }) => substituteReadyAt ?? 0).sort((a, b) => a - b),
    ),
    requests: requestsOf(inventory, new Set(coming.map(({ pod }) => pod)), taking),
  };
}

/** Both in order. */
function busiest(
  madeAt: readonly number[],
  readyAt: readonly number[],
): Pick<AddedLoad, "startingAtOnce" | "busiestAt"> {
  let most = 0;
  let when = 0;
  let ready = 0;
  for (const [index, startedAt] of madeAt.entries()) {
    while ((readyAt[ready] ?? Infinity) <= startedAt) ready++;
    const starting = index + 1 - ready;
    if (starting > most) [most, when] = [starting, startedAt];
  }
  return { startingAtOnce: most, busiestAt: when };
}

function requestsOf(
  { pods }: Inventory,
  coming: ReadonlySet<string>,
  nodes: readonly NodeFacts[],
): AddedLoad["requests"] {
  const names = new Set(nodes.map(({ name }) => name));
  const room = { cpuMillis: 0, memoryBytes: 0 };
  for (const { allocatable } of nodes) {
    if (allocatable === undefined) return null;
    add(room, allocatable);
  }
  const [there, added] = [
    { cpuMillis: 0, memoryBytes: 0 },
    { cpuMillis: 0, memoryBytes: 0 },
  ];
  for (const pod of pods) {
    const comes = coming.has(podKey(pod));
    const stands = pod.nodeName !== null && names.has(pod.nodeName);
    if ((!comes && !stands) || pod.phase === "Succeeded" || pod.phase === "Failed") continue;
    if (pod.requests === undefined) return null;
    add(comes ? added : there, pod.requests);
  }
  const change = (of: keyof Resources): Change => ({
    before: room[of] === 0 ? 0 : there[of] / room[of],
    after: room[of] === 0 ? 0 : (there[of] + added[of]) / room[of],
  });
  return { cpu: change("cpuMillis"), memory: change("memoryBytes") };
}

function add(sum: { cpuMillis: number; memoryBytes: number }, more: Resources): void {
  sum.cpuMillis += more.cpuMillis;
  sum.memoryBytes += more.memoryBytes;
}

/** One or two lines for people. */
export function loadText({ nodes, pods, startingAtOnce, busiestAt, requests }: AddedLoad): string[] {
  if (pods === 0) return [];
  const change = ({ before, after }: Change): string => `from ${percent(before)} to ${percent(after)}`;
  return [
    `  added to ${nodes} other node${nodes === 1 ? "" : "s"}: ${pods} pod${pods === 1 ? "" : "s"}, at most ` +
      `${startingAtOnce} starting at the same time (after ${seconds(busiestAt)})`,
    ...(requests === null
      ? []
      : [`  requests there: CPU ${change(requests.cpu)}, memory ${change(requests.memory)}`]),
  ];
}

const percent = (part: number): string => `${Math.round(part * 100)} %`;
