/** Reads the settings of one network load balancer. */
import * as elb from "@aws-sdk/client-elastic-load-balancing-v2";
import type { ExistingBalancer } from "../../analysis/adoption/balancer.ts";
import type { AwsAccess } from "./access.ts";
import { orNone } from "./error.ts";
import { inSession, type AwsSession } from "./session.ts";

export const NO_BALANCER = "LoadBalancerNotFoundException";

/**
 * @returns null if no load balancer has this name
 * @throws AwsError
 */
export async function readBalancer(
  access: AwsAccess,
  name: string,
  port: number,
): Promise<ExistingBalancer | null> {
  return await inSession(access, new AbortController().signal, async (session) => {
    const found = await orNone(
      [NO_BALANCER],
      session.call("elasticloadbalancing:DescribeLoadBalancers", (options) =>
        session.elb.send(new elb.DescribeLoadBalancersCommand({ Names: [name] }), options),
      ),
    );
    const arn = found?.LoadBalancers?.[0]?.LoadBalancerArn;
    if (arn === undefined) return null;
    const listeners = await readListeners(session, arn);
    const listener = listeners.find(({ Port }) => Port === port);
    return {
      arn,
      name,
      protocol: listener?.Protocol,
      otherPorts: listeners.flatMap(({ Port = port }) => (Port === port ? [] : [Port])),
      attributes: await readAttributes(session, arn, listener),
    };
  });
}

export async function readListeners(session: AwsSession, LoadBalancerArn: string): Promise<elb.Listener[]> {
  const pages = await session.pages("elasticloadbalancing:DescribeListeners", (options) =>
    elb.paginateDescribeListeners({ client: session.elb }, { LoadBalancerArn }, options),
  );
  return pages.flatMap(({ Listeners = [] }) => Listeners);
}

/** Undefined unless the listener forwards to exactly one target group. */
export function targetGroupOf({ DefaultActions: [action] = [] }: elb.Listener): string | undefined {
  const groups = action?.ForwardConfig?.TargetGroups ?? [];
  return groups.length > 1 ? undefined : (action?.TargetGroupArn ?? groups[0]?.TargetGroupArn);
}

/** Merges the attributes of a load balancer, one of its listeners and that listener's target group. */
export async function readAttributes(
  session: AwsSession,
  LoadBalancerArn: string,
  listener: elb.Listener = {},
): Promise<Record<string, string>> {
  const { ListenerArn, Protocol } = listener;
  const TargetGroupArn = targetGroupOf(listener);
  const answers = await Promise.all([
    session.call("elasticloadbalancing:DescribeLoadBalancerAttributes", (options) =>
      session.elb.send(new elb.DescribeLoadBalancerAttributesCommand({ LoadBalancerArn }), options),
    ),
    Protocol === "TCP"
      ? session.call("elasticloadbalancing:DescribeListenerAttributes", (options) =>
          session.elb.send(new elb.DescribeListenerAttributesCommand({ ListenerArn }), options),
        )
      : null,
    TargetGroupArn === undefined
      ? null
      : session.call("elasticloadbalancing:DescribeTargetGroupAttributes", (options) =>
          session.elb.send(new elb.DescribeTargetGroupAttributesCommand({ TargetGroupArn }), options),
        ),
  ]);
  // A target group can override its load balancer's cross-zone setting (Elastic Load Balancing API, TargetGroupAttribute).
  return Object.fromEntries(
    answers
      .flatMap((answer) => answer?.Attributes ?? [])
      .filter(({ Value }) => Value !== "use_load_balancer_configuration")
      .map(({ Key = "", Value = "" }) => [Key, Value]),
  );
}
