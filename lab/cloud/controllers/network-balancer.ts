/** A Service's Network Load Balancer (kubernetes/cloud-provider-aws, pkg/providers/v1/aws_loadbalancer.go). */
import { createHash } from "node:crypto";
import * as elb from "@aws-sdk/client-elastic-load-balancing-v2";
import { balancerIn, difference, tagsOf, type Account, type Kind, type Wanted } from "./service.ts";

const groupsOf = (account: Account, wanted: Wanted): string[] =>
  balancerIn(account, wanted)?.listeners.flatMap((one) => one.targetGroupArns) ?? [];

/** The health check is part of the name, so a change of the traffic policy replaces the target group. */
async function ensureGroup(account: Account, wanted: Wanted, port: number, nodePort: number) {
  const { namespace, service, healthPort } = wanted;
  const [protocol, interval, threshold] =
    healthPort === undefined ? (["TCP", 30, 3] as const) : (["HTTP", 10, 2] as const);
  const hash = createHash("sha1")
    .update(
      [account.clusterName, namespace, service, port, nodePort, "TCP", "instance", protocol, interval].join(
        "",
      ),
    )
    .digest("hex");
  const short = (name: string): string => name.replaceAll("-", "").slice(0, 8);
  const { TargetGroups } = await account.aws.elb.send(
    new elb.CreateTargetGroupCommand({
      Name: `k8s-${short(namespace)}-${short(service)}-${hash.slice(0, 10)}`,
      VpcId: account.vpcId,
      Protocol: "TCP",
      Port: nodePort,
      TargetType: "instance",
      HealthCheckProtocol: protocol,
      HealthCheckIntervalSeconds: interval,
      HealthyThresholdCount: threshold,
      UnhealthyThresholdCount: threshold,
      ...(healthPort !== undefined && { HealthCheckPort: String(healthPort), HealthCheckPath: "/healthz" }),
      Tags: tagsOf(account, wanted),
    }),
  );
  return TargetGroups?.[0]?.TargetGroupArn;
}

async function deleteGroups({ aws }: Account, arns: readonly string[]): Promise<void> {
  for (const TargetGroupArn of arns) await aws.elb.send(new elb.DeleteTargetGroupCommand({ TargetGroupArn }));
}

export const networkBalancer: Kind = {
  async ensure(account, wanted, Subnets) {
    const client = account.aws.elb;
    const Tags = tagsOf(account, wanted);
    if (balancerIn(account, wanted) === undefined) {
      const Scheme = wanted.internal ? "internal" : "internet-facing";
      await client.send(
        new elb.CreateLoadBalancerCommand({ Name: wanted.name, Type: "network", Scheme, Subnets, Tags }),
      );
    }
    const { arn: LoadBalancerArn, listeners = [], crossZone } = balancerIn(account, wanted) ?? {};
    if (crossZone !== wanted.crossZone) {
      const Attributes = [{ Key: "load_balancing.cross_zone.enabled", Value: String(wanted.crossZone) }];
      await client.send(new elb.ModifyLoadBalancerAttributesCommand({ LoadBalancerArn, Attributes }));
    }
    const before = groupsOf(account, wanted);
    for (const { port, nodePort, certificate } of wanted.ports) {
      const settings: Omit<elb.CreateListenerInput, "LoadBalancerArn"> = {
        Port: port,
        Protocol: certificate === undefined ? "TCP" : "TLS",
        ...(certificate !== undefined && { Certificates: [{ CertificateArn: certificate }] }),
        DefaultActions: [
          { Type: "forward", TargetGroupArn: await ensureGroup(account, wanted, port, nodePort) },
        ],
      };
      const ListenerArn = listeners.find((one) => one.port === port)?.arn;
      // The real controller modifies the listener, which moto refuses for TLS.
      if (ListenerArn !== undefined) await client.send(new elb.DeleteListenerCommand({ ListenerArn }));
      await client.send(new elb.CreateListenerCommand({ LoadBalancerArn, ...settings, Tags }));
    }
    for (const { arn, port } of listeners) {
      if (!wanted.ports.some((one) => one.port === port))
        await client.send(new elb.DeleteListenerCommand({ ListenerArn: arn }));
    }
    const used = groupsOf(account, wanted);
    await deleteGroups(
      account,
      before.filter((arn) => !used.includes(arn)),
    );
  },

  /** It deregisters first. One instance of another VPC fails the registration of all, and the remaining ports. */
  async setInstances(account, wanted, ids) {
    for (const TargetGroupArn of groupsOf(account, wanted)) {
      const { add, drop } = difference(account, TargetGroupArn, ids);
      const input = (some: string[]) => ({ TargetGroupArn, Targets: some.map((Id) => ({ Id })) });
      if (drop.length > 0) await account.aws.elb.send(new elb.DeregisterTargetsCommand(input(drop)));
      if (add.length > 0) await account.aws.elb.send(new elb.RegisterTargetsCommand(input(add)));
    }
  },

  async remove(account, wanted) {
    const LoadBalancerArn = balancerIn(account, wanted)?.arn;
    if (LoadBalancerArn === undefined) return;
    const groups = groupsOf(account, wanted);
    await account.aws.elb.send(new elb.DeleteLoadBalancerCommand({ LoadBalancerArn }));
    await deleteGroups(account, groups);
  },
};
