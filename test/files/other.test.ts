import { describe, expect, it } from "vitest";
import { readFiles } from "../../cluster/files/index.ts";
import { Lines } from "../../cluster/files/lines.ts";
import { BLOCKED, list, pod } from "./samples.ts";

const one = (text: string) => readFiles([{ name: "file", text }]);

describe("Pulumi's files", () => {
  it("give planned resources", () => {
    const urn = "urn:pulumi:prod::cluster-migration::aws:lb/targetGroup:TargetGroup::ingress";
    const state = { urn, type: "aws:lb/targetGroup:TargetGroup", custom: true, inputs: { name: "ingress" } };
    const steps = [
      { op: "create", urn, newState: { ...state, dependencies: ["urn:x"] } },
      { op: "delete", urn, oldState: state },
    ];
    expect(one(JSON.stringify({ config: {}, steps, changeSummary: { create: 1 } })).world.resources).toEqual([
      {
        urn,
        type: state.type,
        name: "ingress",
        op: "create",
        inputs: { name: "ingress" },
        dependencies: ["urn:x"],
      },
      {
        urn,
        type: state.type,
        name: "ingress",
        op: "delete",
        inputs: { name: "ingress" },
        oldInputs: { name: "ingress" },
        dependencies: [],
      },
    ]);
  });

  it("give none of a preview that failed, and say why it did", () => {
    const diagnostics = [
      { severity: "warning", message: "old" },
      { severity: "error", message: "no credentials\n" },
    ];
    const { problems } = one(JSON.stringify({ config: { "a:b": "c" }, diagnostics, duration: 5 }));
    expect(problems).toMatchObject([{ code: "PREVIEW-FAILED", severity: "refuse" }]);
    expect(problems[0]?.message).toMatch(/no credentials$/);
  });

  it("give a stack's state, with the creates that were cut short", () => {
    const urn = "urn:pulumi:prod::cluster-migration::aws:lb/loadBalancer:LoadBalancer::ingress-new";
    const resource = { urn, type: "aws:lb/loadBalancer:LoadBalancer", custom: true };
    const deployment = { manifest: {}, pending_operations: [{ type: "creating", resource }] };
    const { stack, problems } = one(JSON.stringify({ version: 3, deployment }));
    expect(problems).toEqual([]);
    expect(stack).toMatchObject({ name: "prod", state: { creates: [{ name: "ingress-new" }] } });
    const checkpoint = { stack: "organization/cluster-migration/prod", latest: deployment };
    expect(one(JSON.stringify({ version: 3, checkpoint })).stack).toEqual(stack);
    expect(one('{"version":3,"deployment":null}').stack?.state.creates).toEqual([]);
  });

  it("give a stack's settings as the engine hands them over, and which are encrypted", () => {
    const text = `
encryptionsalt: v1:abc
config:
  aws:region: eu-central-1
  cluster-migration:stage: drain
  cluster-migration:upgrade:
    target: 1.30
    token: { secure: v1:xyz }
`;
    expect(one(text).settings).toEqual({
      values: {
        "aws:region": "eu-central-1",
        "cluster-migration:stage": "drain",
        "cluster-migration:upgrade": '{"target":1.3,"token":{"secure":"v1:xyz"}}',
      },
      secrets: ["cluster-migration:upgrade"],
      hasEnvironments: false,
    });
  });
});

describe("a stack's config", () => {
  it("without a setting is known by its name", () => {
    const files = ["Pulumi.prod.yaml", "values.yaml"].map((name) =>
      readFiles([{ name, text: "config: {}" }]),
    );
    expect(files.map(({ settings }) => settings)).toEqual([
      { values: {}, secrets: [], hasEnvironments: false },
      null,
    ]);
  });
});

describe("API servers", () => {
  it("have their issuers in the flags of their pods, the signing one first", () => {
    const server = pod("kube-apiserver-cp-1", "cp-1", null, {
      containers: [
        {
          name: "kube-apiserver",
          command: [
            "kube-apiserver",
            "--service-account-issuer=https://new.example:6443",
            "--service-account-issuer=https://192.0.2.10:6443",
          ],
        },
      ],
    });
    const labelled = {
      ...server,
      metadata: { name: "kube-apiserver-cp-1", labels: { component: "kube-apiserver" } },
    };
    expect(one(list(labelled)).world.apiServers).toEqual([
      { name: "cp-1", issuers: ["https://new.example:6443", "https://192.0.2.10:6443"] },
    ]);
  });
});

describe("the line of a problem", () => {
  const lineIn = (text: string, path: readonly (string | number)[], start = 0): string => {
    const line = new Lines([{ name: "file", text }]).of({ file: "file", start, path });
    return text.split("\n")[line - 1]?.trim() ?? "";
  };

  it("is found in JSON, in a list and behind texts with brackets in them", () => {
    const text = JSON.stringify(
      { 'a"}': ["}]", { b: 'c\\"' }], d: [1, [2], { e: [true, "found"] }] },
      null,
      2,
    );
    expect(lineIn(text, ["d", 2, "e", 1])).toBe('"found"');
    expect(lineIn(text, ["d", 2, "absent"])).toBe("{");
    expect(lineIn(BLOCKED, ["items", 2, "metadata", "name"])).toBe('"name": "billing-api-x1",');
  });

  it("is found in the right document of YAML", () => {
    const text = "a: 1\n---\nb:\n  - c: 2\n  - c: 3\n";
    expect(lineIn(text, ["b", 1, "c"], text.indexOf("b:"))).toBe("- c: 3");
  });

  it("is that of the object which a finding is about", () => {
    const location = one(BLOCKED).locationOf("PodDisruptionBudget shop/billing-api");
    expect(location?.path).toEqual(["items", 4]);
    const config = one("config:\n  cluster-migration:vpc:\n    pools:\n      - name: a\n      - name: b\n");
    expect(config.locationOf("cluster-migration:vpc.pools[1].name")?.path).toEqual([
      "config",
      "cluster-migration:vpc",
      "pools",
      1,
      "name",
    ]);
  });
});
