/** A plan's declared resources, such as a whole VPC, come between the stage's gate and its check. */
import * as kubernetes from "@pulumi/kubernetes";
import { expect, it } from "vitest";
import type { StageRecord } from "../../analysis/documents/record.ts";
import { composeStack } from "../../plans/compose.ts";
import type { Plan } from "../../plans/plan.ts";
import { upgradePlan } from "../../plans/upgrade/index.ts";
import { inventory } from "../analysis/facts.ts";
import { config as upgrade, lab } from "../plans/settings.ts";
import { declare, type Declared } from "./mocks.ts";

const cluster = { name: "lab", kubeconfig: "kubeconfig", context: "lab" };
const config = { plan: "upgrade", stage: "inventory", cluster, out: "out", upgrade: upgrade() } as const;
const made = upgradePlan(config).make(lab);
if (!made.ok) throw new Error("the example is no plan");

const plan: Plan = {
  ...made.plan,
  declare: ({ provider, after }) => [
    new kubernetes.core.v1.ConfigMap("declared", {}, { provider, dependsOn: [...after] }),
  ],
};

async function declaredAt(target: number): Promise<readonly Declared[]> {
  const stage = plan.stages[target]?.name ?? "";
  const record: StageRecord = {
    stack: "o/p/s",
    plan: "upgrade",
    stage,
    came: "forward",
    undone: [],
    attempt: 5,
    since: 5,
  };
  const { declared } = await declare(() =>
    composeStack({
      config,
      stack: "o/p/s",
      plan,
      target,
      settled: false,
      record,
      facts: lab,
      world: { inventory: inventory() },
    }),
  );
  return declared;
}

const dependenciesOf = (declared: readonly Declared[], name: string) =>
  declared.filter((one) => one.name === name).flatMap(({ dependsOn }) => dependsOn);

it("waits for the record, which waits for the gate", async () => {
  const declared = await declaredAt(2);
  expect(dependenciesOf(declared, "declared")).toEqual(["record-configmap"]);
  expect(dependenciesOf(declared, "record-configmap")).toContain(`${plan.stages[2]?.name ?? ""}-gate`);
});

it("depends on the same from stage to stage: the engine writes its state only for what differs", async () => {
  const [before, after] = [await declaredAt(1), await declaredAt(2)];
  expect(dependenciesOf(after, "declared")).toEqual(dependenciesOf(before, "declared"));
});
