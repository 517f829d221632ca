/** Runs the reader of groups against answers in the shapes of the AWS SDK. */
import { AutoScalingClient } from "@aws-sdk/client-auto-scaling";
import { EC2Client } from "@aws-sdk/client-ec2";
import { vi } from "vitest";
import type { JsonObject } from "../../analysis/support/json.ts";
import type { SourceFacts } from "../../analysis/vpc/copy/source.ts";
import { readSources } from "../../cluster/aws/sources.ts";

export interface Sample {
  readonly group?: JsonObject;
  readonly data?: JsonObject;
  /** Answers by operation, which replace the defaults. */
  readonly answers?: Readonly<Record<string, JsonObject | Error>>;
}

export const tagList = (tags: Readonly<Record<string, string>>) =>
  Object.entries(tags).map(([Key, Value]) => ({ Key, Value }));

/** One group, `nodes`. The image of each template names the template and version that were asked for. */
export async function sourcesOf({ group, data, answers }: Sample = {}): Promise<SourceFacts> {
  const send = (command: { input: JsonObject }) => {
    const { LaunchTemplateId, Versions } = command.input;
    const ImageId = `${String(LaunchTemplateId)} ${String(Versions)}`;
    const all: NonNullable<Sample["answers"]> = {
      DescribeAutoScalingGroups: {
        AutoScalingGroups: [
          {
            AutoScalingGroupName: "nodes",
            LaunchTemplate: { LaunchTemplateId: "lt-1" },
            VPCZoneIdentifier: "subnet-old-eu-central-1a",
            DesiredCapacity: 1,
            Instances: [{ InstanceId: "i-1" }],
            ...group,
          },
        ],
      },
      DescribeLaunchTemplateVersions: {
        LaunchTemplateVersions: [
          {
            LaunchTemplateName: "nodes",
            LaunchTemplateData: { ImageId, SecurityGroupIds: ["sg-nodes"], ...data },
          },
        ],
      },
      DescribeLaunchTemplates: {
        LaunchTemplates: [{ LaunchTemplateName: "nodes", Tags: tagList({ Name: "nodes", team: "shop" }) }],
      },
      DescribeLifecycleHooks: {},
      DescribePolicies: {},
      DescribeScheduledActions: {},
      DescribeNotificationConfigurations: {},
      ...answers,
    };
    const operation = command.constructor.name.replace(/Command$/, "");
    const answer = all[operation] ?? new Error(`unexpected call ${operation}`);
    return answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer);
  };
  const spies = [AutoScalingClient, EC2Client].map(({ prototype }) =>
    vi.spyOn(prototype as unknown as { send: typeof send }, "send").mockImplementation(send),
  );
  try {
    const access = { region: "eu-central-1", clusterTag: "prod", vpcs: [], zoneIds: [] };
    return await readSources(access, ["nodes", "nodes-new"], new AbortController().signal);
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}
