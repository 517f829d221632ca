/** What the stages of plan `vpc` demand and tell as the config has it. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { vpcPlan } from "../../plans/vpc/index.ts";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import type { VpcStage } from "../../plans/vpc/order.ts";
import { moving, sampleConfig, type Tree } from "../config/vpc-sample.ts";
import { stageOf } from "./vpc-kit.ts";

function stage(name: VpcStage, changes: Tree = {}) {
  const found = stageOf(resolveSettings(sampleConfig(changes)), name);
  return { ...found, told: found.sideEffects.join("\n") };
}

it("connections are cut only where the config lets them be, and then it is told", () => {
  const some: Tree = { "ingress.maxCutConnections": 20 };
  expect(stage("traffic-local").told).not.toContain("cut");
  expect(stage("traffic-local", some).told).toMatch(/are cut, up to 20:/);
  for (const name of ["traffic-local", "drain", "retire"] as const)
    expect(stage(name, some).gate).toContainEqual(
      expect.objectContaining({
        condition: "balancer-idle",
        with: {
          loadBalancer: "prod-ingress",
          maxCutConnections: 20,
          setting: "vpc.ingress.maxCutConnections",
        },
        says: "load balancer prod-ingress has at most 20 open connections",
      }),
    );
});

it("a setting that a gate names is one that the config has", () => {
  const made = vpcPlan({
    vpc: sampleConfig(moving()),
  }).make({ clusterUid: "0", serverVersion: "v1.35.4", nodes: [] });
  if (!made.ok) throw new Error("the sample makes a plan");
  const named = made.plan.stages
    .flatMap(({ gate, check }) => [...gate, ...check])
    .flatMap((demand) => ("with" in demand && "setting" in demand.with ? [demand.with.setting] : []));
  const page = readFileSync("docs/vpc.md", "utf8");
  const names = [...new Set(named)];
  expect(names).toHaveLength(3);
  for (const name of names) expect(page).toContain(`| \`${name}\` `);
});

it("before the new security group goes, the way back asks what would keep AWS from deleting it", () => {
  expect(stage("shared").back?.gate("network")).toMatchObject([
    { condition: "security-group-free", with: { vpc: "new", name: "prod-workers-migration" } },
  ]);
});

it("other Services' load balancers are judged before the first new worker, and before the drain", () => {
  expect(stage("workers").gate.map(({ condition }) => condition)).toContain("service-balancers-pinned");
  expect(stage("drain").gate.map(({ condition }) => condition)).toContain("service-balancers-moved");
});
