/** `make adopt`: the ids of what exists, found one by the other, and what is left to people. */
import { beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { referencesIn, type DeclaredResource } from "../../analysis/adoption/declared.ts";
import type { Candidate } from "../../analysis/recovery/verdict.ts";
import { adopt, type Outcome } from "../../commands/adopt/adopt.ts";
import { declaredForAdoption } from "../../plans/vpc/declared.ts";
import { sampleConfig } from "../config/vpc-sample.ts";

const VPC = "network-old-vpc";
const ROUTES = "network-old-routes-private-eu-central-1a";

let declared: readonly DeclaredResource[];
beforeAll(async () => {
  declared = await declaredForAdoption(sampleConfig({ "old.natGateways": true }));
});

type Answer = readonly string[] | string;

interface Ran {
  readonly outcome: Outcome;
  readonly ids: Readonly<Record<string, string>>;
  readonly written: ReadonlyMap<string, string> | null;
  readonly said: string;
}

/** An account that has one of each, `id-NAME`, but for what is said here. It is asked by known ids only. */
async function run(
  other: Readonly<Record<string, Answer>> = {},
  told: Readonly<Record<string, string>> = {},
  write = false,
): Promise<Ran> {
  let written: ReadonlyMap<string, string> | null = null;
  const said: string[] = [];
  let printed = "adopt: {}";
  const outcome = await adopt({
    declared,
    adopt: told,
    find: (sought) =>
      Promise.resolve(
        new Map(
          sought.map(({ urn, inputs }) => {
            expect([...referencesIn(inputs)], urn).toEqual([]);
            const answer = other[urn] ?? [`id-${urn}`];
            return [urn, typeof answer === "string" ? answer : answer.map(candidate)];
          }),
        ),
      ),
    write: write
      ? (found) => {
          written = found;
          return Promise.resolve();
        }
      : null,
    print: (text) => {
      printed = text;
    },
    say: (line) => said.push(line),
  });
  const { adopt: ids } = parse(printed) as { adopt: Record<string, string> };
  return { outcome, ids, written, said: said.join("\n") };
}

const candidate = (id: string): Candidate => ({ id, importId: id, tags: {}, unique: true });

describe("make adopt", () => {
  it("prints the id of every resource that baseline declares", async () => {
    const { outcome, ids, said } = await run();
    expect(ids).toEqual(Object.fromEntries(declared.map(({ name }) => [name, `id-${name}`])));
    expect([outcome, said]).toEqual(["complete", ""]);
  });

  it("writes what the config lacks, and leaves alone what a person wrote", async () => {
    const { written, said } = await run({}, { [VPC]: "vpc-of-a-person" }, true);
    expect(written?.size).toBe(declared.length - 1);
    expect(written?.has(VPC)).toBe(false);
    expect(said).toContain(`Ids in vpc.adopt: ${declared.length - 1} written, 1 already set.`);
  });

  it("says which rules and policies `up` adds: no harm beside those that are there", async () => {
    const { outcome, ids, said } = await run({ "workers-egress": [] });
    expect(outcome).toBe("complete");
    expect(ids).not.toHaveProperty("workers-egress");
    expect(said).toMatch(/^1 not found, which `up` will create:\n {2}workers-egress: /);
  });

  it.each<readonly [string, Record<string, Answer>, string]>([
    ["that is not there", { "workers-listener": [] }, "workers-listener: no match in AWS"],
    ["of which there are two", { [VPC]: ["vpc-1", "vpc-2"] }, `${VPC}: AWS has 2 matches: vpc-1, vpc-2`],
    [
      "of two rules that are alike",
      { "workers-egress": ["sgr-1", "sgr-2"] },
      "workers-egress: AWS has 2 matches",
    ],
    [
      "that two resources would take",
      { [ROUTES]: ["rtb-1"], "network-old-routes-public": ["rtb-1"] },
      `${ROUTES}: rtb-1 also matches network-old-routes-public`,
    ],
  ])("leaves to people what cannot be decided: one %s", async (_, other, says) => {
    const { outcome, ids, said } = await run(other);
    expect(outcome).toBe("open");
    for (const name of Object.keys(other)) expect(ids).not.toHaveProperty(name);
    expect(said).toContain("Do not run `up` until each is in vpc.adopt:");
    expect(said).toContain(says);
  });

  it("names what has to be known first", async () => {
    const { said } = await run({
      [VPC]: [],
      "workers-security-group": "its input 'vpcId' is not a plain string",
    });
    expect(said).toContain(`workers-security-group: first look up ${VPC}`);
  });
});
