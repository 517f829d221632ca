/**
 * Where moto's answers are not AWS's, and the lab knows better: edits of the text on its way to the client. moto writes
 * compact XML in a fixed order of elements (botocore's serializers), which is what these patterns rely on.
 */
import type { Group } from "../groups.ts";
import type { LabLoadBalancer } from "../view.ts";
import { escapeXml } from "./answer.ts";
import type { Tag } from "./reader.ts";

function replaceElement(text: string, name: string, value: string): string {
  return text.replace(
    new RegExp(`<${name}>[^<]*</${name}>|<${name}/>`, "u"),
    () => `<${name}>${value}</${name}>`,
  );
}

function list(values: readonly string[]): string {
  return values.map((value) => `<member>${escapeXml(value)}</member>`).join("");
}

/** To moto they all have the launch template's type, whatever a mixed instances policy says. */
function editTypes(text: string, group: Group): string {
  return text.replaceAll(
    /(<InstanceId>([^<]+)<\/InstanceId>(?:(?!<\/member>).)*?<InstanceType>)([^<]*)/gsu,
    (_, before: string, id: string, type: string) => before + (group.members.get(id)?.instanceType ?? type),
  );
}

/** AWS's default (Auto Scaling API, CapacityReservationSpecification). Without it the provider sees a change at every preview. */
const NO_RESERVATION =
  "<CapacityReservationSpecification><CapacityReservationPreference>default</CapacityReservationPreference></CapacityReservationSpecification>";

/** One group's XML: its real sizes, settings that moto forgets, and the instances that are being ended. */
function editGroup(text: string, group: Group): string {
  let edited = replaceElement(editTypes(text, group), "MinSize", String(group.sizes.min));
  edited = replaceElement(edited, "MaxSize", String(group.sizes.max));
  edited = replaceElement(edited, "DesiredCapacity", String(group.sizes.desired));
  if (!edited.includes("<CapacityReservationSpecification>"))
    edited = edited.replace("<MinSize>", `${NO_RESERVATION}<MinSize>`);
  // While instances are launched moto has one of its subnets only.
  if (group.subnetIds.length > 0)
    edited = replaceElement(edited, "VPCZoneIdentifier", group.subnetIds.join());
  const { defaultCooldown, capacityRebalance, terminationPolicies, onDemandPercentage } = group.settings;
  if (defaultCooldown !== undefined) edited = replaceElement(edited, "DefaultCooldown", defaultCooldown);
  if (capacityRebalance !== undefined)
    edited = replaceElement(edited, "CapacityRebalance", capacityRebalance);
  if (onDemandPercentage !== undefined)
    edited = replaceElement(edited, "OnDemandPercentageAboveBaseCapacity", onDemandPercentage);
  if (terminationPolicies !== undefined) {
    edited = edited.replace(/<TerminationPolicies>.*?<\/TerminationPolicies>/u, () => {
      return `<TerminationPolicies>${list(terminationPolicies)}</TerminationPolicies>`;
    });
  }
  const ending = [...group.members.values()].filter((one) => one.ending);
  if (ending.length === 0) return edited;
  const members = ending
    .map(
      (one) =>
        `<member><InstanceId>${one.id}</InstanceId><InstanceType>${one.instanceType}</InstanceType><AvailabilityZone>${one.zone}</AvailabilityZone><LifecycleState>${group.hooks.stateOf(one.id)}</LifecycleState><HealthStatus>Healthy</HealthStatus><ProtectedFromScaleIn>false</ProtectedFromScaleIn></member>`,
    )
    .join("");
  return edited.replace(
    /<Instances\/>|<Instances>(.*?)<\/Instances>/u,
    (_, inner: string | undefined) => `<Instances>${inner ?? ""}${members}</Instances>`,
  );
}

export function editGroups(text: string, groupNamed: (name: string) => Group | undefined): string {
  const mark = "<member><AutoScalingGroupName>";
  const [head = "", ...rest] = text.split(mark);
  const edited = rest.map((one) => {
    const name = unescapeXml(one.slice(0, one.indexOf("<")));
    const group = groupNamed(name);
    return group === undefined ? one : editGroup(one, group);
  });
  return [head, ...edited].join(mark);
}

function unescapeXml(text: string): string {
  return text
    .replaceAll("&lt;", "<")
    .replaceAll("&gt;", ">")
    .replaceAll("&quot;", '"')
    .replaceAll("&amp;", "&");
}

/** Those that are being ended are no longer in moto's list. */
export function editGroupInstances(text: string, groups: Iterable<Group>, asked: readonly string[]): string {
  const members = [...groups].flatMap((group) =>
    [...group.members.values()]
      .filter((one) => one.ending && (asked.length === 0 || asked.includes(one.id)))
      .map(
        (one) =>
          `<member><InstanceId>${one.id}</InstanceId><AutoScalingGroupName>${escapeXml(group.name)}</AutoScalingGroupName><AvailabilityZone>${one.zone}</AvailabilityZone><LifecycleState>${group.hooks.stateOf(one.id)}</LifecycleState><HealthStatus>HEALTHY</HealthStatus><ProtectedFromScaleIn>false</ProtectedFromScaleIn></member>`,
      ),
  );
  if (members.length === 0) return text;
  return text.replace(
    /<AutoScalingInstances\/>|<AutoScalingInstances>(.*?)<\/AutoScalingInstances>/u,
    (_, inner: string | undefined) =>
      `<AutoScalingInstances>${inner ?? ""}${members.join("")}</AutoScalingInstances>`,
  );
}

/**
 * A route to a peering that is not active is a blackhole (Amazon VPC Peering Guide, "Update your route tables"); to moto
 * every route is active.
 */
export function editRoutes(text: string, statusOf: ReadonlyMap<string, string>): string {
  return text.replaceAll(/<item>(?:(?!<\/?item>).)*<\/item>/gsu, (route) => {
    const id = /<vpcPeeringConnectionId>([^<]+)</u.exec(route)?.[1];
    if (id === undefined || statusOf.get(id) === "active") return route;
    return route.replace("<state>active</state>", "<state>blackhole</state>");
  });
}

/** A launch template's own tags are no part of what it launches; moto puts them among its data. */
export function editTemplates(text: string): string {
  return text.replaceAll(
    /<item>(?:(?!<\/?item>).)*<resourceType>launch-template<\/resourceType><tagSet>.*?<\/tagSet><\/item>/gsu,
    "",
  );
}

/** To moto a template's tags are those that it was made with. */
export function editTemplateTags(text: string, tagsOf: ReadonlyMap<string, readonly Tag[]>): string {
  return text.replaceAll(
    /<launchTemplateId>([^<]+)<\/launchTemplateId>((?:(?!<launchTemplateId>).)*?)<tagSet(?:\/>|>.*?<\/tagSet>)/gsu,
    (_, id: string, between: string) => {
      const tags = (tagsOf.get(id) ?? []).map(
        ({ key, value }) => `<item><key>${escapeXml(key)}</key><value>${escapeXml(value)}</value></item>`,
      );
      return `<launchTemplateId>${id}</launchTemplateId>${between}<tagSet>${tags.join("")}</tagSet>`;
    },
  );
}

/** Without the tags of what was deleted. */
export function editTags(text: string, deleted: ReadonlySet<string>): string {
  return text.replaceAll(
    /<item><key>(?:(?!<\/item>).)*?<resourceId>([^<]+)<.*?<\/item>/gsu,
    (item, id: string) => (deleted.has(id) ? "" : item),
  );
}

/** In moto's target groups a load balancer stays when the listener that forwards to them has gone. */
export function editTargetGroups(text: string, balancers: readonly LabLoadBalancer[]): string {
  return text.replaceAll(
    /<TargetGroupArn>([^<]+)<\/TargetGroupArn>((?:(?!<TargetGroupArn>).)*?)<LoadBalancerArns(?:\/>|>.*?<\/LoadBalancerArns>)/gsu,
    (_, arn: string, between: string) => {
      const using = balancers.filter((one) =>
        one.listeners.some((listener) => listener.targetGroupArns.includes(arn)),
      );
      const arns = list(using.map((one) => one.arn));
      return `<TargetGroupArn>${arn}</TargetGroupArn>${between}<LoadBalancerArns>${arns}</LoadBalancerArns>`;
    },
  );
}

/** Defaults of a network load balancer that moto leaves out (ELB API Reference, LoadBalancerAttribute). */
const BALANCER_DEFAULTS = {
  "dns_record.client_routing_policy": "any_availability_zone",
  "zonal_shift.config.enabled": "false",
};

export function editBalancerAttributes(text: string): string {
  const missing = Object.entries(BALANCER_DEFAULTS)
    .filter(([key]) => !text.includes(`<Key>${key}</Key>`))
    .map(([key, value]) => `<member><Key>${key}</Key><Value>${value}</Value></member>`);
  return text.replace("</Attributes>", `${missing.join("")}</Attributes>`);
}

const FAILED = "Failed due to incorrect VPC-ID, Account ID, or overlapping CIDR range";

/**
 * A peering of overlapping ranges is made, and has failed (Amazon EC2 API Reference, CreateVpcPeeringConnection). moto
 * has no such state; there it is rejected.
 */
export function editPeerings(text: string, failed: ReadonlySet<string>): string {
  // The status comes before the id, and there is one of each in a connection.
  return text.replaceAll(
    /<status>(?:(?!<status>).)*?<\/status>((?:(?!<status>).)*?<vpcPeeringConnectionId>)([^<]+)/gsu,
    (whole, between: string, id: string) =>
      failed.has(id)
        ? `<status><code>failed</code><message>${FAILED}</message></status>${between}${id}`
        : whole,
  );
}
