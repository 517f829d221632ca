/** Which resolver is asked for which name. Every resolver, including the system's, is a server that the test starts. */
import { createSocket } from "node:dgram";
import dns, { getServers } from "node:dns";
import { once } from "node:events";
import { syncBuiltinESMExports } from "node:module";
import { decode, encode } from "dns-packet";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import { SdkSide } from "../../cluster/aws/sdk-side.ts";
import { dnsAccessOf, queryZones, readDns } from "../../cluster/dns.ts";
import { balancer } from "../analysis/vpc/aws.ts";

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

const { signal } = new AbortController();
const AWS = { region: "eu-central-1", clusterTag: "prod", vpcs: [], zoneIds: [] };
const NXDOMAIN = 3;

/** Answers every name with `data`, or else with NXDOMAIN. */
async function resolver(data?: string) {
  const socket = createSocket("udp4");
  const asked: string[] = [];
  socket.on("message", (bytes, from) => {
    const { id, questions = [] } = decode(bytes);
    const name = questions[0]?.name ?? "";
    asked.push(name);
    const result =
      data === undefined ? { flags: NXDOMAIN } : { answers: [{ type: "A" as const, name, ttl: 60, data }] };
    socket.send(encode({ type: "response", id, questions, ...result }), from.port, from.address);
  });
  await once(socket.bind(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    socket.close();
  });
  return { address: `127.0.0.1:${socket.address().port}`, asked: () => [...new Set(asked)].sort() };
}

const zone = (name: string, ...resolvers: string[]) => ({ names: [name], resolvers, ttlSeconds: 60 });

function awsWith(loadBalancers: SdkSide["loadBalancers"]) {
  return {
    read: vi.spyOn(SdkSide.prototype, "loadBalancers").mockImplementation(loadBalancers),
    close: vi.spyOn(SdkSide.prototype, "close"),
  };
}

it("asks each resolver only for the names of its zones and for the hosts", async () => {
  const [one, other] = [await resolver("192.0.2.1"), await resolver()];
  const zones = [zone("a.test", one.address), zone("*.b.test", one.address, other.address)];
  expect(await queryZones(zones, ["lb.test"], signal)).toMatchObject([
    ...["a.test", "lb.test", "*.b.test"].map((name) => ({
      name,
      resolver: one.address,
      chain: [{ value: "192.0.2.1", ttlSeconds: 60 }],
      error: null,
    })),
    ...["*.b.test", "lb.test"].map((name) => ({ name, resolver: other.address, error: "NXDOMAIN" })),
  ]);
  expect(other.asked()).toEqual(["cluster-migration-probe.b.test", "lb.test"]);
});

it("keeps the two answers for a name in a private and a public zone apart", async () => {
  const [inside, system] = [await resolver("192.0.2.1"), await resolver("192.0.2.2")];
  vi.spyOn(dns, "getServers").mockReturnValue([system.address]);
  syncBuiltinESMExports();
  // Ends the test before it could ask a real resolver.
  expect(getServers()).toEqual([system.address]);
  const answers = await readDns(
    dnsAccessOf([zone("a.test", inside.address), zone("a.test")]),
    undefined,
    signal,
  );
  expect(answers.map((one) => [one.chain[0]?.value, one.system])).toEqual([
    ["192.0.2.1", undefined],
    ["192.0.2.2", true],
  ]);
});

it.each([
  [
    ["old", "absent"],
    ["a.test", "old.test"],
  ],
  [undefined, ["a.test", "old.test", "other.test"]],
])("also asks for the load balancers %j", async (wanted, names) => {
  const { address, asked } = await resolver("192.0.2.1");
  awsWith(() => Promise.resolve(["old", "other"].map((name) => balancer(name, { dnsName: `${name}.test` }))));
  await readDns(dnsAccessOf([zone("a.test", address)], wanted), AWS, signal);
  expect(asked()).toEqual(names);
});

it("fails and closes the session if the load balancers cannot be read", async () => {
  const { address } = await resolver();
  const { close } = awsWith(() => Promise.reject(new Error("denied")));
  await expect(readDns(dnsAccessOf([zone("a.test", address)]), AWS, signal)).rejects.toThrow("denied");
  expect(close).toHaveBeenCalledOnce();
});

it("does not read AWS without zones", async () => {
  const { read } = awsWith(() => Promise.resolve([]));
  const { address } = await resolver("192.0.2.1");
  expect(await readDns(zone("a.test", address), AWS, signal)).toMatchObject([
    { name: "a.test", error: null },
  ]);
  expect(await readDns(dnsAccessOf([]), AWS, signal)).toEqual([]);
  expect(read).not.toHaveBeenCalled();
});
