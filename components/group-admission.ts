import * as pulumi from "@pulumi/pulumi";
import * as aws from "./aws.ts";
import { childOf } from "./child-options.ts";
import { slug } from "./network.ts";
import { tagsOf } from "./tags.ts";

export interface Traffic {
  readonly ipProtocol: string;
  readonly fromPort?: number;
  readonly toPort?: number;
}

const ALL: readonly Traffic[] = [{ ipProtocol: "-1" }];

function suffixOf({ ipProtocol, fromPort = -1, toPort = -1 }: Traffic): string {
  if (ipProtocol === "-1") return "";
  return fromPort === -1 ? `-${ipProtocol}` : `-${ipProtocol}-${fromPort}-${toPort}`;
}

export interface AdmittedGroup {
  /** Used in resource names, so it must not change. */
  readonly name: string;
  readonly securityGroupId: pulumi.Input<string>;
  /**
   * Additional CIDRs that may reach one port. Security-group references do not match traffic that arrives through a Network
   * Load Balancer, whose targets see the clients' addresses (Elastic Load Balancing, "Target security groups").
   */
  readonly clients?: { readonly port: number; readonly cidrs: readonly string[] };
  /** What it accepts from the first group. Default: all traffic. */
  readonly accepts?: readonly Traffic[] | undefined;
  /** What the first group accepts from it. Default: all traffic. */
  readonly sends?: readonly Traffic[] | undefined;
}

export interface GroupAdmissionArgs {
  readonly clusterTag: string;
  /** Traffic is allowed in both directions between the first group and each of the others. */
  readonly groups: readonly [AdmittedGroup, ...AdmittedGroup[]];
}

/**
 * Allows traffic between security groups. Groups in two VPCs can reference each other only over an active peering within
 * one region, so pass its accepter in `dependsOn` (docs.aws.amazon.com/vpc/latest/peering/vpc-peering-security-groups.html).
 */
export class GroupAdmission extends pulumi.ComponentResource {
  /** For `dependsOn`. */
  readonly resources: readonly aws.SecurityGroupIngressRule[];

  constructor(name: string, args: GroupAdmissionArgs, opts?: pulumi.ComponentResourceOptions) {
    super("cluster-migration:aws:GroupAdmission", name, {}, opts);
    const [first, ...others] = args.groups;
    const rule = (
      to: AdmittedGroup,
      from: string,
      source: Omit<aws.SecurityGroupIngressRuleArgs, "securityGroupId" | "tags">,
    ): aws.SecurityGroupIngressRule =>
      new aws.SecurityGroupIngressRule(
        `${name}-${to.name}-admits-${from}`,
        {
          securityGroupId: to.securityGroupId,
          tags: tagsOf(args.clusterTag, `${to.name}-admits-${from}`),
          ...source,
        },
        childOf(this, opts),
      );
    const allow = (to: AdmittedGroup, from: AdmittedGroup, traffic = ALL): aws.SecurityGroupIngressRule[] =>
      traffic.map((one) =>
        rule(to, from.name + suffixOf(one), {
          referencedSecurityGroupId: from.securityGroupId,
          description: "Members of the other group",
          ...one,
        }),
      );
    const clients = args.groups.flatMap((to) => {
      const { port, cidrs } = to.clients ?? { port: 0, cidrs: [] };
      return cidrs.map((cidrIpv4) =>
        rule(to, slug(cidrIpv4), {
          cidrIpv4,
          ipProtocol: "tcp",
          fromPort: port,
          toPort: port,
          description: "Clients through a load balancer",
        }),
      );
    });
    this.resources = [
      ...others.flatMap((other) => [
        ...allow(first, other, other.sends),
        ...allow(other, first, other.accepts),
      ]),
      ...clients,
    ];
    this.registerOutputs({});
  }
}
