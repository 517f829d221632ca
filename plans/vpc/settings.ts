/** The AWS names and access settings that follow from the config alone. */
import {
  FLEETS,
  sideOfFleet,
  plannedGroups,
  suffixOf,
  type Fleet,
  type PlannedGroup,
} from "../../analysis/vpc/groups.ts";
import { suffixed } from "../../analysis/vpc/names.ts";
import type { AwsAccess } from "../../cluster/aws/access.ts";
import type { EtcdAccess } from "../../cluster/etcd/tool.ts";
import type { NetworkConfig, VpcConfig } from "../../config/vpc.ts";
import { throughGroups } from "./control-plane/member.ts";
import type { FleetSettings } from "./fleet-settings.ts";

/** The names of one set of workers and of the resources that they share. */
export interface FleetNames {
  readonly fleet: Fleet;
  readonly vpc: NetworkConfig;
  /** Empty for the old fleet, which keeps its names, and for the final fleet. */
  readonly suffix: string;
  readonly securityGroup: string;
  readonly loadBalancer: string;
  readonly targetGroup: string;
  readonly groups: readonly PlannedGroup[];
}

export interface Settings extends FleetSettings {
  readonly config: VpcConfig;
  /** The plan includes the clean-up, and the clean-up deletes the old VPC. */
  readonly deletesOldVpc: boolean;
  readonly fleets: Readonly<Record<Fleet, FleetNames>>;
}

export function resolveSettings(config: VpcConfig): Settings {
  const fleets = Object.fromEntries(FLEETS.map((fleet) => [fleet, namesOf(config, fleet)]));
  return {
    config,
    aws: awsAccess({ config }),
    etcd: etcdAccess({ config }),
    deletesOldVpc: config.finish?.oldNetwork === "delete",
    fleets: fleets as Record<Fleet, FleetNames>,
  };
}

function namesOf(config: VpcConfig, fleet: Fleet): FleetNames {
  const suffix = suffixOf(fleet, config);
  return {
    fleet,
    vpc: config[sideOfFleet(fleet)],
    suffix,
    securityGroup: suffixed(config.workers.securityGroup, suffix),
    loadBalancer: suffixed(config.ingress.loadBalancer, suffix),
    targetGroup: suffixed(config.ingress.targetGroup, suffix),
    groups: plannedGroups(config, fleet),
  };
}

/** How commands and previews reach AWS. */
export function awsAccess({ config }: Pick<Settings, "config">): AwsAccess {
  const { aws, clusterTag, dns, controlPlane, finish, suffix } = config;
  const { members = [], api } = controlPlane.move ?? {};
  return {
    ...aws,
    clusterTag,
    vpcs: [config.old.name, config.new.name],
    zoneIds: [...new Set([dns.zoneId, api?.zoneId ?? dns.zoneId])],
    ...(members.length === 0 ? {} : { volumeIds: members.map(({ volume }) => volume) }),
    ...(finish === undefined ? {} : { namePart: suffix }),
  };
}

/** How commands and gates reach etcd. Members that move are found through their Auto Scaling groups. */
export function etcdAccess({ config }: Pick<Settings, "config">): EtcdAccess {
  const { maxSnapshotAgeMinutes: _, ...access } = config.etcd;
  const { move } = config.controlPlane;
  if (move === undefined) return access;
  return throughGroups(
    access,
    awsAccess({ config }),
    move.members.map(({ group, etcdGroup = group }) => etcdGroup),
  );
}
