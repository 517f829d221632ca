import * as pulumi from "@pulumi/pulumi";
import * as aws from "./aws.ts";
import { childOf } from "./child-options.ts";
import { networkBalancer, type NetworkBalancerArgs } from "./network-balancer.ts";
import { slug } from "./network.ts";
import { tagsOf } from "./tags.ts";

export interface ApiEndpointArgs extends Omit<NetworkBalancerArgs, "securityGroupIds"> {
  /**
   * Gives the load balancer a security group with this AWS name that allows these CIDRs. This is needed if the API servers
   * do not see client addresses, because their security group then allows any client of the load balancer. If omitted, the
   * load balancer's security groups stay unchanged.
   */
  readonly clients?: { readonly groupName: string; readonly cidrs: readonly string[] } | undefined;
  /** The engine refuses to delete or replace any of it. */
  readonly protect: boolean;
}

/** The load balancer in front of the API servers, with its target group and listener. */
export class ApiEndpoint extends pulumi.ComponentResource {
  readonly loadBalancerDnsName: pulumi.Output<string>;
  readonly targetGroupArn: pulumi.Output<string>;
  /** For `dependsOn`. */
  readonly resources: readonly pulumi.CustomResource[];

  constructor(
    name: string,
    { protect, clients, ...args }: ApiEndpointArgs,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    super("cluster-migration:aws:ApiEndpoint", name, {}, opts);
    const childOptions = childOf(this, opts);
    const access =
      clients === undefined ? [] : clientSecurityGroup(name, { ...args, ...clients }, childOptions);
    const [group] = access;
    const balancer = networkBalancer(
      name,
      { ...args, ...(group === undefined ? {} : { securityGroupIds: [group.id] }) },
      {
        ...childOptions,
        protect,
        // By default the provider deletes a resource with a fixed name before it creates the replacement
        // (pulumi/pulumi-aws#4220). With this option, the replacement fails on the name conflict and the old resource keeps
        // serving.
        deleteBeforeReplace: false,
      },
    );
    this.loadBalancerDnsName = balancer.loadBalancer.dnsName;
    this.targetGroupArn = balancer.targetGroup.arn;
    this.resources = [...access, ...balancer.all];
    this.registerOutputs({
      loadBalancerDnsName: this.loadBalancerDnsName,
      targetGroupArn: this.targetGroupArn,
    });
  }
}

type ClientAccessArgs = Pick<NetworkBalancerArgs, "clusterTag" | "vpcId" | "listenerPort"> &
  NonNullable<ApiEndpointArgs["clients"]>;

/** Returns the security group, followed by its rules. */
function clientSecurityGroup(
  name: string,
  { clusterTag, vpcId, listenerPort: port, groupName, cidrs }: ClientAccessArgs,
  childOptions: pulumi.CustomResourceOptions,
): readonly pulumi.CustomResource[] {
  const group = new aws.SecurityGroup(
    `${name}-clients`,
    {
      name: groupName,
      description: `Clients of the API of ${clusterTag}`,
      vpcId,
      tags: tagsOf(clusterTag, groupName),
    },
    pulumi.mergeOptions(childOptions, { deleteBeforeReplace: false }),
  );
  const rule = (part: string) => ({
    securityGroupId: group.id,
    tags: tagsOf(clusterTag, `${groupName}-${part}`),
  });
  // AWS rejects duplicate rules.
  const clients = [...new Set(cidrs)].map(
    (cidrIpv4) =>
      new aws.SecurityGroupIngressRule(
        `${name}-clients-${slug(cidrIpv4)}`,
        { ...rule(slug(cidrIpv4)), cidrIpv4, ipProtocol: "tcp", fromPort: port, toPort: port },
        childOptions,
      ),
  );
  const out = new aws.SecurityGroupEgressRule(
    `${name}-clients-egress`,
    { ...rule("egress"), cidrIpv4: "0.0.0.0/0", ipProtocol: "-1" },
    childOptions,
  );
  return [group, ...clients, out];
}
