/** Reads `pulumi preview --json`, `pulumi stack export`, and a stack's config file as the engine passes it to the program. */
import { z } from "zod";
import type { World } from "../../analysis/world.ts";
import { Exported, stateOf, type StackState } from "../../analysis/recovery/state.ts";
import { defineRule } from "../../analysis/finding.ts";
import { isObject } from "../../analysis/support/json.ts";
import { nameInUrn } from "../../analysis/support/urn.ts";
import { validated, fileProblem, type Format } from "./validate.ts";
import type { Document } from "./documents.ts";
import { inside, type Located, type FileLocation } from "./location.ts";

const PREVIEW_FAILED = defineRule({
  code: "PREVIEW-FAILED",
  severity: "refuse",
  rule: "a preview must succeed, because a failed one omits the steps that it did not reach",
  repair: "fix the reported error and run the preview again",
});

const PREVIEW: Format = {
  rule: "the file must be the output of `pulumi preview --json`",
  repair: "save it again without its standard error: pulumi preview --json > preview.json",
};

const Resource = z.object({
  urn: z.string(),
  type: z.string(),
  inputs: z.record(z.string(), z.unknown()).default({}),
  outputs: z.record(z.string(), z.unknown()).default({}),
  dependencies: z.array(z.string()).default([]),
  retainOnDelete: z.boolean().default(false),
  /** Its URN and id. */
  provider: z.string().default(""),
});
const Preview = z.object({
  /** Absent if there are no steps. Source: pulumi, sdk/go/common/display/json.go. */
  steps: z
    .array(
      z.object({
        op: z.string(),
        urn: z.string(),
        oldState: Resource.optional(),
        newState: Resource.optional(),
        diffReasons: z.array(z.string()).default([]),
      }),
    )
    .default([]),
  diagnostics: z
    .array(z.object({ message: z.string().default(""), severity: z.string().optional() }))
    .default([]),
});

/** Returns null if the document is not a preview. */
export function plannedUpdate(
  { location, value }: Document,
  problems: Located[],
): Required<Pick<World, "resources" | "steps">> | null {
  if (!isObject(value) || !(Array.isArray(value["steps"]) || typeof value["duration"] === "number"))
    return null;
  const preview = validated(Preview, value, location, PREVIEW, problems);
  const errors = (preview?.diagnostics ?? []).filter(({ severity }) => severity === "error");
  for (const { message } of errors)
    problems.push(
      fileProblem(PREVIEW_FAILED, location, `comes from a preview that failed: ${message.trim()}`),
    );
  const steps = (preview?.steps ?? []).flatMap(({ op, urn, oldState, newState, diffReasons }) => {
    const state = newState ?? oldState;
    return state === undefined ? [] : [{ op, urn, state, oldState, newState, diffReasons }];
  });
  const regions = new Map(
    steps.flatMap(({ urn, state: { type, inputs } }) =>
      type === "pulumi:providers:aws" ? [[urn, inputs["region"]]] : [],
    ),
  );
  // Since @pulumi/aws 7, every resource outside IAM has its own region.
  const regionOf = ({ type, provider }: z.output<typeof Resource>): object => {
    const region = regions.get(provider.slice(0, provider.lastIndexOf("::")));
    return region === undefined || !type.startsWith("aws:") || type.startsWith("aws:iam/") ? {} : { region };
  };
  return {
    resources: steps.map(({ op, urn, state, oldState }) => ({
      urn,
      type: state.type,
      name: nameInUrn(urn),
      op,
      inputs: { ...regionOf(state), ...state.inputs },
      ...(oldState === undefined ? {} : { oldInputs: oldState.inputs }),
      dependencies: state.dependencies,
    })),
    steps: steps.map(({ op, urn, state, oldState = null, newState = null, diffReasons }) => ({
      urn,
      type: state.type,
      op,
      old: oldState,
      new: newState,
      diffs: diffReasons,
    })),
  };
}

const EXPORT: Format = {
  rule: "the file must be the output of `pulumi stack export`",
  repair: "save it again: pulumi stack export > state.json",
};

export interface ExportedStack {
  /** The name comes from a URN, so it is null if the stack has no resources. */
  readonly name: string | null;
  readonly state: StackState;
}

/** A self-managed backend stores the same data under other keys, in `.pulumi/stacks/PROJECT/STACK.json`. */
function fromBackend(value: unknown): unknown {
  if (!isObject(value) || !isObject(value["checkpoint"])) return value;
  const { version, checkpoint } = value;
  return { version, ...(isObject(checkpoint["latest"]) ? { deployment: checkpoint["latest"] } : {}) };
}

/** Returns null if the document is not a stack's state. */
export function exportedStack(
  { location, value: given }: Document,
  problems: Located[],
): ExportedStack | null {
  const value = fromBackend(given);
  if (
    !isObject(value) ||
    !(
      typeof value["version"] === "number" &&
      (isObject(value["deployment"]) || Object.keys(value).length === 1)
    )
  )
    return null;
  // A new stack has `deployment: null`, and nulls have been removed.
  const exported = validated(Exported, { deployment: null, ...value }, location, EXPORT, problems);
  if (exported === null) return { name: null, state: { resources: [], creates: [] } };
  const state = stateOf(exported);
  const urn = state.resources[0]?.urn ?? state.creates[0]?.urn;
  return { name: urn?.split(":")[2] ?? null, state };
}

export interface StackSettings {
  /** Values by `namespace:key`, or by `key` in the project's namespace. Objects and lists are JSON strings. */
  readonly values: Readonly<Record<string, string>>;
  /** The keys of encrypted values. */
  readonly secrets: readonly string[];
  /** The file imports Pulumi ESC environments, which may supply the settings that it lacks. */
  readonly hasEnvironments: boolean;
}

/** A stack file without settings can be recognised only by its name. */
const STACK_FILE = /(^|[\\/])Pulumi\.[^\\/]+\.ya?ml$/;

/** Returns null if the document is not a `Pulumi.STACK.yaml`. */
export function stackSettings({ location, value }: Document): StackSettings | null {
  if (!isObject(value)) return null;
  const { config = {}, environment } = value;
  const entries = isObject(config) ? Object.entries(config) : [];
  if (!STACK_FILE.test(location.file) && !entries.some(([key]) => key.includes(":"))) return null;
  return {
    values: Object.fromEntries(
      entries.map(([key, one]) => [key, typeof one === "string" ? one : JSON.stringify(one)]),
    ),
    secrets: entries.filter(([, one]) => hasSecret(one)).map(([key]) => key),
    hasEnvironments: Array.isArray(environment) ? environment.length > 0 : isObject(environment),
  };
}

const hasSecret = (value: unknown): boolean =>
  Array.isArray(value)
    ? value.some(hasSecret)
    : isObject(value) &&
      ((Object.keys(value).length === 1 && typeof value["secure"] === "string") ||
        Object.values(value).some(hasSecret));

/** Locates the setting in a finding's subject, such as `cluster-migration:vpc.pools[2].name`. */
export function locationOfSetting(
  subject: string,
  { values }: StackSettings,
  config: FileLocation,
): FileLocation | null {
  const [full] = /^[\w-]+:[\w-]+/.exec(subject) ?? [];
  if (full === undefined) return null;
  const short = full.slice(full.indexOf(":") + 1);
  const key = Object.hasOwn(values, short) ? short : full;
  const parts = [...subject.slice(full.length).matchAll(/\.([^.[]+)|\[(\d+)\]/g)];
  return inside(config, "config", key, ...parts.map(([, name, index]) => name ?? Number(index)));
}
