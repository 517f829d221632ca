/**
 * Points existing records to other load balancers, waits until every resolver agrees, and then waits for the TTL.
 * The user changes the records outside Route 53 during the wait.
 */
import { z } from "zod";
import type { AwsFacts, DnsAnswer, LoadBalancerFacts, RecordFacts } from "../../analysis/aws.ts";
import {
  balancerAbsent,
  eachName,
  likelyCause,
  namesOn,
  recordFindings,
} from "../../analysis/conditions/vpc/names.ts";
import { defineRule, type Finding } from "../../analysis/finding.ts";
import { counted } from "../../analysis/support/text.ts";
import {
  answersFor,
  balancersIn,
  isListed,
  recordIsOn,
  recordText,
  Zones,
} from "../../analysis/vpc/dns-target.ts";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { AwsAccess } from "../../cluster/aws/access.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import type { Retarget } from "../../cluster/aws/switch-records.ts";
import { queryZones } from "../../cluster/dns.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { withRetries } from "../../cluster/retry.ts";
import { withAws } from "../runtime/aws.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { rememberPrefixes } from "./dualstack.ts";
import { resetTtl, TtlSpec, waitOutTtl } from "./ttl-clock.ts";

const RECORD_REVERTED = defineRule({
  code: "RECORD-REVERTED",
  severity: "refuse",
  rule: "a switched record must stay switched; the plan does not compete with another tool for it",
  repair: "stop the tool that set it back, then run `pulumi up` again",
});

const Spec = TtlSpec.omit({ previousTtlSeconds: true }).extend({
  aws: AwsAccess,
  /** `from` and `to` are the load balancers' names in AWS. */
  switches: z.array(z.strictObject({ zones: Zones, from: z.string(), to: z.string() })),
});
export type SwitchDnsSpec = z.output<typeof Spec>;

export interface DnsSide {
  readonly aws: Pick<AwsSide, "facts" | "records">;
  readonly ask: typeof queryZones;
  readonly change: (zoneId: string, retarget: Retarget) => Promise<void>;
}

interface Switch {
  readonly zones: Zones;
  readonly from: LoadBalancerFacts;
  readonly to: LoadBalancerFacts;
}

const CLOCK = "switch";

export const switchDns = defineCommand({
  name: "switch-dns",
  effect: "changes",
  spec: Spec,
  run: async (context, spec) => {
    const { switchRecords } = await import("../../cluster/aws/switch-records.ts");
    const change: DnsSide["change"] = (zoneId, retarget) =>
      switchRecords(spec.aws, context.signal, zoneId, retarget);
    return await withAws(context, spec.aws, (aws) =>
      switchNames(context, spec, { aws, ask: queryZones, change }),
    );
  },
});

export async function switchNames(context: Context, spec: SwitchDnsSpec, side: DnsSide): Promise<Outcome> {
  const zones = spec.switches.flatMap((one) => one.zones);
  const names = [...new Set(zones.flatMap((zone) => zone.names))];
  const facts = await withRetries(context, () => side.aws.facts());
  const switches = spec.switches.map((one) => ({
    zones: one.zones,
    from: balancerNamed(facts, one.from),
    to: balancerNamed(facts, one.to),
  }));
  const hosts = switches.flatMap(({ from, to }) => [from.dnsName, to.dnsName]);
  const readAws = async (): Promise<AwsFacts> => ({ ...facts, records: await side.aws.records(names) });
  const ask = () => side.ask(zones, hosts, context.signal);

  const replaced = await changeRecords(context, spec, side, switches, await withRetries(context, readAws));
  let answers = await ask();
  for (const line of switches.flatMap((one) => manualChanges(one, answers))) context.progress(line);

  const ttl = Math.max(0, ...zones.map(({ ttlSeconds }) => ttlSeconds));
  const target = switches.map(({ to }) => to.name).join(", ");
  const clock = { ...spec, previousTtlSeconds: ttl };
  const { findings, looks } = await waitOutTtl(context, clock, CLOCK, { names, target }, async () => {
    const [aws, dns] = await Promise.all([readAws(), ask()]);
    answers = dns;
    const reverted = await revertedFindings(context, switches, aws);
    if (reverted.length > 0) return { findings: reverted, pointsTo: "old" };
    const world = { inventory: NO_INVENTORY, aws, dns };
    const wrong = switches.flatMap((one) =>
      namesOn.judge(world, { zones: one.zones, balancer: one.to.name }),
    );
    if (wrong.length === 0) return { findings: [], pointsTo: "new" };
    return { findings: wrong, pointsTo: switches.some((one) => isStale(one, dns)) ? "old" : "unknown" };
  });
  const seen = { replaced, ttlSeconds: ttl, looks, answers };
  if (findings.length > 0) {
    const manual = switches.flatMap((one) => manualChanges(one, answers));
    throw new Refusal([`not all clients are sent to ${target} yet`, ...manual].join("; "), findings, seen);
  }
  if (names.length === 0) return { summary: "the config lists no DNS name to switch", seen };
  return {
    summary: `every resolver returns ${target} for ${counted(names.length, "name")}, and the TTL of ${ttl} s has passed`,
    seen,
  };
}

function balancerNamed({ loadBalancers }: AwsFacts, name: string): LoadBalancerFacts {
  const found = loadBalancers.find((one) => one.name === name);
  if (found === undefined) throw new Refusal("no record was changed", [balancerAbsent(name)]);
  return found;
}

/** The switch that still has to change this record, if any. */
const pendingFor = (switches: readonly Switch[], record: RecordFacts): Switch | undefined =>
  switches.find(
    ({ zones, from }) =>
      recordIsOn(record, from) &&
      zones.some(({ zoneId, names }) => zoneId === record.zoneId && names.includes(record.name)),
  );

/** Returns the changed records as they were before. */
async function changeRecords(
  context: Context,
  { since }: SwitchDnsSpec,
  side: DnsSide,
  switches: readonly Switch[],
  aws: AwsFacts,
): Promise<RecordFacts[]> {
  const world = { inventory: NO_INVENTORY, aws };
  const foreign = switches.flatMap(({ zones, from, to }) => recordFindings(world, zones, [from, to]));
  if (foreign.length > 0) throw new Refusal("no record was changed", foreign);
  const pending = aws.records.filter((record) => pendingFor(switches, record) !== undefined);
  const spell = await rememberPrefixes(context, pending);
  const retarget: Retarget = (record) => {
    const to = pendingFor(switches, record)?.to;
    return to === undefined ? null : { dnsName: spell(record, to.dnsName), aliasZoneId: to.aliasZoneId };
  };
  if (pending.length > 0) await resetTtl(context, CLOCK, since);
  for (const zoneId of new Set(pending.map((record) => record.zoneId))) {
    await withRetries(context, () => side.change(zoneId, retarget));
    for (const record of pending.filter((one) => one.zoneId === zoneId))
      context.progress(`switched ${record.name} in zone ${zoneId}; it was ${recordText(record)}`);
  }
  return pending;
}

function manualChanges({ zones, from, to }: Switch, dns: readonly DnsAnswer[]): string[] {
  if (zones.length === 0) return [`change now: point the clients of ${from.dnsName} to ${to.dnsName}`];
  return eachName(zones, (zone, name) => {
    if (zone.zoneId !== undefined) return [];
    const answers = answersFor(dns, zone, name);
    const [first] = answers.flatMap(({ chain }) => chain);
    if (first !== undefined && isListed(first.value, zones)) return [];
    if (answers.every((answer) => balancersIn(answer, [from, to], dns)[0] === to)) return [];
    const type = first?.type === "A" ? "ALIAS (or flattened CNAME)" : "CNAME";
    return [`change now: ${name} ${type} ${to.dnsName} (instead of ${from.dnsName})`];
  });
}

const isStale = ({ zones, from }: Switch, dns: readonly DnsAnswer[]): boolean =>
  eachName(zones, (zone, name) => answersFor(dns, zone, name)).some(
    (answer) => balancersIn(answer, [from], dns).length > 0,
  );

/** Route 53 lists a change as soon as it has accepted it (API reference, ListResourceRecordSets), so an old target is no lag. */
async function revertedFindings(
  context: Context,
  switches: readonly Switch[],
  aws: AwsFacts,
): Promise<Finding[]> {
  const reverted = aws.records.filter((record) => pendingFor(switches, record) !== undefined);
  if (reverted.length === 0) return [];
  const inventory = await readInventory(context.api);
  return reverted.map((record) => {
    const { cause, stop } = likelyCause({ inventory, aws }, record);
    return RECORD_REVERTED(
      `record ${record.name}`,
      `was set back to ${recordText(record)}; the likely cause is ${cause}`,
      { repair: `${stop}. Then run \`pulumi up\` again` },
    );
  });
}
