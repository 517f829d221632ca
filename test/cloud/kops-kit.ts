/** The parts of the cluster in controllers.real.test.ts. */
import { gzipSync } from "node:zlib";
import { CreateAutoScalingGroupCommand } from "@aws-sdk/client-auto-scaling";
import * as ec2 from "@aws-sdk/client-ec2";
import type { MotoClients } from "../../lab/cloud/endpoint/clients.ts";
import type { Json } from "../../lab/cluster/api.ts";
import { REGION } from "./facts.ts";

/** Creates a VPC with a group over two zones, which uses its template's second version. Returns the VPC's id. */
export async function kopsGroup(aws: MotoClients, name: string, octet: number): Promise<string> {
  const VpcId =
    (await aws.ec2.send(new ec2.CreateVpcCommand({ CidrBlock: `10.${octet}.0.0/16` }))).Vpc?.VpcId ?? "";
  const subnets: string[] = [];
  for (const [index, zone] of ["a", "b"].entries()) {
    const input = { VpcId, CidrBlock: `10.${octet}.${index}.0/24`, AvailabilityZone: REGION + zone };
    subnets.push((await aws.ec2.send(new ec2.CreateSubnetCommand(input))).Subnet?.SubnetId ?? "");
  }
  const { GroupId = "" } = await aws.ec2.send(
    new ec2.CreateSecurityGroupCommand({ VpcId, GroupName: name, Description: name }),
  );
  await aws.ec2.send(
    new ec2.CreateTagsCommand({
      Resources: [...subnets, GroupId],
      Tags: [{ Key: "kubernetes.io/cluster/k", Value: "owned" }],
    }),
  );
  const pool = "k8s.io/cluster-autoscaler/node-template/label/pool";
  const first = { ImageId: "ami-12c6146b", InstanceType: "m5.large" } as const;
  await aws.ec2.send(
    new ec2.CreateLaunchTemplateCommand({ LaunchTemplateName: name, LaunchTemplateData: first }),
  );
  await aws.ec2.send(
    new ec2.CreateLaunchTemplateVersionCommand({
      LaunchTemplateName: name,
      LaunchTemplateData: {
        ...first,
        UserData: gzipSync("InstanceGroupName: nodes\n").toString("base64"),
        IamInstanceProfile: { Name: "nodes.k" },
        NetworkInterfaces: [{ DeviceIndex: 0, AssociatePublicIpAddress: true, Groups: [GroupId] }],
        TagSpecifications: [
          {
            ResourceType: "instance",
            Tags: [
              { Key: "kops.k8s.io/instancegroup", Value: "nodes" },
              { Key: pool, Value: "overridden" },
            ],
          },
        ],
      },
    }),
  );
  await aws.autoScaling.send(
    new CreateAutoScalingGroupCommand({
      AutoScalingGroupName: name,
      MinSize: 2,
      MaxSize: 2,
      VPCZoneIdentifier: subnets.join(),
      LaunchTemplate: { LaunchTemplateName: name, Version: "$Latest" },
      Tags: [{ Key: pool, Value: name, PropagateAtLaunch: true }],
      LifecycleHookSpecificationList: [
        { LifecycleHookName: "drain", LifecycleTransition: "autoscaling:EC2_INSTANCE_TERMINATING" },
      ],
    }),
  );
  return VpcId;
}

/** Its pod runs only if a Node got its label from the group's tag. */
export const deployment = (app: string): Json => ({
  metadata: { name: app },
  spec: {
    selector: { matchLabels: { app } },
    template: {
      metadata: { labels: { app } },
      spec: {
        nodeSelector: { pool: "old" },
        containers: [{ name: app, image: "app:1", ports: [{ name: "web", containerPort: 8080 }] }],
      },
    },
  },
});

export const service = (
  name: string,
  hostname: string,
  policy: string,
  settings: Record<string, string>,
): Json => ({
  metadata: {
    name,
    annotations: {
      "external-dns.alpha.kubernetes.io/hostname": hostname,
      ...Object.fromEntries(
        Object.entries(settings).map(([key, value]) => [
          `service.beta.kubernetes.io/aws-load-balancer-${key}`,
          value,
        ]),
      ),
    },
  },
  spec: {
    type: "LoadBalancer",
    externalTrafficPolicy: policy,
    selector: { app: "web" },
    ports: [
      { name: "http", port: 80, targetPort: "web" },
      { name: "https", port: 443, targetPort: "web" },
    ],
  },
});
