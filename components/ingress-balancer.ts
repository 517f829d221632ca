import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { newClients } from "../analysis/vpc/copy/clients.ts";
import { PINNED_NODE_PORTS, targetGroupName } from "../analysis/vpc/copy/names.ts";
import * as aws from "./aws.ts";
import { childOf } from "./child-options.ts";
import {
  declareBalancer,
  declareListener,
  type BalancerTls,
  type NetworkBalancerArgs,
} from "./network-balancer.ts";
import { slug } from "./network.ts";
import { tagsOf } from "./tags.ts";

export interface IngressBalancerArgs extends Pick<
  NetworkBalancerArgs,
  | "clusterTag"
  | "loadBalancer"
  | "vpcId"
  | "subnets"
  | "internal"
  | "deregistrationDelaySeconds"
  | "preserveClientIp"
  | "crossZone"
  | "idleTimeoutSeconds"
> {
  readonly namespace: string;
  /** The name of the NodePort Service to create. */
  readonly twin: string;
  readonly selector: Readonly<Record<string, string>>;
  readonly policy: "Cluster" | "Local";
  /** The Service is created or updated only after these resources. */
  readonly policyAfter: readonly pulumi.Resource[];
  readonly ports: readonly {
    readonly listener: number;
    readonly targetPort: number | string;
    readonly tls?: BalancerTls | undefined;
    readonly proxyProtocol: boolean;
  }[];
  /** NodePorts by listener. The API server chooses the others. */
  readonly nodePorts?: ReadonlyMap<number, number>;
  /** The clients' CIDRs; see `newClients`. */
  readonly admits: readonly string[];
  /** The CIDRs of the load balancer's VPC, and of the old VPC. */
  readonly vpcCidrs: readonly string[];
  readonly peerCidrs: readonly string[];
  readonly workersSecurityGroupId: pulumi.Input<string>;
  /** The engine refuses to delete or replace the Service, load balancer, listeners and target groups. */
  readonly protect: boolean;
}

/**
 * A NodePort Service has no healthCheckNodePort. Its NodePort accepts a connection exactly if the node can forward it, under
 * either policy, and a TCP check also works with TLS and PROXY headers.
 */
const HEALTH_CHECK = {
  protocol: "TCP",
  intervalSeconds: 10,
  healthyThreshold: 2,
  unhealthyThreshold: 2,
} as const;

/**
 * A preview without a server-side dry run has no NodePorts, and uses this number. A Service keeps its NodePorts, so the
 * resources that use them ignore changes. Otherwise such a preview of a policy change would replace the target groups.
 */
const PREVIEW_NODE_PORT = 30_000;

/**
 * A Network Load Balancer and a NodePort Service for existing ingress pods.
 *
 * The load balancer's security group filters the clients, and the workers allow only that group. The reference matches with
 * and without client IP preservation, and keeps the NodePorts closed to direct connections (NLB guide, "Security groups").
 */
export class IngressBalancer extends pulumi.ComponentResource {
  /** In the order of `ports`. */
  readonly targetGroupArns: readonly pulumi.Output<string>[];
  readonly dnsName: pulumi.Output<string>;
  /** All children, for `dependsOn`. */
  readonly resources: readonly pulumi.CustomResource[];

  constructor(name: string, args: IngressBalancerArgs, opts?: pulumi.ComponentResourceOptions) {
    super("cluster-migration:aws:IngressBalancer", name, {}, opts);
    const child = childOf(this, opts);
    // A replacement then fails on the name conflict, and the old resource keeps serving.
    const serving = { ...child, deleteBeforeReplace: false, protect: args.protect };
    const twin = declareTwin(name, args, pulumi.mergeOptions(serving, { dependsOn: [...args.policyAfter] }));
    const groupName = `balancer-${args.loadBalancer}`;
    const group = new aws.SecurityGroup(
      `${name}-security-group`,
      {
        name: groupName,
        description: `Load balancer ${args.loadBalancer}`,
        vpcId: args.vpcId,
        tags: tagsOf(args.clusterTag, groupName),
      },
      serving,
    );
    const balancer = declareBalancer(name, { ...args, securityGroupIds: [group.id] }, serving);
    const ports = args.ports.map(({ listener, tls, proxyProtocol }) => {
      const nodePort = nodePortOf(twin, listener);
      const { targetGroup, all } = declareListener(
        `${name}-${listener}`,
        balancer,
        {
          ...args,
          targetGroup: targetGroupName(args.loadBalancer, listener),
          listenerPort: listener,
          targetPort: nodePort,
          healthCheck: HEALTH_CHECK,
          tls,
          proxyProtocol,
        },
        { ...serving, ignoreChanges: ["port"] },
      );
      const rules = declareRules(`${name}-${listener}`, args, { group, listener, nodePort }, child);
      return { arn: targetGroup.arn, all: [...all, ...rules] };
    });
    this.targetGroupArns = ports.map(({ arn }) => arn);
    this.dnsName = balancer.dnsName;
    this.resources = [twin, group, balancer, ...ports.flatMap(({ all }) => all)];
    this.registerOutputs({ dnsName: this.dnsName, targetGroupArns: this.targetGroupArns });
  }
}

/** It has none of the old Service's labels, so GitOps tools do not prune it and ServiceMonitors do not select it. */
const declareTwin = (name: string, args: IngressBalancerArgs, options: pulumi.CustomResourceOptions) =>
  new kubernetes.core.v1.Service(
    `${name}-service`,
    {
      metadata: {
        namespace: args.namespace,
        name: args.twin,
        annotations: {
          "pulumi.com/skipAwait": "true",
          // The default name is random, so a create that is repeated after a crash would leave a conflicting manager.
          "pulumi.com/patchFieldManager": "cluster-migration-ingress",
          ...((args.nodePorts?.size ?? 0) > 0 && { [PINNED_NODE_PORTS]: "true" }),
        },
      },
      spec: {
        type: "NodePort",
        selector: { ...args.selector },
        externalTrafficPolicy: args.policy,
        ports: args.ports.map(({ listener, targetPort }) => {
          const nodePort = args.nodePorts?.get(listener);
          return {
            name: `tcp-${listener}`,
            protocol: "TCP",
            port: listener,
            targetPort,
            ...(nodePort !== undefined && { nodePort }),
          };
        }),
      },
    },
    options,
  );

const nodePortOf = (twin: kubernetes.core.v1.Service, listener: number): pulumi.Output<number> =>
  twin.spec.apply(({ ports }) => {
    const nodePort = ports.find(({ port }) => port === listener)?.nodePort;
    if (nodePort !== undefined) return nodePort;
    if (pulumi.runtime.isDryRun()) return PREVIEW_NODE_PORT;
    throw new pulumi.ResourceError(`the API server assigned no NodePort to port ${listener}`, twin);
  });

interface Path {
  /** The load balancer's security group. */
  readonly group: aws.SecurityGroup;
  readonly listener: number;
  readonly nodePort: pulumi.Output<number>;
}

function declareRules(
  name: string,
  args: IngressBalancerArgs,
  { group, listener, nodePort }: Path,
  options: pulumi.CustomResourceOptions,
): pulumi.CustomResource[] {
  const { clusterTag, loadBalancer, workersSecurityGroupId: workers } = args;
  const rule = (part: string, port: pulumi.Input<number>) => ({
    description: `Port ${listener} of load balancer ${loadBalancer}`,
    ipProtocol: "tcp",
    fromPort: port,
    toPort: port,
    tags: tagsOf(clusterTag, `${loadBalancer}-${listener}-${part}`),
  });
  const keepsPort = { ...options, ignoreChanges: ["fromPort", "toPort"] };
  return [
    ...newClients(args, args.peerCidrs, args.vpcCidrs).map(
      (cidrIpv4) =>
        new aws.SecurityGroupIngressRule(
          `${name}-from-${slug(cidrIpv4)}`,
          { ...rule(slug(cidrIpv4), listener), securityGroupId: group.id, cidrIpv4 },
          options,
        ),
    ),
    // A reference to the workers' group would block that group's deletion.
    ...args.vpcCidrs.map(
      (cidrIpv4) =>
        new aws.SecurityGroupEgressRule(
          `${name}-to-${slug(cidrIpv4)}`,
          { ...rule(`to-${slug(cidrIpv4)}`, nodePort), securityGroupId: group.id, cidrIpv4 },
          keepsPort,
        ),
    ),
    new aws.SecurityGroupIngressRule(
      `${name}-from-balancer`,
      { ...rule("from-balancer", nodePort), securityGroupId: workers, referencedSecurityGroupId: group.id },
      keepsPort,
    ),
  ];
}
