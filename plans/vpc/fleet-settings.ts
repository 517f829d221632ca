/** What both modes of plan `vpc` know about their workers. */
import type { SteadySpec } from "../../analysis/documents/steady.ts";
import type { Fleet } from "../../analysis/vpc/groups.ts";
import type { AwsAccess } from "../../cluster/aws/access.ts";
import type { EtcdAccess } from "../../cluster/etcd/tool.ts";
import type { CommonVpcConfig } from "../../config/vpc-common.ts";

interface Vpc {
  readonly name: string;
  readonly cidrs: readonly string[];
  /** Absent for a VPC that another tool owns. */
  readonly zones?: Readonly<Record<string, unknown>>;
}

interface FleetGroups {
  readonly vpc: Vpc;
  readonly suffix: string;
  readonly groups: readonly { readonly name: string }[];
}

export interface FleetSettings {
  readonly config: CommonVpcConfig & {
    readonly old: Vpc;
    readonly new: Vpc;
    readonly controlPlane: {
      readonly securityGroup?: string | undefined;
      readonly move?: { readonly members: readonly unknown[] } | undefined;
    };
  };
  readonly fleets: Readonly<Record<Fleet, FleetGroups>>;
  readonly aws: AwsAccess;
  readonly etcd: EtcdAccess;
}

export function steadySpec({ config }: FleetSettings): SteadySpec {
  const { gateTimeoutSeconds: _, ...steady } = config.verify;
  return steady;
}

export const groupNames = ({ groups }: Pick<FleetGroups, "groups">): string[] =>
  groups.map((group) => group.name);
