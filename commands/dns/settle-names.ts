/**
 * Waits until every resolver returns this address for these names, and then for the old TTL. The records may have been
 * changed already, or the user may change them during the wait.
 */
import { z } from "zod";
import type { DnsAnswer } from "../../analysis/aws.ts";
import { judge } from "../../analysis/conditions/index.ts";
import { NAME_ELSEWHERE } from "../../analysis/conditions/server/machines.ts";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { queryDns, DnsAccess } from "../../cluster/dns.ts";
import { defineCommand, Refusal } from "../runtime/context.ts";
import { TtlSpec, waitOutTtl } from "./ttl-clock.ts";

const Spec = z.strictObject({
  dns: DnsAccess,
  names: z.array(z.string()).min(1),
  address: z.string(),
  /** The user changes the records, so the command starts by printing them. */
  byHand: z.boolean(),
  ...TtlSpec.shape,
});

export const settleNames = defineCommand({
  name: "settle-names",
  effect: "records",
  spec: Spec,
  run: async (context, spec) => {
    if (spec.byHand) for (const name of spec.names) context.progress(`change now: ${name} A ${spec.address}`);
    const change = { names: spec.names, target: spec.address };
    let answers: readonly DnsAnswer[] = [];
    const { findings, looks } = await waitOutTtl(context, spec, "names", change, async () => {
      answers = await queryDns(spec.dns, context.signal);
      const wrong = judge(
        { inventory: NO_INVENTORY, dns: answers },
        { condition: "names-lead-to", with: { names: [...spec.names], address: spec.address } },
      );
      if (wrong.length === 0) return { findings: [], pointsTo: "new" };
      // A resolver that fails to answer hands out no old address, so it does not reset the clock.
      const stale = wrong.some(({ code }) => code === NAME_ELSEWHERE.code);
      return { findings: wrong, pointsTo: stale ? "old" : "unknown" };
    });
    const seen = { names: spec.names, address: spec.address, looks, answers };
    if (findings.length > 0)
      throw new Refusal(`not all clients are sent to ${spec.address} yet`, findings, seen);
    return {
      summary: `${spec.names.join(", ")} point to ${spec.address} everywhere, and the old TTL has passed`,
      seen,
    };
  },
});
