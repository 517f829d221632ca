/**
 * After a `pulumi up` that was killed: what AWS had made and the engine had not noted goes into the stack's state, the
 * rest is forgotten, so that the next `up` makes nothing twice. All or nothing: as long as one create is undecided, the
 * next `up` could make it again whatever was done about the others.
 */
import { importFile } from "../../analysis/recovery/import-file.ts";
import { remadeOf, withRemade } from "../../analysis/recovery/remade.ts";
import { readState, type PendingCreate, type StackState } from "../../analysis/recovery/state.ts";
import {
  judge,
  repeatable,
  type Candidate,
  type FirstRule,
  type Judged,
} from "../../analysis/recovery/verdict.ts";
import type { StackEngine } from "../../cluster/pulumi.ts";
import { table } from "./text.ts";

export interface RecoverParts {
  readonly engine: StackEngine;
  /** URN to what AWS has, or to why nobody can say. */
  readonly find: (
    creates: readonly PendingCreate[],
  ) => Promise<ReadonlyMap<string, readonly Candidate[] | string>>;
  /** Takes them out, in AWS. */
  readonly dropFirstRules: (rules: readonly FirstRule[]) => Promise<void>;
  /** A while: AWS may tell of what it has just made only a moment later. */
  readonly wait: () => Promise<void>;
  /** Whether to go on with what was shown. */
  readonly agreed: () => Promise<boolean>;
  /** Keeps a file of this recovery; returns its path. */
  readonly keep: (name: string, text: string) => Promise<string>;
  readonly say: (line: string) => void;
  /** By Pulumi name or URN: what a person has looked up; null: it is not there. */
  readonly told: ReadonlyMap<string, string | null>;
}

/** `clean`: nothing is pending (any more). */
export type Outcome = "clean" | "undecided" | "declined";

/** A name that a person gave fits no pending create, or more than one. */
export class NameError extends Error {}

/** @throws PulumiError, AwsError; NameError before anything is asked */
export async function recover(parts: RecoverParts): Promise<Outcome> {
  const { engine, say } = parts;
  const before = await engine.exported();
  const state = readState(before);
  if (state.creates.length === 0) {
    say("No create is pending: run `pulumi up`.");
    return "clean";
  }
  const judged = await look(state, parts);
  for (const line of table(judged)) say(line);
  const undecided = judged.filter(({ verdict }) => verdict.kind === "undecided");
  if (undecided.length > 0) {
    say(
      `\nNothing was changed: ${undecided.length} not decided. Look in AWS, then run this again and add for each`,
    );
    for (const { create } of undecided)
      say(`  --made '${create.name}=ID'   or   --not-made '${create.name}'`);
    return "undecided";
  }
  if (!(await parts.agreed())) return "declined";

  say(`state as it was: ${await parts.keep("before.json", before)}`);
  const firstRules = judged.flatMap(({ verdict }) =>
    verdict.kind === "there" && verdict.firstRule !== undefined ? [verdict.firstRule] : [],
  );
  if (firstRules.length > 0) await parts.dropFirstRules(firstRules);
  const file = importFile(judged);
  if (file.resources.length > 0)
    await engine.take(await parts.keep("import.json", JSON.stringify(file, null, 2)));
  const taken = await engine.exported();
  refuseUnlessTaken(readState(taken), judged);
  await engine.replace(await parts.keep("after.json", withRemade(taken, judged)));
  const remade = remadeOf(judged);
  if (remade.length > 0) await engine.refresh(remade);
  say("No create is pending any more: run `pulumi up`.");
  return "clean";
}

async function look(state: StackState, { find, wait, told, say }: RecoverParts): Promise<Judged[]> {
  const answers = new Map([...told].map(([name, id]) => [named(state, name).urn, id]));
  const open = state.creates.filter((create) => repeatable(create) === null && !answers.has(create.urn));
  const found = new Map(open.length === 0 ? [] : await find(open));
  const first = judge(state, found, answers);
  const missing = first.flatMap(({ create, verdict }) =>
    verdict.kind === "absent" && !answers.has(create.urn) ? [create] : [],
  );
  if (missing.length === 0) return first;
  say(`${missing.length} not seen in AWS: looking a second time`);
  await wait();
  for (const [urn, again] of await find(missing)) found.set(urn, again);
  return judge(state, found, answers);
}

function named({ creates }: StackState, name: string): PendingCreate {
  const fitting = creates.filter((create) => create.name === name || create.urn === name);
  const [create, ...more] = fitting;
  if (create === undefined) throw new NameError(`no create of '${name}' is pending`);
  if (more.length > 0) {
    const urns = fitting.map(({ urn }) => `  ${urn}`).join("\n");
    throw new NameError(`several creates of '${name}' are pending: give the whole URN\n${urns}`);
  }
  const why = repeatable(create);
  if (why !== null) throw new NameError(`'${name}' needs no answer: ${why}`);
  return create;
}

/** The notes of pending operations are thrown away next: they are the only trace of what is not in the state. */
function refuseUnlessTaken(state: StackState, judged: readonly Judged[]): void {
  const urns = new Set(state.resources.map(({ urn }) => urn));
  const lacking = judged.filter(({ create, verdict }) => verdict.kind === "there" && !urns.has(create.urn));
  const known = new Set(judged.map(({ create }) => create.urn));
  const fresh = state.creates.filter(({ urn }) => !known.has(urn));
  if (lacking.length === 0 && fresh.length === 0) return;
  const names = [...lacking.map(({ create }) => create), ...fresh].map(({ name }) => name).join(", ");
  throw new Error(
    `the state has changed meanwhile (${names}): see that nobody else works on this stack, then run again`,
  );
}
