/** Creates that an earlier `up` left open: a program cannot see them in its own outputs, so the engine is asked. */
import { refuse, type Finding } from "../analysis/finding.ts";
import { openCreateFindings } from "../analysis/recovery/pending.ts";
import { nameOf, readState, type StackState } from "../analysis/recovery/state.ts";
import { PulumiError, type StackEngine } from "../cluster/pulumi.ts";
import { ProcessError } from "../cluster/process.ts";
import type { Standing } from "./plan.ts";

type StateReader = Pick<StackEngine, "exported">;

/** @param stack  short, as people name it */
export async function pendingFindings(engine: StateReader, stack: string): Promise<Finding[]> {
  const command = `make recover STACK=${stack}`;
  const state = await stateOf(engine);
  if (typeof state === "string") {
    const message = `whether an earlier \`up\` was cut short is not known: ${state}`;
    const repair = `put \`pulumi\` on PATH and check that \`pulumi stack export\` works; if an update was cut short, run \`${command}\` before \`up\``;
    const rule =
      "the program needs the stack's state to find open creates and to keep the settings of adopted resources";
    return [refuse("CREATES-UNKNOWN", `stack ${stack}`, message, rule, repair)];
  }
  return openCreateFindings(state, stack);
}

/** Pulumi names of all that the stack has; null: not known. */
export async function namesInState(engine: StateReader): Promise<ReadonlySet<string> | null> {
  const state = await stateOf(engine);
  return typeof state === "string" ? null : new Set(state.resources.map(({ urn }) => nameOf(urn)));
}

export async function recordedOutputs(engine: StateReader): Promise<Standing["recorded"]> {
  const state = await stateOf(engine);
  if (typeof state === "string") return undefined;
  const resources = state.resources.filter(({ type }) => type.startsWith("aws:"));
  return new Map(resources.map(({ urn, outputs = {} }) => [nameOf(urn), outputs]));
}

/** Or why it could not be had. */
async function stateOf(engine: StateReader): Promise<StackState | string> {
  try {
    return readState(await engine.exported());
  } catch (error) {
    if (!(error instanceof ProcessError || error instanceof PulumiError)) throw error;
    return error.message.split("\n")[0] ?? "";
  }
}
