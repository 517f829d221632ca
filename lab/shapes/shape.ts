/** A shape is an old cluster as one tool builds it: its names, tags, network, groups and load balancers. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Api } from "../../cluster/api.ts";
import type { Controller } from "../cloud/controllers/loop.ts";
import type { MotoClients } from "../cloud/endpoint/clients.ts";
import type { Cloud } from "../cloud/index.ts";
import { LabError } from "../cluster/errors.ts";

export const ZONES = ["eu-central-1a", "eu-central-1b", "eu-central-1c"] as const;

/** Every worker's user data has this secret, and the program must never show it. */
export const SECRET = "0000keepmesecret";
export const JOIN_TOKEN = `labtok.${SECRET}`;

/** The empty account and cluster in which a shape is built. */
export interface Account {
  readonly cloud: Cloud;
  /** These clients use the owner's credentials, not the stack's. */
  readonly aws: MotoClients;
  readonly api: Api;
  readonly kubeconfig: string;
  /** The VPC's CIDR is 10.OCTET.0.0/16. */
  readonly octet: number;
  readonly zone: string;
  readonly zoneId: string;
  readonly progress: (line: string) => void;
  /** Registers a controller, which is then stopped with the lab. */
  readonly own: (controller: Controller) => void;
}

export interface Target {
  readonly name: string;
  readonly port: number;
  /** The certificate to trust, if the load balancer terminates TLS. */
  readonly ca?: string;
}

export interface BuiltShape {
  readonly clusterName: string;
  readonly vpcId: string;
  /** The machines' subnet in each zone. */
  readonly subnets: Readonly<Record<string, string>>;
  readonly controlPlaneSecurityGroup: string;
  /** The instance of the lab's control-plane Node. */
  readonly controlPlaneInstance: string;
  /** The workers' Auto Scaling groups. */
  readonly groups: readonly string[];
  /** Every name and port that clients use. */
  readonly targets: readonly [Target, ...Target[]];
}

export type OldCluster = BuiltShape & Pick<Account, "zone" | "zoneId">;

export type Tags = Readonly<Record<string, string>>;

export const tagList = (tags: Tags) => Object.entries(tags).map(([Key, Value]) => ({ Key, Value }));

export const tagged = <const Type extends string>(ResourceType: Type, tags: Tags) => ({
  TagSpecifications: [{ ResourceType, Tags: tagList(tags) }],
});

const WAIT_SECONDS = 180;

export async function until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  const deadline = Date.now() + WAIT_SECONDS * 1_000;
  while (!(await holds())) {
    if (Date.now() > deadline) throw new LabError(`timed out after ${WAIT_SECONDS} s waiting until ${what}`);
    await sleep(250);
  }
}
