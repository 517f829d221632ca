/** The Pulumi and AWS names of the workers' resources. They must match the declared resources. */
import type { FleetNames, Settings } from "./settings.ts";

export interface Named {
  /** The Pulumi name, which is also the key in `vpc.adopt`. */
  readonly urn: string;
  readonly type: string;
  readonly inputs: Readonly<Record<string, string>>;
}

export const named = (urn: string, type: string, name?: string): Named => ({
  urn,
  type,
  inputs: name === undefined ? {} : { name },
});

export const namedBalancer = (
  { loadBalancer, targetGroup }: Pick<FleetNames, "loadBalancer" | "targetGroup">,
  prefix = "workers",
): Named[] => [
  named(`${prefix}-load-balancer`, "aws:lb/loadBalancer:LoadBalancer", loadBalancer),
  named(`${prefix}-target-group`, "aws:lb/targetGroup:TargetGroup", targetGroup),
];

export const namedGroup = (prefix: string, name: string): Named[] => [
  named(`${prefix}-group`, "aws:autoscaling/group:Group", name),
  named(`${prefix}-template`, "aws:ec2/launchTemplate:LaunchTemplate", name),
];

export const namedGroups = ({ groups }: FleetNames): Named[] =>
  groups.flatMap(({ pool, zone, purchase, name }) => namedGroup(`pool-${pool}-${zone}-${purchase}`, name));

/** Returns the resources of stage `baseline` that can be looked up by name. */
export function namedAtBaseline({ config, fleets }: Settings): Named[] {
  const { name, cidrs } = config.old;
  const { role, instanceProfile } = config.workers;
  return [
    { urn: `network-${name}-vpc`, type: "aws:ec2/vpc:Vpc", inputs: { name, cidrBlock: cidrs[0] ?? "" } },
    ...namedBalancer(fleets.old),
    named("workers-role", "aws:iam/role:Role", role),
    named("workers-instance-profile", "aws:iam/instanceProfile:InstanceProfile", instanceProfile),
    ...namedGroups(fleets.old),
  ];
}
