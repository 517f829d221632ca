/** The part of `VpcConfig` (config/vpc.ts) that this folder validates. */

import type { Finding } from "../finding.ts";
import type { Taint } from "../inventory.ts";
import type { GroupSettings, Purchase } from "./groups.ts";

/** The config key of the settings. Every path in a finding starts with it. */
export const CONFIG_ROOT = "cluster-migration:vpc";

/**
 * Reports one kind of config problem, by the path of the setting to change. A rule reads only the settings that it
 * needs, so it still runs if others are missing or malformed (config/partial.ts).
 * @param root the prefix of every path
 */
export type VpcRule<Settings = VpcSettings> = (settings: Settings, root: string) => readonly Finding[];

export interface SubnetSettings {
  readonly private: string;
  readonly public?: string | undefined;
}

export interface NetworkSettings {
  /** Tag `Name` of the VPC. */
  readonly name: string;
  /** The primary CIDR, followed by any secondary CIDRs. */
  readonly cidrs: readonly string[];
  readonly zones: Readonly<Record<string, SubnetSettings>>;
  readonly natGateways: boolean;
}

/** Copy mode lists no subnets of the old VPC, and its new VPC may have only public ones. */
export interface VpcRanges {
  readonly name: string;
  readonly cidrs: readonly string[];
  readonly zones?: Readonly<
    Record<string, Readonly<Partial<Record<"private" | "public", string | undefined>>>>
  >;
}

export interface RangeSettings {
  readonly old: VpcRanges;
  readonly new: VpcRanges;
  readonly pods: string;
  readonly services: string;
  /** Pods get their addresses from the VPC (AWS VPC CNI). */
  readonly podsAreVpcAddresses: boolean;
}

export interface PoolSettings {
  readonly name: string;
  readonly instanceTypes: readonly string[];
  readonly purchase: readonly Purchase[];
  readonly zones?: readonly string[] | undefined;
  /** The size of each of the pool's Auto Scaling groups. */
  readonly size: { readonly min: number; readonly desired: number; readonly max: number };
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
  readonly ingress: boolean;
}

export interface MemberSettings {
  readonly name: string;
  readonly zone: string;
  readonly group: string;
  readonly etcdGroup?: string | undefined;
  readonly volume: string;
  readonly etcd?: string | undefined;
}

/** The settings for moving the control plane. */
export interface MoveSettings {
  readonly securityGroup: string;
  readonly instanceProfile: string;
  readonly etcd?: object | undefined;
  readonly members: readonly MemberSettings[];
  readonly api: {
    readonly names: readonly string[];
    readonly zoneId?: string | undefined;
    readonly zone?: string | undefined;
    readonly loadBalancer: string;
    readonly targetGroup: string;
    readonly listenerPort: number;
    readonly internal: boolean;
    readonly admits: readonly string[];
    readonly healthCheck: { readonly protocol: string; readonly path?: string | undefined };
  };
}

export interface ControlPlaneSettings {
  readonly apiPort: number;
  readonly securityGroup?: string | undefined;
  readonly cidrs: readonly string[];
  readonly move?: MoveSettings | undefined;
}

export interface VpcSettings extends RangeSettings, Omit<GroupSettings, "old" | "new" | "pools" | "workers"> {
  readonly old: NetworkSettings;
  readonly new: NetworkSettings;
  readonly aws: { readonly region: string };
  readonly peering: { readonly newRegion?: string | undefined };
  readonly controlPlane: ControlPlaneSettings;
  readonly finish?: { readonly oldNetwork: "delete" | "keep" } | undefined;
  readonly workers: {
    readonly groupName: string;
    readonly securityGroup: string;
    readonly role: string;
    readonly instanceProfile: string;
    readonly managedPolicies: readonly string[];
    readonly inlinePolicies: Readonly<Record<string, unknown>>;
  };
  readonly pools: readonly PoolSettings[];
  readonly ingress: {
    readonly nodePort: number;
    readonly loadBalancer: string;
    readonly targetGroup: string;
    readonly internal: boolean;
    readonly healthCheck: {
      readonly protocol: string;
      readonly port?: number | undefined;
      readonly path?: string | undefined;
    };
  };
  readonly dns: { readonly zone: string; readonly names: readonly string[] };
  readonly etcd: { readonly endpoints: readonly string[] };
  readonly taint: Taint;
}
