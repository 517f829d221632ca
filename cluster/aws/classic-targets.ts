/** Reads and deregisters the instances of one Classic Load Balancer. It has a separate SDK, so import this file on demand. */
import * as elb from "@aws-sdk/client-elastic-load-balancing";
import type { TargetFacts } from "../../analysis/aws.ts";
import { orNone } from "./error.ts";
import { classicFacts } from "./facts.ts";
import { clientSettings, type AwsSession } from "./session.ts";

/** The SDK's names for the error codes LoadBalancerNotFound and InvalidInstance. */
const GONE = ["AccessPointNotFoundException", "InvalidEndPointException"];

async function unlessGone<T>(
  session: AwsSession,
  work: (client: elb.ElasticLoadBalancingClient) => Promise<T>,
): Promise<T | null> {
  const client = new elb.ElasticLoadBalancingClient(clientSettings(session.access));
  try {
    return await orNone(GONE, work(client));
  } finally {
    client.destroy();
  }
}

export async function readClassicTargets(
  session: AwsSession,
  LoadBalancerName: string,
): Promise<readonly TargetFacts[]> {
  const health = await unlessGone(session, (client) =>
    session.call("elasticloadbalancing:DescribeInstanceHealth", (options) =>
      client.send(new elb.DescribeInstanceHealthCommand({ LoadBalancerName }), options),
    ),
  );
  // A drained instance may still be listed (Classic Load Balancer guide, "Configure connection draining").
  const registered = health?.InstanceStates?.filter(
    ({ Description = "" }) => !Description.includes("not currently registered"),
  );
  return classicFacts({ LoadBalancerName }, registered).targets ?? [];
}

export async function deregisterClassic(
  session: AwsSession,
  LoadBalancerName: string,
  InstanceId: string,
): Promise<void> {
  await unlessGone(session, (client) =>
    session.call("elasticloadbalancing:DeregisterInstancesFromLoadBalancer", (options) =>
      client.send(
        new elb.DeregisterInstancesFromLoadBalancerCommand({ LoadBalancerName, Instances: [{ InstanceId }] }),
        options,
      ),
    ),
  );
}
