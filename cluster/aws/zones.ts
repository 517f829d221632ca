/**
 * Reads the records of given names from Route 53. An account may send five requests a second (Route 53 guide, "Quotas") and a
 * page has 300 records, so requests are sent one at a time and a large zone is read in full only on request.
 * Source of the order and paging: Route 53 API reference, ListResourceRecordSets.
 */
import {
  ListResourceRecordSetsCommand,
  type ListResourceRecordSetsRequest,
  type ResourceRecordSet,
} from "@aws-sdk/client-route-53";
import type { RecordFacts } from "../../analysis/aws.ts";
import { plainName } from "../../analysis/support/hosts.ts";
import { recordFacts } from "./facts.ts";
import type { AwsSession } from "./session.ts";

/** Returns the records of these names, and of the names in the same zone that their CNAME records point to. */
export async function readRecords(
  session: AwsSession,
  zoneIds: readonly string[],
  names: readonly string[],
): Promise<RecordFacts[]> {
  const records: RecordFacts[] = [];
  for (const zoneId of zoneIds) {
    if (session.access.wholeZones === true && names.length > 0) {
      records.push(...(await readZone(session, zoneId)));
      continue;
    }
    const zone = new Zone(session, zoneId);
    // In Route 53's order, so that one page serves several names. The loop also visits the names that it adds.
    const wanted = new Set(names.map(plainName).sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1)));
    for (const name of wanted) {
      for (const record of await zone.recordsOf(name)) {
        records.push(record);
        if (record.type === "CNAME") for (const target of record.values) wanted.add(target);
      }
    }
  }
  return records;
}

export const readZone = async (session: AwsSession, zoneId: string): Promise<RecordFacts[]> =>
  (await readRecordSets(session, zoneId)).map((set) => recordFacts(zoneId, set));

/** Returns all records of a zone exactly as Route 53 lists them. */
export const readRecordSets = (session: AwsSession, zoneId: string): Promise<ResourceRecordSet[]> =>
  new Zone(session, zoneId).all();

const sortKey = (name: string): string => `${name.split(".").reverse().join(".")}.`;

type Position = Pick<
  ListResourceRecordSetsRequest,
  "StartRecordName" | "StartRecordType" | "StartRecordIdentifier"
>;

interface Page {
  readonly sets: readonly ResourceRecordSet[];
  readonly records: readonly RecordFacts[];
  /** Where the next page starts; null on the last page. */
  readonly next: Position | null;
}

const continuesWith = ({ next }: Page, name: string): boolean =>
  plainName(next?.StartRecordName ?? "") === name;

class Zone {
  readonly #session: AwsSession;
  readonly #id: string;
  readonly #pages: Page[] = [];

  constructor(session: AwsSession, id: string) {
    this.#session = session;
    this.#id = id;
  }

  async recordsOf(name: string): Promise<RecordFacts[]> {
    const named = ({ records }: Page): RecordFacts[] => records.filter((one) => one.name === name);
    // The first page is all of a small zone. It starts with the zone's own name.
    const first = this.#pages.at(0) ?? (await this.#read({}));
    this.#pages[0] = first;
    if (first.next === null || !`.${name}`.endsWith(`.${first.records[0]?.name ?? ""}`)) return named(first);
    let page = this.#pages.find((one) => named(one).length > 0);
    if (page === undefined) {
      page = await this.#read({ StartRecordName: name });
      this.#pages.push(page);
    }
    const records = named(page);
    while (page.next !== null && continuesWith(page, name)) {
      page = await this.#read(page.next);
      records.push(...named(page));
    }
    return records;
  }

  async all(): Promise<ResourceRecordSet[]> {
    const sets: ResourceRecordSet[] = [];
    for (let from: Position | null = {}; from !== null;) {
      const page: Page = await this.#read(from);
      sets.push(...page.sets);
      from = page.next;
    }
    return sets;
  }

  async #read(from: Position): Promise<Page> {
    const page = await this.#session.call("route53:ListResourceRecordSets", (options) =>
      this.#session.route53.send(
        new ListResourceRecordSetsCommand({ HostedZoneId: this.#id, ...from }),
        options,
      ),
    );
    const next = {
      StartRecordName: page.NextRecordName,
      StartRecordType: page.NextRecordType,
      StartRecordIdentifier: page.NextRecordIdentifier,
    };
    return {
      sets: page.ResourceRecordSets ?? [],
      records: (page.ResourceRecordSets ?? []).map((record) => recordFacts(this.#id, record)),
      next: page.IsTruncated === true ? next : null,
    };
  }
}
