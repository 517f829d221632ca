/** What docs/vpc.md says of names and codes is as the program has them. */
import { readdirSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { declaredForAdoption } from "../../plans/vpc/declared.ts";
import { vpcStages } from "../../plans/vpc/index.ts";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import { exampleStack, page, ROOT } from "./example.ts";

const TEXT = page("docs/vpc.md");

/** Rows of the table whose first column has this title: first cell, and the others. */
function tableUnder(title: string): { readonly first: string; readonly rest: string }[] {
  const from = TEXT.slice(TEXT.search(new RegExp(`^\\| ${title} +\\|`, "mu")));
  return from
    .slice(0, from.indexOf("\n\n"))
    .split("\n")
    .slice(2)
    .map((row) => {
      const [, first = "", ...rest] = row.split("|");
      return { first, rest: rest.join("|") };
    });
}

const codesIn = (cell: string): string[] => [...cell.matchAll(/`([^`]+)`/gu)].map(([, code = ""]) => code);

/** What stands for the part that differs: words in capitals. */
const PLACEHOLDERS = /OLD|CIDR|ZONE|PORT|NAME|POLICY|POOL|PURCHASE/gu;

test("what can be adopted is what the program takes over, name by name", async () => {
  const { vpc } = exampleStack("vpc");
  // A second range, since each kind of resource has to be there; of the pools a few do.
  const config = {
    ...vpc,
    old: { ...vpc.old, cidrs: [...vpc.old.cidrs, "10.21.0.0/16"] },
    pools: vpc.pools.slice(0, 2),
  };
  const names = (await declaredForAdoption(config)).map(({ name }) => name);
  const patterns = tableUnder("resource of the program").flatMap(({ first }) => codesIn(first));
  const fits = (pattern: string, name: string): boolean =>
    new RegExp(
      `^${pattern.replaceAll(PLACEHOLDERS, (word) => (word === "OLD" ? vpc.old.name : ".+"))}$`,
      "u",
    ).test(name);
  expect(names.length).toBeGreaterThan(40);
  expect(names.filter((name) => !patterns.some((pattern) => fits(pattern, name)))).toEqual([]);
  expect(patterns.filter((pattern) => !names.some((name) => fits(pattern, name)))).toEqual([]);
});

test("each code that a gate is said to refuse with is one of the program's", () => {
  const sources = ["analysis", "cluster", "commands", "plans"].flatMap((folder) =>
    readdirSync(path.join(ROOT, folder), { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(".ts"))
      .map((file) => page(path.join(folder, file))),
  );
  const codes = tableUnder("code").flatMap(({ first }) => codesIn(first));
  expect(codes.length).toBeGreaterThan(20);
  expect(codes.filter((code) => !sources.some((source) => source.includes(`"${code}"`)))).toEqual([]);
});

test("the overview of the waits has every stage once, in order", () => {
  const stages = tableUnder("stage").flatMap(({ first }) => codesIn(first));
  const names = vpcStages(resolveSettings(exampleStack("vpc").vpc)).map(({ name }) => name);
  expect(stages).toEqual(names);
});
