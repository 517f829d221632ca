/** Load balancers and records that a shape's owner creates without a controller. */
import * as elb from "@aws-sdk/client-elastic-load-balancing-v2";
import { ChangeResourceRecordSetsCommand } from "@aws-sdk/client-route-53";
import type { Account } from "./shape.ts";

export const CNAME_TTL_SECONDS = 3;

interface BalancerPlan {
  readonly balancer: elb.CreateLoadBalancerInput;
  readonly targets: Omit<elb.CreateTargetGroupInput, "Name">;
  readonly listener: Partial<elb.CreateListenerInput>;
}

/** Creates a load balancer with one listener, and a target group of the same name. */
export async function createBalancer(
  { aws }: Pick<Account, "aws">,
  { balancer, targets, listener }: BalancerPlan,
) {
  const { TargetGroups } = await aws.elb.send(
    new elb.CreateTargetGroupCommand({
      Name: balancer.Name,
      TargetType: "instance",
      HealthCheckIntervalSeconds: 10,
      HealthCheckTimeoutSeconds: 5,
      HealthyThresholdCount: 2,
      ...targets,
    }),
  );
  const TargetGroupArn = TargetGroups?.[0]?.TargetGroupArn ?? "";
  const Attributes = [{ Key: "deregistration_delay.timeout_seconds", Value: "30" }];
  await aws.elb.send(new elb.ModifyTargetGroupAttributesCommand({ TargetGroupArn, Attributes }));
  const { LoadBalancers } = await aws.elb.send(new elb.CreateLoadBalancerCommand(balancer));
  const { LoadBalancerArn, DNSName = "" } = LoadBalancers?.[0] ?? {};
  await aws.elb.send(
    new elb.CreateListenerCommand({
      LoadBalancerArn,
      DefaultActions: [{ Type: "forward", TargetGroupArn }],
      ...listener,
    }),
  );
  return { targetGroupArn: TargetGroupArn, dnsName: DNSName };
}

export async function createCname({ aws, zoneId }: Account, Name: string, Value: string): Promise<void> {
  const record = { Name, Type: "CNAME" as const, TTL: CNAME_TTL_SECONDS, ResourceRecords: [{ Value }] };
  await aws.route53.send(
    new ChangeResourceRecordSetsCommand({
      HostedZoneId: zoneId,
      ChangeBatch: { Changes: [{ Action: "CREATE", ResourceRecordSet: record }] },
    }),
  );
}
