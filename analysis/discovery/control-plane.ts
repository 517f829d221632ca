/** Describes how to reach the control plane, and how it could move. */
import { allowedSources, EVERYONE } from "../vpc/copy/clients.ts";
import { parseRange } from "../vpc/ranges.ts";
import type { ApiAccess } from "./api-access.ts";
import { Commented, DECIDE, decide, freshBalancerName, freshLabel, sortedSet } from "./draft.ts";
import { controlPlaneListeners } from "./fronts.ts";
import type { Machines } from "./machines.ts";
import { hostedNames } from "./names.ts";
import { subnetKind } from "./network.ts";
import type { AccountSurvey, ClusterSurvey, Machine, Survey } from "./survey.ts";

/** Source: kOps, pkg/wellknownports. */
const KOPS_ETCD_PORTS: Readonly<Record<string, number>> = { events: 4002, cilium: 4003, leases: 4004 };

function apiPortOf({ programs, services }: ClusterSurvey, kops: boolean): number {
  const flag = programs.find(({ name }) => name === "kube-apiserver")?.flags["secure-port"];
  const own = services.find(({ namespace, name }) => namespace === "default" && name === "kubernetes")
    ?.ports[0];
  return Number(flag ?? own?.targetPort ?? own?.port ?? (kops ? 443 : 6443));
}

/** @param taken  the names of load balancers; this adds the new one */
export function draftControlPlane(
  survey: Survey,
  machines: Machines,
  access: ApiAccess,
  name: string,
  taken: Set<string>,
) {
  const { cluster, account } = survey;
  const { controlPlane, workers, owner } = machines;
  const apiPort = apiPortOf(cluster, owner === "kops");
  // Cluster API's control plane also has the workers' groups, and any machine may have one for SSH.
  const rank = (id: string): number =>
    2 * Number(workers.some(({ securityGroupIds }) => securityGroupIds.includes(id))) +
    Number(allowedSources(account.securityGroups, [id], apiPort)?.length === 0);
  const [securityGroup] = sortedSet(controlPlane[0]?.securityGroupIds ?? [])
    .filter((id) => controlPlane.every(({ securityGroupIds }) => securityGroupIds.includes(id)))
    .sort((a, b) => rank(a) - rank(b));
  const balancerSecurityGroups = access.securityGroups.length === 0 ? undefined : access.securityGroups;
  if (securityGroup === undefined) {
    const question =
      "No security group of the control plane was found. Replace this with `securityGroup: ID`, or narrow it and allow the new VPC on the control plane yourself.";
    return { cidrs: decide(account.vpc.cidrs, question), balancerSecurityGroups, apiPort };
  }
  const move =
    access.addresses.length > 0
      ? "the workers' user data has its addresses"
      : draftMove(survey, machines, apiPort, name, taken);
  const question = `${DECIDE} To move the control plane after the workers, remove "#> " from these lines.`;
  return {
    securityGroup,
    balancerSecurityGroups,
    move:
      typeof move === "string"
        ? new Commented(undefined, [`The control plane stays in the old VPC, because ${move}.`])
        : new Commented(move, [question], true),
    apiPort,
  };
}

/** Returns the reason if it cannot move. */
function draftMove(survey: Survey, machines: Machines, apiPort: number, name: string, taken: Set<string>) {
  const { account } = survey;
  const { controlPlane, owner, clusterName = "" } = machines;
  if (controlPlane.length < 3) return "etcd needs three members to keep quorum while one moves";
  if (new Set(controlPlane.flatMap(({ group }) => group ?? [])).size < controlPlane.length)
    return "its machines do not each have their own Auto Scaling group";
  const names = new Set<string>();
  const members = controlPlane
    .toSorted((a, b) => a.zone.localeCompare(b.zone))
    .map((machine) => ({
      name: freshLabel(machine.zone.slice(-1), 10, names),
      zone: machine.zone,
      from: machine.group,
      etcd: etcdOf(survey, machine),
    }));
  if (members.some(({ etcd }) => !("main" in etcd)))
    return "no separate EBS volume was found for each etcd member";
  const zoneId = account.records.find(
    (one) => one.name === `kops-controller.internal.${clusterName}`,
  )?.zoneId;
  if (owner === "kops" && zoneId === undefined) return "its nodes do not find it through Route 53";
  const { api, clients } = apiOf(
    account,
    machines,
    apiPort,
    freshBalancerName(`${freshLabel(name, 22)}-api`, taken),
  );
  return {
    securityGroup: `control-plane-${name}`,
    subnets: subnetKind(
      account,
      controlPlane.map(({ subnetId }) => subnetId),
    ),
    zoneId,
    admits: clients.filter((source) => parseRange(source) !== null),
    operators: new Commented(account.vpc.cidrs, [
      "These may reach etcd. Narrow them to the machine that runs Pulumi.",
    ]),
    members,
    otherEtcd: sortedSet(members.flatMap(({ etcd }) => Object.keys(etcd)))
      .filter((cluster) => cluster !== "main")
      .map(
        (cluster) =>
          new Commented(
            { name: cluster, port: KOPS_ETCD_PORTS[cluster] },
            cluster === "cilium"
              ? ["Add `cacert`, `cert` and `key`, because this cluster has its own CA."]
              : [],
          ),
      ),
    api,
  };
}

function etcdOf({ account, cluster }: Survey, { volumeIds, privateIp }: Machine): Record<string, unknown> {
  const tagged = account.etcdVolumes.filter(({ volume }) => volumeIds.includes(volume));
  if (tagged.length > 0)
    return Object.fromEntries(tagged.map((one) => [one.cluster, { name: one.member, volume: one.volume }]));
  const node = cluster.nodes.find(({ addresses }) => addresses?.includes(privateIp) === true);
  const name = cluster.programs.find((one) => one.name === "etcd" && one.node === node?.name)?.flags["name"];
  if (name === undefined || volumeIds.length !== 1) return {};
  const check = "Check that this volume holds etcd's data, and that the user data attaches it.";
  return { main: new Commented({ name, volume: volumeIds[0] }, [check]) };
}

function apiOf(account: AccountSurvey, machines: Machines, apiPort: number, loadBalancer: string) {
  for (const balancer of account.balancers) {
    const listeners = controlPlaneListeners(account, machines, balancer);
    const listener = listeners.find(({ target }) => target?.port === apiPort) ?? listeners[0];
    if (listener === undefined) continue;
    const { name: oldBalancer, internal, dnsName } = balancer;
    return {
      clients: listener.allows ?? [EVERYONE],
      api: {
        oldBalancer,
        loadBalancer,
        internal,
        listenerPort: listener.port,
        dns: hostedNames(account, dnsName),
      },
    };
  }
  const ids = machines.controlPlane.flatMap(({ securityGroupIds }) => securityGroupIds);
  return { clients: allowedSources(account.securityGroups, ids, apiPort) ?? [], api: undefined };
}
