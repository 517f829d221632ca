/** Reads Auto Scaling groups with everything that is needed to copy them. */
import {
  DescribeLifecycleHooksCommand,
  paginateDescribeAutoScalingGroups,
  paginateDescribeNotificationConfigurations,
  paginateDescribePolicies,
  paginateDescribeScheduledActions,
  type AutoScalingGroup,
  type LaunchTemplateSpecification,
} from "@aws-sdk/client-auto-scaling";
import { DescribeLaunchTemplateVersionsCommand, paginateDescribeLaunchTemplates } from "@aws-sdk/client-ec2";
import {
  templateKey,
  type SourceFacts,
  type SourceGroup,
  type SourceTemplate,
} from "../../analysis/vpc/copy/source.ts";
import { mapConcurrently } from "../concurrency.ts";
import { unpackUserData } from "../user-data.ts";
import type { AwsAccess } from "./access.ts";
import { orNone } from "./error.ts";
import { groupFacts, tagsOf } from "./facts.ts";
import { inSession, type AwsSession } from "./session.ts";

/** DescribeAutoScalingGroups accepts 50 names by default. */
const NAMES_PER_CALL = 50;
const GROUPS_AT_ONCE = 4;
/** Source: EC2 API reference, "Error codes". */
const NO_TEMPLATE = [
  "InvalidLaunchTemplateId.NotFound",
  "InvalidLaunchTemplateId.VersionNotFound",
  "InvalidLaunchTemplateName.NotFoundException",
];

/** @throws AwsError */
export const readSources = (
  access: AwsAccess,
  names: readonly string[],
  signal: AbortSignal,
): Promise<SourceFacts> =>
  inSession(access, signal, async (session) => {
    const groupPages = await inBatches(names, (AutoScalingGroupNames) =>
      session.pages("autoscaling:DescribeAutoScalingGroups", (options) =>
        paginateDescribeAutoScalingGroups(
          { client: session.autoScaling },
          { AutoScalingGroupNames },
          options,
        ),
      ),
    );
    // A group has a status only while it is being deleted.
    const existing = groupPages
      .flatMap(({ AutoScalingGroups = [] }) => AutoScalingGroups)
      .filter(({ Status = "" }) => Status === "");
    const groups = await mapConcurrently(existing, GROUPS_AT_ONCE, (group) => readGroup(session, group));
    const used = groups.flatMap(({ templates }) => templates.map(({ name }) => name));
    const templatePages = await inBatches([...names, ...used], (Values) =>
      session.pages("ec2:DescribeLaunchTemplates", (options) =>
        paginateDescribeLaunchTemplates(
          { client: session.ec2 },
          { Filters: [{ Name: "launch-template-name", Values }] },
          options,
        ),
      ),
    );
    const templateTags = Object.fromEntries(
      templatePages
        .flatMap(({ LaunchTemplates = [] }) => LaunchTemplates)
        .map(({ LaunchTemplateName = "", Tags }) => [LaunchTemplateName, tagsOf(Tags)]),
    );
    return { groups, templateTags };
  });

async function inBatches<Page>(
  names: readonly string[],
  read: (batch: string[]) => Promise<Page[]>,
): Promise<Page[]> {
  const rest = [...new Set(names)];
  const pages: Page[] = [];
  while (rest.length > 0) pages.push(...(await read(rest.splice(0, NAMES_PER_CALL))));
  return pages;
}

async function readGroup(session: AwsSession, group: AutoScalingGroup): Promise<SourceGroup> {
  const { AutoScalingGroupName = "" } = group;
  const mixed = group.MixedInstancesPolicy?.LaunchTemplate;
  const specifications = [
    mixed?.LaunchTemplateSpecification ?? group.LaunchTemplate,
    ...(mixed?.Overrides ?? []).map((override) => override.LaunchTemplateSpecification),
  ].filter((one) => one !== undefined);
  const distinct = new Map(specifications.map((one) => [templateKey({ ...one }), one]));
  const [templates, { LifecycleHooks = [] }, attachments] = await Promise.all([
    Promise.all([...distinct].map(([key, one]) => readTemplate(session, key, one))),
    session.call("autoscaling:DescribeLifecycleHooks", (options) =>
      session.autoScaling.send(new DescribeLifecycleHooksCommand({ AutoScalingGroupName }), options),
    ),
    readAttachments(session, AutoScalingGroupName),
  ]);
  return {
    ...groupFacts(group),
    settings: { ...group },
    templates: templates.every((one) => one !== null) ? templates : [],
    hooks: LifecycleHooks.map((hook) => ({ ...hook })),
    attachments,
  };
}

async function readTemplate(
  session: AwsSession,
  key: string,
  { LaunchTemplateId, LaunchTemplateName, Version = "$Default" }: LaunchTemplateSpecification,
): Promise<SourceTemplate | null> {
  // A group reports both the id and the name, and EC2 accepts only one of them.
  const template = LaunchTemplateId === undefined ? { LaunchTemplateName } : { LaunchTemplateId };
  const answer = await orNone(
    NO_TEMPLATE,
    session.call("ec2:DescribeLaunchTemplateVersions", (options) =>
      session.ec2.send(
        new DescribeLaunchTemplateVersionsCommand({ ...template, Versions: [Version] }),
        options,
      ),
    ),
  );
  const version = answer?.LaunchTemplateVersions?.[0];
  if (version === undefined) return null;
  const { UserData = "", ...data } = version.LaunchTemplateData ?? {};
  const ofInterfaces = (data.NetworkInterfaces ?? []).flatMap(({ Groups = [] }) => Groups);
  return {
    key,
    name: version.LaunchTemplateName ?? "",
    data,
    securityGroupIds: [...new Set([...(data.SecurityGroupIds ?? []), ...ofInterfaces])],
    userData: () => UserData,
    userDataText: () => unpackUserData(Buffer.from(UserData, "base64")),
  };
}

async function readAttachments(session: AwsSession, AutoScalingGroupName: string): Promise<string[]> {
  const client = session.autoScaling;
  const policies = await session.pages("autoscaling:DescribePolicies", (options) =>
    paginateDescribePolicies({ client }, { AutoScalingGroupName }, options),
  );
  const actions = await session.pages("autoscaling:DescribeScheduledActions", (options) =>
    paginateDescribeScheduledActions({ client }, { AutoScalingGroupName }, options),
  );
  const notifications = await session.pages("autoscaling:DescribeNotificationConfigurations", (options) =>
    paginateDescribeNotificationConfigurations(
      { client },
      { AutoScalingGroupNames: [AutoScalingGroupName] },
      options,
    ),
  );
  return [
    ...policies
      .flatMap((page) => page.ScalingPolicies ?? [])
      .map(({ PolicyName = "" }) => `scaling policy ${PolicyName}`),
    ...actions
      .flatMap((page) => page.ScheduledUpdateGroupActions ?? [])
      .map(({ ScheduledActionName = "" }) => `scheduled action ${ScheduledActionName}`),
    ...new Set(
      notifications
        .flatMap((page) => page.NotificationConfigurations ?? [])
        .map(({ TopicARN = "" }) => `notifications to ${TopicARN}`),
    ),
  ];
}
