import * as pulumi from "@pulumi/pulumi";
import * as aws from "./aws.ts";
import { childOf } from "./child-options.ts";
import { slug } from "./network.ts";
import { tagsOf } from "./tags.ts";

export interface WorkerSecurityGroupArgs {
  readonly clusterTag: string;
  readonly groupName: string;
  readonly vpcId: pulumi.Input<string>;
  /** CIDRs that may reach every port. */
  readonly trustedCidrs?: readonly string[];
}

/** A security group whose members reach each other and everything outside. Other components may add rules to it. */
export class WorkerSecurityGroup extends pulumi.ComponentResource {
  readonly securityGroupId: pulumi.Output<string>;
  /** For `dependsOn`: the group and its rules. */
  readonly resources: readonly pulumi.CustomResource[];

  constructor(name: string, args: WorkerSecurityGroupArgs, opts?: pulumi.ComponentResourceOptions) {
    super("cluster-migration:aws:WorkerSecurityGroup", name, {}, opts);
    const { group, inbound, out } = workerSecurityGroup(name, args, childOf(this, opts));
    this.securityGroupId = group.id;
    this.resources = [group, ...inbound, out];
    this.registerOutputs({ securityGroupId: this.securityGroupId });
  }
}

/** Declares the group and its rules as children of any component. `rule` returns the common inputs of a further rule. */
export function workerSecurityGroup(
  name: string,
  args: WorkerSecurityGroupArgs,
  childOptions: pulumi.CustomResourceOptions,
) {
  const { clusterTag, groupName, vpcId } = args;
  const group = new aws.SecurityGroup(
    `${name}-security-group`,
    {
      name: groupName,
      description: `Workers of ${clusterTag}`,
      vpcId,
      tags: tagsOf(clusterTag, groupName),
    },
    // AWS cannot change a description, so an existing group keeps the one that it has.
    pulumi.mergeOptions(childOptions, { deleteBeforeReplace: false, ignoreChanges: ["description"] }),
  );
  const rule = (part: string, description: string) => ({
    securityGroupId: group.id,
    description,
    tags: tagsOf(clusterTag, `${groupName}-${part}`),
  });
  const allowAllPorts = (
    part: string,
    description: string,
    from: Pick<aws.SecurityGroupIngressRuleArgs, "referencedSecurityGroupId" | "cidrIpv4">,
  ) =>
    new aws.SecurityGroupIngressRule(
      `${name}-ingress-${part}`,
      { ...rule(part, description), ...from, ipProtocol: "-1" },
      childOptions,
    );
  const out = new aws.SecurityGroupEgressRule(
    `${name}-egress`,
    { ...rule("egress", "Everywhere"), cidrIpv4: "0.0.0.0/0", ipProtocol: "-1" },
    childOptions,
  );
  const inbound = [
    allowAllPorts("workers", "Among workers", { referencedSecurityGroupId: group.id }),
    ...[...new Set(args.trustedCidrs)].map((cidrIpv4) =>
      allowAllPorts(`all-${slug(cidrIpv4)}`, "Every port", { cidrIpv4 }),
    ),
  ];
  return { group, rule, inbound, out };
}
