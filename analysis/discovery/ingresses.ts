/** Writes one ingress for each Service behind a load balancer. */
import { hostOf } from "../support/hosts.ts";
import { EVERYONE, oldClients } from "../vpc/copy/clients.ts";
import { equivalentPolicy } from "../vpc/copy/ingress-ports.ts";
import { parseRange } from "../vpc/ranges.ts";
import { decide, decideIf, freshBalancerName, freshLabel, sortedSet, Commented } from "./draft.ts";
import { controlPlaneListeners, isCreatedFor, podsOf, targetsOf, type Front, type Route } from "./fronts.ts";
import type { Machines } from "./machines.ts";
import { foreignNames, hostedNames } from "./names.ts";
import type { Serving } from "./pools.ts";
import type { Survey } from "./survey.ts";

/** The defaults of a Network Load Balancer (NLB guide, "Connection idle timeout" and "Target group attributes"). */
const IDLE_SECONDS = 350;
const DELAY_SECONDS = 300;

const CROSS_ZONE = new Commented(true, [
  "The old load balancer has this off. It is on so that a zone without an ingress pod or worker still answers. AWS charges for traffic between zones. `false` takes effect at stage `retire`.",
]);

export const servingOf = ({ cluster, account }: Survey, fronts: readonly Front[]): Serving => ({
  nodes: new Set(
    fronts.flatMap(({ service }) => podsOf(cluster, service).flatMap(({ nodeName }) => nodeName ?? [])),
  ),
  instances: new Set(
    fronts.flatMap(({ balancer, routes }) =>
      routes.flatMap(({ listener }) => targetsOf(account, balancer, listener)),
    ),
  ),
  attachments: new Set(
    fronts.flatMap(({ balancer, routes }) =>
      routes.map(({ listener }) => listener.target?.arn ?? balancer.name),
    ),
  ),
  byController: fronts.some(
    ({ balancer, service }) =>
      isCreatedFor(balancer, service) && Object.keys(service.targetNodeLabels ?? {}).length === 0,
  ),
});

/** @param taken  the names of load balancers; this adds the new ones */
export function draftIngresses(
  survey: Survey,
  machines: Machines,
  fronts: readonly Front[],
  clusterName: string,
  taken: Set<string>,
) {
  const names = new Set<string>();
  // As many whole words as fit.
  const prefix = /^.{1,11}(?=-|$)/.exec(clusterName)?.[0] ?? clusterName.slice(0, 11);
  return fronts.map((front) => {
    const { balancer, service, routes } = front;
    const listeners = routes.map(({ listener }) => listener);
    const ambiguous = fronts.some((other) => other !== front && other.service.name === service.name);
    const name = freshLabel(
      ambiguous ? service.namespace : service.name.replace("-controller", ""),
      40,
      names,
    );
    const idle = Math.max(...listeners.map(({ idleTimeoutSeconds }) => idleTimeoutSeconds ?? 0));
    const delay = Math.max(...listeners.map(({ target }) => target?.deregistrationDelaySeconds ?? 0));
    return {
      name,
      namespace: service.namespace,
      service: service.name,
      selector: service.selector,
      policy: equivalentPolicy(service, listeners),
      oldBalancer: balancer.name,
      loadBalancer: freshBalancerName(`${prefix}-${name.replace(/^ingress-/, "")}`, taken),
      internal: balancer.internal,
      admits: admitsOf(front, survey.account.vpc.cidrs),
      ports: routes.map((route) => portOf(route, balancer.kind === "classic")),
      preserveClientIp: listeners.some(({ target }) => target?.preserveClientIp === true) ? undefined : false,
      crossZone: listeners.every(({ crossZone }) => crossZone) || CROSS_ZONE,
      idleTimeoutSeconds: idle > IDLE_SECONDS ? idle : undefined,
      deregistrationDelaySeconds: delay === 0 || delay === DELAY_SECONDS ? undefined : delay,
      dns: namesOf(survey, machines, front, fronts.length === 1),
    };
  });
}

function portOf({ listener, targetPort }: Route, classic: boolean) {
  const { port, certificates, tlsPolicy, alpn, target } = listener;
  const proxy = target?.proxyProtocol ?? null;
  const tls = {
    certificates,
    // Classic Load Balancers have their own set of policies.
    policy: classic ? undefined : (tlsPolicy ?? undefined),
    alpn: alpn ?? undefined,
    reencrypt: ["TLS", "SSL", "HTTPS"].includes(target?.protocol ?? "") || undefined,
  };
  return {
    listener: port,
    targetPort,
    tls: certificates.length > 0 ? tls : undefined,
    proxyProtocol: decideIf(
      proxy !== null || undefined,
      proxy === 1 &&
        "The new load balancer sends version 2 of the PROXY protocol instead of 1. Check that the pods accept both.",
    ),
  };
}

/** Never opens a restricted port to everyone: if the ports differ, the restricted ones decide. */
function admitsOf({ balancer, service, routes }: Front, vpcCidrs: readonly string[]): Commented {
  const byPort = routes.map(({ listener }) => oldClients(listener, service));
  const restricted = byPort.filter((clients) => !clients.includes(EVERYONE));
  if (restricted.length === 0) return decideIf(balancer.internal ? [EVERYONE] : undefined);
  const sources = sortedSet(restricted.flat());
  const cidrs = sources.filter((source) => parseRange(source) !== null);
  const others = sources.filter((source) => !cidrs.includes(source));
  return decideIf(
    cidrs.length > 0 ? cidrs : vpcCidrs,
    others.length > 0 &&
      `The old load balancer also allows ${others.join(", ")}. Add the IPv4 CIDRs of those clients.`,
    new Set(byPort.map((clients) => sortedSet(clients).join())).size > 1 &&
      "The old ports allow different clients, but this list applies to all ports.",
  );
}

function namesOf(survey: Survey, machines: Machines, { balancer }: Front, only: boolean): Commented {
  const { account, cluster } = survey;
  const servesApi = controlPlaneListeners(account, machines, balancer).length > 0;
  const hosted = hostedNames(account, balancer.dnsName, servesApi ? [hostOf(cluster.server) ?? ""] : []);
  const entries = [
    ...hosted.map((one) =>
      account.zones.some(({ id, vpcIds }) => id === one.zoneId && vpcIds !== null)
        ? decide(
            one,
            'This zone is private. If your resolver does not see it, add one that does: resolvers: ["HOST:53"].',
          )
        : one,
    ),
    ...foreignNames(survey, balancer.dnsName, only),
  ];
  return decideIf(
    entries,
    entries.length === 0 &&
      `No name was found for ${balancer.dnsName}. Add any as [{ names: [www.example.com] }]; otherwise you must reconfigure its clients at stage \`dns\`.`,
    servesApi &&
      "The old load balancer also serves the API. Remove every name that kubelets or kubeconfigs use.",
  );
}
