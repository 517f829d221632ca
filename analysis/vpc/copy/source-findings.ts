/** Finds what prevents a group from being copied, and how its copy would differ. */
import type { AwsFacts, SecurityGroupFacts } from "../../aws.ts";
import { defineRule, type Finding } from "../../finding.ts";
import { isObject } from "../../support/json.ts";
import { blueprintOf, COPY_OF_TAG } from "./blueprint.ts";
import { HOLD_TAG } from "./hold.ts";
import { copyName } from "./names.ts";
import { portable } from "./portable.ts";
import { objectsIn, sourceNamed, type SourceFacts, type SourceGroup } from "./source.ts";

export const SOURCE_ABSENT = defineRule({
  code: "SOURCE-ABSENT",
  severity: "refuse",
  rule: "a group must exist in the old VPC to be copied",
  repair: "set `from` to a group of the old VPC; `make adopt` lists them",
});

export const SOURCE_UNCOPYABLE = defineRule({
  code: "SOURCE-UNCOPYABLE",
  severity: "refuse",
  rule: "a copy must be able to start the same machines as the old group",
  repair: "remove the setting with the tool that manages the group; its running instances can stay",
});

export const COPY_LACKS = defineRule({
  code: "COPY-LACKS",
  severity: "warn",
  rule: "some settings and attachments of a group are not copied",
  repair: "add those that you need to the copy before pods move to it",
});

const COPY_NAME_TAKEN = defineRule({
  code: "COPY-NAME-TAKEN",
  severity: "refuse",
  rule: "the names of Auto Scaling groups and launch templates are unique in a region",
  repair: "choose another vpc.suffix, or delete the resource if it is unused",
});

/** Source: Auto Scaling user guide, "Tag naming and usage restrictions". */
const MAX_TAGS = 50;

/** These checks apply to workers and to the control plane. */
export function copyFindings(sources: SourceFacts, group: SourceGroup, suffix: string): Finding[] {
  const subject = `Auto Scaling group ${group.name}`;
  if (group.templates.length === 0) return [templateFinding(subject, group)];
  const name = copyName(group.name, suffix);
  const { optional, essential } = portable(group).omitted;
  const findings = Object.entries({
    "Auto Scaling group": sourceNamed(sources, name)?.tags,
    "launch template": sources.templateTags[name],
  })
    .filter(([, tags]) => tags !== undefined && tags[COPY_OF_TAG] !== group.name)
    .map(([kind]) => COPY_NAME_TAKEN(`${kind} ${name}`, `already exists and is not a copy of ${group.name}`));
  if (essential.length > 0)
    findings.push(
      SOURCE_UNCOPYABLE(subject, `it or its template sets ${essential.join(", ")}, which cannot be copied`),
    );
  findings.push(...capacityFindings(subject, group));
  const tags = blueprintOf(sources, { from: group.name, suffix, clusterTag: "", tags: {} })?.tags.length ?? 0;
  if (tags > MAX_TAGS)
    findings.push(
      SOURCE_UNCOPYABLE(subject, `its copy would have ${tags} tags, and AWS allows ${MAX_TAGS}`, {
        repair: `remove ${tags - MAX_TAGS} of the group's tags`,
      }),
    );
  const isHeld = HOLD_TAG in group.tags;
  const lacking = [...optional, ...(isHeld ? [] : group.suspended).map((one) => `the suspension of ${one}`)];
  if (lacking.length > 0)
    findings.push(COPY_LACKS(subject, `its copy ${name} does not get: ${lacking.join(", ")}`));
  const { HealthCheckType } = group.settings;
  if (typeof HealthCheckType === "string" && HealthCheckType !== "EC2")
    findings.push(
      COPY_LACKS(subject, `has health check type ${HealthCheckType}, and its copy has EC2`, {
        repair:
          "monitor the new nodes in another way. With load balancer health checks, AWS could replace every node that has no ingress pod",
      }),
    );
  return findings;
}

/** The plan compares a group's size with its number of nodes. Source: Auto Scaling API, CreateAutoScalingGroup. */
function capacityFindings(subject: string, { settings }: SourceGroup): Finding[] {
  const { DesiredCapacityType: unit, MixedInstancesPolicy: policy } = settings;
  const launch = isObject(policy) ? policy["LaunchTemplate"] : undefined;
  const overrides = isObject(launch) ? objectsIn(launch["Overrides"]) : [];
  return [
    ...(typeof unit === "string" && unit !== "units" ? [`DesiredCapacityType ${unit}`] : []),
    ...(overrides.some(({ WeightedCapacity }) => Number(WeightedCapacity ?? 1) !== 1)
      ? ["WeightedCapacity"]
      : []),
  ].map((setting) =>
    SOURCE_UNCOPYABLE(subject, `sets ${setting}, so its size is not a number of instances`, {
      repair:
        "remove the setting with the tool that manages the group. In the same change, convert its sizes to numbers of instances; do so in the config too",
    }),
  );
}

function templateFinding(
  subject: string,
  { settings: { LaunchConfigurationName: name } }: SourceGroup,
): Finding {
  const problem =
    typeof name === "string" && name !== ""
      ? `uses the launch configuration ${name}`
      : "uses a launch template version that does not exist";
  return SOURCE_UNCOPYABLE(subject, problem, {
    repair: "give the group a launch template with the tool that manages it; its running instances can stay",
  });
}

/** A subnet is public if its default route leads to an internet gateway. */
export function subnetKind({ subnets, routeTables }: AwsFacts, id: string): "public" | "private" {
  const vpcId = subnets.find((subnet) => subnet.id === id)?.vpcId;
  const table =
    routeTables.find(({ subnetIds }) => subnetIds.includes(id)) ??
    routeTables.find((one) => one.main && one.vpcId === vpcId);
  const route = table?.routes.find(({ destination }) => destination === "0.0.0.0/0");
  return route?.target.startsWith("igw-") === true ? "public" : "private";
}

const COPY_LACKS_RULES = defineRule({
  code: "COPY-LACKS-RULES",
  severity: "warn",
  rule: "the new workers' security group allows only the cluster and the new load balancers; other inbound rules are not copied",
  repair:
    "after stage 'shared', add the rules that you need to the new security group: aws ec2 authorize-security-group-ingress",
});

type Rule = Pick<SecurityGroupFacts["references"][number], "protocol" | "ports">;

/** Service controllers open single NodePorts and ICMP type 3 for path MTU discovery (cloud-provider-aws, aws_loadbalancer.go). */
const isForBalancer = ({ protocol, ports }: Rule): boolean =>
  ports !== null &&
  (protocol === "icmp" ? ports[0] === 3 : ports[0] === ports[1] && ports[0] >= 30_000 && ports[0] <= 32_767);

const ruleText = ({ protocol, ports }: Rule): string =>
  protocol === "-1"
    ? "all traffic"
    : `${protocol} ${[...new Set(ports ?? [])].filter((port) => port >= 0).join("-")}`.trim();

/**
 * @param ids  the old workers' security groups
 * @param trusted  the other security groups (by id or name) and the CIDRs that the new security group allows
 */
export function ruleFindings(
  { securityGroups }: AwsFacts,
  ids: readonly string[],
  trusted: readonly string[],
): Finding[] {
  const isCovered = (source: string): boolean => {
    const name = securityGroups.find(({ id }) => id === source)?.name ?? "";
    return (
      ids.includes(source) ||
      trusted.includes(source) ||
      trusted.includes(name) ||
      /^k8s-(elb|traffic)-/.test(name)
    );
  };
  return securityGroups
    .filter(({ id }) => ids.includes(id))
    .flatMap(({ id, name, allows = [], references }) => {
      const inbound = references.filter(({ direction }) => direction === "ingress");
      const lacking = [...allows, ...inbound.map((rule) => ({ ...rule, range: rule.groupId }))]
        .filter((rule) => !isCovered(rule.range) && !isForBalancer(rule))
        .map((rule) => `${ruleText(rule)} from ${rule.range}`);
      return lacking.length === 0
        ? []
        : [
            COPY_LACKS_RULES(
              `security group ${id} (${name})`,
              `has rules that are not copied: ${lacking.join(", ")}`,
            ),
          ];
    });
}
