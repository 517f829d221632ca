/** The clean-up of plan `vpc` as the program declares it: resources, gates, commands. */
import { describe, expect, it, test } from "vitest";
import { judge } from "../../analysis/conditions/index.ts";
import type { World } from "../../analysis/world.ts";
import { COMMANDS } from "../../commands/registry.ts";
import { FINISH_STAGES } from "../../plans/vpc/order.ts";
import { vpcStages } from "../../plans/vpc/index.ts";
import { groupNames } from "../../plans/vpc/fleet-settings.ts";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import type { Find } from "../../plans/vpc/name-conflicts.ts";
import { inventory, workload } from "../analysis/facts.ts";
import { account, balancer, group, instance, movable, targetGroup, worker } from "../analysis/vpc/aws.ts";
import type { Declared } from "../components/mocks.ts";
import { moving, sampleConfig, type Tree } from "../config/vpc-sample.ts";
import { standingAt } from "./vpc-at.ts";
import { commandsOf, stageOf } from "./vpc-kit.ts";

/** All of it: the control plane has moved, the old VPC goes. */
const config = (changes: Tree = {}) => sampleConfig(moving({ finish: { oldNetwork: "delete" }, ...changes }));
/** The control plane stays, and so does the old VPC. */
const kept = (changes: Tree = {}) => sampleConfig({ finish: { oldNetwork: "keep" }, ...changes });

const at = (stage: string, changes: Tree = {}) => standingAt(config(changes), stage);
const named = (declared: readonly Declared[], name: string): Declared => {
  const found = declared.find((one) => one.name === name);
  if (found === undefined) throw new Error(`no resource ${name}`);
  return found;
};
/** Without URNs, which have the project's name in them. */
const textOf = (declared: readonly Declared[]): string =>
  JSON.stringify(declared.map(({ name, inputs }) => [name, inputs]));

it("the engine ignores the tags of tainted groups, so that the autoscaler's tag stays", async () => {
  const groups = (await at("final-taint")).filter(({ name }) => /^pool-.*-group$/u.test(name));
  const ignoring = groups.filter(({ ignoreChanges }) => ignoreChanges.includes("tags"));
  expect(ignoring).not.toEqual([]);
  expect(ignoring).toEqual(groups.filter(({ name }) => name.includes("-migration")));
});

describe("in the end", () => {
  it("nothing of the migration is left: no suffix, no old VPC, no taint, no group that is held back", async () => {
    const text = textOf(await at("finished"));
    for (const word of ["-migration", "network-old", "10.0.0.0/16", "migration=migration", "AZRebalance"])
      expect(text, word).not.toContain(word);
    expect(textOf(await at("final-drain"))).toContain("-migration");
  });

  it("what stands is called in the program as what stood first, in the other VPC", async () => {
    const workersOf = (declared: readonly Declared[]): string[] =>
      declared.map(({ name }) => name).filter((name) => !name.startsWith("control-plane"));
    const first = workersOf(await at("baseline"));
    const last = workersOf(await at("finished"));
    // Rules that admit the ranges of the other VPC are there only while it is.
    const others = first.filter((name) => !/ingress-\d+-10\./.test(name));
    expect(last).toEqual(
      expect.arrayContaining(others.map((name) => name.replace("network-old", "network-new"))),
    );
  });

  it("groups have the sizes of the config, and everything that cannot be had again is protected", async () => {
    const declared = await at("finished");
    const edge = named(declared, "pool-edge-eu-central-1a-on-demand-group");
    expect(edge.inputs).toMatchObject({ minSize: 1, suspendedProcesses: [] });
    for (const name of [
      edge.name,
      "workers-load-balancer",
      "workers-role",
      "network-new-vpc",
      "ingress-dns-*.apps.example.com",
    ])
      expect(named(declared, name).protect, name).toBe(true);
  });

  it("another image changes launch templates, and nothing else", async () => {
    const [before, after] = [
      await at("finished"),
      await at("finished", { "workers.image": "ami-00000000000000000" }),
    ];
    const changed = after.filter((one, index) => JSON.stringify(one) !== JSON.stringify(before[index]));
    expect(new Set(changed.map(({ type }) => type))).toEqual(
      new Set(["aws:ec2/launchTemplate:LaunchTemplate"]),
    );
  });

  it("with the old VPC kept, the control plane there and the workers still reach each other", async () => {
    const declared = await standingAt(kept(), "finished");
    const rules = declared.filter(({ inputs }) =>
      [inputs["securityGroupId"], inputs["referencedSecurityGroupId"]].includes("sg-0123456789abcdef0"),
    );
    expect(rules.map(({ name }) => name).sort()).toEqual([
      "control-plane-admission-control-plane-admits-10.8.0.0-16",
      "control-plane-admission-control-plane-admits-prod-workers",
      "control-plane-admission-prod-workers-admits-control-plane",
    ]);
    expect(named(declared, "network-old-vpc").protect).toBe(true);
    expect(named(declared, "peering-connection").name).toBe("peering-connection");
  });
});

describe("what was adopted", () => {
  const adopt = {
    "network-old-vpc": "vpc-1",
    "workers-security-group": "sg-1",
    "workers-load-balancer": "arn:1",
    "workers-role": "prod-workers",
    "workers-policy-x": "prod-workers/x",
    "pool-edge-eu-central-1a-on-demand-group": "prod-edge",
  };

  it("is not imported a second time for what is made anew under its names", async () => {
    const declared = await at("final-workers", { adopt });
    for (const name of [
      "workers-security-group",
      "workers-load-balancer",
      "pool-edge-eu-central-1a-on-demand-group",
    ])
      expect(named(declared, name), name).toMatchObject({
        importId: "",
        ignoreChanges: expect.not.arrayContaining(["tags"]) as unknown,
      });
    expect(named(declared, "network-old-vpc").importId).toBe("vpc-1");
  });

  it("keeps its tags where it is handed on, and is not imported again", async () => {
    const role = named(await at("final-handover", { adopt }), "workers-role");
    expect(role).toMatchObject({
      importId: "",
      ignoreChanges: expect.arrayContaining(["tags", "tagsAll", "permissionsBoundary"]) as unknown,
    });
    expect(role.aliases).toMatchObject([{ name: "workers-migration-role" }]);
  });
});

describe("while both fleets are there", () => {
  it("each node is a target of both load balancers: with policy Local a pod may be on any of them", async () => {
    const declared = await at("final-dns");
    for (const suffix of ["", "-migration"])
      expect(
        named(declared, `pool-edge${suffix}-eu-central-1a-on-demand-group`).inputs["targetGroupArns"],
      ).toEqual(["workers-migration-target-group-arn", "workers-target-group-arn"]);
  });

  it("they and the control plane admit each other, and AWS is asked to delete no group that a rule names", async () => {
    const names = async (stage: string) =>
      (await at(stage))
        .map(({ name }) => name)
        .filter((name) => name.includes("admits-prod-workers-migration"));
    expect(await names("final-shared")).toEqual([
      "workers-admission-prod-workers-admits-prod-workers-migration",
      "control-plane-workers-members-admits-prod-workers-migration",
    ]);
    expect(await names("final-retire")).toEqual([]);
  });
});

/** Commands of a stage, forward and back. */
function commandsAt(stage: string, evict: boolean) {
  const settings = resolveSettings(
    config({ "finish.evict": evict, "drain.acknowledge": ["shop/debug-shell"] }),
  );
  return commandsOf(settings, { inventory: inventory({}) }, stage);
}

describe.each([true, false])("commands, evicting: %s", (evict) => {
  const all = FINISH_STAGES.flatMap(({ name: stage }) =>
    commandsAt(stage, evict).map((one) => ({ stage, ...one })),
  );

  test.each(all)(
    "$command of $stage gets what its schema demands, and tells the two fleets apart",
    ({ command, spec }) => {
      const parsed = COMMANDS[command]?.spec.safeParse(JSON.parse(JSON.stringify(spec)));
      expect(parsed?.error?.issues ?? []).toEqual([]);
      expect(parsed?.success).toBe(true);
      if (["drain-workers", "move-ingress"].includes(command)) {
        expect(spec["apart"]).toBeDefined();
        expect(spec["acknowledge"]).toEqual(["shop/debug-shell"]);
      }
      if (command === "taint-workers") expect(spec["groups"]).toHaveLength(6);
    },
  );
});

it("ingress pods move before the drain, which evicts only where the config says so", () => {
  for (const evict of [true, false]) {
    const commands = commandsAt("final-drain", evict);
    // The same ones whatever the config says: those of a stage that was applied stay.
    expect(commands.map(({ command, options }) => [command, options["after"]])).toEqual([
      ["move-ingress", undefined],
      ["snapshot", ["move-ingress"]],
      ["drain-workers", ["snapshot"]],
    ]);
    expect(commands.at(-1)?.spec["evict"] ?? true).toBe(evict);
  }
});

describe("workers that are left to empty over time", () => {
  const settings = resolveSettings(config());
  const [leaving = ""] = groupNames(settings.fleets.migration);
  const [staying = ""] = groupNames(settings.fleets.final);
  const taints = [{ key: "migration", value: "migration", effect: "NoSchedule" }];
  const world = (on: string): World => ({
    inventory: inventory({
      nodes: [worker("i-1", { taints }), worker("i-2")],
      pods: [movable("web-1", on), movable("web-2", on)],
      workloads: [
        workload("Deployment", "web"),
        workload("ReplicaSet", "web-rs", {
          uid: "uid-rs",
          controller: { kind: "Deployment", name: "web", uid: "uid-Deployment-web" },
        }),
      ],
    }),
    aws: account({
      instances: [instance("i-1", "new", { group: leaving }), instance("i-2", "new", { group: staying })],
      groups: [group(leaving, ["i-1"]), group(staying, ["i-2"])],
    }),
  });
  const stage = stageOf(settings, "final-drain");
  const blocking = (on: string) =>
    stage.gate
      .filter(({ condition }) => condition === "workers-empty")
      .flatMap((one) => judge(world(on), one).map(({ code }) => code));

  it("hold the gate as long as anything is on them, and the preview says what and how it goes", () => {
    expect(blocking("node-i-1")).toEqual(["NODE-NOT-EMPTY"]);
    const [head, ...lines] = stage.forecast?.(world("node-i-1")) ?? [];
    expect(head).toBe(
      "2 pods of 1 workload still on 1 of 1 worker; their replacement pods will run elsewhere:",
    );
    expect(lines).toHaveLength(1);
    expect(lines[0]).toMatch(
      /Deployment\/web: 2 pods, until its next release, or kubectl -n \w+ rollout restart deployment\/web$/,
    );
  });

  it("let it go once they are empty", () => {
    expect(blocking("node-i-2")).toEqual([]);
    expect(stage.forecast?.(world("node-i-2"))).toEqual([]);
  });
});

it("on the way back to 'retired' the old load balancer is gone, though one of its name stands in the new VPC", () => {
  const settings = resolveSettings(config());
  const check = vpcStages(settings).find(({ name }) => name === "retired")?.check ?? [];
  const codes = (vpcId: string): string[] => {
    const aws = account({
      loadBalancers: [balancer("prod-ingress", { vpcId })],
      targetGroups: [targetGroup("prod-ingress", [], { vpcId })],
    });
    return check
      .filter(({ condition }) => condition === "aws-gone")
      .flatMap((one) => judge({ inventory: inventory({}), aws }, one).map(({ code }) => code));
  };
  expect(codes("vpc-new")).toEqual([]);
  expect(codes("vpc-old")).toEqual(["AWS-LEFT", "AWS-LEFT"]);
});

describe("names that the old workers had", () => {
  const has =
    (...ids: readonly string[]): Find =>
    (things) =>
      Promise.resolve(
        new Map(
          things.map(({ urn }) => [
            urn,
            ids.includes(urn) ? [{ id: "x", importId: "x", tags: {}, unique: true }] : [],
          ]),
        ),
      );
  const judged = async (stage: string, known: readonly string[], find: Find) =>
    (await stageOf(resolveSettings(config()), stage, { find }).conflicts?.(new Set(known))) ?? [];

  it("are refused before anything is made, where somebody has used them since", async () => {
    const found = await judged("final-shared", [], has("workers-load-balancer"));
    expect(found).toMatchObject([{ code: "NAME-TAKEN", severity: "refuse" }]);
    expect(found[0]?.message).toContain("workers-load-balancer: x");
    const group = "pool-edge-eu-central-1a-on-demand-group";
    expect(await judged("final-workers", [], has(group))).toHaveLength(1);
  });

  it("are the stack's own where it was cut short; other stages give none", async () => {
    expect(await judged("final-shared", ["workers-load-balancer"], has("workers-load-balancer"))).toEqual([]);
    expect(await judged("final-dns", [], has("workers-load-balancer"))).toEqual([]);
  });
});
