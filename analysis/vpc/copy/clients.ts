/** Works out which clients may connect to the old and to the new load balancer of an ingress. */
import type { SecurityGroupFacts } from "../../aws.ts";
import type { ListenerSettings } from "../../balancers.ts";
import { defineRule, type Finding } from "../../finding.ts";
import type { ServiceFacts } from "../../inventory.ts";
import { contains, parseRange } from "../ranges.ts";
import { listedListeners, type OldIngress } from "./ingress.ts";

const INGRESS_OPENED = defineRule({
  code: "INGRESS-OPENED",
  severity: "refuse",
  rule: "a restricted ingress must stay restricted, and `admits` applies to all of its ports",
  repair: "list exactly the clients' CIDRs in admits",
});

const INGRESS_CLIENTS_LOST = defineRule({
  code: "INGRESS-CLIENTS-LOST",
  severity: "refuse",
  rule: "the new load balancer must allow every client that the old one allows",
  repair: "add the CIDRs to admits, or stop allowing them on the old load balancer first",
});

export const EVERYONE = "0.0.0.0/0";

/** The CIDRs, prefix lists and security groups from which the groups `ids` allow a TCP port. Null if `ids` is empty. */
export function allowedSources(
  groups: readonly SecurityGroupFacts[],
  ids: readonly string[],
  port: number,
): string[] | null {
  if (ids.length === 0) return null;
  const rules = groups
    .filter(({ id }) => ids.includes(id))
    .flatMap(({ allows = [], references }) => [
      ...allows,
      ...references
        .filter(({ direction }) => direction === "ingress")
        .map((one) => ({ ...one, range: one.groupId })),
    ])
    .filter(
      ({ protocol, ports }) =>
        protocol === "-1" ||
        (["tcp", "6"].includes(protocol) && (ports === null || (ports[0] <= port && port <= ports[1]))),
    );
  return [...new Set(rules.map(({ range }) => range))].sort();
}

/** Security groups show what is enforced. If they restrict nothing, the Service's source ranges still show the intent. */
export const oldClients = (
  { allows }: Pick<ListenerSettings, "allows">,
  { sourceRanges }: Pick<ServiceFacts, "sourceRanges">,
): readonly string[] =>
  allows === null || allows.includes(EVERYONE) ? (sourceRanges ?? [EVERYONE]) : allows;

function covers(sources: readonly string[], cidr: string): boolean {
  const inner = parseRange(cidr);
  return inner !== null && sources.map(parseRange).some((outer) => outer !== null && contains(outer, inner));
}

/**
 * The CIDRs that the new load balancer allows. `admits` defaults to everyone, or to the old VPC if the load balancer is
 * internal. An internal one that allows the old VPC's primary CIDR also allows the new VPC, because those clients move there.
 */
export function newClients(
  { admits, internal }: { readonly admits: readonly string[]; readonly internal: boolean },
  oldCidrs: readonly string[],
  newCidrs: readonly string[],
): readonly string[] {
  const fallback = internal ? oldCidrs : [EVERYONE];
  const listed = admits.length > 0 ? admits : fallback;
  const moved = internal && covers(listed, oldCidrs[0] ?? "") ? newCidrs : [];
  return [...new Set([...listed, ...moved.filter((cidr) => !covers(listed, cidr))])];
}

/** Finds clients that would gain or lose access. */
export function clientFindings(old: OldIngress, oldCidrs: readonly string[]): Finding[] {
  const { config, service, balancer } = old;
  const path = `${config.setting}.admits`;
  const isDefault = config.admits.length === 0;
  const after = newClients(config, oldCidrs, []);
  // Clients reach a public load balancer from public addresses. Rules for the VPC's addresses serve its health checks.
  const isClient = (source: string): boolean => balancer.internal || !covers(oldCidrs, source);
  const ports = listedListeners(old).map(({ listener }) => ({
    port: listener.port,
    before: oldClients(listener, service).filter(isClient),
  }));
  const all = [...new Set(ports.flatMap(({ before }) => before))];
  const findings = ports.flatMap(({ port, before }) => {
    const added = after.filter((cidr) => isClient(cidr) && !covers(before, cidr));
    if (added.length === 0) return [];
    const uneven = added.some((cidr) => covers(all, cidr));
    return INGRESS_OPENED(
      path,
      `would open port ${port} to ${added.join(", ")}, but load balancer ${balancer.name} allows ${before.length === 0 ? "no client" : `only ${before.join(", ")}`}`,
      {
        // An added CIDR may be intended, such as the address of a new NAT gateway.
        severity: isDefault || uneven || added.includes(EVERYONE) ? "refuse" : "warn",
        repair: uneven
          ? "allow the same clients on all ports first, or leave this port behind (vpc.leaveBehind.balancers)"
          : undefined,
      },
    );
  });
  if (after.includes(EVERYONE)) return findings;
  const lost = all.filter((source) => parseRange(source) !== null && !covers(after, source));
  if (lost.length > 0)
    findings.push(
      INGRESS_CLIENTS_LOST(
        path,
        `does not cover ${lost.join(", ")}, which load balancer ${balancer.name} allows`,
        {
          // An unrestricted internal load balancer may have no clients outside its VPC.
          severity: balancer.internal && lost.includes(EVERYONE) ? "warn" : "refuse",
        },
      ),
    );
  const others = all.filter((source) => parseRange(source) === null);
  if (others.length > 0)
    findings.push(
      INGRESS_CLIENTS_LOST(
        path,
        `takes only IPv4 CIDRs, but load balancer ${balancer.name} allows ${others.join(", ")}`,
        {
          severity: "warn",
          repair: "make sure that admits covers the addresses of those clients",
        },
      ),
    );
  return findings;
}
