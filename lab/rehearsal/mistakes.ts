/**
 * Steps of a migration taken by hand at the wrong moment, as people in a hurry do: the program's gates refuse them, the
 * cluster and AWS do not. They show that a rehearsal can fail, and what the order of the stages is for.
 */
import { ChangeResourceRecordSetsCommand, type ResourceRecordSet } from "@aws-sdk/client-route-53";
import { TerminateInstancesCommand } from "@aws-sdk/client-ec2";
import type { VpcStage } from "../../plans/vpc/order.ts";
import { openCluster } from "../../cluster/connect.ts";
import { motoClients } from "../cloud/endpoint/clients.ts";
import type { Lab } from "../cluster/index.ts";
import { NAMES, REGION } from "./vpc-config.ts";
import type { VpcLab } from "./vpc-lab.ts";
import { INGRESS } from "./vpc-workload.ts";

export interface Mistake {
  /** The last stage that is applied in the right order. */
  readonly after: VpcStage;
  readonly does: string;
  readonly make: (cluster: Lab, lab: VpcLab) => Promise<void>;
  /** Undoes the mistake, so that the plan can continue to the next one. */
  readonly mend: (cluster: Lab, lab: VpcLab) => Promise<void>;
}

/** In the order of their stages. */
export const MISTAKES = {
  "dns-first": {
    after: "shared",
    does: "The names point to the new load balancer before it has a healthy target.",
    make: (_, lab) => leadTo(lab, `${NAMES.loadBalancer}${NAMES.suffix}`),
    mend: (_, lab) => leadTo(lab, NAMES.loadBalancer),
  },
  "retire-first": {
    after: "taint",
    does: "Half of the old ingress workers are terminated while the old load balancer still sends to them.",
    make: async (_, lab) => {
      const targets = lab.cloud.view
        .targetGroups()
        .filter(({ name }) => name === NAMES.targetGroup)
        .flatMap((group) => group.targets.map(({ id }) => id))
        .filter((_id, index) => index % 2 === 0);
      await withClients(lab, ({ ec2 }) => ec2.send(new TerminateInstancesCommand({ InstanceIds: targets })));
    },
    // Their groups launch replacements automatically.
    mend: () => Promise.resolve(),
  },
  "local-first": {
    after: "dns",
    does: "The Service's policy goes to Local while its pods still run in the old VPC.",
    make: (cluster) => setPolicy(cluster, "Local"),
    mend: (cluster) => setPolicy(cluster, "Cluster"),
  },
} as const satisfies Readonly<Record<string, Mistake>>;

export type MistakeName = keyof typeof MISTAKES;
export const isMistake = (name: string): name is MistakeName => Object.hasOwn(MISTAKES, name);

async function leadTo(lab: VpcLab, balancer: string): Promise<void> {
  const target = lab.cloud.view.loadBalancers().find(({ name }) => name === balancer);
  if (target === undefined) throw new Error(`there is no load balancer ${balancer} yet`);
  const record: ResourceRecordSet = {
    Name: NAMES.host,
    Type: "CNAME",
    TTL: NAMES.ttlSeconds,
    ResourceRecords: [{ Value: target.dnsName }],
  };
  await withClients(lab, ({ route53 }) =>
    route53.send(
      new ChangeResourceRecordSetsCommand({
        HostedZoneId: lab.place.zoneId,
        ChangeBatch: { Changes: [{ Action: "UPSERT", ResourceRecordSet: record }] },
      }),
    ),
  );
}

async function setPolicy({ kubeconfig, context }: Lab, policy: "Cluster" | "Local"): Promise<void> {
  const { namespace, name } = INGRESS;
  await openCluster({ kubeconfig, context }).request(`/api/v1/namespaces/${namespace}/services/${name}`, {
    method: "PATCH",
    contentType: "application/merge-patch+json",
    body: { spec: { externalTrafficPolicy: policy } },
  });
}

async function withClients(
  lab: VpcLab,
  work: (clients: ReturnType<typeof motoClients>) => Promise<unknown>,
): Promise<void> {
  const clients = motoClients(lab.cloud.endpoint, REGION);
  try {
    await work(clients);
  } finally {
    clients.close();
  }
}
