/** The config of a stack, for commands that people run. */
import { describe } from "../../analysis/finding.ts";
import type { AwsAccess } from "../../cluster/aws/access.ts";
import { parseStackConfig, type StackConfig } from "../../config/stack.ts";
import type { StackEngine } from "../../cluster/pulumi.ts";

/** @throws Error with everything that is wrong with it */
export async function configOf(engine: Pick<StackEngine, "config">): Promise<StackConfig> {
  const { values, secrets } = await engine.config();
  const parsed = parseStackConfig(values, "cluster-migration", secrets);
  if (!parsed.ok) throw new Error(parsed.problems.map(describe).join("\n\n"));
  return parsed.config;
}

export function accessOf(config: StackConfig): AwsAccess {
  if (config.plan !== "vpc") throw new RangeError("only plan vpc has an AWS side");
  const { aws, clusterTag, old: from, new: to, dns } = config.vpc;
  return {
    region: aws.region,
    ...(aws.endpoint === undefined ? {} : { endpoint: aws.endpoint }),
    clusterTag,
    vpcs: [from.name, to.name],
    zoneIds: [dns.zoneId],
  };
}
