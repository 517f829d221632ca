/** What IAM would look at in each call of the stack: of its program, its commands and its provider. */
import { DescribeTagsCommand as GroupTags } from "@aws-sdk/client-auto-scaling";
import { DescribeTagsCommand as Ec2Tags } from "@aws-sdk/client-ec2";
import { DescribeTagsCommand as BalancerTags } from "@aws-sdk/client-elastic-load-balancing-v2";
import type { MotoClients } from "./clients.ts";
import { isRead, texts, type AwsRequest, type Params } from "./request.ts";

/** The stack signs with this key and the lab with another, so their calls can be told apart. */
export const STACK_KEY = "AKIALABLABLABLABLAB1";
const TAG = "KubernetesCluster";

export interface StackCall {
  /** Milliseconds since 1970. */
  readonly at: number;
  /** `ec2:CreateVpc`. */
  readonly operation: string;
  /** Set if the call changes something. */
  readonly params?: Params;
  readonly withTags: boolean;
  /** Resources that the call names and that lack the cluster's tag. */
  readonly untagged: readonly string[];
}

/** Parameters that name the resource which a call changes. */
const TARGETS = [
  "AllocationId",
  "AutoScalingGroupName",
  "GroupId",
  "InternetGatewayId",
  "ListenerArn",
  "LoadBalancerArn",
  "NatGatewayId",
  "RouteTableId",
  "SubnetId",
  "TargetGroupArn",
  "VpcId",
  "VpcPeeringConnectionId",
];

/** Call this before the request is carried out. */
export async function stackCall(request: AwsRequest, clients: MotoClients): Promise<StackCall> {
  const { service, operation, params } = request;
  const at = Date.now();
  const changes = !isRead(request) && !operation.startsWith("Create");
  const untagged: string[] = [];
  for (const id of changes ? TARGETS.flatMap((name) => texts(params, name)) : []) {
    // A resource that is gone has no tags, in AWS too.
    const tags = await tagsOf(service, id, clients).catch(() => []);
    if (tags?.some(({ Key }) => Key === TAG) !== true) untagged.push(id);
  }
  const withTags = "Tags" in params || "TagSpecification" in params;
  return {
    at,
    operation: `${service}:${operation}`,
    withTags,
    untagged,
    ...(!isRead(request) && { params }),
  };
}

async function tagsOf(
  service: string,
  id: string,
  { autoScaling, ec2, elb }: MotoClients,
): Promise<readonly { Key?: string | undefined }[] | undefined> {
  const by = (Name: string) => ({ Filters: [{ Name, Values: [id] }] });
  if (service === "ec2") return (await ec2.send(new Ec2Tags(by("resource-id")))).Tags;
  if (service === "autoscaling")
    return (await autoScaling.send(new GroupTags(by("auto-scaling-group")))).Tags;
  return (await elb.send(new BalancerTags({ ResourceArns: [id] }))).TagDescriptions?.[0]?.Tags;
}
