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
  /** The CIDRs that may call etcd. */
  readonly etcd?: { readonly ports: readonly number[]; readonly cidrs: readonly string[] };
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
    const { clusterTag, groupName, api, etcd = { ports: [], cidrs: [] } } = args;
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
    const allow = (port: number, cidrs: readonly string[], description: string) =>
      [...new Set(cidrs)].map(
        (cidrIpv4) =>
          new aws.SecurityGroupIngressRule(
            `${name}-ingress-${port}-${slug(cidrIpv4)}`,
            {
              ...rule(`${port}-${slug(cidrIpv4)}`, description),
              cidrIpv4,
              ipProtocol: "tcp",
              fromPort: port,
              toPort: port,
            },
            childOptions,
          ),
      );
    const clients = [
      ...allow(api.port, api.cidrs, "Clients of the API server"),
      ...etcd.ports.flatMap((port) => allow(port, etcd.cidrs, "Clients of etcd")),
    ];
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
