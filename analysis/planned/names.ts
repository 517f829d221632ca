/** Names in AWS of what a preview shows: given in full, by a prefix, or left to Pulumi. */
import type { AwsFacts } from "../aws.ts";
import type { PlannedResource } from "../world.ts";
import { refuse, type Finding } from "../finding.ts";
import {
  autoNameFindings,
  AWS_LIMITS,
  duplicateNameFindings,
  nameFindings,
  nameKey,
  prefixFindings,
  type NamedAt,
  type NameKind,
} from "../vpc/names.ts";
import type { Judged } from "./peerings.ts";
import { textOf, UNKNOWN, type Planned } from "./resources.ts";

/** A security group's name is unique in its VPC, an inline policy's in its role. */
const KINDS: Readonly<Record<string, { readonly kind: NameKind; readonly within?: string }>> = {
  "aws:alb/loadBalancer:LoadBalancer": { kind: "loadBalancer" },
  "aws:alb/targetGroup:TargetGroup": { kind: "targetGroup" },
  "aws:autoscaling/group:Group": { kind: "autoScalingGroup" },
  "aws:ec2/launchTemplate:LaunchTemplate": { kind: "launchTemplate" },
  "aws:ec2/securityGroup:SecurityGroup": { kind: "securityGroup", within: "vpcId" },
  "aws:elb/loadBalancer:LoadBalancer": { kind: "classicLoadBalancer" },
  "aws:iam/instanceProfile:InstanceProfile": { kind: "instanceProfile" },
  "aws:iam/policy:Policy": { kind: "policy" },
  "aws:iam/role:Role": { kind: "role" },
  "aws:iam/rolePolicy:RolePolicy": { kind: "rolePolicy", within: "role" },
  "aws:lb/loadBalancer:LoadBalancer": { kind: "loadBalancer" },
  "aws:lb/targetGroup:TargetGroup": { kind: "targetGroup" },
};

/** Of each by itself. */
export const plannedNameFindings = (planned: Planned): Finding[] =>
  planned.there.flatMap((one): Finding[] => {
    const known = Object.hasOwn(KINDS, one.type) ? KINDS[one.type] : undefined;
    if (known === undefined) return [];
    const subject = `${one.type} ${one.name}`;
    const [name, prefix] = [textOf(one, "name"), textOf(one, "namePrefix")];
    if (prefix !== undefined) return prefix === null ? [] : prefixFindings(known.kind, prefix, subject);
    if (name === null) return [];
    // One that Pulumi has made already is kept, also where the resource itself is called otherwise by now.
    return name === undefined
      ? autoNameFindings(known.kind, one.name, subject)
      : nameFindings(known.kind, name, subject);
  });

/** One name for two of them, where one of them would have to be the only one. */
export function plannedDuplicateFindings(planned: Planned): Finding[] {
  const given = new Map<string, { readonly kind: NameKind; readonly names: NamedAt[] }>();
  for (const one of planned.there) {
    const known = Object.hasOwn(KINDS, one.type) ? KINDS[one.type] : undefined;
    const name = textOf(one, "name");
    if (known === undefined || typeof name !== "string" || isDefault(one)) continue;
    const { kind, within } = known;
    const place = within === undefined ? "" : one.inputs[within];
    if (place === UNKNOWN) continue;
    const key = JSON.stringify([kind, place ?? "", one.inputs["region"] ?? ""]);
    const group = given.get(key) ?? { kind, names: [] };
    group.names.push({ name, subject: `${one.type} ${one.name}` });
    given.set(key, group);
  }
  return [...given.values()].flatMap(({ kind, names }) => duplicateNameFindings(kind, names));
}

interface There {
  readonly name: string;
  readonly arn?: string;
  readonly vpcId?: string;
}

/** A new one whose name something in AWS has already. */
export function plannedTakenFindings(planned: Planned, aws: AwsFacts | undefined): Judged {
  if (aws === undefined) return { findings: [], missing: [] };
  const missing = new Set<string>();
  const there: Partial<Record<NameKind, readonly There[]>> = {
    autoScalingGroup: aws.groups,
    loadBalancer: aws.loadBalancers,
    securityGroup: aws.securityGroups,
    targetGroup: aws.targetGroups,
  };
  const findings = planned.there.flatMap((one): Finding[] => {
    const kind = Object.hasOwn(KINDS, one.type) ? KINDS[one.type]?.kind : undefined;
    const name = textOf(one, "name");
    if (kind === undefined || one.op !== "create" || typeof name !== "string" || isDefault(one)) return [];
    const { what, uniqueIn, source } = AWS_LIMITS[kind];
    const beside = (there[kind] ?? [])
      .filter((other) => nameKey(kind, other.name) === nameKey(kind, name))
      .map((other) =>
        kind === "securityGroup" ? other.vpcId === textOf(one, "vpcId") : inOneRegion(one, other, aws),
      );
    if (!beside.includes(true)) {
      if (beside.includes(null))
        missing.add(
          `whether the ${what} '${name}' that is there is in the stack's region: aws ec2 describe-subnets, of that region alone`,
        );
      return [];
    }
    return [
      refuse(
        "NAME-TAKEN",
        `${one.type} ${one.name}`,
        `is to be made as '${name}', and there is a ${what} of that name`,
        `a ${what}'s name is unique in ${uniqueIn} (${source})`,
        "give it another name; or, if it is the one that is there, `import` it",
      ),
    ];
  });
  return { findings, missing: [...missing] };
}

/** Null: not known. The files may be of several regions, so that what is there has to say its own. */
function inOneRegion(one: PlannedResource, { arn }: There, aws: AwsFacts): boolean | null {
  const given = textOf(one, "region");
  const region = given === undefined ? aws.region : given;
  const its = arn?.split(":")[3];
  return region === null || region === "" || its === undefined ? null : region === its;
}

/** The provider lists there what it has filled in by itself. */
function isDefault({ inputs }: PlannedResource): boolean {
  const defaults = inputs["__defaults"];
  return Array.isArray(defaults) && defaults.includes("name");
}
