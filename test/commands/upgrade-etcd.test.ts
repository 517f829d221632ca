/** Three control-plane machines: etcd's upgrade path, and faults between one machine and the next. */
import { describe, expect, it } from "vitest";
import { Refusal } from "../../commands/runtime/context.ts";
import { gate } from "../../commands/gates/judge.ts";
import { upgradeControlPlane } from "../../commands/kubeadm/upgrade-control-plane.ts";
import { resolveSettings } from "../../plans/upgrade/settings.ts";
import { upgradeStages } from "../../plans/upgrade/index.ts";
import { FakeCluster } from "../cluster/fake-cluster.ts";
import { failure, ok, withCertificates } from "../cluster/fake-server.ts";
import { config, facts } from "../plans/settings.ts";
import { snapshotIn, testContext } from "./context.ts";
import { fakeEtcd, putStaticPod } from "./upgrade-kit.ts";

withCertificates();

const NODES = ["a", "b", "c"];
const TARGET = "v1.34.3";
const STEADY = { successes: 1, intervalSeconds: 0.01, timeoutSeconds: 600 };
const TOO_OLD = ["refuse ETCD-UPGRADE-PATH"];

/** Severity and code of each finding that stopped the command. */
const obstacles = (running: Promise<unknown>): Promise<string[]> =>
  running.then(
    () => [],
    (error: unknown) => {
      if (!(error instanceof Refusal)) throw error;
      return error.findings.map(({ severity, code }) => `${severity} ${code}`);
    },
  );

interface Given {
  readonly etcd?: string;
  readonly from?: string;
  /** The section `etcd` of the ClusterConfiguration; null if the user may not read it. */
  readonly kubeadm?: string | null;
  readonly settings?: Readonly<Record<string, unknown>>;
}

async function controlPlane(given: Given = {}) {
  const { etcd: version = "3.5.21", from = "v1.33.4", kubeadm = "local: {}", settings } = given;
  const cluster = await FakeCluster.start();
  cluster.version = from;
  for (const node of NODES) {
    cluster.node(node);
    putStaticPod(cluster, node, `etcd:${version}-0@sha256:0a`);
    putStaticPod(cluster, node, `kube-apiserver:${from}`);
  }
  cluster.onRequest = ({ path }) => {
    if (!path.endsWith("/kubeadm-config")) return undefined;
    if (kubeadm === null) return failure(403, "Forbidden", "no");
    return ok({ data: { ClusterConfiguration: `etcd: {${kubeadm}}` } });
  };
  const etcd = fakeEtcd(NODES, version);
  const base = testContext(cluster.server.api);
  const upgraded: string[] = [];
  const hooks = new Map<string, () => void>();
  const clock = { skippedMs: 0, stepMs: 601_000 };
  const context = {
    ...base,
    input: snapshotIn(base.out),
    now: () => new Date(Date.now() + clock.skippedMs),
    progress: (line: string) => {
      base.progress(line);
      if (line.startsWith("waiting")) clock.skippedMs += clock.stepMs;
      const node = /^(\w)\$ kubeadm upgrade (apply|node)/.exec(line)?.[1];
      if (node !== undefined) {
        upgraded.push(node);
        etcd.start(node, "3.6.5");
        putStaticPod(cluster, node, `kube-apiserver:${TARGET}`);
      }
      for (const [start, hook] of hooks) if (line.startsWith(start) && hooks.delete(start)) hook();
    },
  };
  const enter = (stage: string) => {
    const live = facts(NODES, NODES);
    const settled = resolveSettings(config({ target: TARGET, ...settings }), live);
    if (!settled.ok) throw new Error("the settings do not fit");
    const demands = upgradeStages(settled.settings, live).find(({ name }) => name === stage)?.gate ?? [];
    const requirements = demands.filter(({ condition }) => condition === "upgrade-path");
    return gate.run(context, { requirements, steady: STEADY, reads: {} });
  };
  const upgrade = (step: "apply" | "node", more: object = {}) =>
    obstacles(
      upgradeControlPlane.run(context, {
        target: TARGET,
        step,
        nodes: step === "apply" ? ["a"] : ["b", "c"],
        machine: {
          exec: ["sh", "-c", `echo ${TARGET}`],
          installKubeadm: [],
          installKubelet: [],
          timeoutSeconds: 20,
        },
        fresh: { maxAgeMinutes: 30, etcd: { endpoints: etcd.endpoints } },
        verify: STEADY,
        ...more,
      }),
    );
  /** Runs the hook at the first line of progress that starts with this text. */
  const at = (start: string, hook: () => void) => hooks.set(start, hook);
  return { cluster, etcd, clock, lines: base.lines, upgraded, enter, upgrade, at };
}

describe("etcd's upgrade path", () => {
  const accepting = (acceptUpgradeFrom: string) => ({
    etcd: { endpoints: ["https://a:2379"], acceptUpgradeFrom },
  });
  const skipping = (...steps: string[]) => ({
    machine: {
      exec: ["ssh", "{node}"],
      kubeadmFlags: Object.fromEntries(steps.map((step) => [step, ["--etcd-upgrade=false"]])),
    },
  });
  const next = { from: "v1.36.2", settings: { target: "v1.37.0", ...accepting("3.5.21") } };

  it.each<[string, Given, string[]]>([
    ["3.5.25", { etcd: "3.5.25" }, TOO_OLD],
    ["3.5.26", { etcd: "3.5.26" }, []],
    ["a patch release of 1.33", { settings: { target: "v1.33.9" } }, []],
    ["an etcd that an earlier upgrade skipped", { from: "v1.34.1" }, TOO_OLD],
    ["an external etcd", { kubeadm: "external: {endpoints: []}" }, []],
    ["a pin to 3.5", { kubeadm: "local: {imageTag: v3.5.21_vendor.1}" }, []],
    ["a pin to 3.6", { kubeadm: "local: {imageTag: 3.6.5-0}", settings: { target: "v1.33.9" } }, TOO_OLD],
    ["an empty pin", { kubeadm: 'local: {imageTag: ""}' }, TOO_OLD],
    ["an unknown pin", { kubeadm: null }, ["hold ETCD-UPGRADE-PATH"]],
    ["a tag that is no version", { etcd: "stable" }, NODES.map(() => "hold VERSION-UNREADABLE")],
    ["etcd skipped on every machine", { settings: skipping("apply", "node") }, []],
    ["etcd skipped on the first machine only", { settings: skipping("apply") }, TOO_OLD],
    ["an accepted version", { settings: accepting("3.5.21") }, []],
    ["a version below the accepted one", { settings: accepting("3.5.24") }, TOO_OLD],
    ["3.6.10 before 3.7, with 3.5 accepted", { ...next, etcd: "3.6.10" }, TOO_OLD],
    ["3.6.11 before 3.7", { ...next, etcd: "3.6.11" }, []],
    ["two minors", { ...next, etcd: "3.5.26" }, TOO_OLD],
    [
      "a flag that 3.6 has removed, in v1beta3",
      {
        etcd: "3.5.26",
        kubeadm: "local: {extraArgs: {enable-v2: 'false', experimental-memory-mlock: 'true'}}",
      },
      ["refuse ETCD-FLAG-REMOVED"],
    ],
    [
      "a flag that 3.7 has removed, in v1beta4",
      { ...next, etcd: "3.6.11", kubeadm: "local: {extraArgs: [{name: experimental-memory-mlock}]}" },
      ["refuse ETCD-FLAG-REMOVED"],
    ],
  ])("is judged at the first gate: %s", async (_, given, expected) => {
    expect(await obstacles((await controlPlane(given)).enter("inventory"))).toEqual(expected);
  });

  it.each(["local: [", "local: {imageTag: 3.5}"])("is not guessed from '%s'", async (kubeadm) => {
    const { enter } = await controlPlane({ kubeadm });
    await expect(enter("plan")).rejects.toMatchObject({ finding: { code: "KUBEADM-CONFIG" } });
  });

  it("is judged by the members' own answers before anything is installed", async () => {
    const { etcd, upgrade, lines } = await controlPlane({ etcd: "3.5.26" });
    etcd.start("c", "3.5.24");
    expect(await upgrade("apply")).toEqual(TOO_OLD);
    expect(lines).toEqual([]);
    expect(await upgrade("apply", { acceptEtcdFrom: "3.5.24" })).toEqual([]);
  });

  it("is judged again right before `kubeadm upgrade apply`", async () => {
    const { etcd, upgrade, upgraded, at } = await controlPlane({ etcd: "3.5.26" });
    at("a$ kubeadm upgrade plan", () => {
      etcd.start("c", "3.5.24");
    });
    expect(await upgrade("apply")).toEqual(TOO_OLD);
    expect(upgraded).toEqual([]);
  });

  it("only warns once a member runs the new minor", async () => {
    const { cluster, etcd, enter, upgrade, upgraded, lines } = await controlPlane();
    etcd.start("a", "3.6.5");
    putStaticPod(cluster, "a", "etcd:3.6.5-0");
    await enter("control-plane");
    expect([await upgrade("apply"), await upgrade("node"), upgraded]).toEqual([[], [], NODES]);
    expect(lines.join("\n")).toContain("WARN ETCD-UPGRADE-PATH");
  });
});

describe("between two machines", () => {
  const SECOND = "b$ kubeadm upgrade node";

  it("a member that is down stops the stage, which resumes when it is back", async () => {
    const { etcd, upgrade, upgraded, at } = await controlPlane({ etcd: "3.5.26" });
    at(SECOND, () => {
      etcd.stop("a");
    });
    expect([await upgrade("node"), upgraded]).toEqual([["hold ETCD-UNHEALTHY"], ["b"]]);
    at("waiting: etcd", () => {
      etcd.start("a", "3.6.5");
    });
    expect([await upgrade("node"), upgraded.at(-1)]).toEqual([[], "c"]);
  });

  it.each(["a", "b"])("a scheduler that crashes on %s stops the stage", async (node) => {
    const { cluster, upgrade, upgraded, at } = await controlPlane({ etcd: "3.5.26" });
    at(SECOND, () => {
      putStaticPod(cluster, node, `kube-scheduler:${TARGET}`, false);
    });
    expect([await upgrade("node"), upgraded]).toEqual([["hold CLUSTER-NOT-READY"], ["b"]]);
  });

  it("the API may be away for two minutes and then answer 403", async () => {
    const { cluster, clock, upgrade, upgraded, at } = await controlPlane({ etcd: "3.5.26" });
    const usual = cluster.onRequest;
    let denials = 0;
    clock.stepMs = 120_000;
    at(SECOND, () => {
      cluster.server.away = true;
    });
    at("waiting", () => {
      cluster.server.away = false;
      cluster.onRequest = (asked) =>
        ++denials <= 2 ? failure(403, "Forbidden", 'cannot get path "/readyz"') : usual(asked);
    });
    expect([await upgrade("node"), upgraded]).toEqual([[], ["b", "c"]]);
    expect(denials).toBeGreaterThan(2);
  });
});
