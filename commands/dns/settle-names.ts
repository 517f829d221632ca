/**
 * After records were changed, or while somebody changes them elsewhere: waits until every resolver leads these names to this address, and
 * the old answer's time to live has passed since.
 */
import { z } from "zod";
import { judge } from "../../analysis/conditions/index.ts";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { askDns, DnsAccess } from "../../cluster/dns.ts";
import { defineCommand, Refusal } from "../runtime/context.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import { SteadySpec } from "../../analysis/documents/steady.ts";
import { TtlClock } from "./ttl-clock.ts";

const Spec = z.strictObject({
  dns: DnsAccess,
  names: z.array(z.string()).min(1),
  address: z.string(),
  /** Of the records as they were. */
  previousTtlSeconds: z.number().nonnegative(),
  /** The records are changed by people: told when it begins. */
  byHand: z.boolean(),
  since: z.number().int(),
  /** Its time limit begins after the TTL. */
  steady: SteadySpec,
});

export const settleNames = defineCommand({
  spec: Spec,
  mutates: false,
  run: async (context, spec) => {
    if (spec.byHand) for (const name of spec.names) context.progress(`change now: ${name} A ${spec.address}`);
    const change = { names: spec.names, target: spec.address };
    const clock = await TtlClock.open(context, `names-${spec.since}`, change, spec.previousTtlSeconds);
    const limits = { ...spec.steady, timeoutSeconds: spec.steady.timeoutSeconds + spec.previousTtlSeconds };
    let answers: Awaited<ReturnType<typeof askDns>> = [];
    const { findings, looks } = await holdsSteadily(context, limits, async () => {
      answers = await askDns(spec.dns, context.signal);
      const wrong = judge(
        { inventory: NO_INVENTORY, dns: answers },
        { condition: "names-lead-to", with: { names: [...spec.names], address: spec.address } },
      );
      // A resolver that fails to answer hands out no old address, so it does not reset the clock.
      if (wrong.some(({ code }) => code === "NAME-ELSEWHERE")) await clock.reset();
      return wrong.length > 0 ? wrong : await clock.remaining();
    });
    const seen = { names: spec.names, address: spec.address, looks, answers };
    if (findings.length > 0) throw new Refusal(`not everybody is led to ${spec.address} yet`, findings, seen);
    return {
      summary: `${spec.names.join(", ")} lead to ${spec.address} everywhere, the old TTL has passed`,
      seen,
    };
  },
});
