/**
 * Gives Services of type LoadBalancer a load balancer in one VPC, as the AWS cloud controller manager does
 * (k8s.io/cloud-provider, controllers/service; kubernetes/cloud-provider-aws, pkg/providers/v1).
 */
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { DescribeSubnetsCommand, type Subnet } from "@aws-sdk/client-ec2";
import { Api, list, text, type Json } from "../../cluster/api.ts";
import { LabError } from "../../cluster/errors.ts";
import { loadLab } from "../../cluster/index.ts";
import { layoutOf } from "../../cluster/layout.ts";
import { pkiOf } from "../../cluster/pki.ts";
import { hostedZoneOf } from "./alias-target.ts";
import { classicBalancer } from "./classic-balancer.ts";
import { Loop, type Controller, type ControllerOptions } from "./loop.ts";
import { networkBalancer } from "./network-balancer.ts";
import { closeNodes, openNodes } from "./security-rules.ts";
import { balancerIn, clusterKey, wantedBy, type Account, type Kind, type Wanted } from "./service.ts";

export interface ServiceBalancer {
  readonly name: string;
  readonly dnsName: string;
  readonly hostedZoneId: string;
}

export interface ServiceController extends Controller {
  /** Waits until the Service's status names its load balancer. */
  balancerOf(namespace: string, name: string): Promise<ServiceBalancer>;
}

/** How far the controller has come with one Service. */
interface Managed {
  readonly wanted: Wanted;
  ensured?: true;
  opened?: true;
  published?: true;
}

const DELAY_MS = 100;
const WAIT_MS = 180_000;

const kindOf = ({ network }: Wanted): Kind => (network ? networkBalancer : classicBalancer);

/** Returns the Node's instance, or null if load balancers leave it out. Cordoned and NotReady Nodes stay in. */
export function backendOf(node: Json): string | null {
  const excluded =
    text(node, "metadata", "labels", "node.kubernetes.io/exclude-from-external-load-balancers") !==
      undefined ||
    list(node, "spec", "taints").some((taint) => text(taint, "key") === "ToBeDeletedByClusterAutoscaler");
  return excluded ? null : (/^aws:.*\/(i-\w+)$/u.exec(text(node, "spec", "providerID") ?? "")?.[1] ?? null);
}

/** One of the cluster's subnets in each zone, preferably one with the role's tag. */
async function subnetsFor(account: Account, { internal }: Wanted): Promise<string[]> {
  const Filters = [{ Name: "vpc-id", Values: [account.vpcId] }];
  const { Subnets = [] } = await account.aws.ec2.send(new DescribeSubnetsCommand({ Filters }));
  const tagged = (key: string) => (subnet: Subnet) => subnet.Tags?.some(({ Key }) => Key === key) === true;
  const zones = Map.groupBy(Subnets.filter(tagged(clusterKey(account))), (one) => one.AvailabilityZone);
  if (zones.size === 0)
    throw new LabError(`no subnet of ${account.vpcId} has the tag ${clusterKey(account)}`);
  const preferred = tagged(`kubernetes.io/role/${internal ? "internal-elb" : "elb"}`);
  return [...zones.values()].flatMap((some) => (some.find(preferred) ?? some[0])?.SubnetId ?? []);
}

/** It makes no call if nothing has changed. */
async function reconcile(
  account: Account,
  api: Api,
  state: Managed,
  backends: ReadonlySet<string | null>,
): Promise<void> {
  const { wanted } = state;
  if (state.ensured !== true) await kindOf(wanted).ensure(account, wanted, await subnetsFor(account, wanted));
  state.ensured = true;
  const ids = account.view
    .instances()
    .filter((one) => one.state !== "ended" && backends.has(one.id))
    .map(({ id }) => id);
  await kindOf(wanted).setInstances(account, wanted, ids);
  if (state.opened !== true && ids.length > 0) {
    await openNodes(account, wanted, ids);
    state.opened = true;
  }
  if (state.published === true) return;
  const ingress = [{ hostname: balancerIn(account, wanted)?.dnsName ?? "" }];
  await api.patch(`/api/v1/namespaces/${wanted.namespace}/services/${wanted.service}/status`, {
    status: { loadBalancer: { ingress } },
  });
  state.published = true;
}

export async function startServiceController(
  options: ControllerOptions & Pick<Account, "vpcId" | "clusterName">,
): Promise<ServiceController> {
  const lab = await loadLab(dirname(options.kubeconfig));
  const pki = pkiOf(layoutOf(lab.dir));
  const api = await Api.connect(lab.apiServer, pki.ca.cert, pki.admin);
  const loop = await Loop.open(options);
  const account: Account = { ...options, aws: loop.aws, view: options.cloud.view };
  const nodes = await loop.watch("/api/v1/nodes", backendOf);
  const services = await loop.watch("/api/v1/services", wantedBy);
  const managed = new Map<string, Managed>();
  loop.run(DELAY_MS, async () => {
    const current = new Map(services);
    for (const [uid, wanted] of current) {
      if (wanted !== null && !isDeepStrictEqual(managed.get(uid)?.wanted, wanted))
        managed.set(uid, { wanted });
    }
    for (const [uid, state] of managed) {
      const { wanted } = state;
      await loop.attempt(`the load balancer of Service ${wanted.namespace}/${wanted.service}`, async () => {
        if ((current.get(uid) ?? null) !== null)
          return reconcile(account, api, state, new Set(nodes.values()));
        // The API server clears the status when the type changes.
        await closeNodes(account, wanted);
        await kindOf(wanted).remove(account, wanted);
        managed.delete(uid);
      });
    }
  });
  return {
    errors: () => loop.errors(),
    balancerOf: async (namespace, name) => {
      const deadline = Date.now() + WAIT_MS;
      while (Date.now() < deadline) {
        const state = [...managed.values()].find(
          ({ wanted }) => wanted.namespace === namespace && wanted.service === name,
        );
        const found = state?.published === true ? balancerIn(account, state.wanted) : undefined;
        if (found !== undefined)
          return {
            name: found.name,
            dnsName: found.dnsName,
            hostedZoneId: await hostedZoneOf(loop.aws, found),
          };
        await sleep(DELAY_MS);
      }
      throw new LabError(
        [
          `Service ${namespace}/${name} has no load balancer after ${WAIT_MS / 1000} s`,
          ...loop.errors(),
        ].join("\n"),
      );
    },
    stop: async () => {
      await loop.stop();
      api.close();
    },
  };
}
