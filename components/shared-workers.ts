import * as pulumi from "@pulumi/pulumi";
import { suffixed } from "../analysis/vpc/names.ts";
import * as aws from "./aws.ts";
import { childOf } from "./child-options.ts";
import { networkBalancer, type BalancerHealthCheck } from "./network-balancer.ts";
import { slug } from "./network.ts";
import { tagsOf } from "./tags.ts";
import { workerSecurityGroup } from "./worker-security-group.ts";

export interface SharedNames {
  readonly securityGroup: string;
  readonly loadBalancer: string;
  readonly targetGroup: string;
  /** IAM names belong to the account, not to a VPC: these two never get the suffix. */
  readonly role: string;
  readonly instanceProfile: string;
}

export interface SharedIngress {
  readonly listenerPort: number;
  /** The NodePort of the ingress controller's Service. */
  readonly nodePort: number;
  /** If false, the load balancer is internet-facing and needs subnets with a route to an internet gateway. */
  readonly internal: boolean;
  readonly healthCheck: BalancerHealthCheck;
  /** How long an established connection to a deregistered target may stay open. */
  readonly deregistrationDelaySeconds: number;
  /** See `NetworkBalancerArgs` for this setting and the next three. */
  readonly preserveClientIp?: boolean | undefined;
  readonly proxyProtocol?: boolean | undefined;
  readonly crossZone?: boolean | undefined;
  readonly idleTimeoutSeconds?: number | undefined;
  /** The load balancer's subnet IDs, one for each zone. */
  readonly subnets: readonly pulumi.Input<string>[];
}

export interface SharedWorkersArgs {
  readonly clusterTag: string;
  /** Appended to the names of resources that exist twice during a migration. May be empty. */
  readonly suffix: string;
  /** The names without the suffix. */
  readonly names: SharedNames;
  /** The VPC. Its CIDRs may reach the NodePort, because the load balancer's health checks come from them. */
  readonly network: { readonly vpcId: pulumi.Input<string>; readonly cidrs: readonly string[] };
  readonly ingress: SharedIngress;
  /**
   * Other CIDRs that may reach the NodePort. A Network Load Balancer preserves client addresses, so an internet-facing one
   * needs 0.0.0.0/0 here.
   */
  readonly admitsCidrs: readonly string[];
  /**
   * CIDRs that may reach every port, such as those of a control plane without a security group to reference. Kubelets,
   * webhooks and the pod network all use different ports.
   */
  readonly trustedCidrs?: readonly string[];
  /** Whether this component creates the instance profile and its role. If not, `instanceProfile` names an existing one. */
  readonly createInstanceProfile: boolean;
  readonly instanceProfile?: pulumi.Input<string>;
  /** Policy ARNs. */
  readonly managedPolicies: readonly string[];
  /** Policy documents by name. */
  readonly inlinePolicies: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  /** The engine refuses to delete or replace them. */
  readonly protect: { readonly balancer: boolean; readonly iam: boolean };
  /**
   * The Pulumi name and URN of the `SharedWorkers` that owns the IAM resources in the stack's state. This component takes
   * them over through aliases instead of recreating them.
   */
  readonly iamAliasOf?: { readonly name: string; readonly urn: pulumi.Input<pulumi.URN> };
}

export const SHARED_WORKERS_TYPE = "cluster-migration:aws:SharedWorkers";

/**
 * By default the provider deletes a resource with a fixed name before it creates the replacement (pulumi/pulumi-aws#4220).
 * With this option, the replacement fails on the name conflict and the old resource keeps serving.
 */
const CREATE_BEFORE_DELETE = { deleteBeforeReplace: false } as const;

/**
 * The resources that the workers of one VPC share: a security group, the ingress load balancer and optionally the IAM
 * resources.
 */
export class SharedWorkers extends pulumi.ComponentResource {
  readonly securityGroupId: pulumi.Output<string>;
  readonly instanceProfileName: pulumi.Output<string>;
  readonly targetGroupArn: pulumi.Output<string>;
  readonly loadBalancerArn: pulumi.Output<string>;
  readonly loadBalancerDnsName: pulumi.Output<string>;
  /** For `dependsOn`: everything. */
  readonly resources: readonly pulumi.CustomResource[];
  /** Empty if this component does not create the instance profile. */
  readonly iamResources: readonly pulumi.CustomResource[];

  /** @throws Error unless exactly one of `createInstanceProfile` and `instanceProfile` is set */
  constructor(name: string, args: SharedWorkersArgs, opts?: pulumi.ComponentResourceOptions) {
    refuseUnlessOneProfile(name, args);
    super(SHARED_WORKERS_TYPE, name, {}, opts);
    const childOptions = childOf(this, opts);
    const group = securityGroup(name, args, childOptions);
    const balancer = ingressBalancer(name, args, childOptions);
    const identity = args.createInstanceProfile ? workerIdentity(name, args, childOptions) : null;
    this.securityGroupId = group[0].id;
    this.targetGroupArn = balancer.targetGroup.arn;
    this.loadBalancerArn = balancer.loadBalancer.arn;
    this.loadBalancerDnsName = balancer.loadBalancer.dnsName;
    this.instanceProfileName = identity?.profile.name ?? pulumi.output(args.instanceProfile ?? "");
    this.iamResources = identity?.all ?? [];
    this.resources = [...group, ...balancer.all, ...this.iamResources];
    this.registerOutputs({
      securityGroupId: this.securityGroupId,
      instanceProfileName: this.instanceProfileName,
      targetGroupArn: this.targetGroupArn,
      loadBalancerArn: this.loadBalancerArn,
      loadBalancerDnsName: this.loadBalancerDnsName,
    });
  }
}

function refuseUnlessOneProfile(name: string, args: SharedWorkersArgs): void {
  const named = args.instanceProfile !== undefined;
  if (args.createInstanceProfile !== named) return;
  throw new Error(
    `shared workers '${name}': createInstanceProfile is ${args.createInstanceProfile}, and instanceProfile is ${named ? "given" : "not given"}: ` +
      "either create an instance profile or name an existing one",
  );
}

/** Returns the security group, followed by its rules. */
function securityGroup(
  name: string,
  args: SharedWorkersArgs,
  childOptions: pulumi.CustomResourceOptions,
): [aws.SecurityGroup, ...pulumi.CustomResource[]] {
  const { ingress, network } = args;
  const groupName = suffixed(args.names.securityGroup, args.suffix);
  const { group, rule, inbound, out } = workerSecurityGroup(
    name,
    { ...args, groupName, vpcId: network.vpcId },
    childOptions,
  );
  const allowPort = (part: string, one: { port: number; description: string; cidr: string }) =>
    new aws.SecurityGroupIngressRule(
      `${name}-ingress-${part}`,
      {
        ...rule(part, one.description),
        cidrIpv4: one.cidr,
        ipProtocol: "tcp",
        fromPort: one.port,
        toPort: one.port,
      },
      childOptions,
    );
  const open: readonly [port: number, description: string, cidrs: readonly string[]][] = [
    [ingress.healthCheck.port ?? ingress.nodePort, "Health checks", network.cidrs],
    [ingress.nodePort, "Ingress by node port", [...network.cidrs, ...args.admitsCidrs]],
  ];
  // AWS rejects duplicate rules, and health checks usually use the NodePort too.
  const uniqueRules = new Map(
    open.flatMap(([port, description, cidrs]) =>
      cidrs.map((cidr) => [`${port}-${slug(cidr)}`, { port, description, cidr }] as const),
    ),
  );
  return [group, ...inbound, ...[...uniqueRules].map(([part, one]) => allowPort(part, one)), out];
}

function ingressBalancer(name: string, args: SharedWorkersArgs, childOptions: pulumi.CustomResourceOptions) {
  const { clusterTag, ingress, network } = args;
  return networkBalancer(
    name,
    {
      clusterTag,
      loadBalancer: suffixed(args.names.loadBalancer, args.suffix),
      targetGroup: suffixed(args.names.targetGroup, args.suffix),
      vpcId: network.vpcId,
      subnets: ingress.subnets,
      internal: ingress.internal,
      listenerPort: ingress.listenerPort,
      targetPort: ingress.nodePort,
      healthCheck: ingress.healthCheck,
      deregistrationDelaySeconds: ingress.deregistrationDelaySeconds,
      preserveClientIp: ingress.preserveClientIp,
      proxyProtocol: ingress.proxyProtocol,
      crossZone: ingress.crossZone,
      idleTimeoutSeconds: ingress.idleTimeoutSeconds,
    },
    pulumi.mergeOptions(childOptions, { ...CREATE_BEFORE_DELETE, protect: args.protect.balancer }),
  );
}

const EC2_TRUST_POLICY = JSON.stringify({
  Version: "2012-10-17",
  Statement: [{ Effect: "Allow", Principal: { Service: "ec2.amazonaws.com" }, Action: "sts:AssumeRole" }],
});

function workerIdentity(name: string, args: SharedWorkersArgs, childOptions: pulumi.CustomResourceOptions) {
  const { clusterTag, names, iamAliasOf: former } = args;
  /** Returns a child's name and options, with an alias if another component owned it before. */
  const child = (part: string): [string, pulumi.CustomResourceOptions] => [
    `${name}-${part}`,
    {
      ...childOptions,
      ...CREATE_BEFORE_DELETE,
      protect: args.protect.iam,
      ...(former === undefined ? {} : { aliases: [{ name: `${former.name}-${part}`, parent: former.urn }] }),
    },
  ];
  const [roleName, roleOptions] = child("role");
  const role = new aws.Role(
    roleName,
    {
      name: names.role,
      assumeRolePolicy: EC2_TRUST_POLICY,
      tags: tagsOf(clusterTag, names.role),
    },
    roleOptions,
  );
  const managed = args.managedPolicies.map((policyArn) => {
    const [childName, options] = child(`policy-${policySlug(policyArn)}`);
    return new aws.RolePolicyAttachment(childName, { role: role.name, policyArn }, options);
  });
  const inline = Object.entries(args.inlinePolicies).map(([policy, document]) => {
    const [childName, options] = child(`inline-${policy}`);
    return new aws.RolePolicy(
      childName,
      { name: policy, role: role.name, policy: JSON.stringify(document) },
      options,
    );
  });
  const [profileChild, profileOptions] = child("instance-profile");
  const profile = new aws.InstanceProfile(
    profileChild,
    {
      name: names.instanceProfile,
      role: role.name,
      tags: tagsOf(clusterTag, names.instanceProfile),
    },
    profileOptions,
  );
  return { profile, all: [role, ...managed, ...inline, profile] };
}

/** Names an attachment after the policy's ARN, so that reordering the list changes nothing. */
const policySlug = (arn: string): string =>
  arn
    .split(":")
    .slice(4)
    .join("-")
    .replaceAll(/[^A-Za-z0-9_.-]/g, "-");
