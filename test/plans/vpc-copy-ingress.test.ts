/** The ingress of copy mode when a zone has no target, or when someone deletes a resource. */
import * as kubernetes from "@pulumi/kubernetes";
import { assert, expect, it } from "vitest";
import { judge } from "../../analysis/conditions/index.ts";
import type { ServiceFacts } from "../../analysis/inventory.ts";
import type { World } from "../../analysis/world.ts";
import { serviceFacts } from "../../cluster/services.ts";
import { copyStages } from "../../plans/vpc/copy/index.ts";
import { declareResources } from "../../plans/vpc/copy/resources.ts";
import { copySettings } from "../../plans/vpc/copy/settings.ts";
import { inventory } from "../analysis/facts.ts";
import { account, balancer, ingressService, targetGroup } from "../analysis/vpc/aws.ts";
import { declare } from "../components/mocks.ts";
import { copyExample } from "../docs/example.ts";

const example = copyExample();
const ports = [{ listener: 80, targetPort: 80, proxyProtocol: false }];
const web = {
  name: "web",
  namespace: "ingress",
  service: "web",
  loadBalancer: "web",
  crossZone: false,
  ports,
};
const settings = copySettings({
  ...example,
  suffix: "-v2",
  pools: [],
  ingresses: example.ingresses.slice(0, 1).map((one) => ({ ...one, ...web })),
});
const stageOf = (name: string) => copyStages(settings).find((one) => one.name === name) ?? assert.fail(name);

const worldOf = (...services: ServiceFacts[]): World => ({
  inventory: inventory({ services }),
  aws: account({
    loadBalancers: [balancer("web")],
    targetGroups: [targetGroup("web-80", [], { port: 30_123 })],
  }),
  dns: [],
});
const twin = (nodePort: number) => ingressService({ name: "web-v2", ports: [{ port: 80, nodePort }] });

async function inputsOf(part: string, stage: string, world: World) {
  const { declared } = await declare(() =>
    declareResources(settings, {
      stage: stageOf(stage),
      provider: new kubernetes.Provider("cluster"),
      after: [],
      afterRecord: [],
      world,
      returning: false,
    }),
  );
  return declared.find(({ name }) => name === `ingress-web-${part}`)?.inputs ?? assert.fail(part);
}

const codes = (stage: string, condition: string, world: World) =>
  judge(world, stageOf(stage).gate.find((one) => one.condition === condition) ?? assert.fail(condition)).map(
    ({ code }) => code,
  );

it.each([
  ["drain", true],
  ["retire", false],
])("with crossZone false, cross-zone balancing at %s is %s", async (stage, on) => {
  expect(await inputsOf("load-balancer", stage, worldOf())).toMatchObject({
    enableCrossZoneLoadBalancing: on,
  });
});

it.each([
  ["dns", ["BALANCER-ABSENT"]],
  ["taint", []],
  ["drain", []],
])("without the old load balancer, %s finds %j", (stage, expected) => {
  expect(codes(stage, "names-switchable", worldOf())).toEqual(expected);
});

it("leaves the first twin unchanged once its target groups exist", async () => {
  const first = await inputsOf("service", "shared", { ...worldOf(), aws: account() });
  expect(await inputsOf("service", "shared", worldOf(twin(30_123)))).toEqual(first);
});

it("recreates a deleted twin with the target groups' ports, and then leaves it unchanged", async () => {
  const created = await inputsOf("service", "dns", worldOf());
  expect(created).toMatchObject({ spec: { ports: [{ port: 80, nodePort: 30_123 }] } });
  expect(await inputsOf("service", "dns", worldOf(serviceFacts(created)))).toEqual(created);
});

it("names a twin with other NodePorts", () => {
  expect(codes("drain", "balancer-serving", worldOf(twin(30_124)))).toEqual(["INGRESS-NODE-PORT"]);
  expect(codes("drain", "balancer-serving", worldOf(twin(30_123)))).not.toContain("INGRESS-NODE-PORT");
});
