/**
 * A stage's declared AWS resources as data, used to search for existing ones. An id that only AWS knows is written as a
 * reference to its resource.
 */
import { z } from "zod";

export const DeclaredResource = z.strictObject({
  /** Its Pulumi name. */
  name: z.string(),
  /** e.g. `aws:ec2/vpc:Vpc`. */
  type: z.string(),
  inputs: z.record(z.string(), z.unknown()),
});
export type DeclaredResource = z.output<typeof DeclaredResource>;

/** The outputs that other resources refer to. They are known only once a resource exists. */
export const OUTPUTS = ["id", "arn", "dnsName"] as const;
export type OutputName = (typeof OUTPUTS)[number];

export interface Reference {
  readonly output: OutputName;
  /** The Pulumi name of the referenced resource. */
  readonly name: string;
}

export const referenceTo = (output: OutputName, name: string): string => `\${${output} of ${name}}`;

/** Returns null if the text is not a reference. */
export function readReference(text: string): Reference | null {
  const [, output, name = ""] = /^\$\{(\w+) of (.+)\}$/.exec(text) ?? [];
  const known = OUTPUTS.find((one) => one === output);
  return known === undefined ? null : { output: known, name };
}

type Inputs = DeclaredResource["inputs"];

/** Replaces each reference in the inputs with its value, or removes it if the value is undefined. */
export function resolved(
  inputs: Inputs,
  valueOf: (reference: Reference) => string | undefined,
): Record<string, unknown> {
  const walk = (value: unknown): unknown => {
    if (typeof value === "string") {
      const reference = readReference(value);
      return reference === null ? value : valueOf(reference);
    }
    if (Array.isArray(value)) return value.map(walk).filter((one) => one !== undefined);
    if (typeof value !== "object" || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, walk(one)]));
  };
  return walk(inputs) as Record<string, unknown>;
}

/** Names of the resources that these inputs refer to. */
export function referencesIn(inputs: Inputs): ReadonlySet<string> {
  const names = new Set<string>();
  resolved(inputs, ({ name }) => {
    names.add(name);
    return undefined;
  });
  return names;
}
