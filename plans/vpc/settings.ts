/** The AWS names and access settings that follow from the config alone. */
import type { SteadySpec } from "../../analysis/documents/steady.ts";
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

export interface Settings {
  readonly config: VpcConfig;
  /** The plan includes the clean-up, and the clean-up deletes the old VPC. */
  readonly deletesOldVpc: boolean;
  readonly fleets: Readonly<Record<Fleet, FleetNames>>;
}

export function resolveSettings(config: VpcConfig): Settings {
  const fleets = Object.fromEntries(FLEETS.map((fleet) => [fleet, namesOf(config, fleet)]));
  return {
    config,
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
  const [endpoint = ""] = access.endpoints;
  if (move === undefined) return access;
  return {
    ...access,
    members: {
      aws: awsAccess({ config }),
      groups: move.members.map(({ group, etcdGroup = group }) => etcdGroup),
      scheme: endpoint.startsWith("http:") ? "http" : "https",
      port: Number(URL.parse(endpoint)?.port) || ETCD_CLIENT_PORT,
    },
  };
}

/** etcd docs, "Configuration options": `--listen-client-urls`. */
const ETCD_CLIENT_PORT = 2_379;

export function steadySpec({ config }: Settings): SteadySpec {
  const { gateTimeoutSeconds: _, ...steady } = config.verify;
  return steady;
}

export const groupNames = ({ groups }: Pick<FleetNames, "groups">): string[] =>
  groups.map((group) => group.name);
