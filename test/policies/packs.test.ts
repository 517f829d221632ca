import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { lastStages } from "../../plans/outline.ts";
import { COMMANDS, traitsOf } from "../../commands/registry.ts";
import { catalogue } from "../../policies/catalogue.ts";
import { PACKS } from "../../policies/packs.ts";
import { exampleStages } from "../docs/stage-reference.ts";

const root = join(import.meta.dirname, "../..");

describe("the packs", () => {
  test("have these members, at these levels", () => {
    const members = PACKS.flatMap(({ name, members }) =>
      members.map(({ rule, level }) => `${name}: ${level} ${rule.name}`),
    );
    expect(members).toEqual([
      "migration: mandatory irreversible-needs-snapshot",
      "migration: mandatory irreversible-is-bound",
      "migration: mandatory work-after-gate",
      "migration: mandatory drain-needs-budget",
      "migration: mandatory one-canary",
      "migration: mandatory batch-after-verified",
      "migration: mandatory one-minor-at-a-time",
      "migration: mandatory one-member-at-a-time",
      "migration: mandatory gate-runs-again",
      "migration: mandatory no-reversing-delete",
      "migration: mandatory no-delete-before-replace",
      "migration: mandatory no-secrets-in-commands",
      "migration: mandatory no-empty-barrier",
      "migration: mandatory no-delete-unreachable",
      "migration: mandatory provider-has-identity",
      "migration: mandatory record-is-protected",
      "migration: mandatory aws-names",
      "migration: mandatory aws-targets",
      "migration: mandatory aws-peerings",
      "migration: mandatory aws-group-references",
      "migration: mandatory aws-records",
      "migration: mandatory not-decided",
      "migration: mandatory exceptions-in-order",
      "migration: advisory exceptions-in-use",
      "advice: advisory target-is-a-release",
      "advice: advisory budget-protects",
      "advice: advisory service-waits",
      "advice: advisory no-empty-component",
    ]);
  });

  test.each(PACKS.flatMap(({ members }) => members.map(({ rule }) => rule)))(
    "$name says what, why and what to do, and judges",
    (rule) => {
      expect(rule.name).toMatch(/^[a-z]+(-[a-z]+)+$/);
      expect(rule.description).toMatch(/^[A-Z].*\.$/);
      for (const words of [rule.why, rule.repair]) expect(words).toMatch(/[^.\s]$/);
      expect(rule.resource ?? rule.stack).toBeDefined();
    },
  );

  test("are described by docs/policies.md as it is: node policies/catalogue.ts > docs/policies.md", () => {
    expect(readFileSync(join(root, "docs/policies.md"), "utf8")).toBe(catalogue(PACKS));
  });

  test.each(PACKS)("$name has a version and an entry: Pulumi loads none without", ({ folder }) => {
    const manifest = JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8")) as unknown;
    expect(manifest).toMatchObject({
      version: expect.stringMatching(/^\d+\.\d+\.\d+$/) as string,
      main: "pack.cjs",
    });
    expect(existsSync(join(root, folder, "pack.cjs"))).toBe(true);
  });
});

describe("what policies say of commands", () => {
  test.each(Object.entries(COMMANDS))("the traits of %s are consistent", (name, { removesNodes }) => {
    const { effect, irreversibleIf, drains } = traitsOf(name);
    if (drains !== undefined) expect(["changes", "irreversible"]).toContain(effect);
    if (removesNodes === true) expect(effect === "irreversible" || irreversibleIf !== undefined).toBe(true);
  });
});

test("the last stages of plans, as policies know them, are the plans' own", () => {
  expect(lastStages("vpc")).toContain(exampleStages.vpc().at(-1)?.name);
});
