/** The rights in docs/permissions/ are those that the code needs: each of these fails when one of the two changes alone. */
import { readdirSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { z } from "zod";
import { readInventory } from "../../cluster/inventory.ts";
import type { Api } from "../../cluster/api.ts";
import { CopyConfig } from "../../config/vpc-copy.ts";
import { exampleStack, page, ROOT } from "./example.ts";

const Rule = z.object({
  apiGroups: z.array(z.string()).default([]),
  resources: z.array(z.string()).default([]),
  resourceNames: z.array(z.string()).default([]),
  verbs: z.array(z.string()),
});
type Rule = z.output<typeof Rule>;

/** Rules of the ClusterRole and of the Roles, by the namespace; "" for all of them. */
function rulesOf(file: string): { readonly namespace: string; readonly rules: readonly Rule[] }[] {
  const Role = z.object({
    kind: z.enum(["ClusterRole", "Role"]),
    metadata: z.object({ namespace: z.string().default("") }),
    rules: z.array(Rule),
  });
  return parseAllDocuments(page(file)).flatMap((document) => {
    const { success, data } = Role.safeParse(document.toJS());
    return success ? [{ namespace: data.metadata.namespace, rules: data.rules }] : [];
  });
}

const allows = (rules: readonly Rule[], group: string, resource: string, verb: string): boolean =>
  rules.some(
    (rule) =>
      rule.apiGroups.includes(group) &&
      rule.resources.includes(resource) &&
      rule.resourceNames.length === 0 &&
      rule.verbs.includes(verb),
  );

/** Collections that the inventory lists, as group and resource. */
async function listed(): Promise<(readonly [string, string])[]> {
  const paths: string[] = [];
  const api = {
    get: () => Promise.resolve({}),
    list: (collection: string) => {
      paths.push(collection);
      return Promise.resolve({ items: [] });
    },
  };
  await readInventory(api as unknown as Api);
  return paths.map((one) => {
    const parts = one.split("/");
    return [parts[1] === "api" ? "" : (parts[2] ?? ""), parts.at(-1) ?? ""] as const;
  });
}

const MANIFESTS = readdirSync(path.join(ROOT, "docs/permissions")).filter((file) => file.endsWith(".yaml"));

test.each(MANIFESTS)("%s allows to read the inventory", async (file) => {
  const everywhere =
    rulesOf(`docs/permissions/${file}`).find(({ namespace }) => namespace === "")?.rules ?? [];
  const needed = await listed();
  expect(needed.length).toBeGreaterThan(8);
  expect(needed.filter(([group, resource]) => !allows(everywhere, group, resource, "list"))).toEqual([]);
});

test("docs/permissions/up.yaml names the drill's objects as the example stack does", () => {
  const { namespace, name } = exampleStack("upgrade").upgrade.drill;
  const named = rulesOf("docs/permissions/up.yaml").flatMap(({ rules }) =>
    rules.flatMap(({ resourceNames }) => resourceNames),
  );
  expect(named).toEqual(expect.arrayContaining([namespace, name, `${name}-pdb`]));
});

test("docs/permissions/vpc-up.yaml names the ingress Service as the example stack does", () => {
  const { namespace, service } = exampleStack("vpc").vpc.ingress;
  const there = rulesOf("docs/permissions/vpc-up.yaml").find((role) => role.namespace === namespace);
  expect(there?.rules).toEqual([
    { apiGroups: [""], resources: ["services"], resourceNames: [service], verbs: ["get", "patch"] },
  ]);
});

const Statement = z.object({
  Sid: z.string(),
  Effect: z.literal("Allow"),
  Action: z.union([z.string(), z.array(z.string())]),
  Resource: z.union([z.string(), z.array(z.string())]),
  Condition: z
    .record(z.string(), z.record(z.string(), z.union([z.string(), z.array(z.string())])))
    .optional(),
});

const POLICIES = {
  preview: "docs/permissions/vpc-aws-preview.json",
  up: "docs/permissions/vpc-aws-up.json",
} as const;

const statementsOf = (file: string) =>
  z.object({ Statement: z.array(Statement) }).parse(JSON.parse(page(file))).Statement;
const actionsOf = (file: string): string[] => statementsOf(file).flatMap(({ Action }) => Action);
const permits = (actions: readonly string[], action: string): boolean =>
  actions.some((one) => one === action || (one.endsWith("*") && action.startsWith(one.slice(0, -1))));

const READS = /:(Describe|Get|List)/;

const COPY = {
  preview: "docs/permissions/vpc-copy-aws-preview.json",
  up: "docs/permissions/vpc-copy-aws-up.json",
} as const;

const section = (title: string): string =>
  page("docs/permissions.md").split(`## ${title}`)[1]?.split("\n## ")[0] ?? "";
const tabled = (text: string): string[] =>
  [...text.matchAll(/^\|.*\|$/gmu)].flatMap(([row]) =>
    [...row.matchAll(/`([a-z0-9]+:[A-Z]\w+)`/gu)].map(([, action = ""]) => action),
  );

const table = section("AWS") + section("Copy mode");
const inTable = tabled(table);

describe("AWS", () => {
  test("every call that the commands make is allowed, and those that read to previews too", () => {
    const files = readdirSync(path.join(ROOT, "cluster/aws"), { recursive: true, encoding: "utf8" });
    const calls = files
      .filter((file) => file.endsWith(".ts"))
      .flatMap((file) =>
        [...page(`cluster/aws/${file}`).matchAll(/\.(?:call|pages)\(\s*"([a-z0-9]+:\w+)"/gu)].map(
          ([, action = ""]) => action,
        ),
      );
    expect(calls.length).toBeGreaterThan(10);
    const denied = (file: string, needed: string[]) =>
      [...new Set(needed)].filter((call) => !permits(actionsOf(file), call)).sort();
    // Only copy mode and its `make adopt` make these calls.
    expect(denied(POLICIES.up, calls)).toEqual([
      "elasticloadbalancing:DeregisterInstancesFromLoadBalancer",
      "route53:ListHostedZones",
      "route53:ListHostedZonesByVPC",
    ]);
    const reads = calls.filter((call) => READS.test(call));
    expect(denied(POLICIES.preview, reads)).toEqual([
      "route53:ListHostedZones",
      "route53:ListHostedZonesByVPC",
    ]);
    // Copy mode manages no role, and only `make adopt` searches for zones.
    expect(denied(COPY.preview, reads).filter((call) => !call.startsWith("iam:"))).toEqual([]);
    expect(denied(COPY.up, calls).filter((call) => !/^iam:|HostedZone/u.test(call))).toEqual([]);
    expect(calls.filter((call) => !READS.test(call) && !inTable.includes(call))).toEqual([]);
  });

  test("every resource type of the components is in the table, and no other", () => {
    const types = [
      ...page("components/aws.ts").matchAll(/export \{\s*(\w+)[^}]*\} from "@pulumi\/aws\/(\w+)\/\w+\.js"/gu),
    ].map(([, type = "", module = ""]) => `${module}.${type}`);
    expect(types.length).toBeGreaterThan(20);
    const rows = [...table.matchAll(/^\| `([a-z0-9]+\.\w+)` +\|/gmu)].map(([, type]) => type);
    expect([...new Set(rows)].sort()).toEqual(types.sort());
  });

  test("what is allowed besides reading is what the table says", () => {
    const allowed = actionsOf(POLICIES.up).filter((action) => !READS.test(action));
    expect(allowed.sort()).toEqual([...new Set(tabled(section("AWS")))].sort());
  });

  test("an instance may leave target groups that a controller has tagged in its own way", () => {
    const letting = statementsOf(POLICIES.up).filter(({ Action }) =>
      [Action].flat().includes("elasticloadbalancing:DeregisterTargets"),
    );
    expect(letting.map(({ Condition }) => Condition)).toEqual([undefined]);
  });

  test("previews may only read", () => {
    expect(
      [POLICIES.preview, COPY.preview].flatMap(actionsOf).filter((action) => !READS.test(action)),
    ).toEqual([]);
  });

  test.each(Object.values(POLICIES))(
    "%s names what the example stack names, and fits into a policy",
    (file) => {
      const { clusterTag, dns, workers } = exampleStack("vpc").vpc;
      const statements = statementsOf(file);
      const resources = statements.flatMap(({ Resource }) => Resource);
      expect(resources).toEqual(
        expect.arrayContaining([
          `arn:aws:route53:::hostedzone/${dns.zoneId}`,
          `arn:aws:iam::123456789012:role/${workers.role}`,
          `arn:aws:iam::123456789012:instance-profile/${workers.instanceProfile}`,
        ]),
      );
      for (const { Condition } of statements)
        if (Condition !== undefined)
          expect(Condition).toEqual({ StringEquals: { "aws:ResourceTag/KubernetesCluster": clusterTag } });
      // Characters without spaces that a managed policy may have (IAM user guide, "IAM and AWS STS quotas").
      expect(page(file).replaceAll(/\s/gu, "").length).toBeLessThanOrEqual(6_144);
    },
  );
});

describe("copy mode", () => {
  const Example = z.object({ config: z.object({ "cluster-migration:vpc": CopyConfig }) });
  const config = Example.parse(parse(page("Pulumi.kops-example.yaml"))).config["cluster-migration:vpc"];

  test("the policy and the tables agree", () => {
    const allowed = actionsOf(COPY.up).filter((action) => !READS.test(action));
    expect(inTable).toEqual(expect.arrayContaining(allowed));
    expect(allowed).toEqual(expect.arrayContaining(tabled(section("Copy mode"))));
  });

  test("the policy names the example's resources, and fits into a managed policy", () => {
    const { old, pools, ingresses } = config;
    const names = [
      old.id,
      ...old.routeTables,
      ...old.securityGroups,
      config.new.name,
      ...pools.map(({ from }) => from),
      ...ingresses.map(({ loadBalancer }) => loadBalancer),
    ];
    expect(names.filter((name) => !page(COPY.up).includes(name))).toEqual([]);
    expect(page(COPY.up).replaceAll(/\s/gu, "").length).toBeLessThanOrEqual(6_144);
  });

  test("the cluster's tag, which the owner's resources may have, is not enough to delete anything", () => {
    const broad = statementsOf(COPY.up).filter(
      ({ Resource, Condition = {} }) => Resource === "*" && Object.keys(Condition).length < 2,
    );
    expect(
      broad
        .flatMap(({ Action }) => Action)
        .filter((action) => /:(Delete|Release|Revoke|Terminate)/u.test(action)),
    ).toEqual([]);
  });

  test("only the new Services can be changed", () => {
    const writable = rulesOf("docs/permissions/vpc-copy-up.yaml").flatMap(({ namespace, rules }) =>
      rules
        .filter(
          ({ resources, verbs }) =>
            resources.includes("services") && verbs.some((verb) => !["get", "list", "watch"].includes(verb)),
        )
        .map(({ resourceNames }) => [namespace, ...resourceNames]),
    );
    expect(writable).toEqual(
      config.ingresses.map(({ namespace, service }) => [namespace, service + config.suffix]),
    );
  });
});
