/** Finds the DNS names that lead to a load balancer. */
import type { RecordFacts } from "../aws.ts";
import { decide, sortedSet } from "./draft.ts";
import type { AccountSurvey, ClusterSurvey, Survey } from "./survey.ts";

const DEFAULT_TTL = 60;

/** Aliases often have the prefix `dualstack.` (Route 53 API reference, AliasTarget). */
const bare = (target: string): string => target.replace(/^dualstack\./, "");

const covers = (record: string, host: string): boolean =>
  record === host || (record.startsWith("*.") && host.endsWith(record.slice(1)));

const isAddressRecord = ({ type }: RecordFacts): boolean => ["A", "AAAA", "CNAME"].includes(type);

/** The hosts that may be at another provider. A private zone does not count, because public clients do not see it. */
export function foreignHosts(
  { hosts }: ClusterSurvey,
  { records, zones, balancers }: AccountSurvey,
): string[] {
  const hidden = new Set(zones.flatMap(({ id, vpcIds }) => (vpcIds === null ? [] : id)));
  const exposed = new Set(balancers.flatMap(({ dnsName, internal }) => (internal ? [] : dnsName)));
  const addresses = records.filter(isAddressRecord);
  return sortedSet(
    hosts.flatMap(({ name, balancers: targets }) => {
      const isPublic = targets.some((target) => exposed.has(target));
      const hosted = addresses.some((one) => covers(one.name, name) && !(isPublic && hidden.has(one.zoneId)));
      return hosted || !name.includes(".") ? [] : name;
    }),
  );
}

const entry = (zoneId: string | undefined, records: readonly Pick<RecordFacts, "name" | "ttlSeconds">[]) => ({
  zoneId,
  names: sortedSet(records.map(({ name }) => name)),
  ttlSeconds: Math.min(86_400, Math.max(1, ...records.map(({ ttlSeconds }) => ttlSeconds ?? DEFAULT_TTL))),
});

/**
 * Lists only records that point directly to the load balancer. A record that points to one of these follows it.
 * @param staying  names that must keep pointing to it
 */
export function hostedNames({ records }: AccountSurvey, dnsName: string, staying: readonly string[] = []) {
  const direct = records.filter(
    (one) =>
      isAddressRecord(one) &&
      !staying.includes(one.name) &&
      one.values.some((value) => [dnsName, ...staying].includes(bare(value))),
  );
  return [...Map.groupBy(direct, ({ zoneId }) => zoneId)].map(([zoneId, own]) => entry(zoneId, own));
}

/** @param only  this is the cluster's only ingress, so it also serves Ingresses whose status names no load balancer */
export function foreignNames({ cluster, account, answers }: Survey, dnsName: string, only: boolean) {
  const hosted = new Set(hostedNames(account, dnsName).flatMap(({ names }) => names));
  const known = new Set(account.balancers.map((one) => one.dnsName));
  const records = foreignHosts(cluster, account).flatMap((host) => {
    const chain = answers.filter(({ name }) => name === host).flatMap((answer) => answer.chain);
    const last = chain.find(({ value }) => known.has(bare(value)));
    if (last !== undefined && bare(last.value) !== dnsName) return [];
    if (chain.some(({ value }) => [...hosted].some((name) => covers(name, value)))) return [];
    const ttlSeconds = Math.max(DEFAULT_TTL, (last ?? chain[0])?.ttlSeconds ?? 0);
    if (last !== undefined) return { name: last === chain[0] ? host : last.name, ttlSeconds };
    const claimed = cluster.hosts.some(
      ({ name, balancers }) =>
        name === host && (balancers.includes(dnsName) || (only && balancers.length === 0)),
    );
    return claimed ? { name: host, ttlSeconds } : [];
  });
  if (records.length === 0) return [];
  return [
    decide(
      entry(undefined, records),
      "These names are not in this account's Route 53, so you change them by hand while stage `dns` waits. Check their TTL. Remove names that are unused or behind a CDN, and change a CDN's origin at that stage.",
    ),
  ];
}
