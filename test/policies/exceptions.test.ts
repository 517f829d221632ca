/** Levels and exceptions of a stack's config: what they let pass, what they never do, and what is said of them. */
import type { PolicyResource, ResourceValidationArgs } from "@pulumi/policy";
import { describe, expect, test } from "vitest";
import { toPolicies } from "../../policies/adapter.ts";
import { PACKS, type Pack } from "../../policies/packs.ts";
import { raw, resource, UNKNOWN, urn } from "./program.ts";

const NOW = new Date("2026-06-15T12:00:00Z");

const exception = (changes: Record<string, unknown> = {}) => ({
  rule: "no-reversing-delete",
  resource: "legacy",
  reason: "it only writes a log line",
  by: "platform team",
  until: "2026-06-15",
  ...changes,
});

const CONFIG = "cluster-migration";
const root = resource({ urn: urn("pulumi:pulumi:Stack", "s"), custom: false });
const legacy = resource({
  urn: urn("command:local:Command", "legacy"),
  props: { create: "x", delete: "y" },
});

/** `LEVEL RULE: first line` of all that both packs report of a stack with this config. */
async function said(policies: unknown, ...resources: readonly (typeof root)[]): Promise<string[]> {
  const config = policies === undefined ? {} : { [`${CONFIG}:policies`]: JSON.stringify(policies) };
  const env = { PULUMI_NODEJS_PROJECT: CONFIG, PULUMI_CONFIG: JSON.stringify(config) };
  const all = await Promise.all(PACKS.map((pack) => saidBy(pack, env, [root, ...resources])));
  return all.flat();
}

async function saidBy(
  pack: Pack,
  env: Record<string, string>,
  views: readonly (typeof root)[],
): Promise<string[]> {
  const messages: string[] = [];
  const resources = views.map((view): unknown => ({
    ...view,
    provider: view.custom ? {} : undefined,
    dependencies: [],
  })) as PolicyResource[];
  for (const policy of toPolicies(pack, env, NOW)) {
    const report = (message: string): void => {
      messages.push(`${policy.enforcementLevel} ${policy.name}: ${message.split("\n")[0]}`);
    };
    if ("remediateResource" in policy)
      for (const one of resources) await policy.remediateResource(one as never);
    if ("validateResource" in policy && typeof policy.validateResource === "function")
      for (const one of resources)
        await policy.validateResource(one as unknown as ResourceValidationArgs, report);
    if ("validateStack" in policy) await policy.validateStack({ resources } as never, report);
  }
  return messages;
}

const BROKEN =
  "mandatory no-reversing-delete: Command 'legacy' has a `delete` script, which a replacement runs after the new `create`";

describe("an exception", () => {
  test("lets one resource break one rule up to its last day, and is listed with name and reason", async () => {
    expect(await said(undefined, legacy)).toEqual([BROKEN]);
    for (const resource of ["legacy", legacy.urn]) {
      expect(await said({ exceptions: [exception({ resource })] }, legacy)).toEqual([
        `advisory exceptions-in-use: the exception to 'no-reversing-delete' for '${resource}' (until 2026-06-15, ` +
          "platform team: it only writes a log line) allows: Command 'legacy' has a `delete` script, which a replacement " +
          "runs after the new `create`",
      ]);
    }
  });

  test("is for that resource and that rule alone", async () => {
    const other = resource({ ...legacy, urn: urn("command:local:Command", "other"), name: "other" });
    const found = await said({ exceptions: [exception()] }, legacy, other);
    expect(found.filter((one) => one.startsWith("mandatory"))).toEqual([BROKEN.replace("legacy", "other")]);
    const elsewhere = await said({ exceptions: [exception({ rule: "no-empty-barrier" })] }, legacy);
    expect(elsewhere).toContain(BROKEN);
    expect(elsewhere.at(-1)).toContain("is unused");
  });

  test.each([
    ["that has ended", { until: "2026-06-14" }, "expired on 2026-06-14, so it is ignored"],
    ["without a near end", { until: "2027-01-01" }, "more than 180 days from now, so it is ignored"],
    ["from no rule", { rule: "no-such-rule" }, "names an unknown rule"],
    ["from advice", { rule: "budget-protects" }, "is for an advisory rule"],
    ["from the rule on exceptions", { rule: "exceptions-in-order" }, "names an unknown rule"],
  ])("%s fails the preview, and is unused", async (_, changes, why) => {
    const found = await said({ exceptions: [exception(changes)] }, legacy);
    expect(found).toContain(BROKEN);
    expect(found.filter((one) => one.includes("exceptions-in-order"))).toEqual([
      expect.stringContaining(why) as string,
    ]);
  });

  test("an excuse for the stack itself does not hide a bad exception", async () => {
    const self = exception({ rule: "exceptions-in-order", resource: "s" });
    const found = await said({ exceptions: [self, exception({ until: "2020-01-01" })] }, legacy);
    expect(found.filter((one) => one.startsWith("mandatory exceptions-in-order"))).toHaveLength(2);
  });

  test("of what is not decided lets the preview pass, and not the rule when the value is known", async () => {
    const config = { exceptions: [exception({ rule: "not-decided" })] };
    const late = resource({ ...legacy, props: { create: "x", delete: UNKNOWN } });
    expect((await said(undefined, late))[0]).toMatch(/^mandatory not-decided: .*no-reversing-delete/);
    expect((await said(config, late)).filter((one) => one.startsWith("mandatory"))).toEqual([]);
    expect(raw(legacy.props)["delete"]).toBe("y");
    expect(await said(config, legacy)).toContain(BROKEN);
  });

  test.each([
    [{ exceptions: [exception({ reason: "because" })] }, "policies.exceptions.0.reason"],
    [{ exceptions: [exception({ until: "2026-02-30" })] }, "there is no such day"],
    [{ exceptions: [exception({ resource: "*" })] }, "policies.exceptions.0.resource"],
    [{ exceptions: "all" }, "policies.exceptions"],
    ["{", "policies"],
  ])("where %j cannot be read, nothing counts", async (config, why) => {
    const found = await said(config, legacy);
    expect(found).toContain(BROKEN);
    expect(found.find((one) => one.startsWith("mandatory exceptions-in-order"))).toContain(why);
  });
});

describe("a level", () => {
  const idle = resource({ urn: urn("app:index:Step", "idle"), custom: false });

  test("makes advice mandatory", async () => {
    const levels = { "no-empty-component": "mandatory" };
    expect((await said(undefined, idle))[0]).toMatch(/^advisory no-empty-component/);
    expect((await said({ levels }, idle))[0]).toMatch(/^mandatory no-empty-component/);
  });

  test("does not move a mandatory rule, and says so", async () => {
    const found = await said({ levels: { "no-reversing-delete": "advisory" } }, legacy);
    expect(found).toEqual([
      BROKEN,
      expect.stringContaining("the rule 'no-reversing-delete' is mandatory, whatever level") as string,
    ]);
  });
});
