/** The example stack of each plan, and the cluster that the `upgrade` example is written for. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { parse as parseYaml } from "yaml";
import { z } from "zod";
import { describe } from "../../analysis/finding.ts";
import { parseStackConfig, type PlanName, type StackConfig } from "../../config/stack.ts";
import { CopyConfig } from "../../config/vpc-copy.ts";
import type { VpcConfig } from "../../config/vpc.ts";
import type { CarriedFacts } from "../../plans/facts.ts";

export const ROOT = path.resolve(import.meta.dirname, "../..");

export const page = (name: string): string => readFileSync(path.join(ROOT, name), "utf8");

export const EXAMPLES = {
  server: "Pulumi.server.yaml",
  upgrade: "Pulumi.upgrade.yaml",
  vpc: "Pulumi.prod.yaml",
} as const satisfies Record<PlanName, string>;

export const PLANS = Object.keys(EXAMPLES) as PlanName[];

/** Returns strings unchanged and everything else as JSON, like `pulumi.runtime.allConfig()`. */
function configOf(file: string): Record<string, string> {
  const { config } = z.object({ config: z.record(z.string(), z.unknown()) }).parse(parseYaml(page(file)));
  return Object.fromEntries(
    Object.entries(config).map(([key, value]) => [
      key,
      typeof value === "string" ? value : JSON.stringify(value),
    ]),
  );
}

type Example<Plan> =
  Extract<StackConfig, { plan: Plan }> extends infer Config
    ? Plan extends "vpc"
      ? Omit<Config, "vpc"> & { vpc: VpcConfig }
      : Config
    : never;

/** Throws with every problem if the file does not match the schema. */
export function exampleStack<Plan extends PlanName>(plan: Plan): Example<Plan> {
  const parsed = parseStackConfig(configOf(EXAMPLES[plan]), "cluster-migration");
  if (!parsed.ok) throw new Error(parsed.problems.map(describe).join("\n"));
  if (parsed.config.plan !== plan) throw new Error(`${EXAMPLES[plan]} belongs to another plan`);
  return parsed.config as Example<Plan>;
}

export const copyExample = (): CopyConfig =>
  CopyConfig.parse(JSON.parse(configOf("Pulumi.kops-example.yaml")["cluster-migration:vpc"] ?? ""));

const worker = (number: number): string => `worker-${String(number).padStart(2, "0")}`;

/** Three control planes, ten workers, one minor below the example's target. */
export const exampleFacts: CarriedFacts = {
  clusterUid: "0",
  serverVersion: "v1.34.4",
  nodes: [
    ...["cp-1", "cp-2", "cp-3"].map((name) => ({ name, controlPlane: true })),
    ...Array.from({ length: 10 }, (_, index) => ({ name: worker(index + 1), controlPlane: false })),
  ].map((node) => ({ ...node, uid: `uid-of-${node.name}`, kubeletVersion: "v1.34.4" })),
};
