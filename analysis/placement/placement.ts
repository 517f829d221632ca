/**
 * Checks whether pods fit on a set of nodes. It covers requests, pod count, taints, node selectors, required node and
 * pod affinity, topology spread, volume affinity, volume limits and host ports. It ignores extended resources that are
 * in use, and pods that are already Pending.
 *
 * It tries two heuristics, so any placement that it finds is valid, but it can miss one. If both fail, priorities
 * decide which pods are left out.
 */

import { needsOn, fitting, whyUnplaced, type PodNeeds } from "./pod-needs.ts";
import { Constraints } from "./constraints.ts";
import { candidatesOf, minus, usageOf, tightest, type Candidate } from "./capacity.ts";
import { podKey, type Inventory, type NodeFacts, type PodFacts, type Resources } from "../inventory.ts";
import { driverOf } from "./node-usage.ts";
import { VolumeIndex } from "./obstacles.ts";
import { placeByPriority, priorityOf, type Preemption } from "./preemption.ts";

export interface PlacementRequest {
  readonly pods: readonly PodFacts[];
  /** Cordoned and NotReady nodes accept no pods. */
  readonly nodes: readonly NodeFacts[];
}

export interface Unplaced {
  /** `namespace/name` of a pod to place, or of a pod that was preempted for one. */
  readonly pod: string;
  /** How many nodes fail for each reason. */
  readonly why: string;
  /** False if the pod would not fit even on an empty node. */
  readonly lacksCapacity: boolean;
}

export type Placement =
  | {
      readonly decided: true;
      /** Pod to node. */
      readonly placed: ReadonlyMap<PodFacts, string>;
      readonly unplaced: readonly Unplaced[];
      readonly preemptions: readonly Preemption[];
    }
  /** `missing` describes the inputs that were not read. */
  | { readonly decided: false; readonly missing: readonly string[] };

export function placePods(inventory: Inventory, { pods, nodes }: PlacementRequest): Placement {
  const volumes = new VolumeIndex(inventory);
  // Volume limits are required only if a pod has an attachable volume.
  const limited = pods.some((pod) => volumes.of(pod).some((volume) => driverOf(volume) !== null));
  const missing = [
    ...missingInputs(inventory, pods, nodes),
    ...(limited && inventory.volumeLimits === undefined
      ? ["nodes' volume limits: kubectl get csinodes -o json"]
      : []),
  ];
  if (missing.length > 0) return { decided: false, missing };
  const candidates = candidatesOf(inventory, nodes, pods);
  const needsOf = needsOn(candidates, volumes);
  const pending = pods.map(needsOf);
  const moving = new Set(pods);
  const staying = inventory.pods.filter((pod) => !moving.has(pod));
  const freshConstraints = (): Constraints => new Constraints(inventory, volumes, pods, staying);
  // Try first fit with the largest pods first, then best fit with the most constrained pods first.
  const first = placeInOrder(
    pending.toSorted((a, b) => b.share - a.share),
    candidates,
    freshConstraints(),
    ([candidate]) => candidate,
  );
  const second =
    first.size === pods.length
      ? first
      : placeInOrder(
          pending.toSorted((a, b) => a.eligible.length - b.eligible.length || b.share - a.share),
          candidates,
          freshConstraints(),
          tightest,
        );
  const constraints = freshConstraints();
  const explain = (one: PodNeeds, prefix = ""): Unplaced => ({
    pod: podKey(one.pod),
    why: prefix + whyUnplaced(one, candidates, volumes, constraints),
    lacksCapacity: one.eligible.length > 0,
  });
  if (second.size === pods.length || !prioritiesMatter(pending, staying, candidates)) {
    const placed = second.size > first.size ? second : first;
    applyPlacement(pending, placed, candidates, constraints);
    const unplaced = pending.filter(({ pod }) => !placed.has(pod)).map((one) => explain(one));
    return { decided: true, placed, unplaced, preemptions: [] };
  }
  const { placed, preemptions, displaced } = placeByPriority(inventory, pending, {
    candidates,
    constraints,
    needsOf,
  });
  const preemptors = new Map(
    preemptions.flatMap(({ pod, victims }) => victims.map((victim) => [victim.pod, podKey(pod)])),
  );
  return {
    decided: true,
    placed,
    unplaced: [
      ...pending.filter(({ pod }) => !placed.has(pod)).map((one) => explain(one)),
      ...displaced.map((one) => explain(one, `is preempted by ${preemptors.get(one.pod) ?? ""}; `)),
    ],
    preemptions,
  };
}

/** Whether a pending pod outranks another pending pod, or a pod on one of the nodes. */
function prioritiesMatter(
  pending: readonly PodNeeds[],
  staying: readonly PodFacts[],
  candidates: readonly Candidate[],
): boolean {
  const names = new Set(candidates.map(({ node }) => node.name));
  const existing = staying.filter(({ nodeName }) => nodeName !== null && names.has(nodeName));
  const all = pending.map(({ pod }) => priorityOf(pod));
  const highest = all.reduce((most, one) => Math.max(most, one), -Infinity);
  return [...all, ...existing.map(priorityOf)].some((one) => one < highest);
}

function missingInputs(
  inventory: Inventory,
  pods: readonly PodFacts[],
  nodes: readonly NodeFacts[],
): string[] {
  const names = new Set(nodes.map(({ name }) => name));
  const existing = inventory.pods.filter(({ nodeName }) => nodeName !== null && names.has(nodeName));
  const missing: string[] = [];
  if (nodes.some(({ allocatable }) => allocatable === undefined))
    missing.push("nodes' allocatable resources");
  if ([...pods, ...existing].some(({ requests }) => requests === undefined)) missing.push("pods' requests");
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

/** Restores each node's free capacity before it returns. */
function placeInOrder(
  pending: readonly PodNeeds[],
  candidates: readonly Candidate[],
  constraints: Constraints,
  choose: (fitting: readonly Candidate[], requests: Resources) => Candidate | undefined,
): Map<PodFacts, string> {
  const before = candidates.map(({ free }) => free);
  const placed = new Map<PodFacts, string>();
  for (const one of pending) {
    const candidate = choose(fitting(one, constraints), one.requests);
    if (candidate === undefined) continue;
    candidate.free = minus(candidate.free, usageOf(one.pod));
    placed.set(one.pod, candidate.node.name);
    constraints.add(one.pod, candidate.node.name);
  }
  for (const [index, candidate] of candidates.entries()) candidate.free = before[index] ?? candidate.free;
  return placed;
}

/** Applies a placement, so that the reasons for unplaced pods describe the final state. */
function applyPlacement(
  pending: readonly PodNeeds[],
  placed: ReadonlyMap<PodFacts, string>,
  candidates: readonly Candidate[],
  constraints: Constraints,
): void {
  const byName = new Map(candidates.map((candidate) => [candidate.node.name, candidate]));
  for (const { pod } of pending) {
    const candidate = byName.get(placed.get(pod) ?? "");
    if (candidate === undefined) continue;
    candidate.free = minus(candidate.free, usageOf(pod));
    constraints.add(pod, candidate.node.name);
  }
}
