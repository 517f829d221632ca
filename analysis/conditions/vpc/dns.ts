/** Conditions on names: what the zone says, and what resolvers answer. */
import { z } from "zod";
import type { AwsFacts, DnsAnswer, RecordFacts } from "../../aws.ts";
import type { Finding } from "../../finding.ts";
import {
  answerLeadsTo,
  DnsTarget,
  leadOf,
  missingText,
  plainName,
  recordLeadsTo,
  recordsOf,
  type Lead,
} from "../../vpc/dns-target.ts";
import { condition, NOT_DECIDED } from "../condition.ts";

/**
 * These names lead to this target: in the zone itself, and in every answer of every resolver asked. `orTo`: or to this one,
 * for a gate in front of the switch from the one to the other, which may have been cut short half-way.
 */
export const recordsPointTo = condition(
  z.strictObject({
    zoneId: z.string(),
    names: z.array(z.string()),
    target: DnsTarget,
    orTo: DnsTarget.optional(),
  }),
  ({ aws, dns }, { zoneId, names, target, orTo }) => {
    if (aws === undefined || dns === undefined) return NOT_DECIDED;
    const wanted = [target, ...(orTo === undefined ? [] : [orTo])];
    const absent = wanted.filter((one) => leadOf(one, aws) === null);
    if (absent.length > 0) {
      return absent.map((one) =>
        finding("BALANCER-ABSENT", missingText(one), "is not there", "it stands before any name leads to it"),
      );
    }
    const leads = wanted.flatMap((one) => leadOf(one, aws) ?? []);
    return names.flatMap((name) => [
      ...recordFindings(aws, zoneId, name, leads),
      ...answerFindings(dns, name, leads),
    ]);
  },
  ["aws", "dns"],
);

function recordFindings(aws: AwsFacts, zoneId: string, name: string, leads: readonly Lead[]): Finding[] {
  const rule = leads
    .map(({ type, values }) => `${type === "A" ? "an A" : "a CNAME"} record on ${values.join(", ")}`)
    .join(", or ");
  const found = recordsOf(aws.records, zoneId, name);
  if (found.length === 0)
    return [finding("RECORD-ABSENT", `record ${name}`, `zone ${zoneId} has none`, rule)];
  return found
    .filter((record) => !leads.some((lead) => pointsTo(aws, record, lead)))
    .map(({ type, values }) =>
      finding("RECORD-ELSEWHERE", `record ${name}`, `is ${type} ${values.join(", ")}`, rule),
    );
}

/** A name points to machines by its own A record, or by a CNAME on a name of the same zone that has one. */
function pointsTo({ records }: AwsFacts, record: RecordFacts, lead: Lead): boolean {
  if (record.type !== "CNAME" || lead.type !== "A") return recordLeadsTo(record, lead);
  const next = record.values.flatMap((name) => recordsOf(records, record.zoneId, name));
  return next.length > 0 && next.every((one) => recordLeadsTo(one, lead));
}

function answerFindings(dns: readonly DnsAnswer[], name: string, leads: readonly Lead[]): Finding[] {
  const answers = dns.filter((answer) => isFor(answer.name, name));
  const wanted = leads.map(({ values }) => values.join(", ")).join(" or ");
  const rule = `every resolver answers with ${wanted}: a client goes where its own resolver's cache leads it`;
  if (answers.length === 0)
    return [finding("DNS-UNASKED", `name ${name}`, "no resolver was asked for it", rule)];
  return answers.flatMap((answer) => {
    const subject = `name ${answer.name} at ${answer.resolver}`;
    if (answer.error !== null) return [finding("DNS-NO-ANSWER", subject, answer.error, rule)];
    if (leads.some((lead) => answerLeadsTo(answer, lead))) return [];
    const ttl = Math.max(0, ...answer.chain.map(({ ttlSeconds }) => ttlSeconds));
    const seen = answer.chain.map(({ type, value }) => `${type} ${value}`).join(", ");
    return [
      finding("DNS-STALE", subject, `answers ${seen === "" ? "nothing" : seen}, for ${ttl} s more`, rule),
    ];
  });
}

/** A wildcard is asked for by some name under it. */
function isFor(asked: string, name: string): boolean {
  const [one, other] = [plainName(asked), plainName(name)];
  return one === other || (other.startsWith("*.") && one.endsWith(other.slice(1)));
}

const finding = (code: string, subject: string, message: string, rule: string): Finding => ({
  code,
  severity: "hold",
  subject,
  message,
  rule,
  repair: "wait until the old TTL has passed; if it stays, compare the record with what it should lead to",
});
