/** Finds the Service or API server behind each listener. */
import type { InstanceFacts } from "../aws.ts";
import type { BalancerSettings, ListenerSettings } from "../balancers.ts";
import { podKey, type ServiceFacts } from "../inventory.ts";
import { hasLabels } from "../vpc/select.ts";
import type { Machines } from "./machines.ts";
import type { AccountSurvey, ClusterSurvey, ListeningPod, Survey } from "./survey.ts";

export interface Route {
  readonly listener: ListenerSettings;
  readonly service: ServiceFacts;
  readonly targetPort: number | string;
}

/** A Service and the load balancer in front of it. */
export interface Front {
  readonly balancer: BalancerSettings;
  readonly service: ServiceFacts;
  readonly routes: readonly Route[];
}

type Targets = Pick<AccountSurvey, "loadBalancers" | "targetGroups">;
type Roles = Readonly<Record<"controlPlane" | "workers", readonly InstanceFacts[]>>;

/** The instance ids or addresses that a listener forwards to. */
export function targetsOf(
  account: Targets,
  { name }: BalancerSettings,
  { target }: ListenerSettings,
): string[] {
  const arn = target?.arn;
  const holder =
    arn === null
      ? account.loadBalancers.find((one) => one.kind === "classic" && one.name === name)
      : account.targetGroups.find((one) => one.arn === arn);
  return (holder?.targets ?? []).map(({ id }) => id);
}

const includesAny = (targets: readonly string[], machines: readonly InstanceFacts[]): boolean =>
  machines.some(({ id, privateIp }) => targets.includes(id) || targets.includes(privateIp));

/** The listeners that forward to the control plane and to no worker. */
export const controlPlaneListeners = (account: Targets, machines: Roles, balancer: BalancerSettings) =>
  balancer.listeners.filter((listener) => {
    const targets = targetsOf(account, balancer, listener);
    return includesAny(targets, machines.controlPlane) && !includesAny(targets, machines.workers);
  });

/** The control plane's load balancers, without their other listeners. */
export const apiBalancers = (
  account: Targets & Pick<AccountSurvey, "balancers">,
  machines: Roles,
): BalancerSettings[] =>
  account.balancers
    .map((one) => ({ ...one, listeners: controlPlaneListeners(account, machines, one) }))
    .filter(({ listeners }) => listeners.length > 0);

export const podsOf = ({ pods }: ClusterSurvey, { namespace, selector }: ServiceFacts): ListeningPod[] =>
  pods.filter((pod) => pod.namespace === namespace && hasLabels(pod, selector));

export const isCreatedFor = (balancer: BalancerSettings, service: ServiceFacts): boolean =>
  service.balancerHosts?.includes(balancer.dnsName) ??
  (service.type === "LoadBalancer" && balancer.service === podKey(service));

/** Leaves out what the plan cannot move, such as UDP and Application Load Balancers. The first gate reports those. */
export function frontsOf(survey: Survey, machines: Machines): Front[] {
  const services = survey.cluster.services.filter(({ selector }) => Object.keys(selector).length > 0);
  return survey.account.balancers
    .flatMap((balancer) => {
      const candidates = balancer.listeners
        .filter(({ protocol }) => protocol !== "UDP")
        .map((listener) => routesOf(survey, machines, services, balancer, listener));
      // Several Services may select the same pods. Take the one that explains the most listeners.
      const score = ({ service }: Route): number =>
        candidates.flat().filter((one) => one.service === service).length;
      const routes = candidates.flatMap((all) => all.toSorted((a, b) => score(b) - score(a)).slice(0, 1));
      return [...Map.groupBy(routes, ({ service }) => service)].map(([service, own]) => ({
        balancer,
        service,
        routes: own,
      }));
    })
    .sort((a, b) => podKey(a.service).localeCompare(podKey(b.service)));
}

function routesOf(
  { cluster, account }: Survey,
  { workers }: Machines,
  services: readonly ServiceFacts[],
  balancer: BalancerSettings,
  listener: ListenerSettings,
): Route[] {
  const all = services.flatMap((service) =>
    service.ports
      .filter(({ protocol = "TCP" }) => protocol === "TCP")
      .map(({ port, nodePort, targetPort = port }) => ({ listener, service, port, nodePort, targetPort })),
  );
  const own = all.filter(({ service }) => isCreatedFor(balancer, service));
  if (own.length > 0) return own.filter(({ port }) => port === listener.port);
  const wanted = listener.target?.port;
  const targets = targetsOf(account, balancer, listener);
  const onWorkers = includesAny(targets, workers);
  const byNodePort = all.filter(({ nodePort }) => onWorkers && nodePort === wanted);
  if (byNodePort.length > 0) return byNodePort;
  const reached = cluster.pods.flatMap((pod) => {
    const ports = pod.ports.filter(({ hostPort, containerPort }) =>
      onWorkers ? hostPort === wanted : containerPort === wanted && targets.includes(pod.address ?? ""),
    );
    return ports.length === 0 ? [] : { ...pod, ports };
  });
  return all.filter(({ service, targetPort }) =>
    podsOf({ ...cluster, pods: reached }, service).some(({ ports }) =>
      ports.some(({ name, containerPort }) => targetPort === name || targetPort === containerPort),
    ),
  );
}
