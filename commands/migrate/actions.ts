/** The actions that `migrate check` judges, and their options: made from the schemas of the questions, so that none is left out. */
import { z } from "zod";
import { Question, type Action } from "../../analysis/check/index.ts";
import { nearest } from "../../analysis/support/suggest.ts";

/** Two more, which are about a stack's config. */
export const CONFIG_ACTIONS = {
  config: "the settings of Pulumi.STACK.yaml alone",
  stage: "entering the stage that Pulumi.STACK.yaml names: its gate, as the preview tells it",
} as const;

export const ACTIONS: Readonly<Record<Action, string>> = {
  drain: "these nodes are emptied through the eviction API",
  "end-nodes": "the instances behind these nodes are ended",
  "delete-claims": "these PersistentVolumeClaims (namespace/name) are deleted",
  "recreate-claims": "these claims are made again, to have their old data",
  upgrade: "the control plane goes to this version",
  "join-pools": "nodes of new pools join, with these kubelets",
  "add-members": "members are added to etcd, in one step",
  "promote-member": "a learner becomes a voter",
  "leave-member": "a member leaves etcd for good",
  "move-member": "a member is down for a while, and goes on elsewhere with its data",
  "reset-member": "a member's machine is wiped",
  "rely-on-snapshot": "an etcd snapshot is to be the way back",
  "replace-endpoint": "clients are to find the API server under another URL",
  "connect-vpcs": "two VPCs are connected, with the ranges of Pulumi.STACK.yaml",
  apply: "`pulumi up` does what `pulumi preview --json` has shown",
};

interface Option {
  /** As in the schema. */
  readonly key: string;
  readonly flag: string;
  readonly kind: "flag" | "list" | "number" | "pairs" | "text";
  /** Of pairs: what stands before the `=` and after it. */
  readonly parts: readonly string[];
  readonly needed: boolean;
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
    return [{ key, flag, kind, parts, needed: !value.safeParse(undefined).success }];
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
  const options = optionsOf(action).map(({ flag, kind, parts, needed }) => {
    const value = kind === "pairs" ? ` ${parts.join("=").toUpperCase()}[,…]` : VALUES[kind];
    const text = kind === "flag" ? `--[no-]${flag}` : `--${flag}${value}`;
    return needed ? text : `[${text}]`;
  });
  return [action, ...options].join(" ");
}

export type Asked =
  | { readonly ok: true; readonly question: Question }
  | { readonly ok: false; readonly problems: readonly string[] };

/** @param given  options of the command line, by their flags */
export function questionOf(
  action: Action,
  given: Readonly<Record<string, string | boolean | string[] | undefined>>,
): Asked {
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
      ? `--${option.flag} is needed`
      : `--${option.flag}: '${String(value)}' is not ${wantedOf(option)}`;
  });
  return { ok: false, problems: [...new Set(problems)] };
}

function wantedOf({ kind, parts }: Option): string {
  if (kind === "pairs") return `written as ${parts.join("=").toUpperCase()}`;
  return kind === "number"
    ? "a number that makes sense here"
    : kind === "list"
      ? "a list of names"
      : "a text";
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
