/** A DNS name points either to a load balancer (a CNAME or alias record) or to machines (A records). */
import { z } from "zod";
import type { AwsFacts, DnsAnswer, LoadBalancerFacts, RecordFacts } from "../aws.ts";
import { plainName, sameHost } from "../support/hosts.ts";

export const DnsTarget = z.union([
  z.strictObject({
    /** The load balancer's name in AWS. */
    balancer: z.string(),
  }),
  z.strictObject({ addresses: z.array(z.string()).min(1) }),
  z.strictObject({
    /** An Auto Scaling group. Its addresses change whenever its machines are replaced. */
    group: z.string(),
  }),
]);
export type DnsTarget = z.output<typeof DnsTarget>;

/** A target as it appears in records and DNS answers. */
export interface ResolvedTarget {
  readonly type: "CNAME" | "A";
  readonly values: readonly string[];
}

/** Null if the load balancer does not exist or the group has no running machine. */
export function resolveTarget(
  target: DnsTarget,
  { loadBalancers, instances }: Pick<AwsFacts, "loadBalancers" | "instances">,
): ResolvedTarget | null {
  if ("addresses" in target) return { type: "A", values: [...target.addresses].sort() };
  if ("group" in target) {
    const running = instances.filter(({ group, state }) => group === target.group && state === "running");
    return running.length === 0
      ? null
      : { type: "A", values: running.map(({ privateIp }) => privateIp).sort() };
  }
  const found = loadBalancers.find((one) => one.name === target.balancer);
  return found === undefined ? null : { type: "CNAME", values: [plainName(found.dnsName)] };
}

/** The target as written in the config, for messages. */
export function targetText(target: DnsTarget): string {
  if ("addresses" in target) return target.addresses.join(", ");
  return "group" in target ? target.group : target.balancer;
}

/** Describes the missing target if {@link resolveTarget} returns null. */
export const missingText = (target: DnsTarget): string =>
  `${"group" in target ? "a running machine of Auto Scaling group" : "load balancer"} ${targetText(target)}`;

/** The record types that direct clients to a host, unlike TXT for example. */
const ADDRESS_TYPES: ReadonlySet<string> = new Set(["A", "AAAA", "CNAME"]);

/** The records of a zone that say where a name points. */
export const recordsOf = (records: readonly RecordFacts[], zoneId: string, name: string): RecordFacts[] =>
  records.filter(
    (one) => one.zoneId === zoneId && plainName(one.name) === plainName(name) && ADDRESS_TYPES.has(one.type),
  );

/** Addresses must match exactly: a leftover address misdirects some clients, and a missing one leaves a machine unused. */
export const recordPointsTo = ({ type, values }: RecordFacts, expected: ResolvedTarget): boolean =>
  type === expected.type &&
  values.every((value) => expected.values.includes(plainName(value))) &&
  (type === "CNAME" || expected.values.every((value) => values.includes(value)));

/** Matches a load balancer by name, because its addresses change, and machines by address. */
export function answerPointsTo({ chain, error }: DnsAnswer, expected: ResolvedTarget): boolean {
  if (error !== null) return false;
  const values = chain.filter(({ type }) => type === expected.type).map(({ value }) => plainName(value));
  return expected.type === "CNAME"
    ? values.some((value) => expected.values.includes(value))
    : values.length > 0 && values.every((value) => expected.values.includes(value));
}

/** The names of one load balancer, by zone. The user changes the records of a zone without an id. */
export const Zones = z.array(
  z.strictObject({
    zoneId: z.string().optional(),
    names: z.array(z.string()),
    ttlSeconds: z.number().nonnegative(),
    /** An empty list means the system's resolvers. */
    resolvers: z.array(z.string()),
  }),
);
export type Zones = z.output<typeof Zones>;
export type Zone = Zones[number];

type Host = Pick<LoadBalancerFacts, "dnsName">;

/** AWS's console puts `dualstack.` before the name of a Classic or Application Load Balancer. */
export const namesBalancer = (value: string, { dnsName }: Host): boolean =>
  plainName(value).replace(/^dualstack\./, "") === plainName(dnsName);

export const recordIsOn = ({ type, values }: RecordFacts, balancer: Host): boolean =>
  ADDRESS_TYPES.has(type) && values.some((value) => namesBalancer(value, balancer));

/** A name that points to a listed name follows it, and is not changed itself. */
export const isListed = (target: string, zones: Zones): boolean =>
  zones.some(({ names }) => names.some((name) => sameHost(name, target)));

export const recordText = ({ type, alias, values }: RecordFacts): string =>
  `${type}${alias === undefined ? "" : " alias"} ${values.join(", ")}`;

/** With split-horizon DNS, only a zone's own resolvers see its records. */
export const answersFor = (dns: readonly DnsAnswer[], { resolvers }: Zone, name: string): DnsAnswer[] =>
  dns.filter(
    (one) =>
      one.name === name && (one.system === true ? resolvers.length === 0 : resolvers.includes(one.resolver)),
  );

const addressesIn = ({ chain }: DnsAnswer): string[] =>
  chain.filter(({ type }) => type === "A").map(({ value }) => value);

/** The addresses that any resolver returned for the load balancer's own name. */
export const addressesOf = (dns: readonly DnsAnswer[], balancer: Host): string[] =>
  dns.filter(({ name }) => namesBalancer(name, balancer)).flatMap(addressesIn);

/**
 * The load balancers to which an answer sends clients. An alias or a flattened CNAME yields only addresses. One shared
 * address is enough, because two answers for the same load balancer can differ as it scales or a zone fails.
 */
export function balancersIn<Balancer extends Host>(
  answer: DnsAnswer,
  balancers: readonly Balancer[],
  dns: readonly DnsAnswer[],
): Balancer[] {
  const named = balancers.filter((one) => answer.chain.some(({ value }) => namesBalancer(value, one)));
  if (named.length > 0) return named;
  const addresses = addressesIn(answer);
  return balancers.filter((one) => addressesOf(dns, one).some((address) => addresses.includes(address)));
}
