/**
 * Recovers from a killed `pulumi up`. Imports the resources that AWS created but the engine did not record, and drops the
 * other pending operations, so that the next `up` creates no duplicates. Nothing changes while any create is undecided,
 * because the next `up` could still duplicate that one.
 */
import { importFile } from "../../analysis/recovery/import-file.ts";
import { recreatedUrns, withRecreated } from "../../analysis/recovery/recreated.ts";
import { withSecrets } from "../../analysis/recovery/secrets.ts";
import { readState, type PendingCreate, type StackState } from "../../analysis/recovery/state.ts";
import {
  judge,
  repeatable,
  type Candidate,
  type DefaultEgressRule,
  type Judged,
} from "../../analysis/recovery/verdict.ts";
import type { StackEngine } from "../../cluster/pulumi.ts";
import { table } from "./text.ts";

export interface RecoverOptions {
  readonly engine: StackEngine;
  /** Returns, by URN, the candidates in AWS or why the search was impossible. */
  readonly find: (
    creates: readonly PendingCreate[],
  ) => Promise<ReadonlyMap<string, readonly Candidate[] | string>>;
  /** Revokes the rules in AWS. */
  readonly revokeDefaultEgress: (rules: readonly DefaultEgressRule[]) => Promise<void>;
  /** Waits before the second search, because AWS is eventually consistent. */
  readonly wait: () => Promise<void>;
  /** Asks the user to confirm the changes shown. */
  readonly agreed: () => Promise<boolean>;
  /** Saves a file of this recovery and returns its path. */
  readonly keep: (name: string, text: string) => Promise<string>;
  readonly say: (line: string) => void;
  /** The ids that the user looked up, by Pulumi name or URN; null if the resource does not exist. */
  readonly userAnswers: ReadonlyMap<string, string | null>;
}

/** `clean`: nothing is pending (any more). */
export type Outcome = "clean" | "undecided" | "declined";

/** A name that the user gave matches no pending create, or more than one. */
export class NameError extends Error {}

/** @throws PulumiError or AwsError; NameError before any AWS call */
export async function recover(options: RecoverOptions): Promise<Outcome> {
  const { engine, say } = options;
  const before = await engine.exported();
  const state = readState(before);
  if (state.creates.length === 0) {
    say("No create is pending: run `pulumi up`.");
    return "clean";
  }
  const judged = await search(state, options);
  for (const line of table(judged)) say(line);
  const undecided = judged.filter(({ verdict }) => verdict.kind === "undecided");
  if (undecided.length > 0) {
    say(
      `\nNothing was changed: ${undecided.length} not decided. Look up each in AWS, then run this again with:`,
    );
    for (const { create } of undecided)
      say(`  --made '${create.name}=ID'   or   --not-made '${create.name}'`);
    return "undecided";
  }
  if (!(await options.agreed())) return "declined";

  say(`previous state saved to ${await options.keep("before.json", before)}`);
  const egressRules = judged.flatMap(({ verdict }) =>
    verdict.kind === "there" && verdict.defaultEgress !== undefined ? [verdict.defaultEgress] : [],
  );
  if (egressRules.length > 0) await options.revokeDefaultEgress(egressRules);
  const file = importFile(judged);
  if (file.resources.length > 0)
    await engine.importResources(await options.keep("import.json", JSON.stringify(file, null, 2)));
  const imported = await engine.exported();
  assertImported(readState(imported), judged);
  await engine.replace(
    await options.keep("after.json", withSecrets(withRecreated(imported, judged), judged)),
  );
  const recreated = recreatedUrns(judged);
  if (recreated.length > 0) await engine.refresh(recreated);
  say("No create is pending any more: run `pulumi up`.");
  return "clean";
}

async function search(
  state: StackState,
  { find, wait, userAnswers, say }: RecoverOptions,
): Promise<Judged[]> {
  const answers = new Map([...userAnswers].map(([name, id]) => [named(state, name).urn, id]));
  const open = state.creates.filter((create) => repeatable(create) === null && !answers.has(create.urn));
  const found = new Map(open.length === 0 ? [] : await find(open));
  const first = judge(state, found, answers);
  const missing = first.flatMap(({ create, verdict }) =>
    verdict.kind === "absent" && !answers.has(create.urn) ? [create] : [],
  );
  if (missing.length === 0) return first;
  say(`${missing.length} not found in AWS; searching again`);
  await wait();
  for (const [urn, again] of await find(missing)) found.set(urn, again);
  return judge(state, found, answers);
}

function named({ creates }: StackState, name: string): PendingCreate {
  const matches = creates.filter((create) => create.name === name || create.urn === name);
  const [create, ...more] = matches;
  if (create === undefined) throw new NameError(`no create of '${name}' is pending`);
  if (more.length > 0) {
    const urns = matches.map(({ urn }) => `  ${urn}`).join("\n");
    throw new NameError(`several creates of '${name}' are pending: give the whole URN\n${urns}`);
  }
  const why = repeatable(create);
  if (why !== null) throw new NameError(`'${name}' needs no answer: ${why}`);
  return create;
}

/** The next step drops the pending operations, which are the only trace of resources missing from the state. */
function assertImported(state: StackState, judged: readonly Judged[]): void {
  const urns = new Set(state.resources.map(({ urn }) => urn));
  const missing = judged.filter(({ create, verdict }) => verdict.kind === "there" && !urns.has(create.urn));
  const known = new Set(judged.map(({ create }) => create.urn));
  const fresh = state.creates.filter(({ urn }) => !known.has(urn));
  if (missing.length === 0 && fresh.length === 0) return;
  const names = [...missing.map(({ create }) => create), ...fresh].map(({ name }) => name).join(", ");
  throw new Error(
    `the state changed during recovery (${names}); make sure that nobody else is using this stack, then run again`,
  );
}
