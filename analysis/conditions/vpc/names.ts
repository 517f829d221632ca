/** Conditions on DNS names whose records belong to another tool and are changed without being imported. */
import { z } from "zod";
import type { DnsAnswer, LoadBalancerFacts, RecordFacts } from "../../aws.ts";
import { defineRule, UNDECIDED, type Finding } from "../../finding.ts";
import { shellWord } from "../../support/shell.ts";
import {
  addressesOf,
  answersFor,
  balancersIn,
  isListed,
  recordIsOn,
  recordsOf,
  recordText,
  Zones,
  type Zone,
} from "../../vpc/dns-target.ts";
import { writersOf } from "../../vpc/dns-writers.ts";
import { LeftBehind } from "../../vpc/fit/ways-out.ts";
import type { WorldWith } from "../../world.ts";
import { condition } from "../condition.ts";
import {
  BALANCER_ABSENT,
  DNS_NO_ANSWER,
  DNS_STALE,
  DNS_UNASKED,
  RECORD_ABSENT,
  RECORD_ELSEWHERE,
} from "./dns.ts";
import { shortList } from "../../support/text.ts";

type DnsWorld = WorldWith<"aws" | "dns">;
type Balancers = readonly LoadBalancerFacts[];

/** The names point to the load balancer, in Route 53 and at their resolvers. `orOn` allows for an interrupted switch. */
export const namesOn = condition(
  z.strictObject({ zones: Zones, balancer: z.string(), orOn: z.string().optional() }),
  (world, { zones, balancer, orOn }) => {
    const names = orOn === undefined ? [balancer] : [balancer, orOn];
    const wanted = world.aws.loadBalancers.filter(({ name }) => names.includes(name));
    const absent = names.filter((name) => !wanted.some((one) => one.name === name));
    if (absent.length > 0) return absent.map(balancerAbsent);
    return [...recordFindings(world, zones, wanted), ...answerFindings(world, zones, wanted)];
  },
  ["aws", "dns"],
);

export const balancerAbsent = (name: string): Finding =>
  BALANCER_ABSENT(`load balancer ${name}`, "does not exist");

const expected = (wanted: Balancers): string =>
  `expected ${wanted.map(({ dnsName }) => dnsName).join(" or ")}`;

export const eachName = <T>(zones: Zones, visit: (zone: Zone, name: string) => readonly T[]): T[] =>
  zones.flatMap((zone) => zone.names.flatMap((name) => visit(zone, name)));

export function recordFindings(world: WorldWith<"aws">, zones: Zones, wanted: Balancers): Finding[] {
  const { records, loadBalancers } = world.aws;
  return eachName(zones, ({ zoneId }, name) => {
    if (zoneId === undefined) return [];
    const subject = `record ${name}`;
    const found = recordsOf(records, zoneId, name);
    if (found.length === 0) return [RECORD_ABSENT(subject, `is not in zone ${zoneId}; ${expected(wanted)}`)];
    return found.flatMap((record) => {
      if (record.values.some((value) => isListed(value, zones))) return [];
      if (wanted.some((one) => recordIsOn(record, one))) return [];
      const message = `is ${recordText(record)} in zone ${zoneId}; ${expected(wanted)}`;
      if (!loadBalancers.some((one) => recordIsOn(record, one)))
        return RECORD_ELSEWHERE(subject, message, {
          repair:
            "make it a CNAME or an alias of the load balancer, or also list the name that it points to, or remove it from the config",
        });
      const { cause, stop } = likelyCause(world, record);
      return RECORD_ELSEWHERE(subject, `${message}. If it was set back, the likely cause is ${cause}`, {
        repair: `${stop}. Then ${upsertText(record, wanted[0])}`,
      });
    });
  });
}

/** A stack at rest runs no command again, so the user has to change the record. */
function upsertText(
  { zoneId, name, type, ttlSeconds, alias, setIdentifier }: RecordFacts,
  to?: LoadBalancerFacts,
): string {
  if (to === undefined || setIdentifier !== undefined)
    return "point the record to the expected load balancer";
  const target =
    alias === undefined
      ? { TTL: ttlSeconds, ResourceRecords: [{ Value: to.dnsName }] }
      : {
          AliasTarget: {
            HostedZoneId: to.aliasZoneId,
            DNSName: to.dnsName,
            EvaluateTargetHealth: alias.evaluatesHealth,
          },
        };
  const batch = { Changes: [{ Action: "UPSERT", ResourceRecordSet: { Name: name, Type: type, ...target } }] };
  return `run: aws route53 change-resource-record-sets --hosted-zone-id ${shellWord(zoneId)} --change-batch ${shellWord(JSON.stringify(batch))}`;
}

/** Names the tool that has probably set a record back, and how to stop it. */
export function likelyCause(
  { inventory, aws }: WorldWith<"aws">,
  { zoneId, name }: RecordFacts,
): { cause: string; stop: string } {
  const writers = writersOf(inventory, aws.records, zoneId, name);
  const writer = writers.find(({ certain }) => certain) ?? writers[0];
  return {
    cause: writer?.text ?? "a tool outside the cluster, such as `terraform apply` or `kops update`",
    stop:
      writer?.stop ??
      "find the caller of ChangeResourceRecordSets in CloudTrail (us-east-1), and pause it or change the target in its code",
  };
}

function answerFindings(world: DnsWorld, zones: Zones, wanted: Balancers): Finding[] {
  return eachName(zones, (zone, name) => {
    const answers = answersFor(world.dns, zone, name);
    if (answers.length === 0) return [DNS_UNASKED(`name ${name}`, "no resolver was asked for it")];
    return answers.flatMap((answer) => answerFinding(world, answer, wanted) ?? []);
  });
}

const OWN_RESOLVERS = "A private zone needs `resolvers` that can see it";

function answerFinding({ aws, dns }: DnsWorld, answer: DnsAnswer, wanted: Balancers): Finding | null {
  const subject = `name ${answer.name} at ${answer.resolver}`;
  if (answer.error !== null)
    return DNS_NO_ANSWER(subject, `${answer.error}; ${expected(wanted)}`, {
      repair: `check the record and the resolver. ${OWN_RESOLVERS}`,
    });
  const reached = balancersIn(answer, aws.loadBalancers, dns);
  const seen = `answers ${answer.chain.map(({ type, value }) => `${type} ${value}`).join(", ")}`;
  const other = reached.find((one) => !wanted.includes(one));
  if (other !== undefined)
    return DNS_STALE(subject, `${seen}, which is load balancer ${other.name}; ${expected(wanted)}`, {
      repair: `${DNS_STALE.repair}. ${OWN_RESOLVERS}`,
    });
  if (reached.length > 0) return null;
  const unresolved = wanted.find((one) => addressesOf(dns, one).length === 0);
  if (unresolved !== undefined)
    return UNDECIDED(subject, `${seen}, but no resolver returned the addresses of ${unresolved.dnsName}`, {
      repair:
        "add a recursive resolver to `resolvers`, because a zone's name servers do not resolve AWS's names",
    });
  return DNS_STALE(subject, `${seen}; ${expected(wanted)}`, {
    repair: `${DNS_STALE.repair}. If a CDN or proxy answers for the name, remove it from the config and change its origin yourself`,
  });
}

const RECORD_ROUTED = defineRule({
  code: "RECORD-ROUTED",
  severity: "refuse",
  rule: "the plan switches only simple records, because with a routing policy one resolver's answer does not show where other clients go",
  repair:
    "make it a simple record, or remove the name from the config and change its records yourself when the other names are switched",
});

const RECORD_IPV6 = defineRule({
  code: "RECORD-IPV6",
  severity: "refuse",
  rule: "the new load balancers have only IPv4 addresses, so a name must not serve IPv6 clients",
  repair:
    "make sure that all clients can use IPv4, then delete the AAAA record or set the old load balancer's address type to ipv4",
});

const RECORD_TTL_LONGER = defineRule({
  code: "RECORD-TTL-LONGER",
  severity: "refuse",
  rule: "`ttlSeconds` must cover each record's TTL, because the plan waits that long for cached answers to expire",
  repair: "raise `ttlSeconds`, or lower the record's TTL and wait until the old TTL has passed",
});

const RECORD_UNLISTED = defineRule({
  code: "RECORD-UNLISTED",
  severity: "refuse",
  rule: "every name that points to the old load balancer must be switched, because that load balancer loses its targets",
  repair: "add the name to the config, or delete the record if it is unused",
});

const RECORD_CONTROLLED = defineRule({
  code: "RECORD-CONTROLLED",
  severity: "refuse",
  rule: "a controller that owns a record must not run during the move, because it sets the record back to the old Service's load balancer",
  repair: "scale the controller to zero, and keep GitOps from scaling it back up",
});

/** The names can be switched and will stay switched. It needs all records of the zones. */
export const namesSwitchable = condition(
  z.strictObject({
    /** The config path under which the names are listed. */
    setting: z.string(),
    zones: Zones,
    oldBalancer: z.string(),
    leaveBehind: LeftBehind.optional(),
    /** Names the later stage that switches the names. A controller may run until then, so it is only a warning. */
    neededAt: z.string().optional(),
    /** The names are switched, so the owner may have deleted the old load balancer. */
    switched: z.boolean().optional(),
  }),
  (world, { setting, zones, oldBalancer, leaveBehind, neededAt, switched = false }) => {
    const old = world.aws.loadBalancers.find(({ name }) => name === oldBalancer);
    if (old === undefined) return switched ? controllerFindings(world, zones) : [balancerAbsent(oldBalancer)];
    // One load balancer may serve both the ingress and the API, whose name must not be switched.
    const shared = leaveBehind?.balancers.some((one) => one.startsWith(`${oldBalancer}:`)) === true;
    const mayStay = { severity: "warn", repair: "list it unless it is for a listener left behind" } as const;
    return [
      ...(switched ? [] : [...shapeFindings(world, zones, old), ...ttlFindings(world, zones, setting)]),
      ...unlistedFindings(world, zones, old, setting).map((one) => (shared ? { ...one, ...mayStay } : one)),
      ...controllerFindings(world, zones).map((one): Finding =>
        neededAt === undefined
          ? one
          : { ...one, severity: "warn", repair: `before stage '${neededAt}', ${one.repair}` },
      ),
    ];
  },
  ["aws", "dns"],
);

function shapeFindings({ aws }: DnsWorld, zones: Zones, old: LoadBalancerFacts): Finding[] {
  // An AAAA alias of an IPv4-only load balancer has no addresses. external-dns always creates one (its pull request 5111).
  const servesIpv6 = (record: RecordFacts): boolean =>
    recordIsOn(record, old)
      ? old.ipv6 === true && record.type !== "A"
      : record.type === "AAAA" && record.alias === undefined;
  return eachName(zones, ({ zoneId }, name) => {
    const subject = `record ${name}`;
    if (zoneId === undefined)
      return old.ipv6 === true
        ? [RECORD_IPV6(subject, `points to the dual-stack load balancer ${old.name}`)]
        : [];
    const records = recordsOf(aws.records, zoneId, name);
    const sets = records.flatMap(({ setIdentifier }) => setIdentifier ?? []);
    return [
      ...(sets.length === 0 ? [] : [RECORD_ROUTED(subject, `has a routing policy (${shortList(sets)})`)]),
      ...records
        .filter(servesIpv6)
        .map((one) => RECORD_IPV6(subject, `serves IPv6 through ${recordText(one)}`)),
    ];
  });
}

/** The TTL of an alias, or of a record at another provider, is at least what a resolver has left of it. */
function ttlFindings({ aws, dns }: DnsWorld, zones: Zones, setting: string): Finding[] {
  return eachName(zones, (zone, name) => {
    const records = zone.zoneId === undefined ? [] : recordsOf(aws.records, zone.zoneId, name);
    const links = [
      ...records.map(({ values: [value = ""], ttlSeconds }) => ({ value, ttlSeconds: ttlSeconds ?? 0 })),
      ...answersFor(dns, zone, name).flatMap(({ chain }) => chain.slice(0, 1)),
    ];
    const ttl = Math.max(
      0,
      ...links.filter(({ value }) => !isListed(value, zones)).map((one) => one.ttlSeconds),
    );
    if (ttl <= zone.ttlSeconds) return [];
    return [
      RECORD_TTL_LONGER(
        `record ${name}`,
        `may be cached for ${ttl} s, but ${setting} has ttlSeconds ${zone.ttlSeconds}`,
      ),
    ];
  });
}

function unlistedFindings(
  { aws }: DnsWorld,
  zones: Zones,
  old: LoadBalancerFacts,
  setting: string,
): Finding[] {
  const unlisted = aws.records
    .filter((record) => recordIsOn(record, old))
    .filter(
      ({ zoneId, name }) =>
        !zones.some((zone) => (zone.zoneId ?? zoneId) === zoneId && zone.names.includes(name)),
    );
  return [...new Map(unlisted.map((one) => [`${one.zoneId} ${one.name}`, one])).values()].map(
    ({ zoneId, name, setIdentifier }) =>
      RECORD_UNLISTED(
        `record ${name}`,
        `points to load balancer ${old.name} in zone ${zoneId}, but ${setting} does not list it for that zone`,
        setIdentifier === undefined
          ? {}
          : { severity: "warn", repair: "prepare to switch it yourself, because it has a routing policy" },
      ),
  );
}

function controllerFindings({ inventory, aws }: DnsWorld, zones: Zones): Finding[] {
  const claims = eachName(zones, ({ zoneId }, name) =>
    writersOf(inventory, aws.records, zoneId, name).map((writer) => ({ ...writer, name })),
  );
  const keyOf = ({ text, certain }: (typeof claims)[number]): string => `${text} ${certain}`;
  return [...new Map(claims.map((claim) => [keyOf(claim), claim]))].map(([key, { text, certain, stop }]) => {
    const names = shortList([...new Set(claims.filter((one) => keyOf(one) === key).map(({ name }) => name))]);
    return certain
      ? RECORD_CONTROLLED(text, `is running and owns ${names}`, { repair: stop })
      : RECORD_CONTROLLED(text, `is running and may own ${names}; its ownership cannot be read`, {
          severity: "warn",
          repair: `if it manages these names, ${stop}`,
        });
  });
}
