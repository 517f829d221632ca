/** Creates a shape's launch templates, Auto Scaling groups and single instances through the SDK. */
import * as scaling from "@aws-sdk/client-auto-scaling";
import * as ec2 from "@aws-sdk/client-ec2";
import { tagged, tagList, ZONES, type Account, type Tags } from "./shape.ts";
import { patch } from "./workload.ts";

const MACHINE = { ImageId: "ami-0123456789abcdef0", InstanceType: "m5.xlarge" } as const;

interface GroupPlan {
  readonly name: string;
  readonly subnets: Readonly<Record<string, string>>;
  readonly size: number;
  readonly tags: Tags;
  /** Default: true. Instances also get the tags from the template. */
  readonly propagateTags?: boolean;
  readonly userData: string | Buffer;
  readonly template: ec2.RequestLaunchTemplateData;
  readonly mixedTypes?: readonly string[];
  readonly settings?: Partial<scaling.CreateAutoScalingGroupCommandInput>;
}

/** The launch template gets the group's name. */
export async function createGroup({ aws }: Pick<Account, "aws">, plan: GroupPlan): Promise<void> {
  const { name, size, tags, mixedTypes } = plan;
  const { LaunchTemplate } = await aws.ec2.send(
    new ec2.CreateLaunchTemplateCommand({
      LaunchTemplateName: name,
      LaunchTemplateData: {
        ...MACHINE,
        UserData: Buffer.from(plan.userData).toString("base64"),
        ...tagged("instance", tags),
        ...plan.template,
      },
      ...tagged("launch-template", tags),
    }),
  );
  const template = { LaunchTemplateId: LaunchTemplate?.LaunchTemplateId, Version: "$Latest" };
  const Overrides = mixedTypes?.map((InstanceType) => ({ InstanceType }));
  const MixedInstancesPolicy = {
    LaunchTemplate: { LaunchTemplateSpecification: template, Overrides },
    InstancesDistribution: {
      OnDemandBaseCapacity: 1,
      OnDemandPercentageAboveBaseCapacity: 50,
      SpotAllocationStrategy: "capacity-optimized",
    },
  };
  await aws.autoScaling.send(
    new scaling.CreateAutoScalingGroupCommand({
      AutoScalingGroupName: name,
      MinSize: size,
      DesiredCapacity: size,
      MaxSize: size + 2,
      VPCZoneIdentifier: Object.values(plan.subnets).join(","),
      ...(mixedTypes === undefined ? { LaunchTemplate: template } : { MixedInstancesPolicy }),
      Tags: tagList(tags).map((tag) => ({ ...tag, PropagateAtLaunch: plan.propagateTags ?? true })),
      ...plan.settings,
    }),
  );
}

interface InstancePlan extends Pick<GroupPlan, "subnets" | "tags"> {
  readonly securityGroups: string[];
  readonly userData?: string;
}

/** Launches an instance outside any group, in the first zone. */
export async function launch({ aws }: Account, plan: InstancePlan): Promise<string> {
  const { Instances } = await aws.ec2.send(
    new ec2.RunInstancesCommand({
      ...MACHINE,
      MinCount: 1,
      MaxCount: 1,
      SubnetId: plan.subnets[ZONES[0]],
      SecurityGroupIds: plan.securityGroups,
      ...(plan.userData !== undefined && { UserData: Buffer.from(plan.userData).toString("base64") }),
      ...tagged("instance", plan.tags),
    }),
  );
  return Instances?.[0]?.InstanceId ?? "";
}

/** The lab's control plane runs outside the cloud. Its Node gets an instance, so that it can be found in AWS. */
export async function launchControlPlane(account: Account, plan: InstancePlan): Promise<string> {
  const id = await launch(account, plan);
  await patch(account.api, "/api/v1/nodes/control-plane", {
    metadata: { labels: { "node.kubernetes.io/exclude-from-external-load-balancers": "" } },
    spec: { providerID: `aws:///${ZONES[0]}/${id}` },
  });
  return id;
}
