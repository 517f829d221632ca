/** Records of a preview: what Route 53 refuses, and what resolvers go on with. */
import type { AwsFacts, RecordFacts } from "../aws.ts";
import type { PlannedResource } from "../world.ts";
import { refuse, warn, type Finding } from "../finding.ts";
import { recordFindings, type PlannedRecord } from "../vpc/network.ts";
import type { Judged } from "./peerings.ts";
import { isMade, textOf, UNKNOWN, type Planned } from "./resources.ts";

const RECORD = "aws:route53/record:Record";
const ZONE = "aws:route53/zone:Zone";

/** In seconds. For longer than this few people watch a switch. */
const LONG_TTL = 300;

const plain = (name: string): string => name.toLowerCase().replace(/\.$/, "");

/** With its zone and its whole name, which may be given without that. */
interface Named extends PlannedRecord {
  readonly one: PlannedResource;
  readonly zone: string;
}

export function plannedRecordFindings(planned: Planned, aws: AwsFacts | undefined): Judged {
  const missing = new Set<string>();
  const records = planned.ofType(RECORD).flatMap((one): Named[] => {
    const [given, type] = [one.inputs["name"], textOf(one, "type")];
    if (typeof given !== "string" || given === UNKNOWN || typeof type !== "string") return [];
    const zone = apexOf(planned, one, aws);
    if (zone === null) {
      missing.add("records: aws route53 list-resource-record-sets");
      return [];
    }
    const name = plain(given);
    // An empty name is the zone's own.
    const isWhole = name === zone || name.endsWith(`.${zone}`);
    return [{ one, zone, type, name: isWhole ? name : name === "" ? zone : `${name}.${zone}` }];
  });
  const findings = records.flatMap(({ one, zone, name, type }) => {
    const id = textOf(one, "zoneId");
    const live = (aws?.records ?? []).filter((record) => record.zoneId === id && record.name === name);
    // Those that go are still there when the new ones are made, but for the one that changes its type: it is replaced in one change.
    const own = one.op === "update" ? live.findIndex((record) => record.type === one.was?.["type"]) : -1;
    // Told of the CNAME alone.
    const made = records.filter(
      (other) =>
        type === "CNAME" &&
        other.one !== one &&
        other.zone === zone &&
        other.name === name &&
        !zonesDiffer(planned, one, other.one),
    );
    const beside: readonly PlannedRecord[] = [
      { name, type },
      ...live.filter((_, index) => index !== own),
      ...made.filter((other) => other.type !== "CNAME"),
    ];
    const twice = records
      .slice(
        0,
        records.findIndex((other) => other.one === one),
      )
      .filter((other) => other.zone === zone && other.name === name && other.type === type)
      .filter((other) => !zonesDiffer(planned, one, other.one) && sameSet(one, other.one));
    const changedBefore = planned
      .before(one, RECORD)
      .some(
        ({ op, urn }) =>
          op === "update" && records.some((other) => other.one.urn === urn && other.name === name),
      );
    return [
      ...recordFindings(zone, beside, `${RECORD} ${one.name}`),
      ...twice.map((other) => twiceFinding(one, other.one)),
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

/** One among several of its name has an identifier of its own. */
const sameSet = (one: PlannedResource, other: PlannedResource): boolean => {
  const [own, its] = [textOf(one, "setIdentifier"), textOf(other, "setIdentifier")];
  return own !== null && own === its;
};

const twiceFinding = (one: PlannedResource, other: PlannedResource): Finding =>
  refuse(
    "RECORD-TWICE",
    `${RECORD} ${one.name}`,
    `is the same record as ${other.name}`,
    "a zone has one record of a name and type, unless each has a `setIdentifier` (Route 53 API, ChangeResourceRecordSets)",
    "put all values into one of them, or give both a routing policy and a `setIdentifier`",
  );

/** @param same  those of its name and type that are there */
function takenFindings(one: PlannedResource, same: readonly RecordFacts[]): Finding[] {
  const own = textOf(one, "setIdentifier");
  const subject = `${RECORD} ${one.name}`;
  if (own === null || same.length === 0) return [];
  if (same.some(({ setIdentifier }) => setIdentifier === own))
    return one.inputs["allowOverwrite"] === true
      ? []
      : [
          refuse(
            "RECORD-THERE",
            subject,
            "is to be made, and is there already",
            "the provider makes no record that exists: it may be somebody else's (terraform-provider-aws, aws_route53_record)",
            "take it over: `import` it, or give its old URN as alias where this stack has it; or set `allowOverwrite: true`",
          ),
        ];
  // All of them have one, or none has.
  if (own !== undefined && same.every(({ setIdentifier }) => setIdentifier !== undefined)) return [];
  return [
    refuse(
      "RECORD-ROUTING",
      subject,
      own === undefined
        ? "has no `setIdentifier`, and those of its name and type have one"
        : "has a `setIdentifier`, and the one of its name and type that is there has none",
      "records of one name and type have a routing policy all, or it is only one (Route 53 guide, routing policies)",
      own === undefined
        ? "give it a routing policy and a `setIdentifier`"
        : "give the one that is there a routing policy and a `setIdentifier` too, and have this one wait for that (`dependsOn`)",
    ),
  ];
}

/** Known to be in two zones: a private one may have the name of a public one (Route 53 guide, "split-view DNS"). */
function zonesDiffer(planned: Planned, one: PlannedResource, other: PlannedResource): boolean {
  const [id, otherId] = [textOf(one, "zoneId"), textOf(other, "zoneId")];
  if (typeof id === "string" && typeof otherId === "string") return id !== otherId;
  const [made, otherMade] = [planned.named(one, ZONE), planned.named(other, ZONE)];
  if (made !== null && otherMade !== null) return made !== otherMade;
  // A zone that is yet to be made has none of the ids that are known.
  const unknown = typeof id === "string" ? otherMade : typeof otherId === "string" ? made : null;
  return unknown !== null && isMade(unknown);
}

/** The zone's own name: of its resource, or where its SOA record is. */
function apexOf(planned: Planned, record: PlannedResource, aws: AwsFacts | undefined): string | null {
  const made = planned.named(record, ZONE);
  const name = made === null ? undefined : textOf(made, "name");
  if (typeof name === "string") return plain(name);
  const id = textOf(record, "zoneId");
  return aws?.records.find((one) => one.zoneId === id && one.type === "SOA")?.name ?? null;
}

const ADDRESSES: readonly unknown[] = ["A", "AAAA", "CNAME"];

/** Who has a CNAME in memory asks for no address of its name, and the other way round. */
const answersFor = (type: string, asked: unknown): boolean =>
  type === asked ||
  ([type, asked].includes("CNAME") && ADDRESSES.includes(type) && ADDRESSES.includes(asked));

/** Only its TTL changes, as before a switch. */
function isSame({ inputs }: PlannedResource, values: readonly string[]): boolean {
  const { records } = inputs;
  const known = new Set(values.map(plain));
  return (
    Array.isArray(records) &&
    records.length === known.size &&
    records.every((record) => typeof record === "string" && known.has(plain(record)))
  );
}

const staleFindings = (one: PlannedResource, live: readonly RecordFacts[]): Finding[] =>
  live
    .filter(({ type, ttlSeconds }) => answersFor(type, textOf(one, "type")) && (ttlSeconds ?? 0) > LONG_TTL)
    .filter(({ values }) => !isSame(one, values))
    .map(({ ttlSeconds }) =>
      warn(
        "RECORD-TTL",
        `${RECORD} ${one.name}`,
        `resolvers may go on with the old answer for ${ttlSeconds ?? 0} s`,
        "a resolver keeps an answer for the TTL that came with it, whatever the record says by now (RFC 1035)",
        `lower the TTL to 60 and wait for ${ttlSeconds ?? 0} s before the switch; what the old answer leads to serves until then`,
      ),
    );
