/** What follows from the config alone: stages, and names as AWS will have them. */
import {
  FLEETS,
  placeOf,
  plannedGroups,
  suffixOf,
  type Fleet,
  type PlannedGroup,
} from "../../analysis/vpc/groups.ts";
import { suffixed } from "../../analysis/vpc/names.ts";
import type { AwsAccess } from "../../cluster/aws/access.ts";
import type { EtcdAccess } from "../../cluster/etcd/tool.ts";
import type { PlaceConfig, VpcConfig } from "../../config/vpc.ts";
import { StageOrder } from "./order.ts";

/** One set of workers, and what its own workers share. */
export interface FleetNames {
  readonly fleet: Fleet;
  readonly place: PlaceConfig;
  /** Empty for what exists, whose names are not touched, and for what is there in the end. */
  readonly suffix: string;
  readonly securityGroup: string;
  readonly loadBalancer: string;
  readonly targetGroup: string;
  readonly groups: readonly PlannedGroup[];
}

export interface Settings {
  readonly config: VpcConfig;
  readonly order: StageOrder;
  readonly fleets: Readonly<Record<Fleet, FleetNames>>;
}

export function settle(config: VpcConfig): Settings {
  const fleets = Object.fromEntries(FLEETS.map((fleet) => [fleet, namesOf(config, fleet)]));
  return { config, order: new StageOrder(config), fleets: fleets as Record<Fleet, FleetNames> };
}

function namesOf(config: VpcConfig, fleet: Fleet): FleetNames {
  const suffix = suffixOf(fleet, config);
  return {
    fleet,
    place: config[placeOf(fleet)],
    suffix,
    securityGroup: suffixed(config.workers.securityGroup, suffix),
    loadBalancer: suffixed(config.ingress.loadBalancer, suffix),
    targetGroup: suffixed(config.ingress.targetGroup, suffix),
    groups: plannedGroups(config, fleet),
  };
}

/** How commands and previews reach the AWS side. */
export function awsAccess({ config }: Pick<Settings, "config">): AwsAccess {
  const { aws, clusterTag, old: from, new: to, dns, controlPlane, finish, suffix } = config;
  const { members = [], api } = controlPlane.move ?? {};
  return {
    ...aws,
    clusterTag,
    vpcs: [from.name, to.name],
    zoneIds: [...new Set([dns.zoneId, api?.zoneId ?? dns.zoneId])],
    ...(members.length === 0 ? {} : { volumeIds: members.map(({ volume }) => volume) }),
    ...(finish === undefined ? {} : { namePart: suffix }),
  };
}

/** How commands and gates reach etcd. Where its members move, they are found by the machines of their groups. */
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

export const groupNames = ({ groups }: Pick<FleetNames, "groups">): string[] =>
  groups.map((group) => group.name);
