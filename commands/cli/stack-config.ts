/** Reads a stack's config for the command-line tools. */
import { describe } from "../../analysis/finding.ts";
import type { AwsAccess } from "../../cluster/aws/access.ts";
import { parseStackConfig, type StackConfig } from "../../config/stack.ts";
import type { StackEngine } from "../../cluster/pulumi.ts";
import { copyAwsAccess } from "../../config/vpc-copy-access.ts";
import { isCopy } from "../../config/vpc-mode.ts";

/** The namespace of this program's settings. */
export const PROJECT = "cluster-migration";

/** @throws Error that lists every problem in the config */
export async function configOf(engine: Pick<StackEngine, "config">): Promise<StackConfig> {
  const { values, secrets } = await engine.config();
  const parsed = parseStackConfig(values, PROJECT, secrets);
  if (!parsed.ok) throw new Error(parsed.problems.map(describe).join("\n\n"));
  return parsed.config;
}

export function accessOf(config: StackConfig): AwsAccess {
  if (config.plan !== "vpc") throw new RangeError("only plan vpc has a cluster in AWS");
  if (isCopy(config.vpc)) return copyAwsAccess(config.vpc);
  const { aws, clusterTag, old: oldVpc, new: newVpc, dns, controlPlane } = config.vpc;
  return {
    region: aws.region,
    ...(aws.endpoint === undefined ? {} : { endpoint: aws.endpoint }),
    clusterTag,
    vpcs: [oldVpc.name, newVpc.name],
    zoneIds: [...new Set([dns.zoneId, controlPlane.move?.api.zoneId ?? dns.zoneId])],
  };
}
