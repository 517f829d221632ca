/** Searches AWS for the results of interrupted creates, and for resources to adopt. */
import { RevokeSecurityGroupEgressCommand } from "@aws-sdk/client-ec2";
import type { PendingCreate } from "../../../analysis/recovery/state.ts";
import type { Candidate, DefaultEgressRule } from "../../../analysis/recovery/verdict.ts";
import { mapConcurrently } from "../../concurrency.ts";
import type { AwsAccess } from "../access.ts";
import { orNone } from "../error.ts";
import { inSession, type AwsSession } from "../session.ts";
import { Inputs, MissingKeyError, type Finders } from "./finder.ts";
import { IDENTITY_FINDERS } from "./identity.ts";
import { NETWORK_FINDERS } from "./network.ts";
import { WORKER_FINDERS } from "./workers.ts";

/** `urn` is only the key in the result, so any unique string works. */
export type Sought = Pick<PendingCreate, "urn" | "type" | "inputs">;

export const FINDERS: Finders = { ...NETWORK_FINDERS, ...WORKER_FINDERS, ...IDENTITY_FINDERS };

/** AWS limits the request rate of each account in a region. */
const SEARCHES_AT_ONCE = 8;

/**
 * @returns by URN, the resources with a matching name or key, or why the search was impossible
 * @throws AwsError
 */
export async function findCandidates(
  access: AwsAccess,
  creates: readonly Sought[],
  signal: AbortSignal,
  finders: Finders = FINDERS,
): Promise<Map<string, readonly Candidate[] | string>> {
  return await inSession(access, signal, async (session) => {
    const found = await mapConcurrently(creates, SEARCHES_AT_ONCE, (create) =>
      findOne(session, finders, create),
    );
    return new Map(creates.map(({ urn }, index) => [urn, found[index] ?? []]));
  });
}

/** Revokes default egress rules, as the provider was about to do. Skips rules that are already gone. */
export async function revokeDefaultEgress(
  access: AwsAccess,
  rules: readonly DefaultEgressRule[],
  signal: AbortSignal,
): Promise<void> {
  await inSession(access, signal, async (session) => {
    for (const { groupId: GroupId, ruleId } of rules) {
      await orNone(
        ["InvalidSecurityGroupRuleId.NotFound", "InvalidPermission.NotFound"],
        session.call("ec2:RevokeSecurityGroupEgress", (options) =>
          session.ec2.send(
            new RevokeSecurityGroupEgressCommand({ GroupId, SecurityGroupRuleIds: [ruleId] }),
            options,
          ),
        ),
      );
    }
  });
}

async function findOne(
  session: AwsSession,
  finders: Finders,
  { type, inputs }: Sought,
): Promise<readonly Candidate[] | string> {
  const finder = finders[type];
  if (finder === undefined) return `the program cannot search for resources of type ${type}`;
  const { region = session.access.region } = inputs;
  if (region !== session.access.region)
    return `it is in region ${String(region)}, not ${session.access.region}`;
  try {
    return await finder(session, new Inputs(inputs));
  } catch (error) {
    if (error instanceof MissingKeyError) return error.message;
    throw error;
  }
}
