/** A control plane as kOps creates it (kubernetes/kops, tests/integration/update_cluster/ha and complex). */
import { setTimeout as sleep } from "node:timers/promises";
import { CreateVolumeCommand } from "@aws-sdk/client-ec2";
import {
  DescribeLoadBalancersCommand,
  ModifyLoadBalancerAttributesCommand,
} from "@aws-sdk/client-elastic-load-balancing-v2";
import { ChangeResourceRecordSetsCommand, type ResourceRecordSet } from "@aws-sdk/client-route-53";
import type { Controller } from "../cloud/controllers/loop.ts";
import { makeProfile } from "../cloud/existing.ts";
import { messageOf } from "../cluster/errors.ts";
import { createBalancer } from "../shapes/balancers.ts";
import { createGroup } from "../shapes/machines.ts";
import { tagged, tagList, ZONES, type Account, type OldCluster } from "../shapes/shape.ts";
import { KOPS_ETCD, kopsMemberName } from "./etcd-manager.ts";
import { PORTS, type ControlPlane } from "./index.ts";

export const KOPS_API = { balancer: "api-k8s-lab-example-vd3t5n", port: 443 } as const;
const ROLE = { "k8s.io/role/control-plane": "1", "k8s.io/role/master": "1" };

type Site = Pick<Account, "aws"> & { readonly old: OldCluster };

const owned = ({ clusterName }: OldCluster, Name: string) => ({
  Name,
  KubernetesCluster: clusterName,
  [`kubernetes.io/cluster/${clusterName}`]: "owned",
});

/** Returns the members as the config lists them. */
export async function buildKopsControlPlane(site: Site) {
  await makeProfile(site.aws, `masters.${site.old.clusterName}`);
  const targetGroupArn = await createApi(site);
  const members = [];
  for (const zone of ZONES) {
    const name = zone.slice(-1);
    const etcd = await createVolumes(site, name, zone);
    members.push({ name, zone, from: await createMachine(site, zone, targetGroupArn), etcd });
  }
  return members;
}

async function createVolumes({ aws, old }: Site, member: string, zone: string) {
  const etcd: Record<string, { name: string; volume: string }> = {};
  for (const cluster of Object.keys(KOPS_ETCD)) {
    const tags = {
      ...owned(old, `${member}.etcd-${cluster}.${old.clusterName}`),
      ...ROLE,
      [`k8s.io/etcd/${cluster}`]: `${member}/a,b,c`,
    };
    const { VolumeId: volume = "" } = await aws.ec2.send(
      new CreateVolumeCommand({
        AvailabilityZone: zone,
        Size: 20,
        VolumeType: "gp3",
        ...tagged("volume", tags),
      }),
    );
    etcd[cluster] = { name: kopsMemberName(cluster, member), volume };
  }
  return etcd;
}

/** Returns the name of its Auto Scaling group. */
async function createMachine(site: Site, zone: string, targetGroupArn: string): Promise<string> {
  const { old } = site;
  const group = `control-plane-${zone}`;
  const name = `${group}.masters.${old.clusterName}`;
  const label = "k8s.io/cluster-autoscaler/node-template/label";
  await createGroup(site, {
    name,
    subnets: { [zone]: old.subnets[zone] ?? "" },
    size: 1,
    tags: {
      ...owned(old, name),
      ...ROLE,
      "kops.k8s.io/instancegroup": group,
      [`${label}/node-role.kubernetes.io/control-plane`]: "",
      [`${label}/node.kubernetes.io/exclude-from-external-load-balancers`]: "",
    },
    userData: `#!/bin/bash
cat > /opt/kops/conf/kube_env.yaml << 'END'
ClusterName: ${old.clusterName}
InstanceGroupName: ${group}
InstanceGroupRole: ControlPlane
END
KUBELET_FLAGS='--register-with-taints=node-role.kubernetes.io/control-plane=:NoSchedule'
`,
    template: {
      IamInstanceProfile: { Name: `masters.${old.clusterName}` },
      NetworkInterfaces: [
        { DeviceIndex: 0, AssociatePublicIpAddress: true, Groups: [old.controlPlaneSecurityGroup] },
      ],
    },
    settings: { MaxSize: 1, TargetGroupARNs: [targetGroupArn] },
  });
  return name;
}

/** Creates the internet-facing load balancer and its alias record. Returns the ARN of its target group. */
async function createApi(site: Site): Promise<string> {
  const { aws, old } = site;
  const Name = `api.${old.clusterName}`;
  const { targetGroupArn, dnsName } = await createBalancer(site, {
    balancer: {
      Name: KOPS_API.balancer,
      Type: "network",
      Scheme: "internet-facing",
      Subnets: Object.values(old.subnets),
      Tags: tagList(owned(old, Name)),
    },
    targets: { Protocol: "TCP", Port: PORTS.api, VpcId: old.vpcId },
    listener: { Protocol: "TCP", Port: KOPS_API.port },
  });
  const { LoadBalancers } = await aws.elb.send(
    new DescribeLoadBalancersCommand({ Names: [KOPS_API.balancer] }),
  );
  const { LoadBalancerArn, CanonicalHostedZoneId: HostedZoneId } = LoadBalancers?.[0] ?? {};
  const Attributes = [{ Key: "load_balancing.cross_zone.enabled", Value: "true" }];
  await aws.elb.send(new ModifyLoadBalancerAttributesCommand({ LoadBalancerArn, Attributes }));
  await upsert(site, {
    Name,
    Type: "A",
    AliasTarget: { DNSName: dnsName, HostedZoneId, EvaluateTargetHealth: false },
  });
  return targetGroupArn;
}

const upsert = ({ aws, old }: Site, record: ResourceRecordSet) =>
  aws.route53.send(
    new ChangeResourceRecordSetsCommand({
      HostedZoneId: old.zoneId,
      ChangeBatch: { Changes: [{ Action: "UPSERT", ResourceRecordSet: record }] },
    }),
  );

/** Keeps kOps' internal names on the machines whose API server is ready. */
export function startDnsController(site: Site, controlPlane: ControlPlane): Controller {
  const stopping = new AbortController();
  const errors: string[] = [];
  let published = "";
  const publish = async (): Promise<void> => {
    const addresses = controlPlane.machines().flatMap(({ isReady, address }) => (isReady ? [address] : []));
    if (addresses.length === 0 || addresses.join() === published) return;
    const ResourceRecords = addresses.map((Value) => ({ Value }));
    for (const host of ["api", "kops-controller"])
      await upsert(site, {
        Name: `${host}.internal.${site.old.clusterName}`,
        Type: "A",
        TTL: 60,
        ResourceRecords,
      });
    published = addresses.join();
  };
  const running = (async () => {
    while (!stopping.signal.aborted) {
      await publish().catch((error: unknown) => errors.push(messageOf(error)));
      await sleep(500);
    }
  })();
  return {
    errors: () => errors,
    stop: () => {
      stopping.abort();
      return running;
    },
  };
}
