/** The surroundings of a rehearsal of plan `vpc`: cloud, data plane, a hosted zone, and a cluster's workload. */
import path from "node:path";
import {
  ChangeResourceRecordSetsCommand,
  CreateHostedZoneCommand,
  Route53Client,
  type ResourceRecordSet,
} from "@aws-sdk/client-route-53";
import { openCluster } from "../../cluster/connect.ts";
import { VpcConfig } from "../../config/vpc.ts";
import { motoClients } from "../cloud/endpoint/clients.ts";
import { startCloud, type Cloud } from "../cloud/index.ts";
import type { Lab } from "../cluster/index.ts";
import { startDataPlane, type DataPlane } from "../dataplane/index.ts";
import type { LabConfigInput } from "../cluster/index.ts";
import type { Surroundings } from "./bench.ts";
import { takeOctets, type Octets } from "./octets.ts";
import { NAMES, REGION, vpcConfig, type VpcPlace } from "./vpc-config.ts";
import { makeOldPlace } from "./vpc-old-place.ts";
import type { VpcSize } from "./vpc-size.ts";
import { createWorkload } from "./vpc-workload.ts";

export interface VpcLabOptions {
  readonly project: string;
  /** Default: no workload. */
  readonly size?: VpcSize;
  /** The name of the hosted zone. */
  readonly zone?: string;
  /** Simulated AWS seconds per lab second. */
  readonly factor: number;
  readonly progress: (line: string) => void;
  readonly signal?: AbortSignal;
}

/** The lab's cluster before it has workers: one machine of the control plane, which takes no pods of others. */
export function controlPlaneOnly(name: string, zone: string): LabConfigInput {
  return {
    name,
    nodes: [
      {
        name: "control-plane",
        zone,
        controlPlane: true,
        taints: [{ key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" }],
      },
    ],
    podReadySeconds: [1, 2],
    podTerminationSeconds: [0.5, 1],
  };
}

export class VpcLab implements Surroundings {
  readonly cloud: Cloud;
  readonly dataPlane: DataPlane;
  readonly octets: Octets;
  readonly place: VpcPlace;

  readonly #parts: { stop(): Promise<void> }[] = [];

  private constructor(cloud: Cloud, dataPlane: DataPlane, octets: Octets, place: VpcPlace) {
    this.cloud = cloud;
    this.dataPlane = dataPlane;
    this.octets = octets;
    this.place = place;
  }

  /** Nothing is left running when it fails. */
  static async start(lab: Lab, dir: string, options: VpcLabOptions): Promise<VpcLab> {
    const { project, size, factor, progress, signal } = options;
    const stops: (() => Promise<void> | void)[] = [];
    try {
      const octets = await takeOctets();
      stops.push(() => {
        octets.release();
      });
      const cloud = await startCloud({
        dir: path.join(dir, "cloud"),
        kubeconfig: lab.kubeconfig,
        region: REGION,
        factor,
        progress,
        ...(signal === undefined ? {} : { signal }),
      });
      stops.push(() => cloud.stop());
      const dataPlane = await startDataPlane({
        view: cloud.view,
        cluster: lab.kubeconfig,
        progress,
        ...(signal === undefined ? {} : { signal }),
      });
      stops.push(() => dataPlane.stop());
      cloud.attach(dataPlane);
      const zoneId = await createZone(cloud, options.zone ?? NAMES.zone);
      if (size !== undefined)
        await createWorkload(openCluster({ kubeconfig: lab.kubeconfig, context: lab.context }), size);
      const relative = (file: string): string => path.relative(project, file);
      return new VpcLab(cloud, dataPlane, octets, {
        octets,
        zoneId,
        endpoint: cloud.endpoint,
        resolvers: [dataPlane.dns.authoritative, dataPlane.dns.resolver],
        kubeconfig: relative(lab.stackKubeconfig),
        context: lab.context,
        etcd: {
          endpoints: lab.etcd.endpoints,
          ca: relative(lab.etcd.ca),
          cert: relative(lab.etcd.cert),
          key: relative(lab.etcd.key),
        },
      });
    } catch (error) {
      for (const stop of stops.reverse()) await stop();
      throw error;
    }
  }

  /**
   * Creates the old VPC and its resources through the SDK.
   * @returns the id of the control plane's security group
   */
  async createOldPlace(size: VpcSize): Promise<string> {
    const clients = motoClients(this.cloud.endpoint, REGION);
    try {
      return await makeOldPlace(clients, VpcConfig.parse(vpcConfig(size, this.place, "")["vpc"]));
    } finally {
      clients.close();
    }
  }

  /** Registers a control plane or a controller, which is then stopped with the cloud. */
  surround(part: { stop(): Promise<void> }): void {
    this.#parts.push(part);
  }

  get env(): Readonly<Record<string, string>> {
    return this.cloud.env;
  }

  get awsCalls(): Cloud["stackCalls"] {
    return this.cloud.stackCalls;
  }

  get vpcOctets(): readonly number[] {
    return [this.octets.old, this.octets.new];
  }

  async stop(): Promise<void> {
    for (const part of this.#parts) await part.stop();
    await this.dataPlane.stop();
    await this.cloud.stop();
    this.octets.release();
  }
}

const SHORT_SOA: Omit<ResourceRecordSet, "Name"> = {
  Type: "SOA",
  TTL: 1,
  ResourceRecords: [{ Value: "ns-1.lab.example. hostmaster.lab.example. 1 7200 900 1209600 1" }],
};

/** The program does not manage the zone, which exists before and after any cluster. */
async function createZone(cloud: Cloud, zone: string): Promise<string> {
  const client = new Route53Client({
    region: REGION,
    endpoint: cloud.endpoint,
    credentials: { accessKeyId: "lab", secretAccessKey: "lab" },
  });
  try {
    const made = await client.send(
      new CreateHostedZoneCommand({ Name: `${zone}.`, CallerReference: "rehearsal" }),
    );
    const id = (made.HostedZone?.Id ?? "").replace("/hostedzone/", "");
    // Resolvers asked before the first record is there would remember for 15 minutes that there is none.
    await client.send(
      new ChangeResourceRecordSetsCommand({
        HostedZoneId: id,
        ChangeBatch: {
          Changes: [{ Action: "UPSERT", ResourceRecordSet: { Name: `${zone}.`, ...SHORT_SOA } }],
        },
      }),
    );
    return id;
  } finally {
    client.destroy();
  }
}
