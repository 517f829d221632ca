/** Members whose etcd has a machine of its own: what is different about their move, as the program declares it. */
import * as kubernetes from "@pulumi/kubernetes";
import { expect, it } from "vitest";
import type { World } from "../../analysis/world.ts";
import { COMMANDS } from "../../commands/registry.ts";
import { adoptedNames } from "../../plans/vpc/control-plane/names.ts";
import type { MoveSettings } from "../../plans/vpc/control-plane/settings.ts";
import { inventory } from "../analysis/facts.ts";
import { account, instance, worker } from "../analysis/vpc/aws.ts";
import { resource } from "../components/samples.ts";
import { ETCD_GROUPS } from "../config/vpc-sample.ts";
import { config, movingWith } from "./control-plane-kit.ts";
import { standingAt } from "./vpc-at.ts";
import { commandsOf, stageOf } from "./vpc-kit.ts";

const apart = movingWith(ETCD_GROUPS);
const own = config({ ...ETCD_GROUPS, "controlPlane.move.etcd": { instanceType: "r6i.large" } });
const seen: World = {
  inventory: inventory({ nodes: [worker("i-1"), worker("i-2")] }),
  aws: account({
    instances: [
      instance("i-1", "old", { group: "prod-control-plane-a" }),
      instance("i-2", "old", { group: "prod-etcd-a" }),
    ],
  }),
};

it("moves in the stage of its member, with the volume and behind no load balancer", async () => {
  const released = () => [
    new kubernetes.core.v1.ConfigMap("released", {}, { provider: new kubernetes.Provider("other") }),
  ];
  const declared = await standingAt(own, "member-a", { world: seen, after: released });
  const of = (name: string) => resource(declared, `control-plane-member-${name}`);
  expect(of("a-etcd-group").inputs).toMatchObject({
    name: "prod-etcd-a",
    vpcZoneIdentifiers: ["network-new-private-eu-central-1a-id"],
    targetGroupArns: [],
  });
  expect(of("b-etcd-group").inputs["vpcZoneIdentifiers"]).toEqual(["network-old-private-eu-central-1b-id"]);
  const waits = (part: string) =>
    ["a", "b"].filter((name) => of(`${name}${part}`).dependsOn.includes("released"));
  for (const part of ["-group", "-etcd-group", "-volume"]) expect(waits(part), part).toEqual(["a"]);

  const started = (part: string) => {
    const { inputs } = of(`a${part}-template`);
    return [
      inputs["instanceType"],
      Buffer.from(String(inputs["userData"]), "base64").toString("utf8").includes("vol-0123456789abcdefa"),
    ];
  };
  expect([started(""), started("-etcd")]).toEqual([
    ["m6i.large", false],
    ["r6i.large", true],
  ]);
});

it("is taken over by its ids like the rest", () => {
  const names = (moving: MoveSettings) => adoptedNames(moving).map(({ urn }) => urn);
  expect(names(apart).filter((name) => !names(movingWith()).includes(name))).toEqual(
    ["a", "b", "c"].flatMap((name) =>
      ["group", "template"].map((part) => `control-plane-member-${name}-etcd-${part}`),
    ),
  );
  expect(names(apart)).toEqual(expect.arrayContaining(names(movingWith())));
});

it("is released with its API server by one command, and waited for by one", () => {
  const groups = { group: "prod-etcd-a", apiGroup: "prod-control-plane-a" };
  const [snapshot, release, settled] = commandsOf(apart.settings, seen, "member-a", ["before", "after"]);
  for (const { command, spec } of [snapshot, release, settled].flatMap((one) => one ?? []))
    expect(COMMANDS[command]?.spec.safeParse(spec).error?.issues ?? [], command).toEqual([]);
  expect(release?.spec).toMatchObject({
    ...groups,
    fresh: { etcd: { members: { groups: ["prod-etcd-a", "prod-etcd-b", "prod-etcd-c"] } } },
  });
  expect(release?.options["bound"]).toEqual({
    "node-i-1": "uid-node-i-1",
    "node-i-2": "uid-node-i-2",
  });
  expect(settled?.spec).toMatchObject(groups);
});

it("is what the gate asks about votes and volume; the API's names lead to the other machine", () => {
  const demands = (name: string) => {
    const found = stageOf(apart.settings, name);
    return Object.fromEntries([...found.check, ...found.gate].map((one) => [one.condition, one.with]));
  };
  expect(demands("member-a")).toMatchObject({
    "member-movable": { group: "prod-etcd-a" },
    "member-volume": { group: "prod-etcd-a" },
  });
  expect(demands("api-address")).toMatchObject({
    "members-in": { groups: ["prod-control-plane-a", "prod-etcd-a"] },
    "records-point-to": { target: { balancer: "prod-api" }, orTo: { group: "prod-control-plane-a" } },
  });
});
