/**
 * Finds AWS resources that already have a name that a stage is about to use. In all functions, `known` holds the Pulumi names
 * in the stack's state, and `stack` is the stack's short name.
 */
import { defineRule, type Finding } from "../../analysis/finding.ts";
import { NAME_TAKEN } from "../../analysis/planned/names.ts";
import type { Candidate } from "../../analysis/recovery/verdict.ts";
import { counted } from "../../analysis/support/text.ts";
import { CONFIG_ROOT } from "../../analysis/vpc/settings.ts";
import { adoptedNames } from "./control-plane/names.ts";
import type { MoveSettings } from "./control-plane/settings.ts";
import { namedAtBaseline, type Named } from "./names.ts";
import type { Settings } from "./settings.ts";

const ADOPT_MISSING = defineRule({
  code: "ADOPT-MISSING",
  severity: "refuse",
  rule: "existing resources must be adopted by ID; anything missing from `vpc.adopt` would be created again as a duplicate, even a whole VPC",
  repair: "run `make adopt STACK=NAME WRITE=1` to find the IDs and write them to `vpc.adopt`",
});

/** Looks resources up in AWS. The result is keyed by `urn`. */
export type Find = (
  resources: readonly Named[],
) => Promise<ReadonlyMap<string, readonly Candidate[] | string>>;

export async function unadoptedWorkerFindings(
  settings: Settings,
  known: ReadonlySet<string>,
  stack: string,
  find: Find,
): Promise<Finding[]> {
  const missing = unadopted(namedAtBaseline(settings), settings, known);
  const ids = missing.length === 0 ? [] : await existingIds(missing, find);
  if (ids.length === 0) return [];
  const message = `is missing ${counted(ids.length, "existing resource")} that 'baseline' would create a second time`;
  const repair = `add ${shortList(ids)}; \`make adopt STACK=${stack}\` finds these IDs and all the others`;
  return [ADOPT_MISSING(`${CONFIG_ROOT}.adopt`, message, { repair })];
}

/** Stage `control-plane` creates no machine, load balancer or record, so each needs an ID even if the look-up finds nothing. */
export async function unadoptedControlPlaneFindings(
  moving: MoveSettings,
  known: ReadonlySet<string>,
  stack: string,
  find: Find,
): Promise<Finding[]> {
  const missing = unadopted(adoptedNames(moving), moving.settings, known);
  if (missing.length === 0) return [];
  const findable = missing.filter(({ inputs }) => inputs["name"] !== undefined);
  const ids = await existingIds(findable, find);
  const message = `is missing ${counted(missing.length, "resource")} that 'control-plane' must adopt: ${missing.map(({ urn }) => urn).join(", ")}`;
  const repair = `\`make adopt STACK=${stack} WRITE=1\` finds the IDs and adds them${ids.length === 0 ? "" : `: ${ids.join(", ")}`}`;
  return [ADOPT_MISSING(`${CONFIG_ROOT}.adopt`, message, { repair })];
}

/** The clean-up reuses the names of the deleted old workers, which someone may have taken since. */
export async function nameTakenFindings(
  stage: string,
  resources: readonly Named[],
  known: ReadonlySet<string>,
  find: Find,
): Promise<Finding[]> {
  const toCreate = resources.filter(({ urn }) => !known.has(urn));
  const ids = toCreate.length === 0 ? [] : await existingIds(toCreate, find);
  if (ids.length === 0) return [];
  const message = `needs ${counted(ids.length, "name")} already in use in AWS: ${shortList(ids)}`;
  const repair =
    "'retire' freed these names, so find out who has created the resources since, then delete or rename them";
  return [NAME_TAKEN(`stage ${stage}`, message, { repair })];
}

const unadopted = (resources: readonly Named[], { config }: Settings, known: ReadonlySet<string>): Named[] =>
  resources.filter(({ urn }) => !Object.hasOwn(config.adopt, urn) && !known.has(urn));

/** Returns `NAME: ID` for each resource that exists in AWS. */
async function existingIds(resources: readonly Named[], find: Find): Promise<string[]> {
  const found = await find(resources);
  return resources.flatMap(({ urn }) => {
    const candidates = found.get(urn) ?? [];
    if (typeof candidates === "string" || candidates.length === 0) return [];
    return [`${urn}: ${candidates.map(({ importId }) => importId).join(" or ")}`];
  });
}

const SHOWN = 8;

const shortList = (ids: readonly string[]): string =>
  `${ids.slice(0, SHOWN).join(", ")}${ids.length > SHOWN ? `, and ${ids.length - SHOWN} more` : ""}`;
