/** Checks the DNS records in a preview for changes that Route 53 rejects and for answers that stay cached. */
import type { AwsFacts, RecordFacts } from "../aws.ts";
import type { PlannedResource } from "../world.ts";
import { defineRule, type Finding } from "../finding.ts";
import { sourceOf } from "../parts.ts";
import { recordFindings, type PlannedRecord } from "../vpc/network.ts";
import { plainName } from "../support/hosts.ts";
import { isCreated, textOf, UNKNOWN, type PartialFindings, type Planned } from "./resources.ts";

const RECORD = "aws:route53/record:Record";
const ZONE = "aws:route53/zone:Zone";

/** In seconds. Few people watch a DNS switch for longer than this. */
const LONG_TTL = 300;

/** A record with its zone and fully qualified name. The input may be a relative name. */
interface QualifiedRecord extends PlannedRecord {
  readonly one: PlannedResource;
  readonly zone: string;
}

const RECORD_TWICE = defineRule({
  code: "RECORD-TWICE",
  severity: "refuse",
  rule: "a zone has one record per name and type, unless each has a `setIdentifier` (Route 53 API, ChangeResourceRecordSets)",
  repair: "put all values into one record, or give both a routing policy and a `setIdentifier`",
});

export function plannedRecordFindings(planned: Planned, aws: AwsFacts | undefined): PartialFindings {
  const missing = new Set<string>();
  const records = planned.ofType(RECORD).flatMap((one): QualifiedRecord[] => {
    const [given, type] = [one.inputs["name"], textOf(one, "type")];
    if (typeof given !== "string" || given === UNKNOWN || typeof type !== "string") return [];
    const zone = apexOf(planned, one, aws);
    if (zone === null) {
      missing.add(sourceOf("aws.records"));
      return [];
    }
    const name = plainName(given);
    // An empty name means the zone's apex.
    const isQualified = name === zone || name.endsWith(`.${zone}`);
    return [{ one, zone, type, name: isQualified ? name : name === "" ? zone : `${name}.${zone}` }];
  });
  const findings = records.flatMap(({ one, zone, name, type }) => {
    const id = textOf(one, "zoneId");
    const live = (aws?.records ?? []).filter((record) => record.zoneId === id && record.name === name);
    // Deleted records still exist when new ones are created. Only a record that changes type is replaced atomically.
    const own =
      one.op === "update" ? live.findIndex((record) => record.type === one.oldInputs?.["type"]) : -1;
    // Report a conflict only once, on the CNAME.
    const declared = records.filter(
      (other) =>
        type === "CNAME" &&
        other.one !== one &&
        other.zone === zone &&
        other.name === name &&
        !zonesDiffer(planned, one, other.one),
    );
    const sameName: readonly PlannedRecord[] = [
      { name, type },
      ...live.filter((_, index) => index !== own),
      ...declared.filter((other) => other.type !== "CNAME"),
    ];
    const twice = records
      .slice(
        0,
        records.findIndex((other) => other.one === one),
      )
      .filter((other) => other.zone === zone && other.name === name && other.type === type)
      .filter((other) => !zonesDiffer(planned, one, other.one) && sameSet(one, other.one));
    const changedBefore = planned
      .dependenciesOf(one, RECORD)
      .some(
        ({ op, urn }) =>
          op === "update" && records.some((other) => other.one.urn === urn && other.name === name),
      );
    return [
      ...recordFindings(zone, sameName, `${RECORD} ${one.name}`),
      ...twice.map((other) =>
        RECORD_TWICE(`${RECORD} ${one.name}`, `is the same record as ${other.one.name}`),
      ),
      ...(one.op === "create" && !changedBefore
        ? takenFindings(
            one,
            live.filter((record) => record.type === type),
          )
        : []),
      ...(one.op === "same" ? [] : staleFindings(one, live)),
    ];
  });
  return { findings, missing: [...missing] };
}

/** Records that share a name and type are distinguished by `setIdentifier`. */
const sameSet = (one: PlannedResource, other: PlannedResource): boolean => {
  const [own, its] = [textOf(one, "setIdentifier"), textOf(other, "setIdentifier")];
  return own !== null && own === its;
};

const RECORD_THERE = defineRule({
  code: "RECORD-THERE",
  severity: "refuse",
  rule: "the provider does not overwrite an existing record, which may have another owner (terraform-provider-aws, aws_route53_record)",
  repair: "`import` it, add its old URN as an alias if this stack manages it, or set `allowOverwrite: true`",
});

const RECORD_ROUTING = defineRule({
  code: "RECORD-ROUTING",
  severity: "refuse",
  rule: "records that share a name and type must all have a routing policy (Route 53 guide, routing policies)",
  repair: "give the record a routing policy and a `setIdentifier`",
});

/** @param same  the existing records with the same name and type */
function takenFindings(one: PlannedResource, same: readonly RecordFacts[]): Finding[] {
  const own = textOf(one, "setIdentifier");
  const subject = `${RECORD} ${one.name}`;
  if (own === null || same.length === 0) return [];
  if (same.some(({ setIdentifier }) => setIdentifier === own))
    return one.inputs["allowOverwrite"] === true
      ? []
      : [RECORD_THERE(subject, "would be created, but already exists")];
  if (own === undefined)
    return [RECORD_ROUTING(subject, "has no `setIdentifier`, but existing records of its name and type do")];
  if (same.every(({ setIdentifier }) => setIdentifier !== undefined)) return [];
  return [
    RECORD_ROUTING(subject, "has a `setIdentifier`, but the existing record of its name and type has none", {
      repair:
        "give the existing record a routing policy and a `setIdentifier` too, and add it to this record's `dependsOn`",
    }),
  ];
}

/**
 * Whether the zones are known to differ. A private and a public zone may share a name (Route 53 guide, "split-view
 * DNS").
 */
function zonesDiffer(planned: Planned, one: PlannedResource, other: PlannedResource): boolean {
  const [id, otherId] = [textOf(one, "zoneId"), textOf(other, "zoneId")];
  if (typeof id === "string" && typeof otherId === "string") return id !== otherId;
  const [declared, otherDeclared] = [planned.soleDependency(one, ZONE), planned.soleDependency(other, ZONE)];
  if (declared !== null && otherDeclared !== null) return declared !== otherDeclared;
  // A zone that is not created yet cannot have a known ID.
  const unknown = typeof id === "string" ? otherDeclared : typeof otherId === "string" ? declared : null;
  return unknown !== null && isCreated(unknown);
}

/** The zone's name, from its resource or from its SOA record. */
function apexOf(planned: Planned, record: PlannedResource, aws: AwsFacts | undefined): string | null {
  const declared = planned.soleDependency(record, ZONE);
  const name = declared === null ? undefined : textOf(declared, "name");
  if (typeof name === "string") return plainName(name);
  const id = textOf(record, "zoneId");
  return aws?.records.find((one) => one.zoneId === id && one.type === "SOA")?.name ?? null;
}

const ADDRESSES: readonly unknown[] = ["A", "AAAA", "CNAME"];

/** A resolver with a cached CNAME does not query the name's addresses, and vice versa. */
const answersFor = (type: string, asked: unknown): boolean =>
  type === asked ||
  ([type, asked].includes("CNAME") && ADDRESSES.includes(type) && ADDRESSES.includes(asked));

/** True if only the TTL changes, as it does before a switch. */
function keepsValues({ inputs }: PlannedResource, values: readonly string[]): boolean {
  const { records } = inputs;
  const known = new Set(values.map(plainName));
  return (
    Array.isArray(records) &&
    records.length === known.size &&
    records.every((record) => typeof record === "string" && known.has(plainName(record)))
  );
}

const RECORD_TTL = defineRule({
  code: "RECORD-TTL",
  severity: "warn",
  rule: "a resolver caches an answer for the TTL that came with it, even if the record changes (RFC 1035)",
  repair: "lower the TTL to 60 and wait for the old TTL to expire before the switch",
});

const staleFindings = (one: PlannedResource, live: readonly RecordFacts[]): Finding[] =>
  live
    .filter(({ type, ttlSeconds }) => answersFor(type, textOf(one, "type")) && (ttlSeconds ?? 0) > LONG_TTL)
    .filter(({ values }) => !keepsValues(one, values))
    .map(({ ttlSeconds }) =>
      RECORD_TTL(`${RECORD} ${one.name}`, `resolvers may keep the old answer for ${ttlSeconds ?? 0} s`, {
        repair: `lower the TTL to 60 and wait for ${ttlSeconds ?? 0} s before the switch; keep the old target running until then`,
      }),
    );
