/** Reads load balancers, target groups, target health and open connections from Elastic Load Balancing and CloudWatch. */
import { paginateGetMetricData, type MetricDataQuery } from "@aws-sdk/client-cloudwatch";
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
import type { AwsSession } from "./session.ts";

export const NO_TARGET_GROUP = "TargetGroupNotFoundException";

/**
 * How many target groups are read at once. All `Describe` calls of an account share a bucket of 40 requests in a region
 * (ELB user guide, "Request throttling for the Elastic Load Balancing API").
 */
const CALLS_AT_ONCE = 5;
const FLOW_MINUTES = 3;
/** The API's limit (CloudWatch API reference, GetMetricData). */
const QUERIES_PER_CALL = 500;

/** Elastic Load Balancing has no filters, so this lists all target groups and drops those of other VPCs. */
export async function readTargetGroups(
  session: AwsSession,
  vpcIds: readonly string[],
): Promise<TargetGroupFacts[]> {
  const groups = (await listTargetGroups(session)).filter(({ VpcId = "" }) => vpcIds.includes(VpcId));
  // A controller may delete a group between the list and the read.
  const read = await mapConcurrently(groups, CALLS_AT_ONCE, (group) =>
    orNone([NO_TARGET_GROUP], readTargetGroup(session, group)),
  );
  return read.filter((group) => group !== null);
}

async function readTargetGroup(session: AwsSession, group: TargetGroup): Promise<TargetGroupFacts> {
  const { TargetGroupArn: arn = "", TargetType = "instance" } = group;
  // Only instances are targets here. A cluster can have hundreds of groups of pod addresses, and each would cost two calls.
  if (TargetType !== "instance") return targetGroupFacts(group, 0, []);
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
  const [pages, groups] = await Promise.all([
    session.pages("elasticloadbalancing:DescribeLoadBalancers", (options) =>
      paginateDescribeLoadBalancers({ client: session.elb }, {}, options),
    ),
    listTargetGroups(session),
  ]);
  const balancers = pages
    .flatMap(({ LoadBalancers = [] }) => LoadBalancers)
    .filter(({ VpcId = "" }) => vpcIds.includes(VpcId));
  const flows = await readFlows(session, balancers);
  return balancers.map((balancer) =>
    loadBalancerFacts(balancer, groups, flows.get(balancer.LoadBalancerArn ?? "") ?? null),
  );
}

async function listTargetGroups(session: AwsSession): Promise<TargetGroup[]> {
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
 * Returns the recent peak of ActiveFlowCount by ARN, omitting load balancers without data. Only network load balancers have
 * this metric. They always report it once a minute, with the end of the ARN as the dimension LoadBalancer (NLB guide,
 * "CloudWatch metrics").
 */
async function readFlows(
  session: AwsSession,
  balancers: readonly LoadBalancer[],
): Promise<ReadonlyMap<string, number>> {
  const arns = balancers.flatMap(({ Type, LoadBalancerArn }) =>
    Type === "network" && LoadBalancerArn !== undefined ? [LoadBalancerArn] : [],
  );
  const flows = new Map<string, number>();
  const now = Date.now();
  for (let first = 0; first < arns.length; first += QUERIES_PER_CALL) {
    const batch = arns.slice(first, first + QUERIES_PER_CALL);
    const pages = await session.pages("cloudwatch:GetMetricData", (options) =>
      paginateGetMetricData(
        { client: session.cloudWatch },
        {
          StartTime: new Date(now - FLOW_MINUTES * 60_000),
          EndTime: new Date(now),
          MetricDataQueries: batch.map(flowQuery),
        },
        options,
      ),
    );
    for (const { Id = "", Values = [] } of pages.flatMap(({ MetricDataResults = [] }) => MetricDataResults)) {
      const arn = batch[Number(Id.slice(FLOW_ID.length))];
      if (arn !== undefined && Values.length > 0) flows.set(arn, Math.max(flows.get(arn) ?? 0, ...Values));
    }
  }
  return flows;
}

const FLOW_ID = "flows";

const flowQuery = (arn: string, index: number): MetricDataQuery => ({
  Id: `${FLOW_ID}${index}`,
  MetricStat: {
    Metric: {
      Namespace: "AWS/NetworkELB",
      MetricName: "ActiveFlowCount",
      Dimensions: [
        { Name: "LoadBalancer", Value: arn.slice(arn.indexOf("loadbalancer/") + "loadbalancer/".length) },
      ],
    },
    Period: 60,
    Stat: "Maximum",
  },
});
