/** Follows each listener of an old load balancer to a port of the Service, and finds ports that would close or change. */
import type { ListenerSettings } from "../../balancers.ts";
import { servicePods } from "../../workloads/service-pods.ts";
import { defineRule, type Finding } from "../../finding.ts";
import type { ServiceFacts } from "../../inventory.ts";
import { listedListeners, serviceKey, type ListedListener, type OldIngress } from "./ingress.ts";

const INGRESS_PORT_UNLISTED = defineRule({
  code: "INGRESS-PORT-UNLISTED",
  severity: "refuse",
  rule: "the new load balancer has only the listed ports, so every other port closes when the DNS names switch",
  repair: "add the port to the ingress's ports, or name it in vpc.leaveBehind",
});

export const INGRESS_PROTOCOL = defineRule({
  code: "INGRESS-PROTOCOL",
  severity: "refuse",
  rule: "the new load balancer forwards only TCP and TLS: it carries no UDP, routes no HTTP requests and adds no X-Forwarded-For header",
  repair:
    "serve the ingress through TCP or TLS listeners first, or move it yourself and name it in vpc.leaveBehind",
});

export const INGRESS_SHARED = defineRule({
  code: "INGRESS-SHARED",
  severity: "refuse",
  rule: "a load balancer must serve a single Service, because a DNS name switches for all ports at once",
  repair:
    "give each Service a separate load balancer first, or name the other Service's listeners in vpc.leaveBehind.balancers",
});

export const INGRESS_DIFFERS = defineRule({
  code: "INGRESS-DIFFERS",
  severity: "refuse",
  rule: "the new Service is created from the config alone, and must reach the same pods in the same way as the old load balancer",
  repair: "compare the config with `kubectl get service -o yaml` and with the load balancer's listeners",
});

type ServicePort = ServiceFacts["ports"][number];

const targetPortOf = ({ port, targetPort = port }: ServicePort): number | string => targetPort;

const usesNodePort = ({ target }: ListenerSettings, { nodePort }: ServicePort): boolean =>
  target?.type === "instance" && target.port === nodePort;

const usesService = (listener: ListenerSettings, { ports }: ServiceFacts): boolean =>
  ports.some((port) => usesNodePort(listener, port));

/** Matches by NodePort. IP targets and host ports bypass the Service, so they match by the pods' port or the Service's. */
export function servicePortOf(service: ServiceFacts, listener: ListenerSettings): ServicePort | undefined {
  const ports = service.ports.filter(
    ({ protocol }) => (protocol === "UDP") === (listener.protocol === "UDP"),
  );
  const candidates = [
    ports.filter((one) => usesNodePort(listener, one)),
    ports.filter((one) => targetPortOf(one) === listener.target?.port),
    ports.filter(({ port }) => port === listener.target?.port && listener.target.type === "instance"),
    ports.filter(({ port }) => port === listener.port),
  ].find(({ length }) => length > 0);
  return candidates?.find(({ port }) => port === listener.port) ?? candidates?.[0];
}

/** The packets' source address is the only way for a target to learn the client's address. */
export const showsClients = ({ target }: ListenerSettings): boolean =>
  target !== null && target.preserveClientIp && target.proxyProtocol === null;

export const bypasses = (service: ServiceFacts, listeners: readonly ListenerSettings[]): boolean =>
  !listeners.some((listener) => usesService(listener, service));

/** The externalTrafficPolicy under which the pods see the same client addresses as today. */
export function equivalentPolicy(
  service: ServiceFacts,
  listeners: readonly ListenerSettings[],
): "Cluster" | "Local" {
  if (bypasses(service, listeners)) return listeners.some(showsClients) ? "Local" : "Cluster";
  return service.externalTrafficPolicy ?? "Cluster";
}

export function portFindings(old: OldIngress): Finding[] {
  const { config, balancer } = old;
  return [
    ...config.ports
      .filter(({ listener }) => !balancer.listeners.some(({ port }) => port === listener))
      .map(({ listener }) =>
        INGRESS_DIFFERS(
          `${config.setting}.ports`,
          `has listener ${listener}, but load balancer ${balancer.name} does not`,
          {
            repair: "correct the number, or add the port after the migration",
          },
        ),
      ),
    ...balancer.listeners.flatMap((listener) => listenerFindings(old, listener)),
    ...listedListeners(old).flatMap((listed) => targetFindings(old, listed)),
    ...unservedPortFindings(old),
  ];
}

const otherService = ({ inventory, service }: OldIngress, listener: ListenerSettings) =>
  inventory.services?.find((one) => one !== service && usesService(listener, one));

const leavesPort = ({ config, service }: OldIngress, port: ServicePort | undefined): boolean =>
  port !== undefined && config.leaveBehind.services.includes(`${serviceKey(service)}:${port.port}`);

const leavesListener = ({ config, balancer }: OldIngress, port: number): boolean =>
  config.leaveBehind.balancers.includes(`${balancer.name}:${port}`);

function listenerFindings(old: OldIngress, listener: ListenerSettings): Finding[] {
  const { config, service, balancer } = old;
  const { port, protocol } = listener;
  const subject = `load balancer ${balancer.name}`;
  const listed = config.ports.some((one) => one.listener === port);
  const servicePort = servicePortOf(service, listener);
  const left = leavesListener(old, port) || leavesPort(old, servicePort);
  if (left && !listed) return [];
  const leave = `add "${balancer.name}:${port}" to vpc.leaveBehind.balancers`;
  const other = otherService(old, listener);
  if (other !== undefined)
    return [
      INGRESS_SHARED(
        subject,
        `forwards port ${port} to Service ${serviceKey(other)}, not to ${serviceKey(service)}`,
      ),
    ];
  // A mixed listener that is both listed and left behind moves only its TCP traffic.
  if (protocol !== "TCP" && protocol !== "TLS" && !(left && protocol.startsWith("TCP_"))) {
    const repair = protocol.startsWith("HTTP")
      ? "change the listener to TCP or SSL first (annotation service.beta.kubernetes.io/aws-load-balancer-backend-protocol: tcp), and use the PROXY protocol if the pods need client addresses"
      : `move its UDP traffic yourself, and ${leave}`;
    return [INGRESS_PROTOCOL(subject, `listens for ${protocol} on port ${port}`, { repair })];
  }
  if (listed) return [];
  const targetPort = servicePort === undefined ? "PORT" : targetPortOf(servicePort);
  return [
    INGRESS_PORT_UNLISTED(subject, `listens on port ${port}, which ${config.setting}.ports does not list`, {
      repair: `add { listener: ${port}, targetPort: ${targetPort} } to that list, or ${leave}`,
    }),
  ];
}

function targetFindings(old: OldIngress, { listener, port, path }: ListedListener): Finding[] {
  const { inventory, service, balancer } = old;
  const { target } = listener;
  const subject = `load balancer ${balancer.name}`;
  if (otherService(old, listener) !== undefined) return [];
  if (target === null || target.type === "alb")
    return [
      INGRESS_PROTOCOL(
        subject,
        `does not forward port ${listener.port} to a single target group of nodes or pods`,
      ),
    ];
  const reachesPods =
    target.type === "ip" ||
    usesService(listener, service) ||
    servicePods(inventory, service).some(({ hostPorts = [] }) =>
      hostPorts.some((one) => one.port === target.port),
    );
  if (!reachesPods)
    return [
      INGRESS_DIFFERS(
        subject,
        `forwards port ${listener.port} to ${target.port}, which is neither a NodePort of Service ${serviceKey(service)} nor a host port of its pods`,
      ),
    ];
  const servicePort = servicePortOf(service, listener);
  const expected = servicePort === undefined ? target.port : targetPortOf(servicePort);
  if (port.targetPort === expected || (target.type === "ip" && port.targetPort === target.port)) return [];
  return [
    INGRESS_DIFFERS(
      `${path}.targetPort`,
      `is ${port.targetPort}, but listener ${listener.port} reaches port ${expected} today`,
      {
        // Without a Service port, the name or container port behind that number is unknown.
        severity: servicePort === undefined ? "warn" : "refuse",
        repair: `set it to ${expected}`,
      },
    ),
  ];
}

/** Finds exposed Service ports that no listener accounts for. Ports that exist only inside the cluster keep working. */
function unservedPortFindings(old: OldIngress): Finding[] {
  const { service, balancer } = old;
  const served = balancer.listeners.map((listener) => servicePortOf(service, listener));
  const key = serviceKey(service);
  return service.ports
    .filter((one) => one.nodePort !== null || service.type === "LoadBalancer")
    .filter((one) => !served.includes(one) && !leavesPort(old, one) && !leavesListener(old, one.port))
    .map(({ port, protocol = "TCP" }) =>
      (protocol === "TCP" ? INGRESS_PORT_UNLISTED : INGRESS_PROTOCOL)(
        `Service ${key}`,
        `exposes ${protocol} port ${port}, which the new load balancer will not serve`,
        {
          repair: `move any clients of that port yourself, and add "${key}:${port}" to vpc.leaveBehind.services`,
        },
      ),
    );
}
