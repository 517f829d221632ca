/**
 * A Cluster API cluster with one MachinePool, and four things that plan `vpc` cannot move. Names, tags and rules follow
 * kubernetes-sigs/cluster-api-provider-aws, pkg/cloud/services/{network,securitygroup,autoscaling}.
 */
import { RegisterTargetsCommand } from "@aws-sdk/client-elastic-load-balancing-v2";
import { startServiceController } from "../cloud/controllers/services.ts";
import { makeProfile } from "../cloud/existing.ts";
import { createBalancer, createCname } from "./balancers.ts";
import { createGroup, launch, launchControlPlane } from "./machines.ts";
import { OldVpc, tcp } from "./network.ts";
import { JOIN_TOKEN, type Account, type BuiltShape, type Tags } from "./shape.ts";
import { BALANCER_ANNOTATION, createApp, createIngress, HTTP } from "./workload.ts";

const CLUSTER = "capi";
const POOL = `${CLUSTER}-mp-0`;
const PROFILE = "nodes.cluster-api-provider-aws.sigs.k8s.io";
const MEMBER = { [`kubernetes.io/cluster/${CLUSTER}`]: "owned" };

export const ALB = "admin-alb";
export const HOST_DATA = "minio";
export const mirrorAddress = (octet: number): string => `10.${octet}.0.200`;

const tags = (name: string, role: string, more: Tags = {}): Tags => ({
  Name: `${CLUSTER}-${name}`,
  [`sigs.k8s.io/cluster-api-provider-aws/cluster/${CLUSTER}`]: "owned",
  "sigs.k8s.io/cluster-api-provider-aws/role": role,
  ...more,
});

export const cloudConfig = (mirror: string, pool = "mp-0"): string => `## template: jinja
#cloud-config
write_files:
  - path: /etc/containerd/certs.d/docker.io/hosts.toml
    content: '[host."https://${mirror}:5000"]'
  - path: /etc/default/kubelet
    content: KUBELET_EXTRA_ARGS=--node-labels=pool=${pool}
runcmd:
  - kubeadm join ${CLUSTER}-apiserver.lab.example:6443 --token ${JOIN_TOKEN}
`;

export async function buildClusterApi(account: Account): Promise<BuiltShape> {
  const { api, aws, octet, zone } = account;
  const { vpc, subnets } = await createNetwork(account);
  const { node, lb, controlPlane } = await createSecurityGroups(vpc);
  await makeProfile(aws, PROFILE);
  const controlPlaneInstance = await launchControlPlane(account, {
    subnets,
    securityGroups: [controlPlane, node, lb],
    tags: tags("control-plane-x7k2p", "control-plane", MEMBER),
  });
  await createGroup(account, {
    name: POOL,
    subnets,
    size: 2,
    tags: tags("mp-0", "node", MEMBER),
    propagateTags: false,
    userData: cloudConfig(mirrorAddress(octet)),
    template: { IamInstanceProfile: { Name: PROFILE }, SecurityGroupIds: [node, lb] },
  });
  await launch(account, {
    subnets,
    securityGroups: [node, lb],
    tags: tags("md-0-9fz4q", "node", { ...MEMBER, MachineName: `default/${CLUSTER}-md-0-9fz4q` }),
    userData: cloudConfig(mirrorAddress(octet), "md-0"),
  });
  const controller = await startServiceController({ ...account, vpcId: vpc.id, clusterName: CLUSTER });
  account.own(controller);
  const pod = { nodeSelector: { pool: "mp-0" } };
  const annotations = { [`${BALANCER_ANNOTATION}-type`]: "nlb" };
  await createIngress(api, { name: "ingress", pod, annotations, service: { ports: [HTTP] } });
  await createCname(account, `www.${zone}`, (await controller.balancerOf("ingress", "ingress")).dnsName);
  await createApp(api, {
    name: HOST_DATA,
    replicas: 1,
    pod: { ...pod, volumes: [{ name: "data", hostPath: { path: "/mnt/objects" } }] },
    container: { volumeMounts: [{ name: "data", mountPath: "/data" }] },
  });
  await createAlb(account, vpc.id, Object.values(subnets));
  return {
    clusterName: CLUSTER,
    vpcId: vpc.id,
    subnets,
    controlPlaneSecurityGroup: controlPlane,
    controlPlaneInstance,
    groups: [POOL],
    targets: [{ name: `www.${zone}`, port: 80 }],
  };
}

/** Every subnet has a separate route table, and every zone has a NAT gateway. */
async function createNetwork(account: Account) {
  const vpc = await OldVpc.create(account, tags("vpc", "common"));
  const subnetsOf = (kind: string, role: string) =>
    vpc.subnets(2, (zone) =>
      tags(`subnet-${kind}-${zone}`, kind, { ...MEMBER, [`kubernetes.io/role/${role}`]: "1" }),
    );
  const subnets = await subnetsOf("private", "internal-elb");
  const GatewayId = await vpc.internetGateway(tags("igw", "common"));
  for (const [zone, subnet] of Object.entries(await subnetsOf("public", "elb"))) {
    await vpc.routeTable([subnet], { GatewayId }, tags(`rt-public-${zone}`, "common", MEMBER));
    const NatGatewayId = await vpc.natGateway(subnet, tags("nat", "common"));
    await vpc.routeTable(
      [subnets[zone] ?? ""],
      { NatGatewayId },
      tags(`rt-private-${zone}`, "common", MEMBER),
    );
  }
  return { vpc, subnets };
}

async function createSecurityGroups(vpc: OldVpc) {
  const node = await vpc.securityGroup(tags("node", "node"));
  const lb = await vpc.securityGroup(tags("lb", "lb", MEMBER));
  const controlPlane = await vpc.securityGroup(tags("controlplane", "controlplane"));
  const calico = [tcp(179), { IpProtocol: "4", FromPort: -1, ToPort: -1 }];
  await vpc.allow(node, "0.0.0.0/0", tcp(30_000, 32_767));
  for (const source of [node, controlPlane]) {
    await vpc.allow(node, source, tcp(10_250), ...calico);
    await vpc.allow(controlPlane, source, tcp(6_443), ...calico);
  }
  return { node, lb, controlPlane };
}

async function createAlb(account: Account, VpcId: string, Subnets: string[]): Promise<void> {
  const { targetGroupArn } = await createBalancer(account, {
    balancer: { Name: ALB, Type: "application", Scheme: "internal", Subnets },
    targets: { VpcId, Protocol: "HTTP", Port: 30_001 },
    listener: { Protocol: "HTTP", Port: 80 },
  });
  const Targets = account.cloud.view
    .instances()
    .flatMap(({ id, group }) => (group === POOL ? [{ Id: id }] : []));
  await account.aws.elb.send(new RegisterTargetsCommand({ TargetGroupArn: targetGroupArn, Targets }));
}
