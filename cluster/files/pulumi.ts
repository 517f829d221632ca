/** What a stack is about to do, from `pulumi preview --json`; and its config file, as the engine hands it to the program. */
import { z } from "zod";
import type { World } from "../../analysis/world.ts";
import { Exported, nameOf, stateOf, type StackState } from "../../analysis/recovery/state.ts";
import { checked, fileProblem, isObject, type Source } from "./check.ts";
import type { Document } from "./documents.ts";
import { inside, type Located, type Place } from "./place.ts";

const PREVIEW: Source = {
  rule: "the output of `pulumi preview --json`",
  repair: "save it again, and what it prints for people elsewhere: pulumi preview --json > preview.json",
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
  /** Left out where there is none. Source: pulumi, sdk/go/common/display/json.go. */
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

/** Null: it is none. */
export function plannedUpdate(
  { place, value }: Document,
  problems: Located[],
): Required<Pick<World, "resources" | "steps">> | null {
  if (!isObject(value) || !(Array.isArray(value["steps"]) || typeof value["duration"] === "number"))
    return null;
  const preview = checked(Preview, value, place, PREVIEW, problems);
  const errors = (preview?.diagnostics ?? []).filter(({ severity }) => severity === "error");
  for (const { message } of errors) {
    problems.push({
      ...fileProblem(place, `is of a preview that failed: ${message.trim()}`, {
        rule: "what a preview did not get to is not known",
        repair: "mend what the message names, and preview again",
      }),
      code: "PREVIEW-FAILED",
    });
  }
  const steps = (preview?.steps ?? []).flatMap(({ op, urn, oldState, newState, diffReasons }) => {
    const state = newState ?? oldState;
    return state === undefined ? [] : [{ op, urn, state, oldState, newState, diffReasons }];
  });
  const regions = new Map(
    steps.flatMap(({ urn, state: { type, inputs } }) =>
      type === "pulumi:providers:aws" ? [[urn, inputs["region"]]] : [],
    ),
  );
  // Since @pulumi/aws 7 each resource has its region itself; those of IAM have none.
  const regionOf = ({ type, provider }: z.output<typeof Resource>): object => {
    const region = regions.get(provider.slice(0, provider.lastIndexOf("::")));
    return region === undefined || !type.startsWith("aws:") || type.startsWith("aws:iam/") ? {} : { region };
  };
  return {
    resources: steps.map(({ op, urn, state, oldState }) => ({
      urn,
      type: state.type,
      name: nameOf(urn),
      op,
      inputs: { ...regionOf(state), ...state.inputs },
      ...(oldState === undefined ? {} : { was: oldState.inputs }),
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

const EXPORT: Source = {
  rule: "the output of `pulumi stack export`",
  repair: "save it again: pulumi stack export > state.json",
};

export interface ExportedStack {
  /** Null where it has no resource yet that would say it. */
  readonly name: string | null;
  readonly state: StackState;
}

/** A backend of one's own has the same under other keys: `.pulumi/stacks/PROJECT/STACK.json`. */
function fromBackend(value: unknown): unknown {
  if (!isObject(value) || !isObject(value["checkpoint"])) return value;
  const { version, checkpoint } = value;
  return { version, ...(isObject(checkpoint["latest"]) ? { deployment: checkpoint["latest"] } : {}) };
}

/** Null: it is none. */
export function exportedStack({ place, value: given }: Document, problems: Located[]): ExportedStack | null {
  const value = fromBackend(given);
  if (
    !isObject(value) ||
    !(
      typeof value["version"] === "number" &&
      (isObject(value["deployment"]) || Object.keys(value).length === 1)
    )
  )
    return null;
  // A stack that was never updated has a null there, which is left out by now.
  const exported = checked(Exported, { deployment: null, ...value }, place, EXPORT, problems);
  if (exported === null) return { name: null, state: { resources: [], creates: [] } };
  const state = stateOf(exported);
  const urn = state.resources[0]?.urn ?? state.creates[0]?.urn;
  return { name: urn?.split(":")[2] ?? null, state };
}

export interface StackSettings {
  /** `namespace:key` to text, or `key` alone where it is the project's; objects and lists as JSON. */
  readonly values: Readonly<Record<string, string>>;
  /** Keys of what is encrypted. */
  readonly secrets: readonly string[];
  /** It names environments (Pulumi ESC), which may have settings too: what is missing here may be there. */
  readonly hasMore: boolean;
}

/** One without a setting has nothing else to be known by. */
const STACK_FILE = /(^|[\\/])Pulumi\.[^\\/]+\.ya?ml$/;

/** Null: it is no `Pulumi.STACK.yaml`. */
export function stackSettings({ place, value }: Document): StackSettings | null {
  if (!isObject(value)) return null;
  const { config = {}, environment } = value;
  const entries = isObject(config) ? Object.entries(config) : [];
  if (!STACK_FILE.test(place.file) && !entries.some(([key]) => key.includes(":"))) return null;
  return {
    values: Object.fromEntries(
      entries.map(([key, one]) => [key, typeof one === "string" ? one : JSON.stringify(one)]),
    ),
    secrets: entries.filter(([, one]) => hasSecret(one)).map(([key]) => key),
    hasMore: Array.isArray(environment) ? environment.length > 0 : isObject(environment),
  };
}

const hasSecret = (value: unknown): boolean =>
  Array.isArray(value)
    ? value.some(hasSecret)
    : isObject(value) &&
      ((Object.keys(value).length === 1 && typeof value["secure"] === "string") ||
        Object.values(value).some(hasSecret));

/** `cluster-migration:vpc.pools[2].name`, as findings name a setting. */
export function placeOfSetting(subject: string, { values }: StackSettings, config: Place): Place | null {
  const [full] = /^[\w-]+:[\w-]+/.exec(subject) ?? [];
  if (full === undefined) return null;
  const short = full.slice(full.indexOf(":") + 1);
  const key = Object.hasOwn(values, short) ? short : full;
  const parts = [...subject.slice(full.length).matchAll(/\.([^.[]+)|\[(\d+)\]/g)];
  return inside(config, "config", key, ...parts.map(([, name, index]) => name ?? Number(index)));
}
