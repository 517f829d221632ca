/** What kOps' etcd-manager decides for a machine (kubernetes-sigs/etcd-manager, pkg/volumes/aws/volumes.go). */
import { DescribeVolumesCommand, type EC2Client } from "@aws-sdk/client-ec2";
import type { Launched } from "../cloud/index.ts";
import { LabError } from "../cluster/errors.ts";
import { pickPort } from "../cluster/ports.ts";
import { MAIN, type Seat } from "./member.ts";

/** The client port of each etcd cluster (kOps, pkg/wellknownports). */
export const KOPS_ETCD = { [MAIN]: 4_001, events: 4_002 } as const;

export const kopsMemberName = (cluster: string, member: string): string =>
  cluster === MAIN ? `etcd-${member}` : `etcd-${cluster}-${member}`;

export const isKopsControlPlane = (userData: string): boolean =>
  /^InstanceGroupRole: ControlPlane$/mu.test(userData);

export class EtcdManager {
  readonly #ec2: EC2Client;
  /** A port on localhost stands in for a name in /etc/hosts: the peer URL stays the same on every machine. */
  readonly #peerPorts = new Map<string, number>();
  readonly #taken = new Set<number>();

  constructor(ec2: EC2Client) {
    this.#ec2 = ec2;
  }

  /** Finds a free volume of each etcd cluster in the machine's zone. Throws if there is none. */
  async seats({ zone, userData }: Launched): Promise<Seat[]> {
    const owner = /^ClusterName: (\S+)/mu.exec(userData)?.[1] ?? "";
    const Filters = [
      { Name: "availability-zone", Values: [zone] },
      { Name: `tag:kubernetes.io/cluster/${owner}`, Values: ["owned"] },
      { Name: "tag:k8s.io/role/control-plane", Values: ["1"] },
    ];
    const { Volumes = [] } = await this.#ec2.send(new DescribeVolumesCommand({ Filters }));
    const free = Volumes.filter(({ State }) => State === "available").flatMap(
      ({ VolumeId = "", Tags = [] }) => Tags.map((tag) => ({ ...tag, VolumeId })),
    );
    const seats: Seat[] = [];
    for (const [cluster, port] of Object.entries(KOPS_ETCD)) {
      const found = free.find(({ Key }) => Key === `k8s.io/etcd/${cluster}`);
      if (found === undefined) throw new LabError(`no volume of etcd cluster ${cluster} is free in ${zone}`);
      const name = kopsMemberName(cluster, found.Value?.split("/")[0] ?? "");
      const peerPort = this.#peerPorts.get(name) ?? (await pickPort(this.#taken));
      this.#peerPorts.set(name, peerPort);
      seats.push({ cluster, name, volume: found.VolumeId, port, peerUrl: `https://localhost:${peerPort}` });
    }
    return seats;
  }
}
