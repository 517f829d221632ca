/**
 * Waits after a DNS change until no client is sent to the old target (V7, V12): Route 53 has the new target, every
 * resolver returns it several times in a row, and the old record's TTL has passed.
 */
import { z } from "zod";
import type { AwsFacts, DnsAnswer } from "../../analysis/aws.ts";
import { judge } from "../../analysis/conditions/index.ts";
import { BALANCER_ABSENT } from "../../analysis/conditions/vpc/dns.ts";
import {
  answerPointsTo,
  DnsTarget,
  resolveTarget,
  missingText,
  targetText,
  type ResolvedTarget,
} from "../../analysis/vpc/dns-target.ts";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { AwsAccess } from "../../cluster/aws/access.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { queryDns, DnsAccess } from "../../cluster/dns.ts";
import { withRetries } from "../../cluster/retry.ts";
import { withAws } from "../runtime/aws.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { TtlSpec, waitOutTtl } from "./ttl-clock.ts";

const Spec = z.strictObject({
  aws: AwsAccess,
  dns: DnsAccess,
  zoneId: z.string(),
  names: z.array(z.string()).min(1),
  /** The new target of the names. */
  target: DnsTarget,
  ...TtlSpec.shape,
});
export type SettleDnsSpec = z.output<typeof Spec>;

export type AskDns = (access: DnsAccess, signal: AbortSignal) => Promise<readonly DnsAnswer[]>;

export const settleDns = defineCommand({
  name: "settle-dns",
  effect: "records",
  spec: Spec,
  run: (context, spec) => withAws(context, spec.aws, (aws) => waitForRecords(context, spec, aws, queryDns)),
});

export async function waitForRecords(
  context: Context,
  spec: SettleDnsSpec,
  aws: AwsSide,
  ask: AskDns,
): Promise<Outcome> {
  const facts = await withRetries(context, () => aws.facts(), spec.steady.intervalSeconds * 1_000);
  const lead = requireTarget(facts, spec.target);
  const change = { zoneId: spec.zoneId, names: spec.names, target: lead.values.join(" ") };
  let answers: readonly DnsAnswer[] = [];
  const { findings, looks, seenAt } = await waitOutTtl(context, spec, "records", change, async () => {
    const [records, asked] = await Promise.all([aws.records(spec.names), ask(spec.dns, context.signal)]);
    answers = asked;
    const findings = judge(
      { inventory: NO_INVENTORY, aws: { ...facts, records }, dns: answers },
      {
        condition: "records-point-to",
        with: { zoneId: spec.zoneId, names: spec.names, target: spec.target },
      },
    );
    const authoritative = !findings.some(
      ({ code }) => code.startsWith("RECORD-") || code === BALANCER_ABSENT.code,
    );
    return { findings, pointsTo: authoritative ? "new" : "old" };
  });
  const target = targetText(spec.target);
  const seen = {
    target: lead.values.join(", "),
    names: spec.names,
    changedSeenAt: seenAt?.toISOString() ?? null,
    previousTtlSeconds: spec.previousTtlSeconds,
    looks,
    answers,
  };
  if (findings.length > 0) {
    const stale = [
      ...new Set(answers.filter((one) => !answerPointsTo(one, lead)).map(({ resolver }) => resolver)),
    ];
    throw new Refusal(
      `${spec.names.join(", ")} do not point to ${target} everywhere` +
        (stale.length === 0 ? "" : `; stale or not answering: ${stale.join(", ")}`),
      findings,
      seen,
    );
  }
  return {
    summary:
      `${spec.names.join(", ")} point to ${"addresses" in spec.target ? target : `${target} (${seen.target})`}: in Route 53 since ${seenAt?.toISOString() ?? ""}, ` +
      `the old TTL of ${spec.previousTtlSeconds} s has passed, ${new Set(answers.map(({ resolver }) => resolver)).size} resolvers agree`,
    seen,
  };
}

function requireTarget(
  facts: Pick<AwsFacts, "loadBalancers" | "instances">,
  target: DnsTarget,
): ResolvedTarget {
  const found = resolveTarget(target, facts);
  if (found !== null) return found;
  throw new Refusal("the DNS target does not exist", [
    BALANCER_ABSENT(
      missingText(target),
      `does not exist in the cluster's VPCs; load balancers found: ${facts.loadBalancers.map((one) => one.name).join(", ") || "none"}`,
      {
        severity: "refuse",
        repair: "run `pulumi up` at the stage that creates it, and compare its name with the config",
      },
    ),
  ]);
}
