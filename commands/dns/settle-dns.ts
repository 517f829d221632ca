/**
 * V7, V12: after the records were changed, waits until nobody is sent to the old target any more: Route 53 has the new
 * target, every resolver gives it several times in a row, and the TTL of the old record has passed since it was replaced.
 */
import { z } from "zod";
import type { AwsFacts, DnsAnswer } from "../../analysis/aws.ts";
import { judge } from "../../analysis/conditions/index.ts";
import { NO_INVENTORY } from "../../analysis/world.ts";
import type { Finding } from "../../analysis/finding.ts";
import {
  answerLeadsTo,
  DnsTarget,
  leadOf,
  missingText,
  targetText,
  type Lead,
} from "../../analysis/vpc/dns-target.ts";
import { AwsAccess } from "../../cluster/aws/access.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { askDns, DnsAccess } from "../../cluster/dns.ts";
import { withAws } from "../runtime/aws.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { patiently } from "../../cluster/patience.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import { SteadySpec } from "../../analysis/documents/steady.ts";
import { TtlClock } from "./ttl-clock.ts";

const Spec = z.strictObject({
  aws: AwsAccess,
  dns: DnsAccess,
  zoneId: z.string(),
  names: z.array(z.string()).min(1),
  /** What the names lead to now. */
  target: DnsTarget,
  /** Of the records as they were: for so long a resolver may give the old answer. */
  previousTtlSeconds: z.number().nonnegative(),
  /** Its time limit begins after the TTL. */
  steady: SteadySpec,
  /** First attempt at the stage: a run after an interruption goes on with the same clock. */
  since: z.number().int(),
});
export type SettleSpec = z.output<typeof Spec>;

export type AskDns = (access: DnsAccess, signal: AbortSignal) => Promise<readonly DnsAnswer[]>;

export const settleDns = defineCommand({
  spec: Spec,
  mutates: false,
  run: (context, spec) => withAws(context, spec.aws, (aws) => settle(context, spec, aws, askDns)),
});

export async function settle(
  context: Context,
  spec: SettleSpec,
  aws: AwsSide,
  ask: AskDns,
): Promise<Outcome> {
  const facts = await patiently(context, () => aws.facts(), spec.steady.intervalSeconds * 1_000);
  const lead = demandLead(facts, spec.target);
  const change = { zoneId: spec.zoneId, names: spec.names, target: lead.values.join(" ") };
  const clock = await TtlClock.open(context, `records-${spec.since}`, change, spec.previousTtlSeconds);
  let answers: readonly DnsAnswer[] = [];
  const look = async (): Promise<readonly Finding[]> => {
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
      ({ code }) => code.startsWith("RECORD-") || code === "BALANCER-ABSENT",
    );
    if (authoritative) return [...(await clock.remaining()), ...findings];
    await clock.reset();
    return findings;
  };
  const limits = { ...spec.steady, timeoutSeconds: spec.previousTtlSeconds + spec.steady.timeoutSeconds };
  const { findings, looks } = await holdsSteadily(context, limits, look);
  const target = targetText(spec.target);
  const seen = {
    target: lead.values.join(", "),
    names: spec.names,
    changedSeenAt: clock.seenAt?.toISOString() ?? null,
    previousTtlSeconds: spec.previousTtlSeconds,
    looks,
    answers,
  };
  if (findings.length > 0) {
    const stale = [
      ...new Set(answers.filter((one) => !answerLeadsTo(one, lead)).map(({ resolver }) => resolver)),
    ];
    throw new Refusal(
      `${spec.names.join(", ")} do not lead to ${target} everywhere` +
        (stale.length === 0 ? "" : `; stale or silent: ${stale.join(", ")}`),
      findings,
      seen,
    );
  }
  return {
    summary:
      `${spec.names.join(", ")} lead to ${"addresses" in spec.target ? target : `${target} (${seen.target})`}: in Route 53 since ${clock.seenAt?.toISOString() ?? ""}, ` +
      `the old TTL of ${spec.previousTtlSeconds} s has passed, ${new Set(answers.map(({ resolver }) => resolver)).size} resolvers agree`,
    seen,
  };
}

function demandLead(facts: Pick<AwsFacts, "loadBalancers" | "instances">, target: DnsTarget): Lead {
  const found = leadOf(target, facts);
  if (found !== null) return found;
  throw new Refusal("no name can lead to what is not there", [
    {
      code: "BALANCER-ABSENT",
      severity: "refuse",
      subject: missingText(target),
      message: `is not in the VPCs of the cluster; load balancers there: ${facts.loadBalancers.map((one) => one.name).join(", ") || "none"}`,
      rule: "it stands before any name leads to it",
      repair: "pulumi up at the stage that makes it; compare its name with the config",
    },
  ]);
}
