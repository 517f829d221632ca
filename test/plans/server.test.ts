/** Plan `server`: what its stages hand to their commands, what stands at each, and what of its config is refused. */
import { describe, expect, it, test } from "vitest";
import { judge, needsOf } from "../../analysis/conditions/index.ts";
import { serverConfigFindings } from "../../analysis/server/config-findings.ts";
import { COMMANDS, traitsOf } from "../../commands/registry.ts";
import type { ServerConfig } from "../../config/server.ts";
import { parseStackConfig } from "../../config/stack.ts";
import type { StageFrame } from "../../plans/frame.ts";
import { Requirements } from "../../plans/server/requirements.ts";
import { declareRecords } from "../../plans/server/records.ts";
import { serverPlan, serverStages } from "../../plans/server/index.ts";
import { Settings } from "../../plans/server/settings.ts";
import { SERVER_STAGES, type ServerStage } from "../../plans/server/order.ts";
import { backGate } from "../../plans/stage.ts";
import type { Declaration } from "../../plans/plan.ts";
import { inventory, node } from "../analysis/facts.ts";
import { declare } from "../components/mocks.ts";
import { exampleStack } from "../docs/example.ts";

type Spec = Readonly<Record<string, unknown>>;

const { server: config } = exampleStack("server");
const settings = new Settings(config);
const stages = serverStages(settings);

interface Made {
  readonly command: string;
  readonly spec: Spec;
  readonly options: { readonly irreversible?: boolean; readonly bound?: Readonly<Record<string, string>> };
}

function commandsOf(stage: ServerStage, of = settings): { forward: Made[]; back: Made[] } {
  const index = SERVER_STAGES.indexOf(stage);
  const { before, after, back } = serverStages(of)[index] ?? {};
  const target = SERVER_STAGES[index - 1] ?? stage;
  const collect = (declareAll: (frame: StageFrame) => void): Made[] => {
    const made: Made[] = [];
    declareAll({
      stage: { name: stage },
      since: 7,
      world: { inventory: inventory({ nodes: ["small-1", "small-2", "big-1"].map((name) => node(name)) }) },
      command: (command: string, spec: Spec, options: Made["options"] = {}) => {
        made.push({ command, spec, options });
        return {};
      },
    } as unknown as StageFrame);
    return made;
  };
  return {
    forward: collect((frame) => {
      before?.(frame);
      after?.(frame);
    }),
    back: collect((frame) => {
      back?.before(frame, target);
      back?.after(frame, target);
    }),
  };
}

const all = SERVER_STAGES.flatMap((stage) => {
  const { forward, back } = commandsOf(stage);
  return [...forward, ...back].map((one) => ({ stage, ...one }));
});

describe.each(all)("$command of $stage", ({ command, spec, options }) => {
  it("gets what its schema demands", () => {
    // As the engine hands it over: as JSON.
    const parsed = COMMANDS[command]?.spec.safeParse(JSON.parse(JSON.stringify(spec)));
    expect(parsed?.error?.issues ?? []).toEqual([]);
    expect(parsed?.success).toBe(true);
  });

  it("is bound to the machines that it ends", () => {
    if (command === "leave-member" || command === "retire-machines") {
      expect(options).toMatchObject({ irreversible: true });
      expect(Object.values(options.bound ?? {})).toHaveLength(1);
    } else expect(options.irreversible ?? false).toBe(false);
  });
});

describe("the stages", () => {
  it("demand only what conditions know", () => {
    for (const { gate, check } of stages)
      for (const demand of [...gate, ...check])
        expect(() => judge({ inventory: inventory() }, demand)).not.toThrow();
  });

  it("name no version but Kubernetes's: policies take it for the target of an upgrade", () => {
    const named = stages
      .flatMap(({ gate, check }) => [...gate, ...check])
      .filter((demand) => "target" in demand.with || "version" in demand.with);
    expect(named).toEqual([]);
  });

  it("warn of the two voters from `join` until one of them has left", () => {
    const told = stages.filter(({ check }) => check.some(({ condition }) => condition === "two-voters"));
    expect(told.map(({ name }) => name)).toEqual(["join", "volumes", "workloads", "sites-dns", "address"]);
  });

  it("need the new machine's config at `join` alone: before it there is none yet", () => {
    const needs = stages.filter(({ gate, check }) => needsOf([...gate, ...check]).has("candidate"));
    expect(needs.map(({ name }) => name)).toEqual(["join"]);
    expect(settings.reads.candidate).toBe(config.machines.new.config);
  });

  it("run again on the way back only what policies know to look and change nothing: it waits for no gate then", () => {
    for (const { name } of stages.filter(({ rereads }) => rereads === true))
      for (const { command } of commandsOf(name as ServerStage).forward) {
        expect(traitsOf(command).effect).toBe("looks");
      }
  });

  it("pin applications to the machines of their volumes too, and see that all of them run", () => {
    const [made] = commandsOf("retain").forward.filter(({ command }) => command === "pin");
    expect(made?.spec).toMatchObject({
      on: ["small-2"],
      holders: { nodes: ["small-1", "small-2"], claims: settings.claims },
    });
    const check = stages.find(({ name }) => name === "retain")?.check;
    expect(check?.map(({ condition }) => condition)).toContain("workloads-ready");
  });

  it("restart pods on the way back from `endpoint` if Talos accepts only one issuer", () => {
    const single = new Settings({ ...config, endpoint: { ...config.endpoint, issuers: "restart" } });
    expect(commandsOf("endpoint", single).back).toMatchObject([
      { spec: { tokens: { restart: true, issuer: settings.endpoints.former } } },
    ]);
    expect(commandsOf("endpoint").back[0]?.spec).not.toHaveProperty("tokens");
  });

  it("look for pods that call the old address before etcd has two voters, and again before the reset", () => {
    const looking = stages.filter(({ gate }) => needsOf(gate).has("callers"));
    expect(looking.map(({ name }) => name)).toEqual(["join", "handover"]);
  });

  it("go on with `join` while the new member has no name yet", () => {
    const members = [
      { name: "small-1", learner: false, started: true, healthy: true },
      { name: settings.new.address, learner: true, started: false, healthy: false },
    ];
    expect(
      judge({ inventory: inventory(), etcd: [], members }, new Requirements(settings).mayJoin()),
    ).toEqual([]);
  });

  it("refuse a release whose talosctl does not print etcd's version", () => {
    const old = new Requirements(new Settings({ ...config, talos: { ...config.talos, version: "v1.10.9" } }));
    const world = { inventory: inventory(), talos: { client: "v1.10.9", machines: [] } };
    expect(judge(world, old.talosVersion([]))).toMatchObject([{ code: "TALOS-TOO-OLD" }]);
  });

  it("cannot be undone only where a machine is reset", () => {
    const stuck = stages.filter(({ undo }) => !undo.possible).map(({ name }) => name);
    expect(stuck).toEqual(["handover", "workers"]);
  });
});

describe("no machine is reset", () => {
  const HOST = "kubernetes.io/hostname";
  const names = ["small-1", "small-2", "big-1"];
  /** A claim that somebody made on this machine after the volumes were listed. */
  const late = (on: string) => ({
    inventory: inventory({
      nodes: names.map((name) => node(name, { labels: { [HOST]: name } })),
      claims: [{ namespace: "shop", name: "late", volume: "pv" }],
      volumes: [
        {
          name: "pv",
          phase: "Bound",
          reclaimPolicy: "Retain",
          driver: "kubernetes.io/local-volume",
          nodeAffinity: [{ expressions: [{ key: HOST, operator: "In", values: [on] }], fields: [] }],
          claim: { namespace: "shop", name: "late" },
          path: "/var/mnt/data/late",
        },
      ],
    }),
  });
  const stack = exampleStack("server");
  const made = serverPlan({
    ...stack,
    server: { ...config, volumes: [], keep: { ...config.keep, lose: ["shop/late"] } },
  }).make({ clusterUid: "", serverVersion: "", nodes: [] });
  if (!made.ok) throw new Error("the plan of the example cannot be made");
  const { plan } = made;
  const stage = (name: ServerStage) => {
    const found = plan.stages.find((one) => one.name === name);
    if (found === undefined) throw new Error(`no stage ${name}`);
    return found;
  };

  it.each([
    ["volumes", "small-1", stage("volumes").gate],
    ["handover", "small-1", stage("handover").gate],
    ["workers", "small-2", stage("workers").gate],
    ["the way back over join", "big-1", backGate([stage("join")], stage("image"))],
  ] as const)("at %s while a claim has its volume on %s only, whatever may be lost", (_, on, demands) => {
    const codes = (world: ReturnType<typeof late>): string[] =>
      demands.flatMap((demand) => judge(world, demand)).map(({ code }) => code);
    expect(codes(late(on))).toContain("VOLUME-LEFT");
    expect(codes({ inventory: { ...late(on).inventory, volumes: [] } })).not.toContain("VOLUME-LEFT");
  });

  it("while a volume that moves is on an old machine still", () => {
    for (const name of ["handover", "workers"])
      expect(
        stages.find((one) => one.name === name)?.gate.map(({ condition }) => condition),
        name,
      ).toContain("claims-on");
  });
});

test("records are taken over as they are, and let go so; they lead to the new machine: the sites first, the API after them", async () => {
  const at = async (stage: string) => {
    const { declared } = await declare(() =>
      declareRecords(settings, { stage: { name: stage }, after: [] } as unknown as Declaration),
    );
    return declared
      .filter(({ type }) => type === "aws:route53/record:Record")
      .map(({ inputs, importId, protect, retainOnDelete }) => ({
        ...inputs,
        importId,
        protect,
        retainOnDelete,
      }));
  };
  expect(await at("capacity")).toEqual([]);
  expect(await at("provider")).toMatchObject([
    {
      name: "api.example.com",
      type: "A",
      records: ["203.0.113.10"],
      importId: `${config.dns.zoneId ?? ""}_api.example.com_A`,
    },
    // The engine would refuse to let go of a protected one, and delete one that is not retained.
    { name: "www.example.com", records: ["203.0.113.11"], protect: false, retainOnDelete: true },
    { name: "shop.example.com", records: ["203.0.113.11"] },
  ]);
  const targets = async (stage: string) =>
    (await at(stage)).map((one) => (one as { records?: unknown }).records);
  expect(await targets("sites-dns")).toEqual([["203.0.113.10"], ["198.51.100.20"], ["198.51.100.20"]]);
  expect(await targets("keep")).toEqual([["198.51.100.20"], ["198.51.100.20"], ["198.51.100.20"]]);
});

describe("a config is refused", () => {
  const codes = (more: Partial<ServerConfig>): string[] =>
    serverConfigFindings({ ...config, ...more }).map(
      ({ code, subject }) => `${code} ${subject.replace("cluster-migration:server.", "")}`,
    );

  it("not as the example has it", () => {
    expect(codes({})).toEqual([]);
  });

  it("where API servers know one issuer, and two are wanted", () => {
    const talos = { ...config.talos, version: "v1.12.11" };
    expect(codes({ talos })).toEqual(["ISSUER-LIST endpoint.issuers"]);
    expect(codes({ talos, endpoint: { ...config.endpoint, issuers: "restart" } })).toEqual([]);
  });

  it("where the new machine has an old one's name or address: etcd would push that one out", () => {
    const { machines } = config;
    const again = { ...machines, new: { ...machines.new, node: "small-1", address: "203.0.113.11" } };
    expect(codes({ machines: again })).toEqual([
      "MACHINE-TWICE machines.new.node",
      "MACHINE-TWICE machines.new.address",
    ]);
  });

  it("where names or claims are there twice, or an application is of another namespace", () => {
    const [first] = config.volumes;
    if (first === undefined) throw new Error("the example has no volume");
    expect(
      codes({
        sites: ["api.example.com", "shop.example.com", "shop.example.com"],
        volumes: [first, { ...first, application: "blog/Deployment/blog" }],
      }),
    ).toEqual([
      "SETTING-TWICE sites[0]",
      "SETTING-TWICE sites[2]",
      "SETTING-TWICE volumes[1].claim",
      "VOLUME-NAMESPACE volumes[1].application",
    ]);
  });

  it("with every problem at once, each with its path, also where another setting is malformed", () => {
    const parsed = parseStackConfig(
      {
        "p:plan": "server",
        "p:stage": "capacity",
        "p:cluster": JSON.stringify({ name: "a", kubeconfig: "k", context: "c" }),
        "p:server": JSON.stringify({
          ...config,
          talos: { ...config.talos, version: "1.12" },
          copy: { image: "busybox:latest" },
          sites: ["shop.example.com", "shop.example.com"],
        }),
      },
      "p",
    );
    expect(parsed.ok ? [] : parsed.problems.map(({ subject }) => subject)).toEqual([
      "p:server.talos.version",
      "p:server.copy.image",
      "cluster-migration:server.sites[1]",
    ]);
  });
});
