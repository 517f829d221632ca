/** The wait after a change of records, on a clock of its own: ten seconds pass between two looks. */
import { readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import type { DnsAnswer } from "../../analysis/aws.ts";
import { Interrupted } from "../../cluster/interrupt.ts";
import { waitForRecords, type AskDns, type SettleDnsSpec } from "../../commands/dns/settle-dns.ts";
import { withCleanup } from "../cluster/cleanup.ts";
import { FakeCluster } from "../cluster/fake-cluster.ts";
import { throttles } from "./aws-behaviours.ts";
import { testContext, untouchable, type TestContext } from "./context.ts";
import { refusal } from "./drain-kit.ts";
import { ACCESS, FakeAws, type Vpc } from "./fake-aws.ts";

withCleanup();

const RESOLVERS = ["10.0.0.2:53", "10.0.1.2:53"];

const spec = (more: Partial<SettleDnsSpec> = {}): SettleDnsSpec => ({
  aws: ACCESS,
  dns: { names: ["shop.example"], resolvers: RESOLVERS },
  zoneId: "Z1",
  names: ["shop.example"],
  target: { balancer: "ingress-new" },
  previousTtlSeconds: 60,
  steady: { successes: 2, intervalSeconds: 0.001, timeoutSeconds: 120 },
  since: 7,
  ...more,
});

const START = Date.parse("2026-01-31T10:00:00Z");

/** Records, resolvers and time; the cluster is not asked. */
class Place {
  readonly aws = new FakeAws(new FakeCluster());
  seconds = 0;
  looks = 0;
  /** What each resolver answers, `null` for nothing. */
  answers: (resolver: string) => Vpc | null = () => "new";
  onLook: () => void = () => undefined;

  constructor() {
    this.aws.recordsLeadTo = "new";
  }

  context(out?: string): TestContext {
    const context = testContext(untouchable, out === undefined ? {} : { out });
    return { ...context, now: () => new Date(START + this.seconds * 1_000) };
  }

  readonly ask: AskDns = () => {
    this.seconds += 10;
    this.looks += 1;
    this.onLook();
    return Promise.resolve(RESOLVERS.map((resolver) => answer(resolver, this.answers(resolver))));
  };

  run(context = this.context(), more: Partial<SettleDnsSpec> = {}) {
    return waitForRecords(context, spec(more), this.aws, this.ask);
  }
}

function answer(resolver: string, leads: Vpc | null): DnsAnswer {
  const name = "shop.example";
  if (leads === null) return { name, resolver, chain: [], error: "no answer within 2 s" };
  const link = { name, type: "CNAME", value: `${leads}.elb.example`, ttlSeconds: 30 };
  return { name, resolver, chain: [link], error: null };
}

describe("names that were moved", () => {
  it("are settled when the old TTL has passed since the zone has the new target, not earlier", async () => {
    const place = new Place();
    const outcome = await place.run();
    expect(outcome.seen).toMatchObject({ changedSeenAt: "2026-01-31T10:00:10.000Z" });
    // Seen at 10 s; 60 s later it holds, and once more.
    expect(place.seconds).toBe(80);
    expect(outcome.summary).toContain("the old TTL of 60 s has passed, 2 resolvers agree");
  });

  it("start the clock anew when the zone goes back to the old target", async () => {
    const place = new Place();
    place.onLook = () => {
      place.aws.recordsLeadTo = place.looks === 5 ? "old" : "new";
    };
    await place.run();
    // Back again at 60 s; 60 s later it holds, and once more.
    expect(place.seconds).toBe(130);
  });

  it("are not settled while one resolver gives the old answer, or none", async () => {
    const place = new Place();
    place.answers = (resolver) => {
      if (resolver === RESOLVERS[0] || place.seconds > 100) return "new";
      return place.seconds > 90 ? null : "old";
    };
    await place.run();
    expect(place.seconds).toBe(120);
  });

  it("and never settle are told with the resolvers that are stale", async () => {
    const place = new Place();
    place.answers = (resolver) => (resolver === RESOLVERS[1] ? "old" : "new");
    const refused = await refusal(place.run());
    expect(refused.message).toBe(
      "shop.example do not point to ingress-new everywhere; stale or not answering: 10.0.1.2:53",
    );
    expect(place.seconds).toBeGreaterThan(60 + 120);
  });

  it("need a load balancer to point to", async () => {
    const refused = await refusal(new Place().run(undefined, { target: { balancer: "ingress-other" } }));
    expect(refused.findings[0]?.code).toBe("BALANCER-ABSENT");
  });

  it("may point to machines, by their addresses", async () => {
    const place = new Place();
    const [name, address] = ["shop.example", "10.1.0.1"];
    place.aws.records = () =>
      Promise.resolve([{ zoneId: "Z1", name, type: "A", ttlSeconds: 60, values: [address] }]);
    const link = { name, type: "A", value: address, ttlSeconds: 30 };
    const ask: AskDns = async () => {
      const [one, other] = await place.ask({ names: [], resolvers: [] }, new AbortController().signal);
      // One resolver has the old name in its cache for a while.
      const fresh: DnsAnswer = { name, resolver: RESOLVERS[0] ?? "", chain: [link], error: null };
      return [
        fresh,
        place.seconds > 200 ? { ...fresh, resolver: RESOLVERS[1] ?? "" } : (other ?? one ?? fresh),
      ];
    };
    const target = { addresses: [address] };
    const limits = { successes: 2, intervalSeconds: 0.001, timeoutSeconds: 1_000 };
    const outcome = await waitForRecords(place.context(), spec({ target, steady: limits }), place.aws, ask);
    expect(outcome.summary).toContain("shop.example point to 10.1.0.1: in Route 53 since");
    expect(place.seconds).toBe(220);
  });

  it("are waited for through an AWS that has too much to do", async () => {
    const place = new Place();
    const [facts, records] = [throttles("facts"), throttles("records", 3)];
    place.aws.onCall = (call, id) => {
      facts(call, id);
      records(call, id);
    };
    expect((await place.run()).summary).toContain("point to ingress-new");
  });
});

describe("a wait that was interrupted", () => {
  /** Stopped 30 s after the change was seen. */
  async function interrupted(): Promise<{ place: Place; out: string }> {
    const place = new Place();
    const context = place.context();
    place.onLook = () => {
      if (place.looks === 4) context.stop("killed");
    };
    await expect(place.run(context)).rejects.toBeInstanceOf(Interrupted);
    place.onLook = () => undefined;
    return { place, out: context.out };
  }

  it("goes on with the same clock", async () => {
    const { place, out } = await interrupted();
    const outcome = await place.run(place.context(out));
    expect(outcome.seen).toMatchObject({ changedSeenAt: "2026-01-31T10:00:10.000Z" });
    expect(place.seconds).toBe(80);
  });

  it.each<[string, Partial<SettleDnsSpec>, (place: Place) => void]>([
    ["another attempt", { since: 8 }, () => undefined],
    [
      "another target",
      { target: { balancer: "ingress-old" } },
      (place) => {
        place.aws.recordsLeadTo = "old";
        place.answers = () => "old";
      },
    ],
    [
      "a clock that was set back",
      {},
      (place) => {
        place.seconds = -3_600;
      },
    ],
  ])("starts anew for %s", async (_, more, change) => {
    const { place, out } = await interrupted();
    change(place);
    const from = place.seconds;
    await place.run(place.context(out), more);
    expect(place.seconds - from).toBe(80);
  });

  it("starts anew when its mark was cut short", async () => {
    const { place, out } = await interrupted();
    const folder = path.join(out, "evidence", "drain");
    const [mark = ""] = readdirSync(folder);
    writeFileSync(path.join(folder, mark), '{"zoneId":"Z1","na');
    const from = place.seconds;
    await place.run(place.context(out));
    expect(place.seconds - from).toBe(80);
  });
});
