/** Reads load balancers, target groups, target health and open connections from Elastic Load Balancing and CloudWatch. */
import {
  DescribeTargetGroupAttributesCommand,
  DescribeTargetHealthCommand,
  paginateDescribeLoadBalancers,
  paginateDescribeTargetGroups,
  type LoadBalancer,
  type TargetGroup,
} from "@aws-sdk/client-elastic-load-balancing-v2";
import type { LoadBalancerFacts, TargetFacts, TargetGroupFacts } from "../../analysis/aws.ts";
import { mapConcurrently } from "../concurrency.ts";
import { orNone } from "./error.ts";
import { deregistrationDelay, loadBalancerFacts, targetFacts, targetGroupFacts } from "./facts.ts";
import { readPeaks } from "./metrics.ts";
import { ELB_CALLS_AT_ONCE, type AwsSession } from "./session.ts";

export const NO_TARGET_GROUP = "TargetGroupNotFoundException";

/** Elastic Load Balancing has no filters, so this lists all target groups and drops those of other VPCs. */
export async function readTargetGroups(
  session: AwsSession,
  vpcIds: readonly string[],
): Promise<TargetGroupFacts[]> {
  const groups = (await listTargetGroups(session)).filter(({ VpcId = "" }) => vpcIds.includes(VpcId));
  // A controller may delete a group between the list and the read.
  const read = await mapConcurrently(groups, ELB_CALLS_AT_ONCE, (group) =>
    orNone([NO_TARGET_GROUP], readTargetGroup(session, group)),
  );
  return read.filter((group) => group !== null);
}

async function readTargetGroup(session: AwsSession, group: TargetGroup): Promise<TargetGroupFacts> {
  const { TargetGroupArn: arn = "", TargetType = "instance", LoadBalancerArns = [] } = group;
  if (TargetType !== "instance") {
    // A cluster can have hundreds of groups of pod addresses. Each costs a call, and only copy mode needs them.
    const needed = TargetType === "ip" && session.access.classic === true && LoadBalancerArns.length > 0;
    return targetGroupFacts(group, 0, needed ? await readTargets(session, arn) : []);
  }
  const [delay, targets] = await Promise.all([readDelay(session, arn), readTargets(session, arn)]);
  return targetGroupFacts(group, delay, targets);
}

/** A deregistered target is listed as `draining` until its connections have drained, and then disappears. */
export async function readTargets(session: AwsSession, arn: string): Promise<TargetFacts[]> {
  const { TargetHealthDescriptions = [] } = await session.call(
    "elasticloadbalancing:DescribeTargetHealth",
    (options) => session.elb.send(new DescribeTargetHealthCommand({ TargetGroupArn: arn }), options),
  );
  return TargetHealthDescriptions.map(targetFacts);
}

export async function readLoadBalancers(
  session: AwsSession,
  vpcIds: readonly string[],
): Promise<LoadBalancerFacts[]> {
  const [balancers, groups, classic] = await Promise.all([
    listBalancers(session, vpcIds),
    listTargetGroups(session),
    session.access.classic === true
      ? import("./classic.ts").then(({ readClassicBalancers }) => readClassicBalancers(session, vpcIds))
      : [],
  ]);
  const measured = balancers.filter(({ Type }) => Type === "network");
  const flows = await readPeaks(session, measured.map(flowMetric));
  return [
    ...balancers.map((one) => loadBalancerFacts(one, groups, flows[measured.indexOf(one)] ?? null)),
    ...classic,
  ];
}

export async function listBalancers(session: AwsSession, vpcIds: readonly string[]): Promise<LoadBalancer[]> {
  const pages = await session.pages("elasticloadbalancing:DescribeLoadBalancers", (options) =>
    paginateDescribeLoadBalancers({ client: session.elb }, {}, options),
  );
  return pages
    .flatMap(({ LoadBalancers = [] }) => LoadBalancers)
    .filter(({ VpcId = "" }) => vpcIds.includes(VpcId));
}

export async function listTargetGroups(session: AwsSession): Promise<TargetGroup[]> {
  const pages = await session.pages("elasticloadbalancing:DescribeTargetGroups", (options) =>
    paginateDescribeTargetGroups({ client: session.elb }, {}, options),
  );
  return pages.flatMap(({ TargetGroups = [] }) => TargetGroups);
}

async function readDelay(session: AwsSession, arn: string): Promise<number> {
  const { Attributes = [] } = await session.call(
    "elasticloadbalancing:DescribeTargetGroupAttributes",
    (options) => session.elb.send(new DescribeTargetGroupAttributesCommand({ TargetGroupArn: arn }), options),
  );
  return deregistrationDelay(Attributes);
}

/**
 * Only network load balancers have this metric. They always report it once a minute, with the end of the ARN as the dimension
 * LoadBalancer (NLB guide, "CloudWatch metrics").
 */
const flowMetric = ({ LoadBalancerArn: arn = "" }: LoadBalancer) => ({
  Metric: {
    Namespace: "AWS/NetworkELB",
    MetricName: "ActiveFlowCount",
    Dimensions: [
      { Name: "LoadBalancer", Value: arn.slice(arn.indexOf("loadbalancer/") + "loadbalancer/".length) },
    ],
  },
  Stat: "Maximum",
});
