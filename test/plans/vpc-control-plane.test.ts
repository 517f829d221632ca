/** The control plane's move as the program declares it: resources, gates, commands. */
import * as kubernetes from "@pulumi/kubernetes";
import { describe, expect, it, test } from "vitest";
import { referencesIn } from "../../analysis/adoption/declared.ts";
import type { World } from "../../analysis/world.ts";
import { COMMANDS } from "../../commands/registry.ts";
import { adoptedNames } from "../../plans/vpc/control-plane/names.ts";
import { declaredForAdoption } from "../../plans/vpc/declared.ts";
import { vpcStages } from "../../plans/vpc/index.ts";
import { StageOrder, VPC_STAGES } from "../../plans/vpc/order.ts";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import type { Find } from "../../plans/vpc/name-conflicts.ts";
import { inventory } from "../analysis/facts.ts";
import { account, instance, worker } from "../analysis/vpc/aws.ts";
import type { Declared } from "../components/mocks.ts";
import { resource } from "../components/samples.ts";
import type { Tree } from "../config/vpc-sample.ts";
import { config, movingWith } from "./control-plane-kit.ts";
import { standingAt, type At } from "./vpc-at.ts";
import { commandsOf, stageOf, STEPS } from "./vpc-kit.ts";

const sample = movingWith();
const stages = vpcStages(sample.settings).slice(VPC_STAGES.length);
const GROUP = "sg-0123456789abcdef0";

/** Member a runs in the new VPC. */
const world: World = {
  inventory: inventory({ nodes: [worker("i-1")] }),
  aws: account({
    instances: [instance("i-1", "new", { group: "prod-control-plane-a", privateIp: "10.8.0.7" })],
  }),
};
const at = (stage: string, more: At = {}) => standingAt(config(), stage, { world, ...more });

describe("a member", () => {
  const member = async (stage: string, name: string, more: At = {}) =>
    resource(await at(stage, more), `control-plane-member-${name}-group`);

  it("has its group in the old VPC until its own stage, then in the new one, in the same zone", async () => {
    const subnets = async (stage: string) =>
      Promise.all(["a", "b"].map(async (name) => (await member(stage, name)).inputs["vpcZoneIdentifiers"]));
    expect(await subnets("control-plane")).toEqual([
      ["network-old-private-eu-central-1a-id"],
      ["network-old-private-eu-central-1b-id"],
    ]);
    expect(await subnets("member-a")).toEqual([
      ["network-new-private-eu-central-1a-id"],
      ["network-old-private-eu-central-1b-id"],
    ]);
  });

  it("changes only after the commands that have taken it off its machine; the others wait for nothing of it", async () => {
    const prepared: At = {
      after: () => [
        new kubernetes.core.v1.ConfigMap("released", {}, { provider: new kubernetes.Provider("other") }),
      ],
    };
    for (const part of ["group", "template", "volume"]) {
      const declared = await at("member-a", prepared);
      const waits = (name: string) =>
        resource(declared, `control-plane-member-${name}-${part}`).dependsOn.includes("released");
      expect([waits("a"), waits("b")], part).toEqual([true, false]);
    }
  });

  it("is behind the load balancer of its own VPC, and behind none while there is none", async () => {
    const behind = async (stage: string) => {
      const declared = await at(stage);
      return ["a", "b", "c"].filter(
        (name) =>
          (
            resource(declared, `control-plane-member-${name}-group`).inputs[
              "targetGroupArns"
            ] as readonly string[]
          ).length > 0,
      );
    };
    expect(await behind("control-plane")).toEqual(["a", "b", "c"]);
    expect(await behind("member-a")).toEqual(["b", "c"]);
    expect(await behind("api-retire")).toEqual([]);
    expect(await behind("api-balancer")).toEqual(["a"]);
    expect(await behind("member-c")).toEqual(["a", "b", "c"]);
  });

  it("starts with its name in etcd and its volume, in the security group of its VPC", async () => {
    const named = await standingAt(config({ "controlPlane.move.members.0.etcd": "etcd-a" }), "member-a", {
      world,
    });
    const { inputs } = resource(named, "control-plane-member-a-template");
    expect(Buffer.from(String(inputs["userData"]), "base64").toString("utf8")).toContain(
      "--member='etcd-a' --etcd-volume='vol-0123456789abcdefa'",
    );
    expect(inputs["vpcSecurityGroupIds"]).toEqual(["control-plane-security-group-id"]);
    expect(resource(named, "control-plane-member-b-template").inputs["vpcSecurityGroupIds"]).toEqual([GROUP]);
  });
});

describe("the API's names", () => {
  const record = async (stage: string, more: At = {}) => {
    const { inputs, protect } = resource(
      await at(stage, more),
      "control-plane-api-name-api.apps.example.com",
    );
    return [inputs["type"], inputs["records"], protect];
  };

  it("lead to the load balancer, to the first member that has moved, and to a load balancer again", async () => {
    const balancer = ["CNAME", ["control-plane-api-load-balancer.elb.test"], true];
    const member = ["CNAME", ["first-member.api.apps.example.com"], true];
    expect(await record("member-a")).toEqual(balancer);
    for (const stage of ["api-address", "api-retire", "api-balancer"])
      expect(await record(stage), stage).toEqual(member);
    expect(await record("api-name")).toEqual(balancer);
  });

  const OWN = "control-plane-api-address-first-member.api.apps.example.com";

  it("point to the member by a record that is made first and can be deleted afterwards", async () => {
    const declared = await at("api-address");
    expect(resource(declared, OWN)).toMatchObject({
      inputs: { type: "A", records: ["10.8.0.7"] },
      protect: false,
    });
    expect(resource(declared, "control-plane-api-name-api.apps.example.com").dependsOn).toContain(OWN);
    await expect(async () => resource(await at("api-name"), OWN)).rejects.toThrow(OWN);
  });

  it("stay A records in a stack that has already changed their type", async () => {
    const { inputs } = resource(await at("api-address"), OWN);
    const records = [
      {
        zoneId: String(inputs["zoneId"]),
        name: "api.apps.example.com",
        type: "A",
        values: ["10.8.0.7"],
        ttlSeconds: 60,
      },
    ];
    const begun = { world: { ...world, aws: account({ ...world.aws, records }) } };
    expect(await record("api-retire", begun)).toEqual(["A", ["10.8.0.7"], true]);
    await expect(async () => resource(await at("api-retire", begun), OWN)).rejects.toThrow(OWN);
  });

  it.each<readonly [string, World, string]>([
    ["runs nowhere", { ...world, aws: account() }, "group prod-control-plane-a has no running instance"],
    ["is not known", { inventory: world.inventory }, "has an address that was not read"],
  ])("are never left without an address: refused where the member %s", async (_, unseen, message) => {
    await expect(record("api-address", { world: unseen })).rejects.toThrow(message);
  });
});

it("a machine reaches itself through the API's load balancer in the new VPC: the old one stays as it is", async () => {
  const preserved = async (stage: string) =>
    resource(await at(stage), "control-plane-api-target-group").inputs["preserveClientIp"];
  expect(await preserved("control-plane")).toBeUndefined();
  expect(await preserved("api-balancer")).toBe("false");
});

describe("security groups", () => {
  const rules = (declared: readonly Declared[], group: string) =>
    declared
      .filter(
        ({ type, inputs }) =>
          type === "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule" &&
          inputs["securityGroupId"] === group,
      )
      .map(({ inputs }) => String(inputs["referencedSecurityGroupId"] ?? inputs["cidrIpv4"]))
      .sort();

  it("let members of both VPCs and the workers reach each other while there are both", async () => {
    const declared = await at("member-b");
    expect(rules(declared, "control-plane-security-group-id")).toEqual([
      "10.0.0.0/16",
      "10.8.0.0/16",
      "control-plane-security-group-id",
      GROUP,
      "workers-migration-security-group-id",
    ]);
    expect(rules(declared, GROUP)).toEqual([
      "10.8.0.0/16",
      "control-plane-security-group-id",
      "workers-migration-security-group-id",
    ]);
    expect(rules(declared, "workers-migration-security-group-id")).toEqual(
      expect.arrayContaining(["control-plane-security-group-id", GROUP]),
    );
  });

  it("of the old machines go when nothing is left in them, with every rule that names them", async () => {
    const old = (declared: readonly Declared[]) =>
      declared.filter(({ inputs, importId }) => importId === GROUP || Object.values(inputs).includes(GROUP));
    expect(old(await at("member-c")).length).toBeGreaterThan(3);
    expect(old(await at("control-plane-retire"))).toEqual([]);
  });
});

describe("what serves", () => {
  const ids = Object.fromEntries(adoptedNames(sample).map(({ urn }) => [urn, `id-of-${urn}`]));
  const adopted = (stage: string, more: At = {}) =>
    standingAt(config({ adopt: ids }), stage, { world, ...more });
  const imported = (declared: readonly Declared[]) =>
    Object.fromEntries(declared.flatMap(({ name, importId }) => (importId === "" ? [] : [[name, importId]])));
  const always = {
    "control-plane-old-security-group": GROUP,
    ...Object.fromEntries(
      sample.members.map(({ name, volume }) => [`control-plane-member-${name}-volume`, volume]),
    ),
  };

  it("is taken over by its ids, in the stage that is there for it and never again", async () => {
    expect(imported(await adopted("control-plane"))).toEqual({ ...ids, ...always });
    // The engine replaces nothing that still has an id to import, and would import a second time what was made anew.
    expect(imported(await adopted("member-a"))).toEqual(always);
    expect(imported(await adopted("control-plane", { returning: true }))).toEqual(always);
  });

  it("keeps its tags as they are, until it is made anew", async () => {
    const ignores = async (stage: string, name: string) =>
      resource(await adopted(stage), name).ignoreChanges.includes("tags");
    expect(await ignores("control-plane", "control-plane-member-a-group")).toBe(true);
    expect(await ignores("api-address", "control-plane-member-a-group")).toBe(false);
    expect(await ignores("member-a", "control-plane-member-a-template")).toBe(true);
    expect(await ignores("api-name", "control-plane-api-load-balancer")).toBe(false);
  });

  it("is no unknown name at 'baseline'", async () => {
    const declared = await adopted("baseline");
    expect(imported(declared)).toEqual({});
  });

  it("can be found by `make adopt`, name by name", async () => {
    const declared = await declaredForAdoption(config());
    const names = declared.map(({ name }) => name);
    expect(names).toEqual(expect.arrayContaining(Object.keys(ids)));
    expect(new Set(names).size).toBe(names.length);
    // Each is looked up by what it refers to.
    const references = declared.flatMap(({ inputs }) => [...referencesIn(inputs)]);
    expect(references.filter((name) => !names.includes(name))).toEqual([]);
    for (const { urn, type, inputs } of adoptedNames(sample)) {
      const one = declared.find(({ name }) => name === urn);
      expect(one?.type, urn).toBe(type);
      if (inputs["name"] !== undefined) expect(one?.inputs["name"], urn).toBe(inputs["name"]);
    }
  });

  it("is refused without its ids, before anything is made a second time", async () => {
    const find: Find = (things) =>
      Promise.resolve(
        new Map(things.map(({ urn }) => [urn, [{ id: "x", importId: "x", tags: {}, unique: true }]])),
      );
    const judge = async (changes: Tree, known: readonly string[]) =>
      (await stageOf(resolveSettings(config(changes)), "control-plane", { find }).conflicts?.(
        new Set(known),
      )) ?? [];
    expect(await judge({ adopt: ids }, [])).toEqual([]);
    expect(await judge({}, Object.keys(ids))).toEqual([]);
    const { "control-plane-member-a-group": _, ...others } = ids;
    const [finding] = await judge({ adopt: others }, []);
    expect(finding).toMatchObject({ code: "ADOPT-MISSING", severity: "refuse" });
    expect(finding?.message).toContain(
      "1 resource that 'control-plane' must adopt: control-plane-member-a-group",
    );
    expect(finding?.repair).toContain("control-plane-member-a-group: x");
  });
});

describe("commands", () => {
  const inSample = (stage: string, way: Parameters<typeof commandsOf>[3]) =>
    commandsOf(sample.settings, world, stage, way);
  const all = stages.flatMap(({ name }) =>
    STEPS.flatMap((step) => inSample(name, [step]).map((one) => ({ stage: name, step, ...one }))),
  );

  test.each(all)("$command of $stage ($step) gets what its schema demands", ({ command, spec }) => {
    const parsed = COMMANDS[command]?.spec.safeParse(spec);
    expect(parsed?.error?.issues ?? []).toEqual([]);
    expect(parsed?.success).toBe(true);
  });

  it("take one member off its machine, with a snapshot before, and wait for it on the other side", () => {
    expect(inSample("member-a", ["before"]).map(({ command }) => command)).toEqual([
      "snapshot",
      "release-member",
    ]);
    const [, release] = inSample("member-a", ["before"]);
    expect(release?.spec).toMatchObject({ member: "a", from: "old", voters: 3, mayBeDown: false });
    expect(release?.options).toMatchObject({
      irreversible: true,
      input: "snapshot",
      bound: { "node-i-1": "uid-node-i-1" },
    });
    expect(inSample("member-a", ["after"])).toMatchObject([
      { command: "settle-member", spec: { member: "a", vpc: "new" } },
    ]);
  });

  it("make the same move back, whatever state the member is in", () => {
    const [, release, settled, widened] = inSample("member-a", ["back.before", "back.after"]);
    expect(release?.spec).toMatchObject({ from: "new", mayBeDown: true });
    expect(settled?.spec).toMatchObject({ vpc: "old", isNode: true });
    // Its machine may have been deregistered, and never have left.
    expect(widened).toMatchObject({ command: "widen-targets", spec: { targetGroup: "prod-api" } });
  });

  it("wait for the old answers of the API's names in both directions", () => {
    const targets = (stage: string) =>
      inSample(stage, ["after", "back.after"]).map(({ spec }) => spec["target"]);
    const member = { group: "prod-control-plane-a" };
    expect(targets("api-address")).toEqual([member, { balancer: "prod-api" }]);
    expect(targets("api-name")).toEqual([{ balancer: "prod-api" }, member]);
  });
});

it("a preview tells what is drained from the machine of the member that moves", () => {
  const foreseen = (name: string) => stageOf(sample.settings, name).forecast?.(world).join("\n");
  expect(foreseen("member-a")).toContain("node-i-1");
  expect(foreseen("member-b")).toBe("");
  expect(foreseen("api-name")).toBe("");
});

it("every stage of the control plane has its text, in the plan's order", () => {
  expect(stages.map(({ name }) => name)).toEqual([
    "control-plane",
    "member-a",
    "api-address",
    "api-retire",
    "api-balancer",
    "api-name",
    "member-b",
    "member-c",
    "control-plane-retire",
    "control-plane-moved",
  ]);
});

it("the shapes follow the same order as the stages", () => {
  const whole = config({ finish: {} });
  expect(new StageOrder(whole).names).toEqual(vpcStages(resolveSettings(whole)).map(({ name }) => name));
});
