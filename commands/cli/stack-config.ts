/** Reads a stack's config for the command-line tools. */
import { describe } from "../../analysis/finding.ts";
import type { AwsAccess } from "../../cluster/aws/access.ts";
import { parseStackConfig, type StackConfig } from "../../config/stack.ts";
import type { StackEngine } from "../../cluster/pulumi.ts";

/** @throws Error that lists every problem in the config */
export async function configOf(engine: Pick<StackEngine, "config">): Promise<StackConfig> {
  const { values, secrets } = await engine.config();
  const parsed = parseStackConfig(values, "cluster-migration", secrets);
  if (!parsed.ok) throw new Error(parsed.problems.map(describe).join("\n\n"));
  return parsed.config;
}

export function accessOf(config: StackConfig): AwsAccess {
  if (config.plan !== "vpc") throw new RangeError("only plan vpc has a cluster in AWS");
  const { aws, clusterTag, old: oldVpc, new: newVpc, dns } = config.vpc;
  return {
    region: aws.region,
    ...(aws.endpoint === undefined ? {} : { endpoint: aws.endpoint }),
    clusterTag,
    vpcs: [oldVpc.name, newVpc.name],
    zoneIds: [dns.zoneId],
  };
}
