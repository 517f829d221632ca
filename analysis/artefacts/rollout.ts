/** The order in which nodes are upgraded: one canary, then batches, with verification between stages. */

import { z } from "zod";
import { defineRule, type Finding } from "../finding.ts";
import { didYouMean } from "../support/suggest.ts";

/** The node label that names the stage in which the node is upgraded. */
export const STAGE_LABEL = "upgrade.labhub.io/stage";

export interface RolloutStage {
  /** `canary`, `batch1`, `batch2`, … */
  readonly stage: string;
  readonly nodes: readonly string[];
}

/** The shape of `rollout.json`. */
export interface Rollout {
  readonly stages: readonly RolloutStage[];
  /** The conditions that must hold before the next stage starts. */
  readonly verify_between_stages: readonly string[];
}

export interface RolloutNode {
  readonly name: string;
  readonly controlPlane: boolean;
}

export interface RolloutOptions {
  /** Defaults to the first node in {@link rolloutOrder}. */
  readonly canary?: string;
  /** The sizes of batch1, batch2, …; a final batch takes the remaining nodes. Cannot be combined with `lists`. */
  readonly sizes?: readonly number[];
  /** The node names of batch1, batch2, …, which {@link rolloutFindings} validates. Requires `canary`. */
  readonly lists?: readonly (readonly string[])[];
  readonly verify?: readonly string[];
}

/** Thrown by {@link planRollout} if the options cannot produce a rollout. */
export class RolloutError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "RolloutError";
  }
}

export const DEFAULT_VERIFICATION: readonly string[] = [
  "every node of the stage is Ready and schedulable and its kubelet reports the target version",
  "every API server answers /readyz with ok",
  "every Deployment and StatefulSet has as many Ready replicas as before the stage",
  "no PodDisruptionBudget has fewer healthy pods than it wants",
];

/** Natural order (node-2 before node-10), independent of the locale. */
export function compareNames(a: string, b: string): number {
  const left = a.match(/[0-9]+|[^0-9]+/g) ?? [];
  const right = b.match(/[0-9]+|[^0-9]+/g) ?? [];
  for (let index = 0; index < Math.min(left.length, right.length); index++) {
    const x = left[index] ?? "";
    const y = right[index] ?? "";
    const numbers = /^[0-9]/.test(x) && /^[0-9]/.test(y);
    const difference = numbers ? Number(x) - Number(y) : 0;
    if (difference !== 0) return difference;
    if (!numbers && x !== y) return x < y ? -1 : 1;
  }
  return left.length - right.length || (a < b ? -1 : a > b ? 1 : 0);
}

/** Control plane first (no kubelet may be newer than an API server), then by name. */
export function rolloutOrder(nodes: readonly RolloutNode[]): string[] {
  return [...nodes]
    .sort((a, b) => Number(b.controlPlane) - Number(a.controlPlane) || compareNames(a.name, b.name))
    .map(({ name }) => name);
}

/**
 * By default, the first node in {@link rolloutOrder} is the canary, a quarter of the others (rounded up) form batch1,
 * and the rest form batch2. Empty batches are omitted. The order of `nodes` does not matter.
 * @throws RolloutError if there are no nodes, the canary is unknown, the sizes are not positive integers or exceed the
 * number of nodes, or `lists` is used with `sizes` or without `canary`.
 */
export function planRollout(nodes: readonly RolloutNode[], options: RolloutOptions = {}): Rollout {
  const order = rolloutOrder(nodes);
  const canary = options.canary ?? order[0];
  if (canary === undefined) throw new RolloutError("a rollout needs at least one node");
  if (options.lists === undefined && !order.includes(canary)) {
    throw new RolloutError(
      `the canary "${canary}" is not a node of this cluster${didYouMean(canary, order)}`,
    );
  }
  const batches = batchesOf(
    order.filter((name) => name !== canary),
    options,
  );
  return {
    stages: [
      { stage: "canary", nodes: [canary] },
      ...batches.map((names, index) => ({ stage: `batch${index + 1}`, nodes: names })),
    ],
    verify_between_stages: options.verify ?? DEFAULT_VERIFICATION,
  };
}

function batchesOf(rest: readonly string[], { sizes, lists, canary }: RolloutOptions): (readonly string[])[] {
  if (lists !== undefined) {
    if (sizes !== undefined) throw new RolloutError("give batches as sizes or as lists of names, not both");
    if (canary === undefined) throw new RolloutError("batches given by name need the canary by name too");
    return [...lists];
  }
  if (rest.length === 0) return [];
  const wanted = sizes ?? [Math.ceil(rest.length / 4)];
  if (wanted.some((size) => !Number.isInteger(size) || size < 1)) {
    throw new RolloutError(`batch sizes must be whole numbers above 0, not ${wanted.join(", ")}`);
  }
  const total = wanted.reduce((sum, size) => sum + size, 0);
  if (total > rest.length) {
    throw new RolloutError(
      `the batch sizes add up to ${total}, but only ${rest.length} nodes follow the canary`,
    );
  }
  const batches: string[][] = [];
  let start = 0;
  for (const size of wanted) {
    batches.push(rest.slice(start, start + size));
    start += size;
  }
  return start < rest.length ? [...batches, rest.slice(start)] : batches;
}

const text = z.string().refine((value) => value.trim() !== "", "is blank");

/** A file may describe the verification in a single sentence. Unknown keys are ignored. */
const rolloutSchema = z.object({
  stages: z.array(z.object({ stage: z.string(), nodes: z.array(z.string()) })).min(1, "has no stage"),
  verify_between_stages: z.union([text, z.array(text).min(1, "is empty")], {
    error: "must say what is verified between two stages: a sentence, or a list of them",
  }),
});

const ROLLOUT_SHAPE = defineRule({
  code: "ROLLOUT-SHAPE",
  severity: "refuse",
  rule: "a rollout lists its stages and the verification between them",
  repair: "write it as {stages: [{stage, nodes}], verify_between_stages: [...]}",
});

/** Validates a parsed `rollout.json`, or a newly planned rollout, against the cluster's nodes. */
export function rolloutFindings(rollout: unknown, nodeNames: readonly string[]): Finding[] {
  const parsed = rolloutSchema.safeParse(rollout);
  if (!parsed.success) {
    return parsed.error.issues.map((issue) =>
      ROLLOUT_SHAPE(issue.path.map(String).join(".") || "rollout", issue.message),
    );
  }
  const { stages } = parsed.data;
  return [...stageFindings(stages), ...nodeFindings(stages, nodeNames)];
}

const ROLLOUT_NAME = defineRule({
  code: "ROLLOUT-NAME",
  severity: "refuse",
  rule: "a rollout's stages are named canary, batch1, batch2, …, in that order",
  repair: "rename the stage",
});

export const ROLLOUT_CANARY = defineRule({
  code: "ROLLOUT-CANARY",
  severity: "refuse",
  rule: "the canary is a single node, because more nodes add needless risk",
  repair: "name exactly one node",
});

const ROLLOUT_EMPTY = defineRule({
  code: "ROLLOUT-EMPTY",
  severity: "refuse",
  rule: "every batch has at least one node",
  repair: "add nodes to the batch, or remove it",
});

function stageFindings(stages: readonly RolloutStage[]): Finding[] {
  return stages.flatMap(({ stage, nodes }, index) => {
    const findings: Finding[] = [];
    const subject = `stages.${index}`;
    const expected = index === 0 ? "canary" : `batch${index}`;
    if (stage !== expected) {
      findings.push(
        ROLLOUT_NAME(`${subject}.stage`, `is "${stage}" instead of "${expected}"`, {
          repair: `name it "${expected}"`,
        }),
      );
    }
    if (index === 0 && nodes.length !== 1) {
      findings.push(ROLLOUT_CANARY(`${subject}.nodes`, `the canary has ${nodes.length} nodes`));
    } else if (nodes.length === 0) {
      findings.push(ROLLOUT_EMPTY(`${subject}.nodes`, `${stage} has no nodes`));
    }
    return findings;
  });
}

const ROLLOUT_UNKNOWN = defineRule({
  code: "ROLLOUT-UNKNOWN",
  severity: "refuse",
  rule: "a rollout lists only the cluster's nodes",
  repair: "use the names that kubectl get nodes shows",
});

const ROLLOUT_REPEATED = defineRule({
  code: "ROLLOUT-REPEATED",
  severity: "refuse",
  rule: "a rollout upgrades each node only once",
  repair: "keep the node in one stage only",
});

const ROLLOUT_MISSING = defineRule({
  code: "ROLLOUT-MISSING",
  severity: "refuse",
  rule: "a rollout covers every node of the cluster",
  repair: "add the node to a batch",
});

function nodeFindings(stages: readonly RolloutStage[], nodeNames: readonly string[]): Finding[] {
  const known = new Set(nodeNames);
  const stagesByNode = new Map<string, string[]>();
  for (const { stage, nodes } of stages) {
    for (const name of nodes) stagesByNode.set(name, [...(stagesByNode.get(name) ?? []), stage]);
  }
  const findings: Finding[] = [];
  for (const [name, where] of stagesByNode) {
    if (!known.has(name)) {
      const missing = nodeNames.filter((node) => !stagesByNode.has(node));
      findings.push(
        ROLLOUT_UNKNOWN(
          name,
          `${where.join(", ")} names a node that does not exist${didYouMean(name, missing)}`,
        ),
      );
    }
    if (where.length > 1) {
      findings.push(ROLLOUT_REPEATED(name, `is in ${where.join(" and ")}`));
    }
  }
  for (const name of known) {
    if (!stagesByNode.has(name)) {
      findings.push(ROLLOUT_MISSING(name, "is in no stage and would stay at its old version"));
    }
  }
  return findings;
}
