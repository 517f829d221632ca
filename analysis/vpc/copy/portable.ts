/**
 * Decides which settings of a group go into its copy. A setting is copied unless it is listed here. A test checks that the provider
 * has an input for every other field of the AWS SDK.
 */
import { isObject, type JsonObject } from "../../support/json.ts";
import { objectsIn, type SourceGroup } from "./source.ts";

/** An entry matches the end of a path such as `template.NetworkInterfaces.SubnetId`. */
const paths = (list: string): RegExp =>
  new RegExp(`(^|\\.)(${list.trim().replaceAll(".", "\\.").split(/\s+/).join("|")})$`);

/** These are state rather than settings, or the copy has values of its own. */
const REPLACED = paths(`
  AutoScalingGroupName AutoScalingGroupARN CreatedTime Status Instances PredictedCapacity WarmPoolSize GlobalTimeout Operator
  MinSize MaxSize DesiredCapacity SuspendedProcesses HealthCheckType group.Tags group.LaunchTemplate LaunchConfigurationName
  AvailabilityZones AvailabilityZoneIds VPCZoneIdentifier LoadBalancerNames TargetGroupARNs TrafficSources
  TagSpecifications SecurityGroupIds SecurityGroups MetadataOptions.State Placement.AvailabilityZone Placement.AvailabilityZoneId
  NetworkInterfaces.Groups NetworkInterfaces.SubnetId AssociatePublicIpAddress`);

/** The copy works without these. The new VPC has no IPv6, warm instances may join the cluster, and the provider lacks the rest. */
const OPTIONAL = paths(`
  Ipv6AddressCount Ipv6PrefixCount PrimaryIpv6 WarmPoolConfiguration
  DeletionProtection AvailabilityZoneImpairmentPolicy DistributionSegments BaselinePerformanceFactors
  EbsCardIndex MetricCategoryIds ElasticGpuSpecifications ElasticInferenceAccelerators`);

/** Without these the copy would start different machines. They are bound to the old network, or the provider lacks them. */
const ESSENTIAL = paths(`
  NetworkInterfaceId PrivateIpAddress PrivateIpAddresses Ipv4Prefixes Ipv6Addresses Ipv6Prefixes SecondaryInterfaces
  Overrides.ImageId RequireEncryptionInTransit`);

export interface Portable {
  readonly settings: JsonObject;
  /** The data of each template, in the group's order. */
  readonly templates: readonly JsonObject[];
  readonly hooks: readonly JsonObject[];
  /** The names of the settings and attachments that the copy lacks. */
  readonly omitted: { readonly optional: readonly string[]; readonly essential: readonly string[] };
}

export function portable(group: SourceGroup): Portable {
  const optional = new Set(group.attachments);
  const essential = new Set<string>();
  const keep = (object: JsonObject, parent: string): JsonObject =>
    Object.fromEntries(
      Object.entries(normalized(object)).flatMap(([key, value]) => {
        const path = `${parent}.${key}`;
        if (REPLACED.test(path)) return [];
        if (OPTIONAL.test(path) || ESSENTIAL.test(path)) {
          if (isInUse(value)) (OPTIONAL.test(path) ? optional : essential).add(path.replace(/^\w+\./, ""));
          return [];
        }
        const kept = keepValue(value, path);
        return isEmpty(kept) ? [] : [[key, kept]];
      }),
    );
  const keepValue = (value: unknown, path: string): unknown => {
    if (value instanceof Date) return value.toISOString().replace(".000Z", "Z");
    if (Array.isArray(value)) {
      for (const { DeviceName } of objectsIn(value).filter(removesDevice))
        optional.add(`NoDevice for ${String(DeviceName)}`);
      return value.filter((one) => !removesDevice(one)).map((one) => keepValue(one, path));
    }
    return isObject(value) ? keep(value, path) : value;
  };
  for (const hook of group.hooks.filter(isLaunchHook))
    optional.add(`launch lifecycle hook ${String(hook["LifecycleHookName"])}`);
  return {
    settings: keep(group.settings, "group"),
    templates: group.templates.map(({ data }) => keep(data, "template")),
    hooks: group.hooks.filter((hook) => !isLaunchHook(hook)).map((hook) => keep(hook, "hook")),
    omitted: { optional: [...optional], essential: [...essential] },
  };
}

/**
 * A launch hook may be completed under the old group's name, so the copy would abandon every instance (kOps,
 * upup/pkg/fi/nodeup/command.go). A termination hook that nothing completes only times out.
 */
const isLaunchHook = (hook: JsonObject): boolean =>
  hook["LifecycleTransition"] === "autoscaling:EC2_INSTANCE_LAUNCHING";

/** EC2 omits a device of the image if `NoDevice` is an empty string, which the provider cannot tell from an unset value. */
const removesDevice = (mapping: unknown): boolean =>
  isObject(mapping) &&
  mapping["NoDevice"] === "" &&
  isEmpty(mapping["Ebs"]) &&
  isEmpty(mapping["VirtualName"]);

/** Changes the values that AWS reports but that cannot be sent back as they are. */
function normalized(object: JsonObject): JsonObject {
  const { SpotAllocationStrategy = "lowest-price", EnabledMetrics, Arn = "" } = object;
  return {
    ...object,
    // Valid only with this strategy (Auto Scaling API, InstancesDistribution).
    ...(SpotAllocationStrategy !== "lowest-price" && { SpotInstancePools: undefined }),
    // An instance profile is given by ARN or by name.
    ...(Arn !== "" && { Name: undefined }),
    ...(Array.isArray(EnabledMetrics) && {
      EnabledMetrics: EnabledMetrics.filter(isObject)
        .map(({ Metric }) => String(Metric))
        .sort(),
    }),
  };
}

const isEmpty = (value: unknown): boolean =>
  value === undefined ||
  value === null ||
  value === "" ||
  (typeof value === "object" && Object.keys(value).length === 0);

const isInUse = (value: unknown): boolean =>
  !isEmpty(value) &&
  value !== 0 &&
  value !== false &&
  value !== "none" &&
  !(isObject(value) && value["ZonalShiftEnabled"] === false);
