/** The parts of AWS that copy mode reads. */
import type { AwsAccess } from "../cluster/aws/access.ts";
import type { CopyConfig } from "./vpc-copy.ts";

export function copyAwsAccess(config: CopyConfig): AwsAccess {
  const { members = [], api, zoneId } = config.controlPlane.move ?? {};
  const zones = [...config.ingresses.flatMap(({ dns }) => dns), ...(api?.dns ?? []), { zoneId }];
  const volumeIds = members.flatMap(({ etcd }) => Object.values(etcd).map(({ volume }) => volume));
  return {
    ...config.aws,
    clusterTag: config.clusterTag,
    vpcs: [config.old.name, config.new.name],
    groups: [...config.pools, ...members].map(({ from }) => from),
    classic: true,
    wholeZones: true,
    zoneIds: [...new Set(zones.flatMap((zone) => zone.zoneId ?? []))],
    ...(volumeIds.length === 0 ? {} : { volumeIds }),
  };
}
