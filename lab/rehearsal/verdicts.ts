/** Verdicts on an engine run. Each returns a summary, or throws with the full output. */
import { operations, type EngineResult } from "../engine/index.ts";

export function passed(result: EngineResult): string {
  if (result.code !== 0) throw new Error(said(result));
  return summary(result);
}

export function unchanged(result: EngineResult): string {
  passed(result);
  const changes = [...operations(result.events)].filter(([, ops]) =>
    ops.some((op) => op !== "same" && op !== "read"),
  );
  if (changes.length > 0) {
    throw new Error(
      `changes: ${changes.map(([name, ops]) => `${name} (${ops.join(", ")})`).join(", ")}\n${said(result)}`,
    );
  }
  return "no change";
}

export function refused(result: EngineResult, code: string): string {
  if (result.code === 0) throw new Error(`was not refused:\n${result.stdout}`);
  if (!result.stdout.includes(code))
    throw new Error(`was refused for another reason than ${code}:\n${said(result)}`);
  return `refused with ${code}`;
}

/** Only errors count, because a warning may contain the same words. */
export function refusedNaming(result: EngineResult, words: readonly string[]): string {
  if (result.code === 0) throw new Error(`was not refused:\n${result.stdout}`);
  const errors = result.events
    .flatMap(({ diagnosticEvent: one }) => (one?.severity === "error" ? [one.message] : []))
    .join("\n");
  const missing = words.filter((word) => !errors.includes(word));
  if (missing.length > 0)
    throw new Error(`the refusal does not name ${missing.join(", ")}:\n${said(result)}`);
  return `the refusal names ${words.join(", ")}`;
}

function said(result: EngineResult): string {
  return `${result.command} ended with ${result.code ?? result.signal ?? "nothing"}\n${result.stdout}\n${result.stderr}`;
}

function summary(result: EngineResult): string {
  const counts = new Map<string, number>();
  for (const op of [...operations(result.events).values()].flat()) counts.set(op, (counts.get(op) ?? 0) + 1);
  return [...counts].map(([op, count]) => `${count} ${op}`).join(", ");
}

/** Ownership moves and nothing else: only commands are made, and the record of the stage changes. */
export function movesOnly(result: EngineResult): string {
  passed(result);
  const steps = result.events.flatMap(({ resourcePreEvent }) => resourcePreEvent?.metadata ?? []);
  const touched = steps.filter(
    ({ op, type }) =>
      type.startsWith("aws:") &&
      ["create", "delete", "replace", "create-replacement", "delete-replaced"].includes(op),
  );
  if (touched.length > 0)
    throw new Error(`recreated instead of moved: ${touched.map(({ op, urn }) => `${op} ${urn}`).join(", ")}`);
  const moved = steps.filter(({ type }) => type.startsWith("aws:iam/"));
  return `${moved.length} IAM resources move: 0 create, 0 delete, 0 replace`;
}

/**
 * Settings of an Auto Scaling group that only the provider knows. An import cannot read them, so an update of the state
 * follows it (hashicorp/terraform-provider-aws#10334).
 */
const NOT_IN_AWS = [
  "forceDelete",
  "forceDeleteWarmPool",
  "ignoreFailedScalingActivities",
  "waitForCapacityTimeout",
];

/** Every AWS resource is imported, and nothing changes in AWS. */
export function importsOnly(result: EngineResult): string {
  passed(result);
  const steps = result.events
    .flatMap(({ resourcePreEvent }) => resourcePreEvent?.metadata ?? [])
    .filter(({ type, op }) => type.startsWith("aws:") && op !== "same");
  const others = steps.filter(({ op }) => op !== "import");
  const changes = others.filter(
    ({ op, diffs = [] }) =>
      op !== "update" || diffs.length === 0 || diffs.some((name) => !NOT_IN_AWS.includes(name)),
  );
  if (steps.length === 0 || changes.length > 0) {
    const lines = changes.map(({ op, urn, diffs = [] }) => `${op} ${urn} ${diffs.join(", ")}`);
    throw new Error(["expected imports only", ...lines, said(result)].join("\n"));
  }
  return `${steps.length - others.length} imports and no change in AWS; ${others.length} groups get the provider's own settings`;
}
