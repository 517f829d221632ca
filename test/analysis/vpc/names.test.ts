/** NAM-01 and NAM-02: names, prefixes and automatic names against the limits of their kind. */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  autoNameFindings,
  AWS_LIMITS,
  duplicateNameFindings,
  nameFindings,
  nameKey,
  prefixFindings,
  suffixed,
  type NameKind,
} from "../../../analysis/vpc/names.ts";

const codes = (findings: readonly { readonly code: string }[]): string[] => findings.map(({ code }) => code);
const named = (kind: NameKind, name: string): string[] => codes(nameFindings(kind, name, "here"));

const POOL = "prod-frankfurt-platform-workers-memory-optimised-spot-pool-migration";

describe("the public cases", () => {
  it.each<readonly [NameKind, string, string[]]>([
    ["targetGroup", "payments-prod-ingress-ext-migration", ["NAME-LENGTH"]],
    ["targetGroup", "pay-prod-ingress-ext-migration", []],
    ["loadBalancer", "internal-api-mig", ["NAME-BEGINNING"]],
    ["targetGroup", "api-migration-", ["NAME-ENDING"]],
    ["role", POOL, ["NAME-LENGTH"]],
    ["instanceProfile", POOL, []],
  ])("%s %s", (kind, name, found) => {
    expect(named(kind, name)).toEqual(found);
  });

  it("automatic names get 8 characters more", () => {
    expect(codes(autoNameFindings("targetGroup", "pay-prod-ingress-ext-migr", "here"))).toEqual([
      "NAME-LENGTH",
    ]);
    expect(autoNameFindings("targetGroup", "pay-prod-ingress-ext-mig", "here")).toEqual([]);
  });

  it.each<readonly [NameKind, string, string[]]>([
    ["targetGroup", "migr-ing", ["NAME-PREFIX"]],
    ["targetGroup", "migr-", []],
    ["role", "prod-frankfurt-platform-workers-migration-", ["NAME-PREFIX"]],
    ["instanceProfile", "prod-frankfurt-platform-workers-migration-", []],
    ["loadBalancer", "-a", ["NAME-BEGINNING"]],
    ["tagValue", "prod-", ["NAME-PREFIX"]],
  ])("a prefix of a %s, %s", (kind, prefix, found) => {
    expect(codes(prefixFindings(kind, prefix, "here"))).toEqual(found);
  });
});

/** As AWS's documentation has them, written down a second time. */
const LONGEST: Readonly<Record<NameKind, number>> = {
  autoScalingGroup: 255,
  classicLoadBalancer: 32,
  instanceProfile: 128,
  launchTemplate: 125,
  loadBalancer: 32,
  policy: 128,
  role: 64,
  rolePolicy: 128,
  securityGroup: 255,
  tagValue: 256,
  targetGroup: 32,
};

it.each(Object.entries(LONGEST) as [NameKind, number][])(
  "a %s has at most %i characters",
  (kind, longest) => {
    expect(named(kind, "w".repeat(longest))).toEqual([]);
    expect(named(kind, "w".repeat(longest + 1))).toEqual(["NAME-LENGTH"]);
  },
);

it.each<readonly [NameKind, string, string]>([
  ["autoScalingGroup", "a b", "NAME-CHARACTERS"],
  ["autoScalingGroup", "a:b", "NAME-CHARACTERS"],
  ["launchTemplate", "ab", "NAME-LENGTH"],
  ["launchTemplate", "a+b", "NAME-CHARACTERS"],
  ["loadBalancer", "a.b", "NAME-CHARACTERS"],
  ["loadBalancer", "Internal-web", "NAME-BEGINNING"],
  ["role", "a/b", "NAME-CHARACTERS"],
  ["securityGroup", "sg-web", "NAME-BEGINNING"],
  ["securityGroup", "Default", "NAME-RESERVED"],
  ["securityGroup", "büro", "NAME-CHARACTERS"],
  ["tagValue", "it's", "NAME-CHARACTERS"],
])("a %s is not named %s", (kind, name, code) => {
  expect(named(kind, name)).toEqual([code]);
});

it.each<readonly [NameKind, string]>([
  ["autoScalingGroup", "nodes-a.k8s.example.com"],
  ["launchTemplate", "a(b)/c.d_e"],
  ["role", "a+=,.@-_b"],
  ["securityGroup", "Web #1 (old)"],
  ["tagValue", "Büro 1 / a@b"],
  ["tagValue", ""],
])("a %s may be named %j", (kind, name) => {
  expect(named(kind, name)).toEqual([]);
});

describe("two of one name", () => {
  const twice = (kind: NameKind, ...names: readonly string[]): number =>
    duplicateNameFindings(
      kind,
      names.map((name, index) => ({ name, subject: `pools[${index}]` })),
    ).length;

  it("are told once for each name", () => {
    expect(twice("autoScalingGroup", "a", "b", "a", "a", "b", "c")).toBe(2);
  });

  it.each<readonly [NameKind, number]>([
    ["role", 1],
    ["instanceProfile", 1],
    ["securityGroup", 1],
    ["loadBalancer", 0],
    ["autoScalingGroup", 0],
  ])("differ by case alone: %s", (kind, found) => {
    expect(twice(kind, "Web", "web")).toBe(found);
    expect(nameKey(kind, "Web") === nameKey(kind, "web")).toBe(found === 1);
  });
});

const kinds = fc.constantFrom(...(Object.keys(AWS_LIMITS) as NameKind[]));
const words = fc.string({ unit: fc.constantFrom("a", "B", "7", "-", "_", ".", " ", "é"), maxLength: 300 });
const suffixes = fc.stringMatching(/^(-[a-z0-9]{1,12}){0,2}$/);

describe("a proposal", () => {
  it("is none for an ARN: the name is in it", () => {
    const [finding] = nameFindings("role", "arn:aws:iam::123456789012:role/prod-workers", "here");
    expect(finding?.repair).toBe("use only the name, not the whole ARN");
  });

  it("breaks no rule, and keeps the suffix or shortens it", () => {
    fc.assert(
      fc.property(kinds, words, suffixes, (kind, base, suffix) => {
        for (const { repair } of nameFindings(kind, suffixed(base, suffix), "here", suffix)) {
          const proposal = /use a name that fits, such as '(.*)'$/s.exec(repair)?.[1];
          if (proposal !== undefined) {
            expect(named(kind, proposal)).toEqual([]);
            expect(proposal.endsWith(suffix)).toBe(true);
          }
          const shorter = /shorten the suffix to at most \d+ characters, such as '(.*?)'/.exec(repair)?.[1];
          if (shorter !== undefined)
            expect(named(kind, suffixed(base, shorter))).not.toContain("NAME-LENGTH");
        }
      }),
    );
  });
});

it("names that differ still differ with the suffix on, and none is cut", () => {
  fc.assert(
    fc.property(fc.uniqueArray(words), suffixes, (names, suffix) => {
      const all = names.map((name) => suffixed(name, suffix));
      expect(new Set(all).size).toBe(names.length);
      for (const [index, name] of names.entries()) expect(all[index]?.startsWith(name)).toBe(true);
    }),
  );
});
