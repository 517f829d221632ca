/**
 * Settings of the policy pack. They are in the stack's config, so that they are reviewed with every change.
 * The program only validates their format; the pack applies them.
 */
import { z } from "zod";
import { Day, ruled } from "./scalars.ts";

const RuleName = ruled(
  z.string().regex(/^[a-z]+(-[a-z]+)+$/),
  "the name of a rule, as docs/policies.md lists them",
  "copy the name from the policy's message",
);

const PolicyException = z.strictObject({
  rule: RuleName,
  resource: ruled(
    z.string().regex(/^[^\s*]+$/),
    "one resource, by its Pulumi name or URN, without wildcards",
    "write one exception for each resource",
  ),
  reason: ruled(
    z.string().trim().min(10),
    "why the rule may be broken here, in a sentence",
    "say what makes it safe, or why it cannot wait",
  ),
  by: ruled(z.string().trim().min(2), "who is responsible for the exception", "name a person or a team"),
  /** The last day on which the exception applies. */
  until: Day,
});
export type PolicyException = z.output<typeof PolicyException>;

export const PolicySettings = z.strictObject({
  /** Enforcement levels of individual rules in the pack `advice`. The rules of the pack `migration` are always mandatory. */
  levels: z
    .record(RuleName, ruled(z.enum(["advisory", "mandatory"]), "advisory or mandatory", "choose one"))
    .optional(),
  exceptions: z.array(PolicyException).optional(),
});
export type PolicySettings = z.output<typeof PolicySettings>;
