import { DescribeLoadBalancersCommand as DescribeClassic } from "@aws-sdk/client-elastic-load-balancing";
import { DescribeLoadBalancersCommand } from "@aws-sdk/client-elastic-load-balancing-v2";
import type { MotoClients } from "../endpoint/clients.ts";
import type { LabLoadBalancer } from "../view.ts";

/** The hosted zone that an alias record of this load balancer must name. */
export async function hostedZoneOf(aws: MotoClients, { name, type }: LabLoadBalancer): Promise<string> {
  if (type === "classic") {
    const answer = await aws.classic.send(new DescribeClassic({ LoadBalancerNames: [name] }));
    return answer.LoadBalancerDescriptions?.[0]?.CanonicalHostedZoneNameID ?? "";
  }
  const answer = await aws.elb.send(new DescribeLoadBalancersCommand({ Names: [name] }));
  return answer.LoadBalancers?.[0]?.CanonicalHostedZoneId ?? "";
}
