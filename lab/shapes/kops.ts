/**
 * A kOps cluster with public topology. Names, tags and settings follow kubernetes/kops,
 * tests/integration/update_cluster/minimal-aws.
 */
import * as scaling from "@aws-sdk/client-auto-scaling";
import { startExternalDns } from "../cloud/controllers/external-dns.ts";
import { kopsController } from "../cloud/controllers/kops.ts";
import { startServiceController } from "../cloud/controllers/services.ts";
import { makeProfile } from "../cloud/existing.ts";
import { createGroup, launchControlPlane } from "./machines.ts";
import { ALL_TRAFFIC, OldVpc, tcp } from "./network.ts";
import { SECRET, tagList, type Account, type BuiltShape, type Tags } from "./shape.ts";
import { BALANCER_ANNOTATION, createApp, createIngress, HTTP, HTTPS } from "./workload.ts";

const CLUSTER = "k8s.lab.example";
const NODES = `nodes.${CLUSTER}`;
const MASTERS = `masters.${CLUSTER}`;
const INSTANCE_GROUPS = ["edge", "nodes"];
const GROUP_LABEL = "kops.k8s.io/instancegroup";
const NODE_LABEL = "k8s.io/cluster-autoscaler/node-template/label";
export const EXTERNAL_DNS = "external-dns";

const tags = (Name: string, more: Tags = {}): Tags => ({
  Name,
  KubernetesCluster: CLUSTER,
  [`kubernetes.io/cluster/${CLUSTER}`]: "owned",
  ...more,
});

const groupTags = (group: string): Tags =>
  tags(`${group}.${CLUSTER}`, {
    "aws-node-termination-handler/managed": "",
    "k8s.io/role/node": "1",
    [GROUP_LABEL]: group,
    [`${NODE_LABEL}/${GROUP_LABEL}`]: group,
    [`${NODE_LABEL}/node-role.kubernetes.io/node`]: "",
    "k8s.io/cluster-autoscaler/enabled": "1",
    [`k8s.io/cluster-autoscaler/${CLUSTER}`]: "1",
  });

const userData = (group: string): string => `#!/bin/bash
export REGISTRY_TOKEN=${SECRET}
cat > /opt/kops/conf/kube_env.yaml << 'END'
CloudProvider: aws
ClusterName: ${CLUSTER}
ConfigServer:
  servers:
  - https://kops-controller.internal.${CLUSTER}:3988/
InstanceGroupName: ${group}
InstanceGroupRole: Node
NodeupConfigHash: ${Buffer.from(group.padEnd(32)).toString("base64")}
END
/opt/kops/bin/nodeup --conf=/opt/kops/conf/kube_env.yaml
`;

export async function buildKops(account: Account): Promise<BuiltShape> {
  const { api, aws, cloud, zone } = account;
  const { vpcId, subnets, nodes, masters } = await createNetwork(account);
  await makeProfile(aws, NODES);
  const controlPlaneInstance = await launchControlPlane(account, {
    subnets,
    securityGroups: [masters],
    tags: tags(`control-plane.${MASTERS}`, { "k8s.io/role/control-plane": "1" }),
  });
  cloud.admit(kopsController({ clusterName: CLUSTER, roles: [NODES, MASTERS] }));
  for (const group of INSTANCE_GROUPS) await createInstanceGroup(account, group, subnets, nodes);
  account.own(await startServiceController({ ...account, vpcId, clusterName: CLUSTER }));
  await createApp(api, { name: "shop", replicas: 4, pod: { nodeSelector: { [GROUP_LABEL]: "nodes" } } });
  await createIngresses(account);
  return {
    clusterName: CLUSTER,
    vpcId,
    subnets,
    controlPlaneSecurityGroup: masters,
    controlPlaneInstance,
    groups: INSTANCE_GROUPS.map((group) => `${group}.${CLUSTER}`),
    targets: [
      { name: zone, port: 80 },
      { name: zone, port: 443 },
      ...[`shop.apps.${zone}`, `office.${zone}`].flatMap((name) => [80, 443].map((port) => ({ name, port }))),
    ],
  };
}

async function createNetwork(account: Account) {
  const vpc = await OldVpc.create(account, tags(CLUSTER));
  const roles = { "kubernetes.io/role/elb": "1", "kubernetes.io/role/internal-elb": "1" };
  const subnets = await vpc.subnets(3, (zone) =>
    tags(`${zone}.${CLUSTER}`, { SubnetType: "Public", ...roles }),
  );
  await vpc.routeTable(
    Object.values(subnets),
    { GatewayId: await vpc.internetGateway(tags(CLUSTER)) },
    tags(CLUSTER, { "kubernetes.io/kops/role": "public" }),
  );
  const nodes = await vpc.securityGroup(tags(NODES));
  const masters = await vpc.securityGroup(tags(MASTERS));
  await vpc.allow(nodes, nodes, ALL_TRAFFIC);
  await vpc.allow(nodes, masters, ALL_TRAFFIC);
  await vpc.allow(masters, masters, ALL_TRAFFIC);
  const udp = { IpProtocol: "udp", FromPort: 1, ToPort: 65_535 };
  await vpc.allow(masters, nodes, tcp(1, 2_379), tcp(2_382, 4_000), tcp(4_003, 65_535), udp);
  return { vpcId: vpc.id, subnets, nodes, masters };
}

async function createInstanceGroup(
  account: Account,
  group: string,
  subnets: BuiltShape["subnets"],
  securityGroup: string,
): Promise<void> {
  const name = `${group}.${CLUSTER}`;
  await createGroup(account, {
    name,
    subnets,
    size: 3,
    tags: groupTags(group),
    userData: userData(group),
    ...(group === "nodes" && { mixedTypes: ["m5.xlarge", "m5a.xlarge"] }),
    template: {
      IamInstanceProfile: { Name: NODES },
      BlockDeviceMappings: [
        {
          DeviceName: "/dev/xvda",
          Ebs: { VolumeType: "gp3", VolumeSize: 128, Encrypted: true, DeleteOnTermination: true },
        },
      ],
      MetadataOptions: { HttpEndpoint: "enabled", HttpTokens: "required", HttpPutResponseHopLimit: 1 },
      Monitoring: { Enabled: false },
      NetworkInterfaces: [
        {
          DeviceIndex: 0,
          AssociatePublicIpAddress: true,
          DeleteOnTermination: true,
          Ipv6AddressCount: 0,
          Groups: [securityGroup],
        },
      ],
    },
  });
  await account.aws.autoScaling.send(
    new scaling.PutLifecycleHookCommand({
      AutoScalingGroupName: name,
      LifecycleHookName: `${group}-NTHLifecycleHook`,
      LifecycleTransition: "autoscaling:EC2_INSTANCE_TERMINATING",
      DefaultResult: "CONTINUE",
      // kOps sets 300 s, but the lab has no termination handler that ends the wait early.
      HeartbeatTimeout: 30,
    }),
  );
}

async function createIngresses(account: Account): Promise<void> {
  const { api, zone } = account;
  const annotations = (names: string) => ({
    [`${BALANCER_ANNOTATION}-type`]: "nlb",
    [`${BALANCER_ANNOTATION}-cross-zone-load-balancing-enabled`]: "true",
    "external-dns.alpha.kubernetes.io/hostname": names,
  });
  await createIngress(api, {
    name: "ingress",
    pod: { nodeSelector: { [GROUP_LABEL]: "edge" } },
    annotations: annotations(`${zone},*.apps.${zone}`),
    service: { externalTrafficPolicy: "Local", ports: [HTTP, HTTPS] },
  });
  await createIngress(api, {
    name: "office",
    annotations: { ...annotations(`office.${zone}`), [`${BALANCER_ANNOTATION}-internal`]: "true" },
    service: { ports: [HTTP, HTTPS] },
  });
  await createApp(api, {
    name: EXTERNAL_DNS,
    replicas: 1,
    container: {
      image: "registry.k8s.io/external-dns/external-dns:v0.15.0",
      args: ["--source=service", "--provider=aws", `--txt-owner-id=${CLUSTER}`],
    },
  });
  const selector = `app=${EXTERNAL_DNS}`;
  account.own(await startExternalDns({ ...account, namespace: EXTERNAL_DNS, selector, ownerId: CLUSTER }));
}

/** Like `kops update cluster --yes`, resumes processes and restores tags (upup/pkg/fi/cloudup/awstasks/autoscalinggroup.go). */
export async function kopsUpdate({ autoScaling }: Account["aws"]): Promise<void> {
  for (const group of INSTANCE_GROUPS) {
    const name = `${group}.${CLUSTER}`;
    const wanted = groupTags(group);
    const resource = { ResourceId: name, ResourceType: "auto-scaling-group", PropagateAtLaunch: true };
    const { AutoScalingGroups } = await autoScaling.send(
      new scaling.DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: [name] }),
    );
    const unknown = (AutoScalingGroups?.[0]?.Tags ?? []).flatMap(({ Key = "", Value }) =>
      Key in wanted ? [] : [{ ...resource, Key, Value }],
    );
    if (unknown.length > 0) await autoScaling.send(new scaling.DeleteTagsCommand({ Tags: unknown }));
    await autoScaling.send(
      new scaling.CreateOrUpdateTagsCommand({
        Tags: tagList(wanted).map((tag) => ({ ...resource, ...tag })),
      }),
    );
    await autoScaling.send(new scaling.ResumeProcessesCommand({ AutoScalingGroupName: name }));
  }
}
