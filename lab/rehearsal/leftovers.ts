/** Checks that a migration leaves nothing with its suffix and nothing of the old VPC. */
import { paginateDescribeAutoScalingGroups } from "@aws-sdk/client-auto-scaling";
import {
  DescribeSecurityGroupsCommand,
  DescribeVpcsCommand,
  paginateDescribeTags,
} from "@aws-sdk/client-ec2";
import {
  paginateDescribeLoadBalancers,
  paginateDescribeTargetGroups,
} from "@aws-sdk/client-elastic-load-balancing-v2";
import { motoClients } from "../cloud/endpoint/clients.ts";
import type { Bench } from "./bench.ts";
import { NAMES, REGION } from "./vpc-config.ts";
import type { VpcLab } from "./vpc-lab.ts";

/** @throws Error that lists the leftovers */
export async function leftovers(bench: Bench, lab: VpcLab): Promise<string> {
  const names = await namesInAws(lab);
  const { deployment } = await bench.engine.exportState();
  const resources = (deployment.resources ?? []).map(({ urn }) => urn.slice(urn.lastIndexOf("::") + 2));
  // The project's own name also ends with the suffix.
  const isLeft = (name: string): boolean =>
    name.replaceAll("cluster-migration", "").includes(NAMES.suffix) || name === NAMES.old;
  const left = [
    ...names.filter(isLeft).map((name) => `AWS: ${name}`),
    ...resources.filter(isLeft).map((name) => `state: ${name}`),
  ];
  if (left.length > 0) throw new Error(left.join("\n"));
  return `none of ${names.length} names and tags in AWS and of ${resources.length} resources in the state`;
}

async function namesInAws(lab: VpcLab): Promise<string[]> {
  const clients = motoClients(lab.cloud.endpoint, REGION);
  const { autoScaling, ec2, elb } = clients;
  const names: (string | undefined)[] = [];
  try {
    for await (const page of paginateDescribeAutoScalingGroups({ client: autoScaling }, {}))
      names.push(...(page.AutoScalingGroups ?? []).map((one) => one.AutoScalingGroupName));
    for await (const page of paginateDescribeLoadBalancers({ client: elb }, {}))
      names.push(...(page.LoadBalancers ?? []).map((one) => one.LoadBalancerName));
    for await (const page of paginateDescribeTargetGroups({ client: elb }, {}))
      names.push(...(page.TargetGroups ?? []).map((one) => one.TargetGroupName));
    const { SecurityGroups = [] } = await ec2.send(new DescribeSecurityGroupsCommand({}));
    names.push(...SecurityGroups.map((one) => one.GroupName));
    // Terminated instances stay listed for a while, as in AWS.
    const there = { Filters: [{ Name: "key", Values: ["Name"] }] };
    for await (const page of paginateDescribeTags({ client: ec2 }, there))
      names.push(
        ...(page.Tags ?? []).filter((one) => one.ResourceType !== "instance").map((one) => one.Value),
      );
    const { Vpcs = [] } = await ec2.send(new DescribeVpcsCommand({}));
    names.push(...Vpcs.flatMap((one) => (one.Tags ?? []).map((tag) => tag.Value)));
  } finally {
    clients.close();
  }
  return names.filter((name) => name !== undefined);
}
