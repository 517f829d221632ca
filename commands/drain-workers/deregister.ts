/** Takes instances out of every load balancer of their VPC. */
import type { TargetFacts } from "../../analysis/aws.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";

export interface Balancers {
  /** The VPC whose target groups may contain the instances. */
  readonly vpcId: string;
  /** The names of Classic Load Balancers that may contain them. */
  readonly classic?: readonly string[];
}

/** A target group or a Classic Load Balancer, as it was before the deregistration. */
export interface TargetList {
  readonly name: string;
  /** Describes it in messages. */
  readonly text: string;
  readonly targets: readonly TargetFacts[];
}

/** Reads everything again on each call, because controllers register instances and replace target groups at any time. */
export async function deregisterAll(
  aws: AwsSide,
  { vpcId, classic = [] }: Balancers,
  instances: ReadonlySet<string>,
): Promise<TargetList[]> {
  const isDue = ({ id, state }: TargetFacts): boolean => instances.has(id) && state !== "draining";
  const lists: TargetList[] = [];
  const groups = (await aws.targetGroups()).filter((group) => group.vpcId === vpcId);
  for (const { arn, name, targets, deregistrationDelaySeconds: delay } of groups) {
    if (targets.some(isDue)) await aws.deregister(arn, targets.filter(isDue));
    lists.push({ name, targets, text: `target group ${name} (deregistration delay ${delay} s)` });
  }
  for (const name of classic) {
    const targets = await aws.classicTargets(name);
    for (const { id } of targets.filter(isDue)) await aws.deregisterClassic(name, id);
    lists.push({ name, targets, text: `Classic Load Balancer ${name}` });
  }
  return lists;
}
