/** A Service's Classic Load Balancer (kubernetes/cloud-provider-aws, pkg/providers/v1/aws.go and aws_loadbalancer.go). */
import { CreateSecurityGroupCommand, DeleteSecurityGroupCommand } from "@aws-sdk/client-ec2";
import * as elb from "@aws-sdk/client-elastic-load-balancing";
import { classicId } from "../classic.ts";
import { readSecurityGroups } from "../endpoint/reads/network.ts";
import { allow, tcp } from "./security-rules.ts";
import {
  balancerIn,
  clusterKey,
  difference,
  tagsOf,
  type Account,
  type Kind,
  type Wanted,
} from "./service.ts";

const findGroup = async ({ aws }: Account, { name }: Wanted): Promise<string | undefined> =>
  (await readSecurityGroups(aws.ec2)).find((one) => one.name === `k8s-elb-${name}`)?.id;

async function createGroup(account: Account, { name, namespace, service }: Wanted): Promise<string> {
  const { GroupId = "" } = await account.aws.ec2.send(
    new CreateSecurityGroupCommand({
      GroupName: `k8s-elb-${name}`,
      Description: `Security group for Kubernetes ELB ${name} (${namespace}/${service})`,
      VpcId: account.vpcId,
      TagSpecifications: [
        { ResourceType: "security-group", Tags: [{ Key: clusterKey(account), Value: "owned" }] },
      ],
    }),
  );
  return GroupId;
}

export const classicBalancer: Kind = {
  async ensure(account, wanted, Subnets) {
    const client = account.aws.classic;
    const { name: LoadBalancerName, ports, healthPort, sourceRanges } = wanted;
    const group = (await findGroup(account, wanted)) ?? (await createGroup(account, wanted));
    const pathMtu = { ...tcp(3, sourceRanges), IpProtocol: "icmp", ToPort: 4 };
    await allow(account, group, [...ports.map(({ port }) => tcp(port, sourceRanges)), pathMtu]);
    const Listeners = ports.map(({ port, nodePort, certificate }) => ({
      LoadBalancerPort: port,
      Protocol: certificate === undefined ? "TCP" : "SSL",
      InstancePort: nodePort,
      InstanceProtocol: "TCP",
      SSLCertificateId: certificate,
    }));
    const LoadBalancerPorts = balancerIn(account, wanted)?.listeners.map(({ port }) => port);
    if (LoadBalancerPorts === undefined) {
      await client.send(
        new elb.CreateLoadBalancerCommand({
          LoadBalancerName,
          Listeners,
          Subnets,
          SecurityGroups: [group],
          Scheme: wanted.internal ? "internal" : undefined,
          Tags: tagsOf(account, wanted),
        }),
      );
    } else {
      await client.send(new elb.DeleteLoadBalancerListenersCommand({ LoadBalancerName, LoadBalancerPorts }));
      await client.send(new elb.CreateLoadBalancerListenersCommand({ LoadBalancerName, Listeners }));
    }
    const LoadBalancerAttributes = { CrossZoneLoadBalancing: { Enabled: wanted.crossZone } };
    await client.send(
      new elb.ModifyLoadBalancerAttributesCommand({ LoadBalancerName, LoadBalancerAttributes }),
    );
    const Target = healthPort === undefined ? `TCP:${ports[0]?.nodePort ?? 0}` : `HTTP:${healthPort}/healthz`;
    const HealthCheck = { Target, Interval: 10, Timeout: 5, HealthyThreshold: 2, UnhealthyThreshold: 6 };
    await client.send(new elb.ConfigureHealthCheckCommand({ LoadBalancerName, HealthCheck }));
  },

  /** It registers first, so one instance of another VPC also keeps it from deregistering. */
  async setInstances(account, { name }, ids) {
    const client = account.aws.classic;
    const { add, drop } = difference(account, classicId(name), ids);
    const input = (some: string[]) => ({
      LoadBalancerName: name,
      Instances: some.map((InstanceId) => ({ InstanceId })),
    });
    if (add.length > 0) await client.send(new elb.RegisterInstancesWithLoadBalancerCommand(input(add)));
    if (drop.length > 0) await client.send(new elb.DeregisterInstancesFromLoadBalancerCommand(input(drop)));
  },

  async remove(account, wanted) {
    await account.aws.classic.send(new elb.DeleteLoadBalancerCommand({ LoadBalancerName: wanted.name }));
    const GroupId = await findGroup(account, wanted);
    if (GroupId !== undefined) await account.aws.ec2.send(new DeleteSecurityGroupCommand({ GroupId }));
  },
};
