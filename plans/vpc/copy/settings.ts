/** The names and access settings of copy mode that follow from the config alone. */
import { copyName, targetGroupName, twinName } from "../../../analysis/vpc/copy/names.ts";
import { CONFIG_ROOT } from "../../../analysis/vpc/settings.ts";
import type { EtcdAccess } from "../../../cluster/etcd/tool.ts";
import { copyAwsAccess } from "../../../config/vpc-copy-access.ts";
import type { CopyConfig } from "../../../config/vpc-copy.ts";
import type { IngressConfig } from "../../../config/vpc-ingresses.ts";
import { throughGroups } from "../control-plane/member.ts";
import type { FleetSettings } from "../fleet-settings.ts";

export interface IngressSettings extends IngressConfig {
  /** Its path in the config. */
  readonly setting: string;
  /** The Service that the plan creates for the same pods. */
  readonly twin: string;
  readonly balancers: { readonly old: string; readonly new: string };
  readonly targetGroups: readonly string[];
}

export interface CopySettings extends FleetSettings {
  readonly config: CopyConfig;
  readonly ingresses: readonly IngressSettings[];
  /** The names of the owner's Auto Scaling groups of workers. */
  readonly oldGroups: string[];
}

export function copySettings(config: CopyConfig): CopySettings {
  const { suffix } = config;
  const oldGroups = config.pools.map(({ from }) => from);
  const copies = {
    vpc: config.new,
    suffix,
    groups: oldGroups.map((from) => ({ name: copyName(from, suffix) })),
  };
  return {
    config,
    aws: copyAwsAccess(config),
    etcd: etcdAccess(config),
    oldGroups,
    // The owner keeps the old names, so the copies are never replaced.
    fleets: {
      old: { vpc: config.old, suffix: "", groups: oldGroups.map((name) => ({ name })) },
      migration: copies,
      final: copies,
    },
    ingresses: config.ingresses.map((ingress, index) => ({
      ...ingress,
      setting: `${CONFIG_ROOT}.ingresses[${index}]`,
      twin: twinName(ingress.service, suffix),
      balancers: { old: ingress.oldBalancer, new: ingress.loadBalancer },
      targetGroups: ingress.ports.map(({ listener }) => targetGroupName(ingress.loadBalancer, listener)),
      dns: withResolvers(ingress.dns, config),
    })),
  };
}

/** The Auto Scaling groups of a control plane that moves, and their copies. */
export const memberGroups = ({ controlPlane, suffix }: CopyConfig): string[] =>
  (controlPlane.move?.members ?? []).flatMap(({ from }) => [from, copyName(from, suffix)]);

function etcdAccess(config: CopyConfig): EtcdAccess {
  const { maxSnapshotAgeMinutes: _, ...etcd } = config.etcd;
  const { move, etcdViaLoopback: viaLoopback = config.old.owner === "kops" } = config.controlPlane;
  const access = { ...etcd, viaLoopback };
  return move === undefined ? access : throughGroups(access, copyAwsAccess(config), memberGroups(config));
}

export const withResolvers = (zones: IngressConfig["dns"], { resolvers }: CopyConfig): IngressConfig["dns"] =>
  zones.map((zone) => (zone.resolvers.length > 0 ? zone : { ...zone, resolvers }));
