/** The real SDK against a hosted zone that applies a batch as a whole. Each DNS query takes ten seconds of a fake clock. */
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, it, vi } from "vitest";
import { openAws } from "../../cluster/aws/open.ts";
import { switchRecords } from "../../cluster/aws/switch-records.ts";
import { switchNames, type DnsSide } from "../../commands/dns/switch-dns.ts";
import { account, balancer } from "../analysis/vpc/aws.ts";
import { afterwards } from "../cluster/cleanup.ts";
import { FakeCluster } from "../cluster/fake-cluster.ts";
import { withCertificates } from "../cluster/fake-server.ts";
import { testContext } from "./context.ts";
import { refusal } from "./drain-kit.ts";
import { ACCESS } from "./fake-aws.ts";

withCertificates();

const xml = (tag: string, ...inner: string[]): string => `<${tag}>${inner.join("")}</${tag}>`;
const set = (name: string, type: string, ...rest: string[]) =>
  xml("ResourceRecordSet", xml("Name", `${name}.`), xml("Type", type), ...rest);
const cname = (name: string, to: string) =>
  set(
    name,
    "CNAME",
    xml("TTL", "45"),
    xml("ResourceRecords", xml("ResourceRecord", xml("Value", `${to}.elb`))),
  );
const alias = (type: string, to: string, prefix: string) =>
  set(
    "example.com",
    type,
    xml(
      "AliasTarget",
      xml("HostedZoneId", `Z${to}`),
      xml("DNSName", `${prefix}${to}.elb`),
      xml("EvaluateTargetHealth", "true"),
    ),
  );
const WILDCARD = "\\052.example.com";
const zoneOn = (to: string, prefix = "") => [
  alias("A", to, prefix),
  alias("AAAA", to, prefix),
  cname(WILDCARD, to),
  cname("unlisted.example.com", "old"),
];

class Internet {
  records = zoneOn("old", "dualstack.");
  batches = 0;
  seconds = 0;
  /** Where the resolver sends clients. */
  resolves = (): string => "new";
  beforeBatch = (): void => undefined;

  /** Pages have two records. */
  list(from: number): string {
    const next =
      from + 2 < this.records.length ? xml("IsTruncated", "true") + xml("NextRecordName", `${from + 2}`) : "";
    return xml("Response", xml("ResourceRecordSets", ...this.records.slice(from, from + 2)), next);
  }

  change(body: string): string {
    this.beforeBatch();
    const sets = (action: string) =>
      [...body.matchAll(new RegExp(`${action}</Action>(.*?)</Change>`, "g"))].map(([, one = ""]) => one);
    const [deleted, created] = [sets("DELETE"), sets("CREATE")];
    if (!deleted.every((one) => this.records.includes(one)))
      return xml("ErrorResponse", xml("Error", xml("Code", "InvalidChangeBatch")));
    this.records = this.records.map((one) => created[deleted.indexOf(one)] ?? one);
    this.batches += 1;
    return xml("Response");
  }

  readonly ask: DnsSide["ask"] = (zones, hosts) => {
    this.seconds += 10;
    const answers = [...zones.flatMap(({ names }) => names), ...hosts].map((name) => {
      const value = (hosts.includes(name) ? name : this.resolves()).startsWith("old")
        ? "10.0.0.1"
        : "10.1.0.1";
      return { name, resolver: "r:53", chain: [{ name, type: "A", value, ttlSeconds: 60 }], error: null };
    });
    return Promise.resolve(answers);
  };
}

async function start(zone: { zoneId?: string } = { zoneId: "Z1" }) {
  const net = new Internet();
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const reply =
        body === "" ? net.list(Number(/name=(\d+)/.exec(request.url ?? "")?.[1] ?? 0)) : net.change(body);
      response.writeHead(reply.startsWith("<Error") ? 400 : 200).end(reply);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  vi.stubEnv("AWS_ACCESS_KEY_ID", "test");
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", "test");
  const cluster = await FakeCluster.start();
  const context = { ...testContext(cluster.server.api), now: () => new Date(net.seconds * 1_000) };
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const aws = { ...ACCESS, endpoint, zoneIds: ["Z1"], wholeZones: true };
  const reader = await openAws(aws, context.signal);
  afterwards(() => {
    reader.close();
    server.close();
    vi.unstubAllEnvs();
  });
  const loadBalancers = ["old", "new"].map((name) =>
    balancer(name, { dnsName: `${name}.elb`, aliasZoneId: `Z${name}` }),
  );
  const side: DnsSide = {
    aws: {
      facts: () => Promise.resolve(account({ loadBalancers })),
      records: (names) => reader.records(names),
    },
    ask: net.ask,
    change: (zoneId, retarget) => switchRecords(aws, context.signal, zoneId, retarget),
  };
  const zones = [{ ...zone, names: ["example.com", "*.example.com"], ttlSeconds: 60, resolvers: ["r:53"] }];
  const steady = { successes: 1, intervalSeconds: 0.001, timeoutSeconds: 60 };
  const run = (from = "old", to = "new") =>
    switchNames(context, { aws, switches: [{ zones, from, to }], steady, since: 1 }, side);
  return { net, run, lines: context.lines };
}

it("changes only the targets, in one batch, and repeats neither the change nor the wait", async () => {
  const { net, run } = await start();
  await run();
  expect(net).toMatchObject({ records: zoneOn("new"), batches: 1, seconds: 80 });
  await run();
  expect(net).toMatchObject({ batches: 1, seconds: 100 });
});

it("restores the records exactly on the way back", async () => {
  const { net, run } = await start();
  await run();
  net.resolves = () => "old";
  await run("new", "old");
  expect(net.records).toEqual(zoneOn("old", "dualstack."));
});

it("waits a whole TTL again if the records were set back between two runs", async () => {
  const { net, run } = await start();
  await run();
  net.records = zoneOn("old");
  await run();
  expect(net.seconds).toBe(160);
});

it("changes nothing if a listed record points elsewhere", async () => {
  const { net, run } = await start();
  net.records[2] = cname(WILDCARD, "third");
  expect((await refusal(run())).findings).toMatchObject([{ code: "RECORD-ELSEWHERE" }]);
  expect(net.batches).toBe(0);
});

it("does not overwrite a concurrent change", async () => {
  const { net, run } = await start();
  net.beforeBatch = () => {
    net.records[2] = cname(WILDCARD, "third");
  };
  expect((await refusal(run())).findings).toMatchObject([{ code: "RECORD-ELSEWHERE" }]);
  expect(net.records).toEqual(zoneOn("new").with(2, cname(WILDCARD, "third")));
});

it("names a record that is set back during the wait", async () => {
  const { net, run } = await start();
  net.resolves = () => {
    if (net.seconds === 40) net.records[2] = cname(WILDCARD, "old");
    return "new";
  };
  expect((await refusal(run())).findings).toMatchObject([
    { code: "RECORD-REVERTED", subject: "record *.example.com" },
  ]);
  expect(net.batches).toBe(1);
});

it("prints the records of another provider, and starts the TTL when the resolver follows", async () => {
  const { net, run, lines } = await start({});
  net.resolves = () => (net.seconds < 50 ? "old" : "new");
  await run();
  expect(lines[0]).toBe("change now: example.com ALIAS (or flattened CNAME) new.elb (instead of old.elb)");
  expect(net).toMatchObject({ batches: 0, seconds: 110 });
});
