/** The actions of `migrate check`. Their options are derived from the questions' schemas, so none can be forgotten. */
import { z } from "zod";
import { Question, type Action } from "../../analysis/check/index.ts";
import { nearest } from "../../analysis/support/suggest.ts";

/** The actions that judge a stack's config. */
export const CONFIG_ACTIONS = {
  config: "validate only the settings in Pulumi.STACK.yaml",
  stage: "enter the stage that Pulumi.STACK.yaml names; reports its gate as a preview does",
} as const;

export const ACTIONS: Readonly<Record<Action, string>> = {
  drain: "empty these nodes through the eviction API",
  "end-nodes": "terminate the instances of these nodes",
  "delete-claims": "delete these PersistentVolumeClaims (namespace/name)",
  "recreate-claims": "recreate these claims so that they get their old data back",
  upgrade: "upgrade the control plane to this version",
  "join-pools": "add node pools with these kubelet versions",
  "add-members": "add these members to etcd in one step",
  "promote-member": "promote an etcd learner to a voter",
  "leave-member": "remove a member from etcd permanently",
  "move-member": "stop an etcd member and restart it on another machine with its data",
  "reset-member": "wipe the machine of an etcd member",
  "rely-on-snapshot": "rely on an etcd snapshot as the way back",
  "replace-endpoint": "switch clients to a new URL of the API server",
  "connect-vpcs": "connect two VPCs with the CIDRs in Pulumi.STACK.yaml",
  apply: "run `pulumi up` with the steps that `pulumi preview --json` showed",
};

interface Option {
  /** The key in the question's schema. */
  readonly key: string;
  readonly flag: string;
  readonly kind: "flag" | "list" | "number" | "pairs" | "text";
  /** For pairs: the keys for the values before and after the `=`. */
  readonly parts: readonly string[];
  readonly required: boolean;
}

export const isAction = (name: string): name is Action => Object.hasOwn(ACTIONS, name);

export const nearestAction = (name: string): string | null =>
  nearest(name, [...Object.keys(ACTIONS), ...Object.keys(CONFIG_ACTIONS)]);

/** In the order of the schema. */
export function optionsOf(action: Action): readonly Option[] {
  const schema = Question.options.find(({ shape }) => shape.action.safeParse(action).success);
  return Object.entries<z.ZodType>(schema?.shape ?? {}).flatMap(([key, value]) => {
    if (key === "action") return [];
    const flag = key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    const [kind, parts] = formOf(value);
    return [{ key, flag, kind, parts, required: !value.safeParse(undefined).success }];
  });
}

function formOf(schema: z.ZodType): [kind: Option["kind"], parts: readonly string[]] {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodDefault)
    return formOf(schema.unwrap() as z.ZodType);
  if (schema instanceof z.ZodBoolean) return ["flag", []];
  if (schema instanceof z.ZodNumber) return ["number", []];
  if (!(schema instanceof z.ZodArray)) return ["text", []];
  return schema.element instanceof z.ZodObject ? ["pairs", Object.keys(schema.element.shape)] : ["list", []];
}

/** How the value of an option is written. */
const VALUES: Readonly<Record<Option["kind"], string>> = {
  flag: "",
  list: " A[,B…]",
  number: " NUMBER",
  pairs: "",
  text: " VALUE",
};

export function usageOf(action: Action): string {
  const options = optionsOf(action).map(({ flag, kind, parts, required }) => {
    const value = kind === "pairs" ? ` ${parts.join("=").toUpperCase()}[,…]` : VALUES[kind];
    const text = kind === "flag" ? `--[no-]${flag}` : `--${flag}${value}`;
    return required ? text : `[${text}]`;
  });
  return [action, ...options].join(" ");
}

export type ParsedQuestion =
  | { readonly ok: true; readonly question: Question }
  | { readonly ok: false; readonly problems: readonly string[] };

/** @param given  options of the command line, by their flags */
export function questionOf(
  action: Action,
  given: Readonly<Record<string, string | boolean | string[] | undefined>>,
): ParsedQuestion {
  const values: Record<string, unknown> = { action };
  for (const option of optionsOf(action)) {
    const value = given[option.flag];
    if (value !== undefined) values[option.key] = valueOf(option, value);
  }
  const parsed = Question.safeParse(values);
  if (parsed.success) return { ok: true, question: parsed.data };
  const problems = parsed.error.issues.map(({ path, message }) => {
    const option = optionsOf(action).find(({ key }) => key === path[0]);
    if (option === undefined) return `--${String(path[0])}: ${message}`;
    const value = given[option.flag];
    return value === undefined || String(value) === ""
      ? `--${option.flag} is required`
      : `--${option.flag}: '${String(value)}' is not ${expectedForm(option)}`;
  });
  return { ok: false, problems: [...new Set(problems)] };
}

function expectedForm({ kind, parts }: Option): string {
  if (kind === "pairs") return `written as ${parts.join("=").toUpperCase()}`;
  return kind === "number"
    ? "a number in the allowed range"
    : kind === "list"
      ? "a list of names"
      : "a string";
}

function valueOf({ kind, parts }: Option, value: string | boolean | string[]): unknown {
  const texts = (Array.isArray(value) ? value : [String(value)]).flatMap((one) => one.split(","));
  switch (kind) {
    case "flag":
    case "text":
      return value;
    case "number":
      return Number(value);
    case "list":
      return texts.filter((one) => one !== "");
    case "pairs":
      return texts.map((one) => {
        const values = one.split("=");
        if (values.length !== parts.length) return one;
        return Object.fromEntries(parts.map((part, index) => [part, values[index]]));
      });
  }
}
