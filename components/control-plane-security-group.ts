import * as pulumi from "@pulumi/pulumi";
import * as aws from "./aws.ts";
import { childOf } from "./child-options.ts";
import { slug } from "./network.ts";
import { tagsOf } from "./tags.ts";

export interface ControlPlaneSecurityGroupArgs {
  readonly clusterTag: string;
  /** The security group's name in AWS. */
  readonly groupName: string;
  readonly vpcId: pulumi.Input<string>;
  /** The CIDRs that may call the API server. A machine behind a Network Load Balancer sees its clients' addresses. */
  readonly api: { readonly port: number; readonly cidrs: readonly string[] };
}

/**
 * The security group of the control plane's machines. They reach each other on every port, which covers etcd clients and
 * peers, the API server, the kubelet and the pod network. A `GroupAdmission` allows workers, and members in another VPC.
 */
export class ControlPlaneSecurityGroup extends pulumi.ComponentResource {
  readonly securityGroupId: pulumi.Output<string>;
  /** For `dependsOn`. */
  readonly resources: readonly pulumi.CustomResource[];

  constructor(name: string, args: ControlPlaneSecurityGroupArgs, opts?: pulumi.ComponentResourceOptions) {
    super("cluster-migration:aws:ControlPlaneSecurityGroup", name, {}, opts);
    const childOptions = childOf(this, opts);
    const { clusterTag, groupName, api } = args;
    const group = new aws.SecurityGroup(
      `${name}-security-group`,
      {
        name: groupName,
        description: `Control plane of ${clusterTag}`,
        vpcId: args.vpcId,
        tags: tagsOf(clusterTag, groupName),
      },
      pulumi.mergeOptions(childOptions, { deleteBeforeReplace: false }),
    );
    const rule = (part: string, description: string) => ({
      securityGroupId: group.id,
      description,
      tags: tagsOf(clusterTag, `${groupName}-${part}`),
    });
    const members = new aws.SecurityGroupIngressRule(
      `${name}-ingress-members`,
      { ...rule("members", "Among members"), referencedSecurityGroupId: group.id, ipProtocol: "-1" },
      childOptions,
    );
    // AWS rejects duplicate rules.
    const clients = [...new Set(api.cidrs)].map(
      (cidrIpv4) =>
        new aws.SecurityGroupIngressRule(
          `${name}-ingress-${api.port}-${slug(cidrIpv4)}`,
          {
            ...rule(`${api.port}-${slug(cidrIpv4)}`, "Clients of the API server"),
            cidrIpv4,
            ipProtocol: "tcp",
            fromPort: api.port,
            toPort: api.port,
          },
          childOptions,
        ),
    );
    const out = new aws.SecurityGroupEgressRule(
      `${name}-egress`,
      { ...rule("egress", "Everywhere"), cidrIpv4: "0.0.0.0/0", ipProtocol: "-1" },
      childOptions,
    );
    this.securityGroupId = group.id;
    this.resources = [group, members, ...clients, out];
    this.registerOutputs({ securityGroupId: this.securityGroupId });
  }
}
