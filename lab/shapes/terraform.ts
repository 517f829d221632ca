/**
 * A kubeadm cluster in a VPC from terraform-aws-modules/terraform-aws-vpc with `single_nat_gateway` (names from its main.tf).
 * Nothing has the tag KubernetesCluster.
 */
import { gzipSync } from "node:zlib";
import { startServiceController } from "../cloud/controllers/services.ts";
import { makeProfile } from "../cloud/existing.ts";
import { CNAME_TTL_SECONDS, createBalancer, createCname } from "./balancers.ts";
import { createGroup, launchControlPlane } from "./machines.ts";
import { ALL_TRAFFIC, OldVpc, tcp } from "./network.ts";
import { JOIN_TOKEN, tagList, ZONES, type Account, type BuiltShape, type Tags } from "./shape.ts";
import { createIngress, HTTP } from "./workload.ts";

const CLUSTER = "prod";
const MEMBER = { [`kubernetes.io/cluster/${CLUSTER}`]: "owned" };
const POOLS = { workers: 2, batch: 0 };

/** The ingress whose load balancer Terraform created, and whose name is at another DNS provider. */
export const PARTNERS = { service: "partners", nodePort: 30_443, name: "partners.other.example" } as const;

export function pointPartnersTo(cloud: Account["cloud"], dnsName: string): void {
  cloud.foreignZone("other.example").point(PARTNERS.name, dnsName, CNAME_TTL_SECONDS);
}

const tags = (Name: string, more: Tags = {}): Tags => ({ Name, Terraform: "true", ...more });

/** Terraform's `cloudinit_config` compresses by default. */
const userData = (pool: string, zone: string): Buffer =>
  gzipSync(`#!/bin/bash
echo 'KUBELET_EXTRA_ARGS=--node-labels=pool=${pool}' > /etc/default/kubelet
kubeadm join api.${zone}:6443 --token ${JOIN_TOKEN}
`);

export async function buildTerraform(account: Account): Promise<BuiltShape> {
  const { api, aws, zone } = account;
  const { vpcId, subnets, publicSubnets, workers, controlPlane } = await createNetwork(account);
  const { targetGroupArn, ca } = await createPartners(account, vpcId, publicSubnets);
  await makeProfile(aws, `${CLUSTER}-workers`);
  const controlPlaneInstance = await launchControlPlane(account, {
    subnets,
    securityGroups: [controlPlane],
    tags: tags(`${CLUSTER}-control-plane`, MEMBER),
  });
  for (const [pool, size] of Object.entries(POOLS))
    await createGroup(account, {
      name: `${CLUSTER}-${pool}`,
      subnets,
      size,
      tags: tags(`${CLUSTER}-${pool}`, MEMBER),
      userData: userData(pool, zone),
      template: { IamInstanceProfile: { Name: `${CLUSTER}-workers` }, SecurityGroupIds: [workers] },
      settings: pool === "workers" ? { TargetGroupARNs: [targetGroupArn] } : {},
    });
  const controller = await startServiceController({ ...account, vpcId, clusterName: CLUSTER });
  account.own(controller);
  await createIngress(api, { name: "ingress", service: { ports: [HTTP] } });
  await createCname(account, `www.${zone}`, (await controller.balancerOf("ingress", "ingress")).dnsName);
  return {
    clusterName: CLUSTER,
    vpcId,
    subnets,
    controlPlaneSecurityGroup: controlPlane,
    controlPlaneInstance,
    groups: Object.keys(POOLS).map((pool) => `${CLUSTER}-${pool}`),
    targets: [
      { name: `www.${zone}`, port: 80 },
      { name: PARTNERS.name, port: 443, ca },
    ],
  };
}

async function createNetwork(account: Account) {
  const vpc = await OldVpc.create(account, tags(CLUSTER));
  const subnetsOf = (kind: string, role: string) =>
    vpc.subnets(2, (zone) =>
      tags(`${CLUSTER}-${kind}-${zone}`, { ...MEMBER, [`kubernetes.io/role/${role}`]: "1" }),
    );
  const subnets = await subnetsOf("private", "internal-elb");
  const publicSubnets = Object.values(await subnetsOf("public", "elb"));
  const GatewayId = await vpc.internetGateway(tags(CLUSTER));
  await vpc.routeTable(publicSubnets, { GatewayId }, tags(`${CLUSTER}-public`));
  const NatGatewayId = await vpc.natGateway(publicSubnets[0], tags(`${CLUSTER}-${ZONES[0]}`));
  await vpc.routeTable(Object.values(subnets), { NatGatewayId }, tags(`${CLUSTER}-private`));
  const workers = await vpc.securityGroup(tags(`${CLUSTER}-workers`, MEMBER), "Managed by Terraform");
  const controlPlane = await vpc.securityGroup(tags(`${CLUSTER}-control-plane`), "Managed by Terraform");
  await vpc.allow(workers, workers, ALL_TRAFFIC);
  await vpc.allow(workers, controlPlane, ALL_TRAFFIC);
  await vpc.allow(workers, "0.0.0.0/0", tcp(PARTNERS.nodePort));
  await vpc.allow(controlPlane, workers, tcp(6_443));
  return { vpcId: vpc.id, subnets, publicSubnets, workers, controlPlane };
}

async function createPartners(account: Account, VpcId: string, Subnets: string[]) {
  const { service, nodePort, name } = PARTNERS;
  const Name = `${CLUSTER}-${service}`;
  const { arn, pem } = await account.cloud.certificate([name]);
  await createIngress(account.api, {
    name: service,
    service: { type: "NodePort", ports: [{ ...HTTP, nodePort }] },
  });
  const { targetGroupArn, dnsName } = await createBalancer(account, {
    balancer: { Name, Type: "network", Scheme: "internet-facing", Subnets, Tags: tagList(tags(Name)) },
    targets: { VpcId, Protocol: "TCP", Port: nodePort },
    listener: {
      Protocol: "TLS",
      Port: 443,
      Certificates: [{ CertificateArn: arn }],
      SslPolicy: "ELBSecurityPolicy-TLS13-1-2-2021-06",
    },
  });
  pointPartnersTo(account.cloud, dnsName);
  return { targetGroupArn, ca: pem };
}
