/**
 * The control plane of a rehearsal of plan `vpc`. Until it moves it is the lab's one member and one API server, which cost
 * least; then it grows to three machines, as its owners would have had them from the first day.
 */
import { readFile } from "node:fs/promises";
import { DescribeSubnetsCommand, DescribeSecurityGroupsCommand } from "@aws-sdk/client-ec2";
import { renderMemberUserData } from "../../analysis/vpc/control-plane-user-data.ts";
import { startApiProbe, type ApiProbe } from "../api-probe/index.ts";
import { motoClients } from "../cloud/endpoint/clients.ts";
import type { Lab } from "../cluster/index.ts";
import { layoutOf } from "../cluster/layout.ts";
import { pkiOf } from "../cluster/pki.ts";
import { buildControlPlane, type BuiltControlPlane, type MemberPlan } from "../control-plane/build.ts";
import { ControlPlane, PORTS } from "../control-plane/index.ts";
import { MAIN } from "../control-plane/member.ts";
import type { ControlPlaneData } from "../report/data.ts";
import { watchVoters, type VotersWatch } from "../watch/voters.ts";
import { CLUSTER_TAG, NAMES, REGION } from "./vpc-config.ts";
import type { VpcLab } from "./vpc-lab.ts";
import type { Watched } from "./watched.ts";

export interface MoveRehearsal {
  readonly lab: VpcLab;
  readonly traffic: Watched["traffic"];
  readonly forwardOnly: boolean;
  /** The id of the control plane's security group in the old VPC. */
  readonly securityGroup: string;
  /** Each member has a machine for its API server and one for its etcd. */
  readonly etcdMachines: boolean;
}

const NAME = "lab-control-plane";
const MEMBERS = ["a", "b", "c"] as const;
const IMAGE = "ami-0123456789abcdef0";
const INSTANCE_TYPE = "m5.large";
const API_NAME = `api.${NAMES.zone}`;
const BALANCER = "lab-api";
const DELAY_SECONDS = 30;
/** AWS's seconds between two checks of the API servers. */
const HEALTH_CHECK = {
  protocol: "HTTPS",
  path: "/readyz",
  intervalSeconds: 10,
  healthyThreshold: 2,
  unhealthyThreshold: 2,
};

export interface GrownControlPlane {
  readonly controlPlane: ControlPlane;
  /** The control plane's parts of the `vpc` config. */
  readonly config: Readonly<Record<string, unknown>>;
}

export async function growControlPlane(
  cluster: Lab,
  lab: VpcLab,
  { securityGroup, etcdMachines }: Pick<MoveRehearsal, "etcdMachines" | "securityGroup">,
  progress: (line: string) => void,
): Promise<GrownControlPlane> {
  const { cloud, place } = lab;
  const controlPlane = await ControlPlane.start({ lab: cluster, cloud, apiNames: [API_NAME], progress });
  lab.surround(controlPlane);
  const aws = motoClients(cloud.endpoint, REGION);
  try {
    const { SecurityGroups } = await aws.ec2.send(
      new DescribeSecurityGroupsCommand({ GroupIds: [securityGroup] }),
    );
    const vpcId = SecurityGroups?.[0]?.VpcId ?? "";
    const { Subnets = [] } = await aws.ec2.send(
      new DescribeSubnetsCommand({ Filters: [{ Name: "vpc-id", Values: [vpcId] }] }),
    );
    const subnets = Object.fromEntries(
      Subnets.map((one) => [one.AvailabilityZone ?? "", one.SubnetId ?? ""] as const).sort(),
    );
    const zones = Object.keys(subnets);
    const members = MEMBERS.map((name, index) => ({
      name,
      zone: zones[index % zones.length] ?? "",
      group: `${NAME}-${name}`,
      ...(etcdMachines ? { etcdGroup: `lab-etcd-${name}` } : {}),
    }));
    const built = await buildControlPlane(aws, {
      clusterTag: CLUSTER_TAG,
      vpcId,
      subnets,
      securityGroupId: securityGroup,
      image: IMAGE,
      instanceType: INSTANCE_TYPE,
      instanceProfile: NAME,
      members,
      userData: (member, volume, runs) =>
        renderMemberUserData(null, { runs, cluster: CLUSTER_TAG, member, volume }),
      api: {
        loadBalancer: BALANCER,
        targetGroup: BALANCER,
        listenerPort: PORTS.api,
        names: [API_NAME],
        zoneId: place.zoneId,
        ttlSeconds: NAMES.ttlSeconds,
        deregistrationDelaySeconds: DELAY_SECONDS,
        healthCheck: HEALTH_CHECK,
      },
    });
    await controlPlane.whole(members.length);
    await controlPlane.markNodes();
    await controlPlane.takeOver();
    const endpoints = controlPlane
      .machines()
      .filter(({ isVoter }) => isVoter)
      .map(({ address }) => `https://${address}:${PORTS.etcd}`);
    return {
      controlPlane,
      config: {
        controlPlane: { securityGroup, move: moveConfig(members, built) },
        finish: { evict: true },
        etcd: { endpoints, cacert: place.etcd.ca, cert: place.etcd.cert, key: place.etcd.key },
      },
    };
  } finally {
    aws.close();
  }
}

const moveConfig = (members: readonly MemberPlan[], built: BuiltControlPlane) => ({
  securityGroup: NAME,
  instanceProfile: NAME,
  image: IMAGE,
  instanceType: INSTANCE_TYPE,
  members: members.map((member) => ({ ...member, volume: built.volumes[member.name] })),
  api: {
    names: [API_NAME],
    ttlSeconds: NAMES.ttlSeconds,
    loadBalancer: BALANCER,
    targetGroup: BALANCER,
    healthCheck: HEALTH_CHECK,
    deregistrationDelaySeconds: DELAY_SECONDS,
  },
});

export interface WatchedMove {
  readonly lab: VpcLab;
  readonly controlPlane: ControlPlane;
  /** Where outside clients call the API. */
  readonly api?: { readonly name: string; readonly port: number };
  readonly otherEtcd?: readonly string[];
  /** Probes less often, to leave CPU time for other labs. */
  readonly sparing?: boolean;
}

/** Observes the control plane from outside while it moves. */
export class WatchedControlPlane {
  readonly #voters: ReadonlyMap<string, VotersWatch>;
  readonly #api: ApiProbe;

  private constructor(voters: ReadonlyMap<string, VotersWatch>, api: ApiProbe) {
    this.#voters = voters;
    this.#api = api;
  }

  static async start(cluster: Lab, move: WatchedMove): Promise<WatchedControlPlane> {
    const { lab, controlPlane, otherEtcd = [], sparing = false } = move;
    const pki = pkiOf(layoutOf(cluster.dir));
    const read = (file: string): Promise<string> => readFile(file, "utf8");
    const tls = {
      ca: await read(pki.etcdCa.cert),
      cert: await read(pki.etcdClient.cert),
      key: await read(pki.etcdClient.key),
    };
    const watches = new Map<string, VotersWatch>();
    for (const name of [MAIN, ...otherEtcd]) {
      const voters = () => controlPlane.voters(name).map(({ seat, url }) => ({ name: seat.name, url }));
      watches.set(name, await watchVoters({ ...(sparing && { everyMs: 500 }), voters, tls }));
    }
    const api = await startApiProbe({
      ...(sparing && { every: { kept: 1_000, fresh: 2_000 } }),
      ...(move.api ?? { name: API_NAME, port: PORTS.api }),
      dns: lab.dataPlane.dns.resolver,
      ca: await read(pki.ca.cert),
      cert: await read(pki.admin.cert),
      key: await read(pki.admin.key),
    });
    return new WatchedControlPlane(watches, api);
  }

  /** Returns the observations by etcd cluster. */
  async end(): Promise<ReadonlyMap<string, ControlPlaneData>> {
    const api = await this.#api.stop();
    return new Map(
      [...this.#voters].map(([name, watch]) => [
        name,
        { members: MEMBERS.length, voters: watch.stop(), api },
      ]),
    );
  }
}
