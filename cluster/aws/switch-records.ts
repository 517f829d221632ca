/** Changes the targets of existing Route 53 records. Source: Route 53 API reference, ChangeResourceRecordSets. */
import {
  ChangeResourceRecordSetsCommand,
  type Change,
  type ResourceRecordSet,
} from "@aws-sdk/client-route-53";
import type { RecordFacts } from "../../analysis/aws.ts";
import type { AwsAccess } from "./access.ts";
import { AwsError } from "./error.ts";
import { recordFacts } from "./facts.ts";
import { inSession, type AwsSession } from "./session.ts";
import { readRecordSets } from "./zones.ts";

export interface NewTarget {
  readonly dnsName: string;
  readonly aliasZoneId?: string | undefined;
}

/** Returns null for a record that stays as it is. */
export type Retarget = (record: RecordFacts) => NewTarget | null;

/**
 * A request may have 1,000 values with 32,000 characters in all (Route 53 developer guide, "Quotas").
 * Each record contributes two load balancer names of about 100 characters at most.
 */
const RECORDS_PER_REQUEST = 150;
const ATTEMPTS = 3;

/**
 * Deletes and creates each record in one request, which Route 53 applies as a whole or not at all. Unlike an UPSERT, this
 * fails if the record has changed since it was read, so it never overwrites someone else's change.
 */
export async function switchRecords(
  access: AwsAccess,
  signal: AbortSignal,
  zoneId: string,
  retarget: Retarget,
): Promise<void> {
  await inSession(access, signal, async (session) => {
    for (let attempt = 1; ; attempt += 1) {
      try {
        await switchOnce(session, zoneId, retarget);
        return;
      } catch (error) {
        // The SDK's retry of a request whose response was lost also ends here.
        const outdated = error instanceof AwsError && error.code === "InvalidChangeBatch";
        if (!outdated || attempt === ATTEMPTS) throw error;
      }
    }
  });
}

async function switchOnce(session: AwsSession, zoneId: string, retarget: Retarget): Promise<void> {
  const changes = (await readRecordSets(session, zoneId)).flatMap((set): Change[] => {
    const target = retarget(recordFacts(zoneId, set));
    if (target === null) return [];
    return [
      { Action: "DELETE", ResourceRecordSet: set },
      { Action: "CREATE", ResourceRecordSet: withTarget(set, target) },
    ];
  });
  while (changes.length > 0) {
    const ChangeBatch = { Comment: "cluster-migration", Changes: changes.splice(0, 2 * RECORDS_PER_REQUEST) };
    await session.call("route53:ChangeResourceRecordSets", (options) =>
      session.route53.send(
        new ChangeResourceRecordSetsCommand({ HostedZoneId: zoneId, ChangeBatch }),
        options,
      ),
    );
  }
}

const withTarget = (set: ResourceRecordSet, { dnsName, aliasZoneId }: NewTarget): ResourceRecordSet =>
  set.AliasTarget === undefined
    ? { ...set, ResourceRecords: [{ Value: dnsName }] }
    : { ...set, AliasTarget: { ...set.AliasTarget, DNSName: dnsName, HostedZoneId: aliasZoneId } };
