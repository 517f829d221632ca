/** Checks the load balancer targets in a preview, whether registered individually or by an Auto Scaling group. */
import type { AwsFacts } from "../aws.ts";
import type { PlannedResource } from "../world.ts";
import type { Finding } from "../finding.ts";
import { commandFor, sourceOf } from "../parts.ts";
import { attachedGroupFindings, TARGET_ZONE, targetFindings, type PlannedTarget } from "../vpc/network.ts";
import { rangesOf, VPC } from "./ranges.ts";
import { textOf, type PartialFindings, type Planned } from "./resources.ts";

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
  group: `target groups outside the preview: ${commandFor("aws.targetGroups")}`,
  instance: sourceOf("aws.instances"),
  subnet: sourceOf("aws.subnets"),
  vpc: sourceOf("aws.vpcs"),
} as const;

interface Group {
  readonly name: string;
  readonly vpc: string;
  /** Null if it has to be inferred from the target. */
  readonly targetType: "instance" | "ip" | null;
  /** The CIDRs of its VPC; null if they are unknown. */
  readonly ranges: readonly string[] | null;
}

export function plannedTargetFindings(planned: Planned, aws: AwsFacts | undefined): PartialFindings {
  const missing = new Set<string>();
  const find = new Finder(planned, aws);
  const noteMissing = (what: keyof typeof NOT_KNOWN): Finding[] => {
    missing.add(NOT_KNOWN[what]);
    return [];
  };
  const registered = planned.ofType(...REGISTERED).flatMap((one) => {
    const given = textOf(one, "targetId");
    const declared = given === null ? planned.soleDependency(one, INSTANCE) : null;
    const id = given ?? declared?.name;
    // Lambda functions and load balancers are registered by ARN and have no address.
    if (id === undefined || id.startsWith("arn:")) return [];
    const group = find.group(one, "targetGroupArn");
    if (group === null) return noteMissing("group");
    // The unknown value is the address of a new instance.
    if (declared !== null && group.targetType !== "instance") return [];
    const instance = declared !== null || id.startsWith("i-");
    const vpc = declared !== null ? find.vpcOf(declared) : instance ? find.vpcOfInstance(id) : "";
    if (vpc === null) return noteMissing(declared === null ? "instance" : "subnet");
    const target: PlannedTarget = instance
      ? { instance: id, vpc }
      : { ip: id, availabilityZone: textOf(one, "availabilityZone") ?? null };
    const targetType = group.targetType ?? (instance ? "instance" : "ip");
    const found = targetFindings({ ...group, targetType, ranges: group.ranges ?? [] }, [target]);
    if (group.ranges === null && found.some(({ code }) => code === TARGET_ZONE.code))
      return noteMissing("vpc");
    return found.map(reportOn(one));
  });
  const attached = [
    ...planned.ofType(...ATTACHED).map((one) => [one, planned.soleDependency(one, SCALING)] as const),
    ...planned.ofType(SCALING).map((one) => [one, one] as const),
  ].flatMap(([one, scaling]) => {
    const groups = find.groups(one);
    if (groups.length === 0) return [];
    const vpc =
      scaling === null ? find.vpcOfScaling(textOf(one, "autoscalingGroupName")) : find.vpcOf(scaling);
    if (vpc === null) return noteMissing("subnet");
    const name = scaling?.name ?? textOf(one, "autoscalingGroupName") ?? "";
    return groups.flatMap((group) =>
      group === null ? noteMissing("group") : attachedGroupFindings(group, { name, vpc }).map(reportOn(one)),
    );
  });
  return { findings: [...registered, ...attached], missing: [...missing] };
}

/** Reports a finding on the resource that registers the targets. The target group may be valid, or outside the preview. */
const reportOn =
  ({ type, name }: PlannedResource) =>
  (finding: Finding): Finding => ({
    ...finding,
    subject: `${type} ${name}`,
    message: `${finding.subject} ${finding.message}`,
  });

/** Looks up new resources in the preview and existing ones in AWS. Methods return null if neither has the resource. */
class Finder {
  readonly #planned: Planned;
  readonly #aws: AwsFacts | undefined;

  constructor(planned: Planned, aws: AwsFacts | undefined) {
    this.#planned = planned;
    this.#aws = aws;
  }

  group(one: PlannedResource, key: string): Group | null {
    const arn = textOf(one, key);
    return typeof arn === "string" ? this.#groupByArn(arn) : (this.#declared(one)[0] ?? null);
  }

  /** The target groups that an Auto Scaling group or its attachment references. */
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
    const declared = known.length === arns.length ? [] : this.#declared(one);
    return [...known.map((arn) => this.#groupByArn(arn)), ...declared];
  }

  vpcOfInstance(id: string): string | null {
    return this.#aws?.instances.find((one) => one.id === id)?.vpcId ?? null;
  }

  /** The VPC of an instance's or Auto Scaling group's subnets, which may be created in the same update. */
  vpcOf(one: PlannedResource): string | null {
    const subnets = one.inputs["vpcZoneIdentifiers"];
    const known = this.#vpcOfSubnets(Array.isArray(subnets) ? subnets : [one.inputs["subnetId"]]);
    const declared = this.#planned.ofType(SUBNET).find(({ urn }) => one.dependencies.includes(urn));
    return known ?? (declared === undefined ? null : this.#vpcNamed(declared));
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

  /** The VPC's ID, or its Pulumi name if it is created in the same update and has no ID yet. */
  #vpcNamed(one: PlannedResource): string | null {
    const declared = this.#planned.soleDependency(one, VPC);
    return textOf(one, "vpcId") ?? (declared === null ? null : `the new VPC '${declared.name}'`);
  }

  #declared(one: PlannedResource): Group[] {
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
            ranges: rangesOf(this.#planned, this.#aws, vpc, this.#planned.soleDependency(group, VPC)),
          },
        ];
      });
  }
}
