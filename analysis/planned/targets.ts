/** Targets of a preview: registered one by one, or by their Auto Scaling group. */
import type { AwsFacts } from "../aws.ts";
import type { PlannedResource } from "../world.ts";
import type { Finding } from "../finding.ts";
import { attachedGroupFindings, targetFindings, type PlannedTarget } from "../vpc/network.ts";
import type { Judged } from "./peerings.ts";
import { rangesOf, VPC } from "./ranges.ts";
import { textOf, type Planned } from "./resources.ts";

const GROUPS = ["aws:lb/targetGroup:TargetGroup", "aws:alb/targetGroup:TargetGroup"];
const REGISTERED = [
  "aws:lb/targetGroupAttachment:TargetGroupAttachment",
  "aws:alb/targetGroupAttachment:TargetGroupAttachment",
];
const SCALING = "aws:autoscaling/group:Group";
const ATTACHED = [
  "aws:autoscaling/attachment:Attachment",
  "aws:autoscaling/trafficSourceAttachment:TrafficSourceAttachment",
];
const INSTANCE = "aws:ec2/instance:Instance";
const SUBNET = "aws:ec2/subnet:Subnet";

const NOT_KNOWN = {
  group: "target groups that are in no preview: aws elbv2 describe-target-groups",
  instance: "instances: aws ec2 describe-instances",
  subnet: "subnets: aws ec2 describe-subnets",
  vpc: "VPCs: aws ec2 describe-vpcs",
} as const;

interface Group {
  readonly name: string;
  readonly vpc: string;
  /** Null: the target tells it. */
  readonly targetType: "instance" | "ip" | null;
  /** Of its VPC. Null: not known. */
  readonly ranges: readonly string[] | null;
}

export function plannedTargetFindings(planned: Planned, aws: AwsFacts | undefined): Judged {
  const missing = new Set<string>();
  const find = new Finder(planned, aws);
  const lack = (what: keyof typeof NOT_KNOWN): Finding[] => {
    missing.add(NOT_KNOWN[what]);
    return [];
  };
  const registered = planned.ofType(...REGISTERED).flatMap((one) => {
    const given = textOf(one, "targetId");
    const made = given === null ? planned.named(one, INSTANCE) : null;
    const id = given ?? made?.name;
    // A function or a load balancer has an ARN, and no address of its own.
    if (id === undefined || id.startsWith("arn:")) return [];
    const group = find.group(one, "targetGroupArn");
    if (group === null) return lack("group");
    // What is not known yet is the address of a machine that is made.
    if (made !== null && group.targetType !== "instance") return [];
    const instance = made !== null || id.startsWith("i-");
    const vpc = made !== null ? find.vpcOf(made) : instance ? find.vpcOfInstance(id) : "";
    if (vpc === null) return lack(made === null ? "instance" : "subnet");
    const target: PlannedTarget = instance
      ? { instance: id, vpc }
      : { ip: id, availabilityZone: textOf(one, "availabilityZone") ?? null };
    const targetType = group.targetType ?? (instance ? "instance" : "ip");
    const found = targetFindings({ ...group, targetType, ranges: group.ranges ?? [] }, [target]);
    if (group.ranges === null && found.some(({ code }) => code === "TARGET-ZONE")) return lack("vpc");
    return found.map(at(one));
  });
  const attached = [
    ...planned.ofType(...ATTACHED).map((one) => [one, planned.named(one, SCALING)] as const),
    ...planned.ofType(SCALING).map((one) => [one, one] as const),
  ].flatMap(([one, scaling]) => {
    const groups = find.groups(one);
    if (groups.length === 0) return [];
    const vpc =
      scaling === null ? find.vpcOfScaling(textOf(one, "autoscalingGroupName")) : find.vpcOf(scaling);
    if (vpc === null) return lack("subnet");
    const name = scaling?.name ?? textOf(one, "autoscalingGroupName") ?? "";
    return groups.flatMap((group) =>
      group === null ? lack("group") : attachedGroupFindings(group, { name, vpc }).map(at(one)),
    );
  });
  return { findings: [...registered, ...attached], missing: [...missing] };
}

/** Of what would register the targets: the group itself may be in order, and in no preview. */
const at =
  ({ type, name }: PlannedResource) =>
  (finding: Finding): Finding => ({
    ...finding,
    subject: `${type} ${name}`,
    message: `${finding.subject} ${finding.message}`,
  });

/** In the preview what is made now, in AWS what is there. Null: in neither. */
class Finder {
  readonly #planned: Planned;
  readonly #aws: AwsFacts | undefined;

  constructor(planned: Planned, aws: AwsFacts | undefined) {
    this.#planned = planned;
    this.#aws = aws;
  }

  group(one: PlannedResource, key: string): Group | null {
    const arn = textOf(one, key);
    return typeof arn === "string" ? this.#groupByArn(arn) : (this.#made(one)[0] ?? null);
  }

  /** All that an Auto Scaling group, or its attachment, names. */
  groups(one: PlannedResource): readonly (Group | null)[] {
    const { targetGroupArns, lbTargetGroupArn, trafficSources, trafficSource } = one.inputs;
    const sources = [trafficSources, trafficSource].flat().map((source) => {
      const { type, identifier } = Object(source) as {
        readonly type?: unknown;
        readonly identifier?: unknown;
      };
      return type === "elbv2" && identifier;
    });
    const arns = [targetGroupArns, lbTargetGroupArn, sources].flat().filter(Boolean);
    const known = arns.filter((arn): arn is string => typeof arn === "string" && arn.startsWith("arn:"));
    if (arns.length === 0) return [];
    const made = known.length === arns.length ? [] : this.#made(one);
    return [...known.map((arn) => this.#groupByArn(arn)), ...made];
  }

  vpcOfInstance(id: string): string | null {
    return this.#aws?.instances.find((one) => one.id === id)?.vpcId ?? null;
  }

  /** Of an instance or an Auto Scaling group: that of its subnets, which may be made in the same update. */
  vpcOf(one: PlannedResource): string | null {
    const subnets = one.inputs["vpcZoneIdentifiers"];
    const known = this.#vpcOfSubnets(Array.isArray(subnets) ? subnets : [one.inputs["subnetId"]]);
    const made = this.#planned.ofType(SUBNET).find(({ urn }) => one.dependencies.includes(urn));
    return known ?? (made === undefined ? null : this.#vpcNamed(made));
  }

  vpcOfScaling(name: string | null | undefined): string | null {
    return this.#vpcOfSubnets(this.#aws?.groups.find((one) => one.name === name)?.subnetIds ?? []);
  }

  #vpcOfSubnets(ids: readonly unknown[]): string | null {
    return this.#aws?.subnets.find(({ id }) => ids.includes(id))?.vpcId ?? null;
  }

  #groupByArn(arn: string): Group | null {
    const found = this.#aws?.targetGroups.find((one) => one.arn === arn);
    if (found === undefined) return null;
    return {
      name: found.name,
      vpc: found.vpcId,
      targetType: null,
      ranges: rangesOf(this.#planned, this.#aws, found.vpcId, null),
    };
  }

  /** Its id; of one that is made in the same update, which has none yet, its name here. */
  #vpcNamed(one: PlannedResource): string | null {
    const made = this.#planned.named(one, VPC);
    return textOf(one, "vpcId") ?? (made === null ? null : `the new VPC '${made.name}'`);
  }

  #made(one: PlannedResource): Group[] {
    return this.#planned
      .ofType(...GROUPS)
      .filter(({ urn }) => one.dependencies.includes(urn))
      .flatMap((group): Group[] => {
        const vpc = this.#vpcNamed(group);
        if (vpc === null) return [];
        const type = textOf(group, "targetType") ?? "instance";
        return [
          {
            name: group.name,
            vpc,
            targetType: type === "ip" || type === "instance" ? type : null,
            ranges: rangesOf(this.#planned, this.#aws, vpc, this.#planned.named(group, VPC)),
          },
        ];
      });
  }
}
