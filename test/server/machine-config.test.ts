/** Machine configs, from their text to the findings of the gates. */
import { describe, expect, it } from "vitest";
import { serverConfigFindings } from "../../analysis/server/config-findings.ts";
import { parseMachineConfig, parseMachineConfigResources } from "../../cluster/talos/machine-config.ts";
import { world } from "../conditions/case.ts";
import { machine, talos } from "../conditions/server-cases.ts";
import { atGate, codes, configDocument, example } from "./gates.ts";

const OLD = example.machines.controlPlane.address;
const NEW = example.machines.new.address;

/** The parts are YAML text, so that their spelling reaches the parser. */
const text = ({
  network = "hostname: big-1",
  own = "",
  id = "id: one",
  pods = "allowSchedulingOnControlPlanes: true",
  cluster = "",
  more = "",
} = {}): string => `version: v1alpha1
machine:
  type: controlplane
  ca: { crt: Q1JU }
  network: { ${network} }
  ${own}
cluster:
  controlPlane: { endpoint: "https://api.example.com:6443" }
  ${id}
  ${pods}
  ${cluster}
${more}`;
type Parts = Parameters<typeof text>[0];

const running = (config: string) => ({
  ...world(),
  talos: talos([
    machine(OLD, { running: parseMachineConfig(config) }),
    ...example.machines.workers.map(({ address }) => machine(address)),
  ]),
});
const joinFindings = (candidate: Parts, old: Parts = {}, config = example) =>
  atGate(
    "join",
    "join-config-fits",
    {
      ...running(text({ network: "hostname: small-1", ...old })),
      candidate: parseMachineConfig(text(candidate)),
    },
    config,
  );
const join = (candidate: Parts, old?: Parts): string[] => codes(joinFindings(candidate, old));

describe("YAML as Talos reads it", () => {
  it("keeps unquoted scalars as they are written, and merges anchors", () => {
    const own = "nodeAnnotations: &more { e: f }\n  nodeLabels: { a: true, b: 1.30, c: 007, d: , <<: *more }";
    expect(parseMachineConfig(text({ own })).nodeLabels).toEqual({
      a: "true",
      b: "1.30",
      c: "007",
      d: "",
      e: "f",
    });
  });

  it.each([
    [
      "apiServer: { extraArgs: { audit-log-maxage: 30 } }",
      'apiServer: { extraArgs: { audit-log-maxage: "30" } }',
    ],
    [
      "etcd: { extraArgs: { election-timeout: 5000 } }",
      'etcd: { extraArgs: { election-timeout: ["5000"] } }',
    ],
    ['aescbcEncryptionSecret: ""', "acceptedCAs: []"],
  ])("sees no difference between %s and %s", (one, other) => {
    expect(join({ cluster: one }, { cluster: other })).toEqual([]);
  });

  it.each([
    ["allowSchedulingOnControlPlanes: yes", []],
    ["allowSchedulingOnControlPlanes: Off", ["refuse JOIN-NO-PODS"]],
    ["allowSchedulingOnMasters: true", []],
  ])("understands %s", (pods, expected) => {
    expect(join({ pods, more: "---\n# empty\n" })).toEqual(expected);
  });

  it("needs no cluster id", () => {
    expect(join({ id: "" }, { id: "" })).toEqual([]);
  });

  it("names the path of a wrong value, and never quotes the config", () => {
    expect(() => parseMachineConfig(text({ own: "nodeLabels: topsecret" }))).toThrow(
      /value at machine\.nodeLabels$/,
    );
    expect(() => parseMachineConfig(text({ own: "token: *topsecret" }))).toThrow(/^(?!.*topsecret).*alias/);
    expect(() => parseMachineConfigResources('{"spec": topsecret}')).toThrow(/^(?!.*topsecret).*format/);
  });
});

describe("the documents of Talos 1.14", () => {
  const identity = (secret: string): string =>
    configDocument("DiscoveryIdentityConfig", `clusterID: one, clusterSecret: ${secret}`);

  it("are read, and refused at the first gate if the plan would have to patch them", () => {
    const config = [
      "version: v1alpha1\nmachine: { type: controlplane }\n",
      identity("a"),
      configDocument("KubeClusterConfig", 'clusterName: c, endpoint: "https://c:6443"'),
      configDocument("KubePrismConfig", "port: 7445"),
      configDocument("KubeNodeConfig", "taints: { node-role.kubernetes.io/control-plane: NoSchedule }"),
      configDocument("UnattendedInstallConfig", 'installer: { image: "installer:v1.14.0" }'),
    ].join("");
    expect(parseMachineConfig(config)).toMatchObject({
      clusterId: parseMachineConfig(text()).clusterId,
      endpoint: "https://c:6443",
      kubePrism: true,
      takesPods: false,
      installer: "installer:v1.14.0",
    });
    expect(codes(atGate("capacity", "talos-version", running(config)))).toEqual(["refuse CONFIG-FORM"]);
  });

  it("are compared if they hold the cluster's keys, and not if they describe one machine", () => {
    const old = { id: "", more: identity("a") };
    const node = configDocument("KubeNodeConfig", "labels: { size: big }");
    expect(join({ id: "", pods: "", more: identity("a") + node }, old)).toEqual([]);
    expect(join({ id: "", more: identity("b") }, old)).toEqual(["refuse JOIN-OTHER-CLUSTER"]);
  });
});

describe("the new machine's addresses", () => {
  const etcd = (fields: string) => ({ cluster: `etcd: { ${fields} }` });
  const link = (address: string): string =>
    configDocument("LinkConfig", `name: eth1, addresses: [{ address: ${address}/24 }]`);

  it.each([
    [`advertisedSubnets: [${NEW}/24]`, []],
    [`advertisedSubnets: [${OLD}/24]`, ["refuse JOIN-SUBNET"]],
    [`advertisedSubnets: [0.0.0.0/0, "!${NEW}"]`, ["refuse JOIN-SUBNET"]],
    [`listenSubnets: [${OLD}/24]`, ["refuse JOIN-SUBNET"]],
    [`subnet: ${OLD}/24`, ["refuse JOIN-SUBNET"]],
    ["advertisedSubnets: [10.1.0.0/24]", ["warn JOIN-SUBNET"]],
    [`extraArgs: { listen-metrics-urls: "http://${NEW}:2381" }`, []],
    [`extraArgs: { listen-metrics-urls: "http://${OLD}:2381" }`, ["refuse JOIN-ADDRESS"]],
  ])("are checked against etcd's %s", (fields, expected) => {
    expect(join(etcd(fields), etcd(`advertisedSubnets: [${OLD}/24]`))).toEqual(expected);
  });

  it("include its static addresses in a private network", () => {
    const subnets = etcd("advertisedSubnets: [10.1.0.0/24]");
    const old = { ...subnets, more: link("10.1.0.1") };
    expect(join({ ...subnets, more: link("10.1.0.2") }, old)).toEqual([]);
    expect(join(old, old)).toEqual(["warn JOIN-ADDRESS"]);
    expect(join(subnets, old)).toEqual(["refuse JOIN-SUBNET"]);
  });

  it("are not copied from the old machine's interface or kubelet", () => {
    expect(
      join({
        network: `hostname: big-1, interfaces: [{ interface: eth0, addresses: [${OLD}/24] }]`,
        own: `kubelet: { nodeIP: { validSubnets: [${OLD}/24] } }`,
      }),
    ).toEqual(["refuse JOIN-ADDRESS", "refuse JOIN-SUBNET"]);
  });
});

describe("the new machine's hostname", () => {
  const named = (fields: string) => ({ network: "", more: configDocument("HostnameConfig", fields) });

  it.each<[Parts, string[]]>([
    [named("hostname: big-1, auto: off"), []],
    [named("hostname: big-1, auto: stable"), ["refuse JOIN-HOSTNAME"]],
    [{ ...named("auto: stable"), network: "hostname: big-1" }, ["refuse JOIN-HOSTNAME"]],
    [{ ...named("hostname: big-1"), own: "features: { stableHostname: true }" }, ["refuse JOIN-HOSTNAME"]],
    [named("hostname: big-1.example.com"), []],
    [
      { ...named("hostname: big-1.example.com"), own: "kubelet: { registerWithFQDN: true }" },
      ["refuse JOIN-NAME"],
    ],
  ])("is judged in %j", (parts, expected) => {
    expect(join(parts)).toEqual(expected);
  });

  it("must differ from the old one before the first dot, or etcd loses its only voter", () => {
    const node = "small-1.new.example.com";
    const machines = { ...example.machines, new: { ...example.machines.new, node } };
    const [finding] = joinFindings(named(`hostname: ${node}`), {}, { ...example, machines });
    expect(finding?.rule).toContain("even the only voter");
  });
});

const DIGEST = `@sha256:${"0".repeat(64)}`;

it.each([
  [`:v1.13.9${DIGEST}`, []],
  [`:v1.13.8${DIGEST}`, ["refuse JOIN-VERSION"]],
  [DIGEST, ["warn JOIN-VERSION-UNKNOWN"]],
  ["", ["refuse JOIN-VERSION"]],
])("reads the release of installer%s", (suffix, expected) => {
  expect(join({ own: `install: { image: "images.example.com:5000/installer${suffix}" }` })).toEqual(expected);
});

it("warns if load balancers would skip the only node", () => {
  const own = 'nodeLabels: { node.kubernetes.io/exclude-from-external-load-balancers: "" }';
  expect(join({ own })).toEqual(["warn JOIN-NO-BALANCER"]);
});

it("warns of a release without a cosign bundle, unless the operator signs the list", () => {
  const of = (version: string, image = {}): string[] =>
    codes(
      serverConfigFindings({
        ...example,
        talos: { version },
        endpoint: { ...example.endpoint, issuers: "restart" },
        image,
      }),
    );
  expect(of("v1.11.3")).toEqual(["warn IMAGE-NO-BUNDLE"]);
  expect([...of("v1.11.4"), ...of("v1.11.3", { key: "cosign.pub" })]).toEqual([]);
});
