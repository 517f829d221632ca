/** Before `baseline` makes anything: what AWS has already is refused, unless the config or the stack knows it. */
import { expect, it } from "vitest";
import type { Candidate } from "../../analysis/recovery/verdict.ts";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import { unadoptedWorkerFindings, type Find } from "../../plans/vpc/name-conflicts.ts";
import { sampleConfig, type Tree } from "../config/vpc-sample.ts";

const VPC = "network-old-vpc";
const thing = (id: string): Candidate => ({ id, importId: id, tags: {}, unique: true });
const has =
  (ids: Readonly<Record<string, readonly string[]>>): Find =>
  (things) =>
    Promise.resolve(new Map(things.map(({ urn }) => [urn, (ids[urn] ?? []).map(thing)])));
const judge = (changes: Tree, known: readonly string[], find: Find) =>
  unadoptedWorkerFindings(resolveSettings(sampleConfig(changes)), new Set(known), "prod", find);

it("an account that has none of it is free: all is made anew, as in a lab", async () => {
  expect(await judge({}, [], has({}))).toEqual([]);
});

it("a VPC of that name is refused, with the key and the id to adopt it by", async () => {
  const found = await judge({}, [], has({ [VPC]: ["vpc-1"], "workers-role": ["prod-workers"] }));
  expect(found).toMatchObject([
    { code: "ADOPT-MISSING", severity: "refuse", subject: "cluster-migration:vpc.adopt" },
  ]);
  expect(found[0]?.message).toContain("2 existing resources");
  expect(found[0]?.repair).toContain("network-old-vpc: vpc-1, workers-role: prod-workers;");
  expect(found[0]?.repair).toContain("`make adopt STACK=prod`");
});

it("of two of one name both are shown: nobody guesses", async () => {
  const [found] = await judge({}, [], has({ [VPC]: ["vpc-1", "vpc-2"] }));
  expect(found?.repair).toContain("network-old-vpc: vpc-1 or vpc-2");
});

it("what is adopted, or what the stack has made itself before it was cut short, is not a conflict", async () => {
  const find = has({ [VPC]: ["vpc-1"] });
  expect(await judge({ adopt: { [VPC]: "vpc-1" } }, [], find)).toEqual([]);
  expect(await judge({}, [VPC], find)).toEqual([]);
});
