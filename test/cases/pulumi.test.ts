/** PUL-*: how Pulumi itself goes wrong, as its policies, its preview's events and its state show it. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { reviewEvents } from "../../analysis/engine/review.ts";
import { blocks } from "../../analysis/finding.ts";
import { openCluster, connectionFinding } from "../../cluster/connect.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { stageDeletes } from "../../plans/outline.ts";
import { readStackState } from "../../plans/state.ts";
import type { ResourceView } from "../../policies/view.ts";
import { reports, undecided } from "../policies/judge.ts";
import { resource, UNKNOWN, urn } from "../policies/program.ts";
import { coversKinds } from "./kinds.ts";
import { judged as checked } from "./kit.ts";
import { apply, GROUP, preview } from "./preview.ts";

type Outcome = "REJECT" | "HOLD" | "NOT DECIDED" | "WARN" | "PROCEED";

/** What both packs make of these resources. */
function judged(views: readonly ResourceView[], env: Record<string, string> = {}): Outcome {
  if (reports(views, "mandatory", env).length > 0) return "REJECT";
  if (undecided(views).length > 0) return "NOT DECIDED";
  return reports(views, "advisory", env).length > 0 ? "WARN" : "PROCEED";
}

const OPTIONS = {
  protect: false,
  ignoreChanges: [],
  deleteBeforeReplace: false,
  additionalSecretOutputs: [] as readonly string[],
};

const local = (name: string, props: Record<string, unknown>, more: Partial<ResourceView> = {}) =>
  resource({ urn: urn("command:local:Command", name), props, ...more });
const remote = (connection: Record<string, unknown>, secrets: readonly string[]) =>
  resource({
    urn: urn("command:remote:Command", "far"),
    props: { create: "uptime", connection },
    secrets: new Set(secrets),
  });

describe("resources, as a policy sees them", () => {
  coversKinds({ "PUL-01": 1, "PUL-02": 2, "PUL-03": 4, "PUL-04": 2, "PUL-06": 2, "PUL-07": 3 });
  coversKinds({ "PUL-09": 4, "PUL-11": 1, "PUL-12": 1, "PUL-14": 4 });
  const printing = (logging?: string) =>
    local(
      "join",
      { create: "print-join-token", ...(logging === undefined ? {} : { logging }) },
      { opts: { ...OPTIONS, additionalSecretOutputs: ["stdout"] } },
    );
  const KEY = ["connection.privateKey"];
  const group = resource({ urn: urn("aws:autoscaling/group:Group", "new-nodes") });
  const barrier = resource({ urn: urn("app:index:Gate", "gate"), custom: false, dependencies: [group.urn] });
  const drain = local("drain-old", { create: "drain" }, { dependencies: [barrier.urn] });
  const inside = resource({ urn: urn("app:index:Gate$a:b:C", "wait"), parent: barrier.urn });
  const component = (name: string, parent: string | null, ...dependencies: readonly string[]) =>
    resource({ urn: urn("app:index:Part", name), custom: false, parent, dependencies });
  const kubernetes = (props: Record<string, unknown>) =>
    resource({
      urn: urn("pulumi:providers:kubernetes", "cluster"),
      custom: false,
      props: { clusterIdentifier: "prod", ...props },
    });
  const service = (spec: object, skip = false, dependencies: readonly string[] = []) =>
    resource({
      urn: urn("kubernetes:core/v1:Service", "db"),
      dependencies,
      props: { metadata: skip ? { annotations: { "pulumi.com/skipAwait": "true" } } : {}, spec },
    });
  const before = resource({
    urn: urn("kubernetes:apps/v1:Deployment", "web"),
    props: { spec: { template: { metadata: { labels: { app: "web" } } } } },
  });
  const headless = { clusterIP: "None", selector: { app: "db" } };

  test.each<[string, readonly ResourceView[], Outcome]>([
    [
      "PUL-01: a gate that runs once",
      [local("verify-etcd-health", { create: "check-etcd", triggers: [] })],
      "REJECT",
    ],
    ["PUL-01: a preflight without triggers", [local("preflight", { create: "x" })], "REJECT"],
    ["PUL-01: one that asks for health", [local("etcd-health", { create: "x" })], "REJECT"],
    ["PUL-01: what is installed once", [local("health-agent", { create: "x" })], "PROCEED"],
    ["PUL-01: one named in another style", [local("verifyEtcd", { create: "x" })], "REJECT"],
    ["PUL-01: a remote health check", [local("etcd-check", { create: "x", triggers: null })], "REJECT"],
    [
      "PUL-01: one with the stage as trigger",
      [local("verify-etcd", { create: "x", triggers: ["3"] })],
      "PROCEED",
    ],
    [
      "PUL-02: delete undoes create",
      [local("cordon", { create: "cordon a", delete: "uncordon a", triggers: [1] })],
      "REJECT",
    ],
    [
      "PUL-02: a taint taken off again",
      [local("taint", { create: "taint a", delete: "untaint a" })],
      "REJECT",
    ],
    [
      "PUL-02: deleted first, on purpose",
      [local("cordon", { create: "c", delete: "u" }, { opts: { ...OPTIONS, deleteBeforeReplace: true } })],
      "PROCEED",
    ],
    ["PUL-02: no delete", [local("cordon", { create: "cordon a", triggers: [1] })], "PROCEED"],
    ["PUL-02: a rollback script", [local("migrate", { create: "m", delete: "m --undo" })], "REJECT"],
    [
      "PUL-03: a password in the environment",
      [local("load", { create: "load", environment: { DB_PASSWORD: "hunter22" } })],
      "REJECT",
    ],
    ["PUL-03: a key in plain text", [remote({ host: "192.0.2.9", privateKey: "k" }, [])], "REJECT"],
    ["PUL-03: a stray field", [remote({ host: "192.0.2.9", privateKey: "k", note: "typo" }, KEY)], "REJECT"],
    ["PUL-03: a secret key", [remote({ host: "192.0.2.9", privateKey: "k" }, KEY)], "PROCEED"],
    ["PUL-03: a secret output that is printed", [printing()], "REJECT"],
    ["PUL-03: and one that is not", [printing("none")], "PROCEED"],
    [
      "PUL-03: a token in an address",
      [local("get", { create: "curl https://me:hunter22@registry.example" })],
      "REJECT",
    ],
    ["PUL-04: a barrier without children", [group, barrier, drain], "REJECT"],
    ["PUL-04: one with a real resource in it", [group, barrier, inside, drain], "PROCEED"],
    [
      "PUL-04: one that holds nothing but another one without children",
      [group, barrier, component("part", barrier.urn), drain],
      "REJECT",
    ],
    [
      "PUL-04: one with a real resource two levels down",
      [
        group,
        barrier,
        component("part", barrier.urn),
        resource({ urn: urn("a:b:C", "wait"), parent: component("part", barrier.urn).urn }),
        drain,
      ],
      "PROCEED",
    ],
    ["PUL-04: one that waits for nothing itself", [component("part", null)], "WARN"],
    [
      "PUL-07: one whose inputs are texts, as providers get them",
      [kubernetes({ deleteUnreachable: "true" })],
      "REJECT",
    ],
    [
      "PUL-07: a provider that forgets what it cannot reach",
      [kubernetes({ deleteUnreachable: true })],
      "REJECT",
    ],
    ["PUL-07: one that does not", [kubernetes({ deleteUnreachable: false })], "PROCEED"],
    ["PUL-09: headless, before 3.30", [kubernetes({ version: "3.29.1" }), service(headless)], "WARN"],
    ["PUL-09: headless, since", [kubernetes({ version: "4.25.0" }), service(headless)], "PROCEED"],
    ["PUL-09: endpoints by hand, before 4.17", [kubernetes({ version: "4.16.0" }), service({})], "WARN"],
    [
      "PUL-09: nothing to select",
      [kubernetes({ version: "4.16.0" }), service({ selector: { app: "web" } })],
      "WARN",
    ],
    [
      "PUL-09: pods that come before it",
      [kubernetes({ version: "4.16.0" }), before, service({ selector: { app: "web" } }, false, [before.urn])],
      "PROCEED",
    ],
    [
      "PUL-09: a name for something outside",
      [kubernetes({ version: "3.29.1" }), service({ type: "ExternalName", externalName: "db.example" })],
      "PROCEED",
    ],
    ["PUL-09: not waited for", [kubernetes({ version: "3.29.1" }), service(headless, true)], "PROCEED"],
    [
      "PUL-12: a mandatory rule reads what is not known",
      [local("late", { create: "x", delete: UNKNOWN })],
      "NOT DECIDED",
    ],
    [
      "PUL-12: whether a provider forgets is not known",
      [kubernetes({ deleteUnreachable: UNKNOWN })],
      "NOT DECIDED",
    ],
    [
      "PUL-12: triggers that come out of another resource are some",
      [local("verify-etcd", { create: "x", triggers: [UNKNOWN] })],
      "PROCEED",
    ],
  ])("%s", (_, views, outcome) => {
    expect(judged(views)).toBe(outcome);
  });

  test.each<[string, Outcome]>([
    ["true", "REJECT"],
    ["false", "PROCEED"],
  ])("PUL-07: the environment says '%s' for every provider", (value, outcome) => {
    expect(judged([kubernetes({})], { PULUMI_K8S_DELETE_UNREACHABLE: value })).toBe(outcome);
  });

  // The program and each command read the cluster first, at preview and again at `up`.
  test("PUL-07: the API server is silent when `up` begins", async () => {
    const folder = mkdtempSync(path.join(tmpdir(), "silent-"));
    onTestFinished(() => {
      rmSync(folder, { recursive: true });
    });
    const kubeconfig = path.join(folder, "config");
    const cluster = { name: "away", cluster: { server: "https://127.0.0.1:9" } };
    const context = { name: "away", context: { cluster: "away", user: "me" } };
    const users = [{ name: "me", user: { token: "none" } }];
    writeFileSync(kubeconfig, JSON.stringify({ clusters: [cluster], contexts: [context], users }));
    const reading = readInventory(openCluster({ kubeconfig, context: "away" }));
    const error: unknown = await reading.then(
      () => null,
      (reason: unknown) => reason,
    );
    expect(connectionFinding(error)).toMatchObject({ code: "CLUSTER-UNREACHABLE", severity: "hold" });
  });
});

describe("steps, as the preview's event log has them", () => {
  const state = (inputs: object, retainOnDelete = false) => ({ inputs, outputs: {}, retainOnDelete });
  const event = (type: string, op: string, old: object | null, next: object | null) => ({
    resourcePreEvent: {
      metadata: { op, type, urn: urn(type, "ingress"), old, new: next, detailedDiff: null },
    },
  });
  const END = { summaryEvent: { resourceChanges: {} } };
  const outcome = (...events: readonly object[]): Outcome => {
    const { findings } = reviewEvents(
      [...events, END].map((one) => JSON.stringify(one)).join("\n"),
      stageDeletes,
    );
    return findings.some(blocks) ? "REJECT" : findings.length > 0 ? "WARN" : "PROCEED";
  };
  const BALANCER = "aws:lb/loadBalancer:LoadBalancer";
  const RECORD = "aws:route53/record:Record";
  const PROFILE = "aws:iam/instanceProfile:InstanceProfile";
  const inOld = state({ name: "ingress-tg", vpcId: "vpc-old" });
  const inNew = state({ name: "ingress-tg", vpcId: "vpc-new" });

  const replaced = (type: string, old: object, next: object) => [
    event(type, "create-replacement", old, next),
    event(type, "replace", old, next),
    event(type, "delete-replaced", old, null),
  ];

  test.each<[string, readonly object[], Outcome]>([
    ["PUL-06: a named target group moves to another VPC", replaced(GROUP, inOld, inNew).reverse(), "REJECT"],
    [
      "PUL-06: a listener is deleted first",
      replaced("aws:lb/listener:Listener", inOld, inNew).reverse(),
      "REJECT",
    ],
    [
      "PUL-06: a record is replaced",
      replaced(RECORD, state({ type: "CNAME" }), state({ type: "A" })),
      "REJECT",
    ],
    [
      "PUL-06: a machine of the control plane is deleted first",
      replaced("aws:ec2/instance:Instance", state({ subnetId: "a" }), state({ subnetId: "b" })).reverse(),
      "REJECT",
    ],
    [
      "PUL-06: a second group beside it",
      [event(GROUP, "create", null, inNew), event(GROUP, "same", inOld, inOld)],
      "PROCEED",
    ],
    ["PUL-14: replaced, retained from now on", replaced(BALANCER, state({}), state({}, true)), "REJECT"],
    ["PUL-14: replaced, retained before", replaced(BALANCER, state({}, true), state({}, true)), "WARN"],
    ["PUL-14: removed, retained before", [event(BALANCER, "delete", state({}, true), null)], "WARN"],
    [
      "PUL-14: removed, never retained",
      [event("aws:ebs/volume:Volume", "delete", state({}), null)],
      "REJECT",
    ],
    ["PUL-14: a zone's record removed, never retained", [event(RECORD, "delete", state({}), null)], "REJECT"],
    [
      "PUL-14: changed in place, retained from now on",
      [event(GROUP, "update", inOld, state({}, true))],
      "PROCEED",
    ],
    [
      "PUL-14: a claim with its data replaced, retained from now on",
      replaced("kubernetes:core/v1:PersistentVolumeClaim", state({}), state({}, true)),
      "REJECT",
    ],
    [
      "a provider is replaced, and all that it made",
      replaced("pulumi:providers:aws", state({ region: "a" }), state({ region: "b" })),
      "REJECT",
    ],
    [
      "an alias that does not take: a profile is deleted and made again",
      [event(PROFILE, "create", null, inOld), event(PROFILE, "delete", inOld, null)],
      "REJECT",
    ],
    [
      "a profile goes, and another one comes",
      [event(PROFILE, "create", null, state({ name: "workers-2" })), event(PROFILE, "delete", inOld, null)],
      "PROCEED",
    ],
    [
      "PUL-12: another pack's rule was skipped",
      [
        {
          policyEvent: {
            message:
              "can't run policy 'pdb-allows-drain' from policy pack 'p@v1' during preview: status is unknown",
            policyName: "pdb-allows-drain",
            policyPackName: "p",
            enforcementLevel: "advisory",
          },
        },
      ],
      "REJECT",
    ],
  ])("%s", (_, events, wanted) => {
    expect(outcome(...events)).toBe(wanted);
  });
});

describe("steps, as `pulumi preview --json` has them", () => {
  const BALANCER = "aws:lb/loadBalancer:LoadBalancer";
  const moved = {
    type: GROUP,
    name: "ingress",
    inputs: { name: "ingress", vpcId: "vpc-new" },
    op: "replace",
    was: { inputs: { name: "ingress", vpcId: "vpc-old" } },
  } as const;
  const gone = { type: BALANCER, name: "old", inputs: {}, op: "delete" } as const;
  checked([
    {
      name: "PUL-06: a named target group moves to another VPC",
      files: preview(moved),
      ask: apply,
      expect: "REJECT",
      codes: ["ENGINE-DELETE-FIRST"],
      says: [/ingress/],
    },
    {
      name: "PUL-06: one with a name that Pulumi makes",
      files: preview({ ...moved, inputs: {}, was: { inputs: {} } }),
      ask: apply,
      expect: "REJECT",
      codes: ["ENGINE-REPLACES"],
    },
    {
      name: "PUL-06: one that is changed in place",
      files: preview({ ...moved, op: "update" }),
      ask: apply,
      expect: "PROCEED",
    },
    {
      name: "PUL-14: a load balancer goes, never retained",
      files: preview({ ...gone, was: { inputs: {} } }),
      ask: apply,
      expect: "REJECT",
      codes: ["ENGINE-DELETES"],
    },
    {
      name: "PUL-14: the definition of a kind goes, and with it each object of that kind",
      files: preview({
        type: "kubernetes:apiextensions.k8s.io/v1:CustomResourceDefinition",
        name: "certificates",
        inputs: {},
        op: "delete",
        was: { inputs: {} },
      }),
      ask: apply,
      expect: "REJECT",
      codes: ["ENGINE-DELETES"],
      says: [/every object of its kind/],
    },
    {
      name: "PUL-14: a load balancer goes, retained before",
      files: preview({ ...gone, was: { inputs: {}, retainOnDelete: true } }),
      ask: apply,
      expect: "WARN",
      codes: ["ENGINE-LEAVES"],
    },
  ]);
});

describe("state, as `pulumi stack export` has it", () => {
  const exported = (type: string, operation: string) => {
    const pending = { type: operation, resource: { urn: urn(type, "ingress-new"), type, custom: true } };
    return JSON.stringify({ version: 3, deployment: { resources: [], pending_operations: [pending] } });
  };

  test.each<[string, string, Outcome]>([
    ["aws:lb/loadBalancer:LoadBalancer", "creating", "HOLD"],
    ["aws:autoscaling/group:Group", "creating", "HOLD"],
    ["aws:route53/record:Record", "creating", "HOLD"],
    ["command:local:Command", "creating", "PROCEED"],
    ["aws:lb/loadBalancer:LoadBalancer", "updating", "PROCEED"],
  ])("PUL-11: %s, %s: %s", async (type, operation, outcome) => {
    const engine = { exported: () => Promise.resolve(exported(type, operation)) };
    const found = (await readStackState(engine, "prod")).findings;
    expect(found.some(({ severity }) => severity === "hold") ? "HOLD" : "PROCEED").toBe(outcome);
  });
});
