/** Several settings of one kind are wrong: the one that is malformed hides nothing of the others, and is told once. */
import { describe, expect, it } from "vitest";
import type { Finding } from "../../analysis/finding.ts";
import { parseStackConfig } from "../../config/stack.ts";
import { brief, changed, judged, MOVE, moving, NAMESPACE, sampleConfig, type Tree } from "./vpc-sample.ts";

const found = (changes: Tree): string[] => brief(judged(changed(changes))).sort();

describe("beside a malformed one", () => {
  it.each<[string, Tree, string[]]>([
    [
      "another pool's sizes",
      { "pools.0.size.desired": 1.5, "pools.1.size.min": 9 },
      ["CONFIG-VALUE pools[0].size.desired", "POOL-SIZE pools[1].size.min"],
    ],
    [
      "another name at the apex",
      { "dns.names": ["Shop.apps.example.com", "apps.example.com"] },
      ["CONFIG-VALUE dns.names[0]", "RECORD-APEX dns.names[1]"],
    ],
    [
      "VPCs that overlap",
      { pods: "10.244.0.0", "new.cidrs": ["10.0.0.0/16"], "new.zones": { "eu-central-1a": { private: 1 } } },
      ["CONFIG-VALUE new.zones.eu-central-1a.private", "CONFIG-VALUE pods", "RANGE-OVERLAP new.cidrs[0]"],
    ],
    [
      "one volume for two members",
      moving({
        "controlPlane.move.members.0.group": 1,
        "controlPlane.move.members.2.volume": MOVE.members[1].volume,
      }),
      ["CONFIG-VALUE controlPlane.move.members[0].group", "MEMBER-TWICE controlPlane.move.members[2].volume"],
    ],
  ])("%s", (_, changes, expected) => {
    expect(found(changes)).toEqual(expect.arrayContaining(expected));
  });
});

describe("a value of the wrong form", () => {
  it.each<[string, Tree, string]>([
    ["a range without its length", { pods: "10.244.0.0" }, "an IPv4 CIDR"],
    ["an endpoint without scheme", { "etcd.endpoints": ["10.0.0.1:237999"] }, "with scheme and port"],
    ["a name too long, in capitals", { "pools.0.name": "A".repeat(64) }, "a short, unique name"],
  ])("%s is told once, by its own rule", (_, changes, rule) => {
    const [finding, ...others] = judged(changed(changes)).filter(({ code }) => code === "CONFIG-VALUE");
    expect(others).toEqual([]);
    expect(finding?.rule).toContain(rule);
  });

  it.each<[string, unknown, string]>([
    ["pools.0.name", 1000, "1000 is a number, not a string; put it in quotes"],
    ["pools.0.labels", { spot: true }, "true is true or false, not a string; put it in quotes"],
    ["clusterTag", 2026, "2026 is a number, not a string; put it in quotes"],
    ["suffix", -2, "-2 is a number, not a string; put it in quotes"],
    // Quotes would not mend these.
    ["pods", 10.244, "10.244 is a number, not a string"],
    ["dns.zone", 7, "7 is a number, not a string"],
    ["ingress.nodePort", "30443", '"30443" is a string, not a number; remove the quotes'],
    ["ingress.internal", "true", '"true" is a string, not true or false; remove the quotes'],
    ["ingress.nodePort", "0", '"0" is a string, not a number'],
  ])("%s: %j lacks its quotes or has them, if that is all", (path, value, message) => {
    expect(judged(changed({ [path]: value })).map((one) => one.message)).toContain(message);
  });
});

it("a word that is nearly right is told the right one", () => {
  const taints = [{ key: "spot", effect: "noschedule" }];
  expect(judged(changed({ "pools.0.taints": taints })).map(({ repair }) => repair)).toEqual([
    "did you mean 'NoSchedule'?",
  ]);
});

it.each([
  ["drain.max_nodes_at_once", "did you mean 'maxNodesAtOnce'? Otherwise remove it"],
  ["drain.timeout", "did you mean 'timeoutSeconds'? Otherwise remove it"],
])("%s is told the setting that was meant", (path, repair) => {
  expect(judged(changed({ [path]: 1 })).map((one) => one.repair)).toEqual([repair]);
});

it("a part of a group that was set without --path is told how", () => {
  const parsed = parseStackConfig({ [`${NAMESPACE}:vpc.aws.region`]: "eu-central-1" }, NAMESPACE);
  expect(parsed.ok ? [] : parsed.problems.map(({ repair }) => repair)).toContain(
    "pulumi config rm 'vpc.aws.region', then pulumi config set --path 'vpc.aws.region' …",
  );
});

it("a group that may be left out says so where it is empty", () => {
  expect(judged(changed({ drain: null })).map(({ repair }) => repair)).toEqual([
    "set its keys: pulumi config set --path 'vpc.drain.acknowledge' …; or leave it out",
  ]);
});

it("a policy's version without quotes is the one that was meant", () => {
  const version = (Version: string): unknown =>
    sampleConfig({ "workers.inlinePolicies": { a: { Version, Statement: [] } } }).workers.inlinePolicies["a"];
  expect(version("2012-10-17 00:00:00 +0000 UTC")).toEqual({ Version: "2012-10-17", Statement: [] });
  expect(version("2012-10-17")).toEqual({ Version: "2012-10-17", Statement: [] });
});

const SERVER = {
  talos: { version: "v1.13.9", config: "talosconfig" },
  machines: {
    controlPlane: { node: "small-1", address: "203.0.113.10" },
    new: { node: "big-1", address: "198.51.100.20", cpu: "16", memory: "64Gi", disk: "9Gi", config: "x" },
  },
  endpoint: { name: "api.example.com" },
  prometheus: { url: "http://prometheus.example.com" },
  image: { file: "x", checksums: "x", bundle: "x" },
  pin: { key: "example.com/sites" },
  copy: { image: `busybox@sha256:${"0".repeat(64)}` },
  keep: { until: "2027-03-31" },
};

const server = (changes: Tree): readonly string[] =>
  problemsOfServer(changes).map(({ code, subject, rule }) => `${code} ${subject} ${rule}`);

function problemsOfServer(changes: Tree): readonly Finding[] {
  const parsed = parseStackConfig(
    {
      [`${NAMESPACE}:plan`]: "server",
      [`${NAMESPACE}:stage`]: "capacity",
      [`${NAMESPACE}:cluster`]: JSON.stringify({ name: "prod", kubeconfig: "x", context: "x" }),
      [`${NAMESPACE}:server`]: JSON.stringify(changed(changes, SERVER)),
    },
    NAMESPACE,
  );
  return parsed.ok ? [] : parsed.problems;
}

describe("plan server", () => {
  it("tells of two machines at one address beside a third with no name", () => {
    const workers = [{ node: "small-2", address: "203.0.113.10" }];
    expect(server({ "machines.workers": workers, "machines.new.node": "Big_1" })).toEqual([
      expect.stringContaining("CONFIG-VALUE cluster-migration:server.machines.new.node"),
      expect.stringContaining("MACHINE-TWICE cluster-migration:server.machines.workers[0].address"),
    ]);
  });

  it.each(["s3cret", "s/3 c@ret", 's"3cret'])(
    "takes no password in a URL, and does not show it: %s",
    (password) => {
      const [problem, ...others] = problemsOfServer({
        "prometheus.url": `https://me:${password}@metrics.example.com`,
      });
      expect(others).toEqual([]);
      expect(problem).toMatchObject({
        message: '"https://…@metrics.example.com" is not valid',
        rule: "the URL of Prometheus, without user and password",
      });
    },
  );

  it("takes an @ behind the name of a URL's server", () => {
    expect(server({ "prometheus.url": "https://metrics.example.com/@team?a=b@c" })).toEqual([]);
  });

  it("says what a quantity is", () => {
    expect(server({ "machines.new.memory": "64 GB" })).toEqual([
      expect.stringContaining("a Kubernetes quantity"),
    ]);
  });

  it("takes a date without quotes, as the engine hands it over", () => {
    expect(server({ "keep.until": "2027-03-31 00:00:00 +0000 UTC" })).toEqual([]);
    expect(server({ "keep.until": "2027-02-31" })).toHaveLength(1);
  });
});
