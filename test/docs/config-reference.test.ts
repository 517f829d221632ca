/** The config reference of each plan's page has every key, its default as it is, and an example that is accepted. */
import { describe, expect, test } from "vitest";
import { parse as parseYaml } from "yaml";
import { z } from "zod";
import { ServerConfig } from "../../config/server.ts";
import { parseStackConfig, type ParsedConfig, type PlanName } from "../../config/stack.ts";
import { UpgradeConfig } from "../../config/upgrade.ts";
import { COMMON_SETTINGS } from "../../config/vpc-common.ts";
import { CopyConfig } from "../../config/vpc-copy.ts";
import { VpcConfig } from "../../config/vpc.ts";
import { copyExample, page, PLANS } from "./example.ts";
import { pageOf, STAGE_PAGES } from "./stage-reference.ts";

const NAMESPACE = "cluster-migration";

const COPY = "vpc-copy-reference";

type Tree = Record<string, unknown>;

const CLUSTER = { name: "prod", kubeconfig: "prod.yaml", context: "prod" };
/** In a key of the reference: the name of any availability zone. */
const ZONE = "ZONE";
const ZONES = { "eu-central-1a": { private: "10.20.0.0/19" } };

/** Nothing but what has no default. */
const MINIMAL: Readonly<Record<PlanName | typeof COPY, Tree>> = {
  [COPY]: {
    plan: "vpc",
    stage: "baseline",
    cluster: CLUSTER,
    vpc: {
      ...copyExample(),
      new: { name: "new", cidrs: ["10.64.0.0/16"], zones: { "eu-central-1a": {} } },
      pools: [{ name: "a", from: "a", size: { min: 1, desired: 1, max: 1 } }],
      ingresses: [
        {
          name: "a",
          namespace: "a",
          service: "a",
          selector: {},
          oldBalancer: "a",
          loadBalancer: "b",
          internal: false,
          ports: [{ listener: 1, targetPort: 1, tls: { certificates: ["arn:aws:acm:a"] } }],
          dns: [{ names: ["a.example"] }],
        },
      ],
    },
  },
  server: {
    plan: "server",
    stage: "capacity",
    cluster: CLUSTER,
    server: {
      talos: { version: "v1.13.9", config: "talosconfig" },
      machines: {
        controlPlane: { node: "small-1", address: "203.0.113.10" },
        new: {
          node: "big-1",
          address: "198.51.100.20",
          cpu: "16",
          memory: "64Gi",
          disk: "900Gi",
          config: "big-1.yaml",
        },
      },
      endpoint: { name: "api.example.com" },
      prometheus: { url: "http://prometheus.example.com:9090" },
      image: { file: "metal-amd64.iso", checksums: "sha256sum.txt", bundle: "sha256sum.txt.bundle" },
      pin: { key: "example.com/sites" },
      copy: { image: `busybox@sha256:${"0".repeat(64)}` },
      keep: { until: "2027-03-31" },
    },
  },
  upgrade: {
    plan: "upgrade",
    stage: "inventory",
    cluster: CLUSTER,
    upgrade: {
      target: "v1.35.4",
      drill: { node: "worker-01" },
      etcd: { endpoints: ["https://10.0.10.11:2379"] },
      machine: { exec: ["ssh", "{node}"] },
    },
  },
  vpc: {
    plan: "vpc",
    stage: "baseline",
    cluster: CLUSTER,
    vpc: {
      aws: { region: "eu-central-1" },
      clusterTag: "prod",
      pods: "10.244.0.0/16",
      services: "172.20.0.0/16",
      old: { name: "prod", cidrs: ["10.20.0.0/16"], zones: ZONES },
      new: { name: "prod-2", cidrs: ["10.64.0.0/16"], zones: ZONES },
      controlPlane: {
        move: {
          securityGroup: "prod-control-plane",
          instanceProfile: "prod-control-plane",
          image: "ami-0123456789abcdef0",
          instanceType: "m6i.large",
          members: ["a", "b", "c"].map((name) => ({
            name,
            zone: "eu-central-1a",
            group: `prod-control-plane-${name}`,
            volume: `vol-0123456789abcdef${name}`,
          })),
          api: { names: ["api.apps.example.com"], loadBalancer: "prod-api", targetGroup: "prod-api" },
        },
      },
      finish: {},
      workers: {
        securityGroup: "prod-workers",
        role: "prod-workers",
        instanceProfile: "prod-workers",
        image: "ami-0123456789abcdef0",
      },
      pools: [{ name: "edge", instanceTypes: ["c6i.xlarge"], size: { min: 1, desired: 3, max: 6 } }],
      ingress: {
        namespace: "ingress-nginx",
        service: "controller",
        nodePort: 30443,
        loadBalancer: "prod-ingress",
        targetGroup: "prod-ingress-443",
      },
      dns: { zoneId: "Z0123456789ABCDEFGHIJ", zone: "apps.example.com", names: ["*.apps.example.com"] },
      etcd: { endpoints: ["https://10.20.10.11:2379"] },
    },
  },
};

const SCHEMAS: Readonly<Record<PlanName, z.ZodType>> = {
  server: ServerConfig,
  upgrade: UpgradeConfig,
  vpc: VpcConfig,
};

function parse(tree: Tree): ParsedConfig {
  const raw = Object.entries(tree)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]): [string, string] => [
      `${NAMESPACE}:${key}`,
      typeof value === "string" ? value : JSON.stringify(value),
    ]);
  return parseStackConfig(Object.fromEntries(raw), NAMESPACE);
}

/** Keys of a group, as a message about an unknown one lists them. */
function knownIn(tree: Tree): string[] {
  const parsed = parse(tree);
  const rule = parsed.ok
    ? ""
    : (parsed.problems.find((one) => one.code === "CONFIG-UNKNOWN-KEY")?.rule ?? "");
  return rule.replace("valid keys: ", "").split(", ");
}

/** Paths of all settings below a schema: into groups, and into what there has to be one of at least. */
function leaves(schema: z.ZodType, at: string): string[] {
  if (
    schema instanceof z.ZodOptional ||
    schema instanceof z.ZodDefault ||
    schema instanceof z.ZodPrefault ||
    schema instanceof z.ZodNullable
  ) {
    const inner = schema.unwrap() as z.ZodType;
    return inner instanceof z.ZodObject ? leaves(inner, at) : [at];
  }
  if (schema instanceof z.ZodArray && schema.element instanceof z.ZodObject)
    return leaves(schema.element, `${at}[]`);
  if (schema instanceof z.ZodRecord && schema.valueType instanceof z.ZodObject)
    return leaves(schema.valueType, `${at}.${ZONE}`);
  if (!(schema instanceof z.ZodObject)) return [at];
  return Object.entries(schema.shape as Record<string, z.ZodType>).flatMap(([key, part]) =>
    leaves(part, `${at}.${key}`),
  );
}

/** `vpc.pools[].name` is looked at in the first pool, `….ZONE.private` in the minimal config's zone. */
const partsOf = (key: string): string[] =>
  key
    .replaceAll("[]", ".0")
    .split(".")
    .map((part) => (part === ZONE ? (Object.keys(ZONES)[0] ?? "") : part));

const valueAt = (tree: unknown, parts: readonly string[]): unknown =>
  parts.reduce<unknown>(
    (at, part) => (typeof at === "object" && at !== null ? (at as Tree)[part] : undefined),
    tree,
  );

function withValue(tree: unknown, [key = "", ...rest]: readonly string[], value: unknown): Tree {
  const inner = rest.length === 0 ? value : withValue(valueAt(tree, [key]) ?? {}, rest, value);
  if (!Array.isArray(tree)) return { ...(tree as Tree), [key]: inner };
  return tree.with(Number(key), inner) as unknown as Tree;
}

/** Without what was given as undefined, so that two configs can be compared by their settings. */
const plain = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

describe.each(STAGE_PAGES)("plan %s", (plan) => {
  const text = page(pageOf(plan));
  const minimal = MINIMAL[plan];
  const rows = [
    ...text.matchAll(/^\| `([a-zA-Z.[\]]+)` +\| [^|]+\| ([^|]+?) +\| `([^|]+)` +\| [^|]+\|$/gmu),
  ].map(([, key = "", fallback = "", example = ""]) => ({ key, fallback, example }));
  /** Defaults too long for a cell stand below the table, as they would in a stack's config. */
  const long = parseYaml(/```yaml\n((?:installKubeadm|memory):[\s\S]*?)```/u.exec(text)?.[1] ?? "{}") as Tree;

  test("every key of the schema is in the page, and no other", () => {
    const top = knownIn({ ...minimal, unheardOf: "x" });
    const cluster = knownIn({ ...minimal, cluster: { unheardOf: "x" } }).map((key) => `cluster.${key}`);
    const shared = [...Object.keys(COMMON_SETTINGS), "controlPlane"];
    const keys =
      plan === COPY
        ? leaves(CopyConfig, "vpc").filter((key) => !shared.includes(key.split(".")[1] ?? ""))
        : [
            // Settings of another plan are on its own page.
            ...top.filter((key) => key !== "cluster" && !PLANS.some((one) => one === key)),
            ...cluster,
            ...leaves(SCHEMAS[plan], plan),
          ];
    expect(keys.length).toBeGreaterThan(20);
    expect(rows.map((row) => row.key).sort()).toEqual(keys.sort());
  });

  describe.each(rows)("$key", ({ key, fallback, example }) => {
    const parts = partsOf(key);

    test("has the default that the page gives", () => {
      if (fallback === "required") {
        expect(parse(withValue(minimal, parts, undefined)).ok).toBe(false);
        return;
      }
      const parsed = parse(minimal);
      if (!parsed.ok) throw new Error("the minimal config does not parse");
      const wanted: unknown =
        fallback === "none"
          ? undefined
          : fallback === "below"
            ? long[parts.at(-1) ?? ""]
            : JSON.parse(fallback.replace(/^`|`$/gu, ""));
      expect(valueAt(parsed.config, parts)).toEqual(wanted);
    });

    test("accepts the example that the page gives, and leaves all other settings as they are", () => {
      const value: unknown = JSON.parse(example);
      const [without, parsed] = [parse(minimal), parse(withValue(minimal, parts, value))];
      expect(parsed).toMatchObject({ ok: true });
      if (without.ok && parsed.ok)
        expect(plain(parsed.config)).toEqual(plain(withValue(without.config, parts, value)));
    });
  });
});
