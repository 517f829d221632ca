/** What both modes of plan `vpc` know about a control-plane member. */
import type { EtcdVolumeFacts } from "../../../analysis/etcd/facts.ts";
import type { AwsAccess } from "../../../cluster/aws/access.ts";
import type { EtcdAccess } from "../../../cluster/etcd/tool.ts";
import type { FleetSettings } from "../fleet-settings.ts";

/** One etcd member and one API server, on the same machine or on separate ones. In copy mode, this describes it in one VPC. */
export interface Member {
  readonly name: string;
  /** The stage in which it moves. */
  readonly stage: string;
  /** Its name in `etcdctl member list`. */
  readonly etcd: string;
  readonly zone: string;
  /** Name of the Auto Scaling group and launch template of the API server's machine. */
  readonly group: string;
  /** Name of the group and template of etcd's machine, which has the volume. Equals `group` if there is only one machine. */
  readonly etcdGroup: string;
  /** The member's one or two groups. Each has one machine. */
  readonly groups: readonly string[];
  readonly volume: string;
  /** Its group in the other VPC, if that has a different name. */
  readonly counterpart?: string;
  readonly otherEtcd?: readonly (EtcdVolumeFacts & { readonly etcd: EtcdAccess })[];
}

export interface Members {
  readonly settings: FleetSettings;
  readonly voters: number;
  /** The Auto Scaling groups of all members, in both VPCs. */
  readonly groups: readonly string[];
  /** How to reach the API server on a machine. `serverName` is a name in its certificate. */
  readonly apiServer: { readonly port: number; readonly serverName: string };
}

export const memberStage = (name: string): string => `member-${name}`;

/** Every API server's certificate has this name (Kubernetes docs, "PKI certificates and requirements"). */
export const IN_CLUSTER_NAME = "kubernetes.default.svc";

/** etcd docs, "Configuration options": `--listen-client-urls`. */
const ETCD_CLIENT_PORT = 2_379;

/** Finds etcd's members through their Auto Scaling groups, because the configured addresses go out of date. */
export function throughGroups(access: EtcdAccess, aws: AwsAccess, groups: readonly string[]): EtcdAccess {
  const [endpoint = ""] = access.endpoints;
  const scheme = endpoint.startsWith("http:") ? "http" : "https";
  const port = Number(URL.parse(endpoint)?.port) || ETCD_CLIENT_PORT;
  return { ...access, members: { aws, groups: [...groups], scheme, port } };
}
