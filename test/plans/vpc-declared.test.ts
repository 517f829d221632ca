/** What `baseline` declares, as `make adopt` gets it: every id is known, or is a reference to what has it. */
import { expect, it } from "vitest";
import { referencesIn } from "../../analysis/adoption/declared.ts";
import { EXISTING_FINDERS } from "../../cluster/aws/find/existing.ts";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import { declaredForAdoption } from "../../plans/vpc/declared.ts";
import { namedAtBaseline } from "../../plans/vpc/names.ts";
import { sampleConfig } from "../config/vpc-sample.ts";

const config = sampleConfig({
  "old.cidrs": ["10.0.0.0/16", "10.1.0.0/16"],
  "old.natGateways": true,
  "workers.managedPolicies": ["arn:aws:iam::aws:policy/A"],
  "workers.inlinePolicies": { describe: {} },
  // Known already: it is declared like the rest, not imported.
  adopt: { "network-old-vpc": "vpc-1" },
});

it("is whole: nothing refers to what is not there, and each type can be found in AWS", async () => {
  const declared = await declaredForAdoption(config);
  const names = declared.map(({ name }) => name);
  expect(names.length).toBeGreaterThan(40);
  expect(new Set(names).size).toBe(names.length);
  const references = declared.flatMap(({ inputs }) => [...referencesIn(inputs)]);
  expect(references.length).toBeGreaterThan(40);
  expect(references.filter((name) => !names.includes(name))).toEqual([]);
  expect(declared.filter(({ type }) => EXISTING_FINDERS[type] === undefined)).toEqual([]);
});

it("has each name that a preview looks for in AWS before anything is made, and that name there", async () => {
  const declared = new Map((await declaredForAdoption(config)).map((one) => [one.name, one]));
  const named = namedAtBaseline(resolveSettings(config));
  for (const { urn, type, inputs } of named) {
    const one = declared.get(urn);
    expect(one?.type, urn).toBe(type);
    expect(one?.inputs["name"] ?? (one?.inputs["tags"] as { Name: string }).Name, urn).toBe(inputs["name"]);
  }
  // All but rules and policies, which belong to what is named, and the group of the VPC's own.
  const withNames = [...declared.values()].filter(
    ({ type, inputs }) => "name" in inputs && !/Policy|Record/.test(type),
  );
  expect(withNames.map(({ name }) => name).filter((name) => !named.some(({ urn }) => urn === name))).toEqual([
    "workers-security-group",
  ]);
});
