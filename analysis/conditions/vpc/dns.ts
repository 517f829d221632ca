/** The condition on DNS names: the zone's records, and the resolvers' answers. */
import { z } from "zod";
import type { AwsFacts, DnsAnswer, RecordFacts } from "../../aws.ts";
import { defineRule, type Finding } from "../../finding.ts";
import { plainName } from "../../support/hosts.ts";
import {
  answerPointsTo,
  DnsTarget,
  resolveTarget,
  missingText,
  recordPointsTo,
  recordsOf,
  type ResolvedTarget,
} from "../../vpc/dns-target.ts";
import { condition } from "../condition.ts";

export const BALANCER_ABSENT = defineRule({
  code: "BALANCER-ABSENT",
  severity: "hold",
  rule: "a load balancer or other DNS target must exist before a name points to it",
  repair: "run pulumi up at the stage that creates it, and compare its name with the config",
});

export const RECORD_ABSENT = defineRule({
  code: "RECORD-ABSENT",
  severity: "hold",
  rule: "the hosted zone must have a record for each name",
  repair: "compare the zone's records with the names in the config",
});

export const RECORD_ELSEWHERE = defineRule({
  code: "RECORD-ELSEWHERE",
  severity: "hold",
  rule: "each name's record must point to the stage's target",
  repair: "wait for the change to take effect. If this persists, compare the record with its expected target",
});

export const DNS_UNASKED = defineRule({
  code: "DNS-UNASKED",
  severity: "hold",
  rule: "each DNS name must be checked with at least one resolver",
  repair: "check the resolvers in the config",
});

export const DNS_STALE = defineRule({
  code: "DNS-STALE",
  severity: "hold",
  rule: "every resolver must return the stage's target, because clients follow their own resolver's cache",
  repair: "wait until the old TTL has passed. If this persists, compare the record with its expected target",
});

export const DNS_NO_ANSWER = defineRule({
  code: "DNS-NO-ANSWER",
  severity: "hold",
  rule: "every resolver must resolve the name",
  repair: DNS_STALE.repair,
});

/**
 * These names point to the target, in the zone and at every resolver. The gate before a switch also accepts `orTo`, because an
 * earlier run may have been interrupted halfway.
 */
export const recordsPointTo = condition(
  z.strictObject({
    zoneId: z.string(),
    names: z.array(z.string()),
    target: DnsTarget,
    orTo: DnsTarget.optional(),
  }),
  ({ aws, dns }, { zoneId, names, target, orTo }) => {
    const wanted = [target, ...(orTo === undefined ? [] : [orTo])];
    const absent = wanted.filter((one) => resolveTarget(one, aws) === null);
    if (absent.length > 0) return absent.map((one) => BALANCER_ABSENT(missingText(one), "does not exist"));
    const targets = wanted.flatMap((one) => resolveTarget(one, aws) ?? []);
    return names.flatMap((name) => [
      ...recordFindings(aws, zoneId, name, targets),
      ...answerFindings(dns, name, targets),
    ]);
  },
  ["aws", "dns"],
);

function recordFindings(
  aws: AwsFacts,
  zoneId: string,
  name: string,
  targets: readonly ResolvedTarget[],
): Finding[] {
  const expected = targets.map(({ type, values }) => `${type} ${values.join(", ")}`).join(", or ");
  const found = recordsOf(aws.records, zoneId, name);
  if (found.length === 0)
    return [RECORD_ABSENT(`record ${name}`, `is not in zone ${zoneId}; expected ${expected}`)];
  return found
    .filter((record) => !targets.some((target) => pointsTo(aws, record, target)))
    .map(({ type, values }) =>
      RECORD_ELSEWHERE(`record ${name}`, `is ${type} ${values.join(", ")}; expected ${expected}`),
    );
}

/** A name points to machines through its own A record, or through a CNAME to an A record in the same zone. */
function pointsTo({ records }: AwsFacts, record: RecordFacts, target: ResolvedTarget): boolean {
  if (record.type !== "CNAME" || target.type !== "A") return recordPointsTo(record, target);
  const next = record.values.flatMap((name) => recordsOf(records, record.zoneId, name));
  return next.length > 0 && next.every((one) => recordPointsTo(one, target));
}

function answerFindings(
  dns: readonly DnsAnswer[],
  name: string,
  targets: readonly ResolvedTarget[],
): Finding[] {
  const answers = dns.filter((answer) => isFor(answer.name, name));
  const expected = `expected ${targets.map(({ values }) => values.join(", ")).join(" or ")}`;
  if (answers.length === 0) return [DNS_UNASKED(`name ${name}`, `no resolver was asked for it; ${expected}`)];
  return answers.flatMap((answer) => {
    const subject = `name ${answer.name} at ${answer.resolver}`;
    if (answer.error !== null) return [DNS_NO_ANSWER(subject, `${answer.error}; ${expected}`)];
    if (targets.some((target) => answerPointsTo(answer, target))) return [];
    const ttl = Math.max(0, ...answer.chain.map(({ ttlSeconds }) => ttlSeconds));
    const seen = answer.chain.map(({ type, value }) => `${type} ${value}`).join(", ");
    return [DNS_STALE(subject, `answers ${seen === "" ? "nothing" : seen}, for ${ttl} s more; ${expected}`)];
  });
}

/** A wildcard record is queried through any name under it. */
function isFor(asked: string, name: string): boolean {
  const [one, other] = [plainName(asked), plainName(name)];
  return one === other || (other.startsWith("*.") && one.endsWith(other.slice(1)));
}
