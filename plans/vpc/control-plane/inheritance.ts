/**
 * Carries a member's settings into the other VPC. Its group is replaced, and the engine applies no `ignoreChanges` to a replacement
 * (pulumi/pulumi, step_generator.go), so the old group's settings have to be declared.
 */
import type * as pulumi from "@pulumi/pulumi";
import { schemaOf } from "../../../components/aws-schema.ts";
import { keptPaths } from "../../../components/keep-existing.ts";
import { STARTING } from "../processes.ts";
import { GROUP, listOf, liveGroup, type Inputs, type Observed } from "../shared-lists.ts";

const TEMPLATE = "aws:ec2/launchTemplate:LaunchTemplate";

const NOT_INHERITED: ReadonlySet<string> = new Set([
  // These belong to the VPC that the member leaves.
  "availabilityZones",
  "loadBalancers",
  "trafficSources",
  // The program declares these in another way.
  "launchConfiguration",
  "mixedInstancesPolicy",
  "namePrefix",
  "region",
  // A reserve instance would run the user data and attach etcd's volume.
  "warmPool",
]);

const INTERFACE_ADDRESSES: ReadonlySet<string> = new Set([
  "ipv4Addresses",
  "ipv4Prefixes",
  "ipv6Addresses",
  "ipv6Prefixes",
  "networkInterfaceId",
  "privateIpAddress",
  "subnetId",
]);

/** `moving`: this `up` moves the member, in either direction. */
export type Progress = "waiting" | "moving" | "moved";

/** A transformation for a member's groups and launch templates. */
export const inheritance =
  (observed: Observed, progress: Progress): pulumi.ResourceTransformation =>
  ({ type, name, props, opts }) => {
    if (type !== GROUP && type !== TEMPLATE) return undefined;
    const recorded = observed.recorded?.get(name) ?? {};
    const change = type === GROUP ? groupTags : securityGroups;
    const changed = progress === "waiting" ? {} : change(props, recorded);
    const inherited = type === GROUP && progress === "moving" ? groupSettings(props, recorded, observed) : {};
    const kept = keptPaths(type, props).filter((path) => !(path in changed));
    return {
      props: { ...props, ...inherited, ...changed },
      opts: { ...opts, ignoreChanges: [...new Set([...kept, ...Object.keys(inherited)])] },
    };
  };

function groupSettings(inputs: Inputs, recorded: Inputs, observed: Observed): Inputs {
  const settings = asInputs(recorded, GROUP, (key) => inputs[key] === undefined && !NOT_INHERITED.has(key));
  // AWS assigns its default role unasked. Naming a role needs iam:PassRole (Auto Scaling user guide, "Service-linked roles").
  if (String(settings["serviceLinkedRoleArn"]).endsWith("/AWSServiceRoleForAutoScaling"))
    delete settings["serviceLinkedRoleArn"];
  // The group is already gone if an `up` was interrupted in the middle of the replacement.
  const suspended = liveGroup(observed, inputs)?.suspended ?? listOf<string>(recorded["suspendedProcesses"]);
  return {
    ...settings,
    ...groupTags(inputs, recorded),
    suspendedProcesses: suspended.filter((one) => !STARTING.includes(one)).sort(),
  };
}

function groupTags(inputs: Inputs, recorded: Inputs): Inputs {
  const own = listOf<Inputs>(inputs["tags"]);
  const others = listOf<Inputs>(recorded["tags"]).filter(({ key }) => !own.some((tag) => tag["key"] === key));
  return { tags: [...own, ...others] };
}

/** A template with network interfaces must name its security groups there (EC2 API, RequestLaunchTemplateData, SecurityGroupIds). */
function securityGroups({ vpcSecurityGroupIds }: Inputs, recorded: Inputs): Inputs {
  const networkInterfaces = listOf<Inputs>(recorded["networkInterfaces"]).map((one) => ({
    ...asInputs(
      one,
      "ec2.LaunchTemplateNetworkInterface",
      (key) => !INTERFACE_ADDRESSES.has(key) && one[key] !== 0,
    ),
    securityGroups: vpcSecurityGroupIds,
  }));
  return networkInterfaces.length === 0
    ? { vpcSecurityGroupIds, networkInterfaces: undefined }
    : { vpcSecurityGroupIds: undefined, networkInterfaces };
}

/** Turns outputs into inputs. The provider records unset properties as empty values, which its own validation may refuse. */
function asInputs(
  outputs: Inputs,
  type: string,
  wanted: (key: string) => boolean = () => true,
): Record<string, unknown> {
  return Object.fromEntries(
    [...schemaOf(type)].flatMap(([key, { block }]): [string, unknown][] => {
      const value = outputs[key] ?? "";
      if (!wanted(key) || value === "" || (Array.isArray(value) && value.length === 0)) return [];
      if (block === undefined) return [[key, value]];
      const prune = (one: unknown) => asInputs(one as Inputs, block);
      const inner = Array.isArray(value) ? value.map(prune) : prune(value);
      return Object.keys(inner).length === 0 ? [] : [[key, inner]];
    }),
  );
}
