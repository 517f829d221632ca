/** The wait for an old record's TTL, against a name server on loopback. Each question advances the clock by 10 s. */
import { expect, it } from "vitest";
import { settleNames } from "../../commands/dns/settle-names.ts";
import { DnsServer } from "../../lab/dataplane/dns/server.ts";
import { testContext, untouchable } from "../commands/context.ts";

const [OLD, NEW] = ["10.0.0.1", "10.0.0.2"];

it.each([
  ["starts again after the old address", OLD, 7],
  ["runs on after a failed answer", null, 4],
])("the TTL %s", async (_, third, looks) => {
  let asked = 0;
  const server = await DnsServer.start({
    what: "a resolver",
    authoritative: false,
    answer: (name) => {
      asked += 1;
      const data = asked === 3 ? third : NEW;
      if (data === null) return { rcode: "REFUSED", answers: [], authority: [] };
      return { rcode: "NOERROR", answers: [{ name, type: "A", ttl: 30, data }], authority: [] };
    },
  });
  try {
    const names = ["api.lab.example"];
    const { seen } = await settleNames.run(
      { ...testContext(untouchable), now: () => new Date(asked * 10_000) },
      {
        dns: { names, resolvers: [server.address] },
        names,
        address: NEW,
        previousTtlSeconds: 30,
        byHand: false,
        since: 1,
        steady: { successes: 1, intervalSeconds: 0, timeoutSeconds: 600 },
      },
    );
    expect(seen).toMatchObject({ looks });
  } finally {
    await server.stop();
  }
});
