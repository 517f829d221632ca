/** The stack's AWS provider. Region and endpoint come from the config, and credentials from the SDK's default chain. */
import type { ProviderArgs } from "@pulumi/aws/provider.js";
import type { VpcConfig } from "../../config/vpc.ts";

/** The provider's names for the services that the plan uses. */
const SERVICES = ["autoscaling", "ec2", "elbv2", "iam", "route53", "sts"] as const;

export function providerArgs({ aws: { region, endpoint } }: Pick<VpcConfig, "aws">): ProviderArgs {
  const args = { region: region as NonNullable<ProviderArgs["region"]> };
  if (endpoint === undefined) return args;
  return {
    ...args,
    endpoints: [Object.fromEntries(SERVICES.map((service) => [service, endpoint]))],
    // A custom endpoint has no instance metadata service.
    skipMetadataApiCheck: true,
  };
}
