/** Finds Auto Scaling groups, load balancers and DNS records by name or natural key. */
import { paginateDescribeAutoScalingGroups } from "@aws-sdk/client-auto-scaling";
import { paginateDescribeLaunchTemplates } from "@aws-sdk/client-ec2";
import {
  DescribeLoadBalancersCommand,
  DescribeTagsCommand,
  DescribeTargetGroupsCommand,
  paginateDescribeListeners,
} from "@aws-sdk/client-elastic-load-balancing-v2";
import type { Candidate } from "../../../analysis/recovery/verdict.ts";
import { plainName } from "../../../analysis/support/hosts.ts";
import { orNone } from "../error.ts";
import type { AwsSession } from "../session.ts";
import { readRecords } from "../zones.ts";
import { byKey, byName, type Finder, type Finders } from "./finder.ts";

const launchTemplate: Finder = async (session, inputs) => {
  const name = inputs.text("name");
  const pages = await session.pages("ec2:DescribeLaunchTemplates", (options) =>
    paginateDescribeLaunchTemplates(
      { client: session.ec2 },
      // `LaunchTemplateNames` would fail if the template does not exist.
      { Filters: [{ Name: "launch-template-name", Values: [name] }] },
      options,
    ),
  );
  return pages.flatMap(({ LaunchTemplates = [] }) =>
    LaunchTemplates.map(({ LaunchTemplateId, Tags }) => byName(LaunchTemplateId, Tags)),
  );
};

const autoScalingGroup: Finder = async (session, inputs) => {
  const name = inputs.text("name");
  const pages = await session.pages("autoscaling:DescribeAutoScalingGroups", (options) =>
    paginateDescribeAutoScalingGroups(
      { client: session.autoScaling },
      { AutoScalingGroupNames: [name] },
      options,
    ),
  );
  return pages.flatMap(({ AutoScalingGroups = [] }) =>
    AutoScalingGroups.map(({ AutoScalingGroupName, Tags }) => byName(AutoScalingGroupName, Tags)),
  );
};

/** Elastic Load Balancing returns tags through a separate call. */
async function withTags(
  session: AwsSession,
  arns: readonly (string | undefined)[],
): Promise<readonly Candidate[]> {
  const ResourceArns = arns.filter((arn) => arn !== undefined);
  if (ResourceArns.length === 0) return [];
  const { TagDescriptions = [] } = await session.call("elasticloadbalancing:DescribeTags", (options) =>
    session.elb.send(new DescribeTagsCommand({ ResourceArns }), options),
  );
  return TagDescriptions.map(({ ResourceArn, Tags }) => byName(ResourceArn, Tags));
}

const loadBalancer: Finder = async (session, inputs) => {
  const Names = [inputs.text("name")];
  const answer = await orNone(
    ["LoadBalancerNotFoundException"],
    session.call("elasticloadbalancing:DescribeLoadBalancers", (options) =>
      session.elb.send(new DescribeLoadBalancersCommand({ Names }), options),
    ),
  );
  const balancers = answer?.LoadBalancers ?? [];
  const found = await withTags(
    session,
    balancers.map(({ LoadBalancerArn }) => LoadBalancerArn),
  );
  return found.map((one) => {
    const { DNSName } = balancers.find(({ LoadBalancerArn }) => LoadBalancerArn === one.id) ?? {};
    return DNSName === undefined ? one : { ...one, dnsName: DNSName };
  });
};

const targetGroup: Finder = async (session, inputs) => {
  const Names = [inputs.text("name")];
  const answer = await orNone(
    ["TargetGroupNotFoundException"],
    session.call("elasticloadbalancing:DescribeTargetGroups", (options) =>
      session.elb.send(new DescribeTargetGroupsCommand({ Names }), options),
    ),
  );
  return await withTags(
    session,
    (answer?.TargetGroups ?? []).map(({ TargetGroupArn }) => TargetGroupArn),
  );
};

const listener: Finder = async (session, inputs) => {
  const [arn, port] = [inputs.text("loadBalancerArn"), inputs.number("port")];
  const pages = await orNone(
    ["LoadBalancerNotFoundException"],
    session.pages("elasticloadbalancing:DescribeListeners", (options) =>
      paginateDescribeListeners({ client: session.elb }, { LoadBalancerArn: arn }, options),
    ),
  );
  const listeners = (pages ?? []).flatMap(({ Listeners = [] }) => Listeners);
  return await withTags(
    session,
    listeners.filter(({ Port }) => Port === port).map(({ ListenerArn }) => ListenerArn),
  );
};

/** A record that points elsewhere belongs to someone else, so Route 53 would have rejected the create. */
const record: Finder = async (session, inputs) => {
  const [zoneId, name, type] = [inputs.text("zoneId"), inputs.text("name"), inputs.text("type")];
  const wanted = inputs.texts("records").map(plainName);
  const found = (await readRecords(session, [zoneId], [name])).filter(
    (one) => one.name === plainName(name) && one.type === type,
  );
  return found.map(({ values }) => ({
    ...byKey(`${zoneId}_${name}_${type}`),
    ...(values.map(plainName).join() === wanted.join() ? {} : { differs: `points to ${values.join(", ")}` }),
  }));
};

export const WORKER_FINDERS: Finders = {
  "aws:ec2/launchTemplate:LaunchTemplate": launchTemplate,
  "aws:autoscaling/group:Group": autoScalingGroup,
  "aws:lb/loadBalancer:LoadBalancer": loadBalancer,
  "aws:lb/targetGroup:TargetGroup": targetGroup,
  "aws:lb/listener:Listener": listener,
  "aws:route53/record:Record": record,
};
