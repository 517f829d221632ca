/** Queries each DNS resolver directly for its current answer. */
import { randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { getServers } from "node:dns";
import { connect, isIPv6 } from "node:net";
import type * as dnsPacket from "dns-packet";
import type { Answer, Packet } from "dns-packet";
import { z } from "zod";
import type { DnsAnswer } from "../analysis/aws.ts";
import { errorText } from "../analysis/support/text.ts";
import type { Zones } from "../analysis/vpc/dns-target.ts";
import type { AwsAccess } from "./aws/access.ts";
import { openAws } from "./aws/open.ts";
import { mapConcurrently } from "./concurrency.ts";

const Questions = z.strictObject({
  /** For a wildcard, a name that it covers is queried. */
  names: z.array(z.string()),
  /** `host:port`, or `[address]:port` for IPv6. An empty list means the system's resolvers. */
  resolvers: z.array(z.string()),
});
type Questions = z.output<typeof Questions>;

export const DnsAccess = Questions.extend({
  /** If this is set, each name is queried only at its zone's resolvers, and so are the load balancers' own names. */
  zones: z.array(Questions).optional(),
  /** The names of those load balancers in AWS. Default: every load balancer in the VPCs. */
  balancers: z.array(z.string()).optional(),
});
export type DnsAccess = z.output<typeof DnsAccess>;

export const dnsAccessOf = (zones: Zones, balancers?: readonly string[]): DnsAccess => ({
  names: [...new Set(zones.flatMap(({ names }) => names))],
  resolvers: [],
  zones: zones.map(({ names, resolvers }) => ({ names, resolvers })),
  ...(balancers === undefined ? {} : { balancers: [...balancers] }),
});

export async function readDns(
  access: DnsAccess,
  aws: AwsAccess | undefined,
  signal: AbortSignal,
): Promise<DnsAnswer[]> {
  const { zones, balancers } = access;
  if (zones === undefined) return await queryDns(access, signal);
  if (aws === undefined || zones.length === 0) return await queryZones(zones, [], signal);
  const side = await openAws(aws, signal);
  try {
    const wanted = (await side.loadBalancers()).filter(({ name }) => balancers?.includes(name) ?? true);
    return await queryZones(
      zones,
      wanted.map(({ dnsName }) => dnsName),
      signal,
    );
  } finally {
    side.close();
  }
}

/** Asks each zone's resolvers for its names and for `hosts`. */
export async function queryZones(
  zones: readonly Questions[],
  hosts: readonly string[],
  signal: AbortSignal,
): Promise<DnsAnswer[]> {
  const ask = async (served: readonly Questions[], resolvers: string[]): Promise<DnsAnswer[]> => {
    const names = [...new Set(served.flatMap((zone) => [...zone.names, ...hosts]))];
    const answers = await queryDns({ names, resolvers }, signal);
    return resolvers.length > 0 ? answers : answers.map((answer) => ({ ...answer, system: true }));
  };
  const listed = [...new Set(zones.flatMap(({ resolvers }) => resolvers))];
  const servedBy = (resolver: string) => zones.filter(({ resolvers }) => resolvers.includes(resolver));
  const rest = zones.filter(({ resolvers }) => resolvers.length === 0);
  return (await Promise.all([...listed.map((one) => ask(servedBy(one), [one])), ask(rest, [])])).flat();
}

export interface DnsTiming {
  /** The timeout for one packet. A lost packet is resent once. */
  readonly timeoutMs: number;
}

const TIMEOUT_MS = 3_000;
const ATTEMPTS = 2;
const QUESTIONS_AT_ONCE = 32;
const DNS_PORT = 53;
/** Bits of the header. Source: RFC 1035, 4.1.1. */
const FLAG = { recursionDesired: 0x0100, truncated: 0x0200 } as const;
/** Replaces a wildcard's `*`. This name is unlikely to have a record of its own. */
const PROBE_LABEL = "cluster-migration-probe";

/** Returns one answer for each name and resolver. A resolver's failure is returned in `error`, never thrown. */
export async function queryDns(
  access: Questions,
  signal: AbortSignal,
  { timeoutMs }: DnsTiming = { timeoutMs: TIMEOUT_MS },
): Promise<DnsAnswer[]> {
  const resolvers = access.resolvers.length > 0 ? access.resolvers : systemResolvers();
  const questions = access.names.flatMap((name) => resolvers.map((resolver) => ({ name, resolver })));
  const packets = await wireFormat();
  return await mapConcurrently(questions, QUESTIONS_AT_ONCE, async ({ name, resolver }) => {
    signal.throwIfAborted();
    try {
      const packet = await exchange(packets, resolver, name.replace(/^\*\./, `${PROBE_LABEL}.`), timeoutMs);
      return { name, resolver, ...readAnswer(packet) };
    } catch (error) {
      return { name, resolver, chain: [], error: errorText(error) };
    }
  });
}

const systemResolvers = (): string[] =>
  getServers().map((server) => {
    if (server.startsWith("[") || /^[^:]+:\d+$/.test(server)) return server;
    return isIPv6(server) ? `[${server}]:${DNS_PORT}` : `${server}:${DNS_PORT}`;
  });

type WireFormat = Pick<typeof dnsPacket, "encode" | "decode" | "streamEncode" | "streamDecode">;

/** Loaded lazily, because every command imports this file's schema. */
const wireFormat = async (): Promise<WireFormat> => await import("dns-packet");

interface Server {
  readonly host: string;
  readonly port: number;
}

function readServer(resolver: string): Server {
  const found = /^(?:\[([^\]]+)\]|([^:]+)):(\d{1,5})$/.exec(resolver);
  const host = found?.[1] ?? found?.[2];
  if (host === undefined) throw new Error(`'${resolver}' is not a resolver address: write it as host:port`);
  return { host, port: Number(found?.[3]) };
}

async function exchange(
  packets: WireFormat,
  resolver: string,
  name: string,
  timeoutMs: number,
): Promise<Packet> {
  const server = readServer(resolver);
  const question: Packet = {
    type: "query",
    id: randomInt(0x1_0000),
    flags: FLAG.recursionDesired,
    questions: [{ type: "A", name }],
  };
  for (let attempt = 1; ; attempt += 1) {
    try {
      const answer = await overUdp(packets, server, question, timeoutMs);
      const truncated = ((answer.flags ?? 0) & FLAG.truncated) !== 0;
      return truncated ? await overTcp(packets, server, question, timeoutMs) : answer;
    } catch (error) {
      if (attempt >= ATTEMPTS) throw error;
    }
  }
}

async function overUdp(
  packets: WireFormat,
  { host, port }: Server,
  question: Packet,
  timeoutMs: number,
): Promise<Packet> {
  const socket = createSocket(isIPv6(host) ? "udp6" : "udp4");
  try {
    return await new Promise<Packet>((resolve, reject) => {
      const timer = setTimeout(() => {
        reject(new Error(`no answer within ${timeoutMs / 1_000} s`));
      }, timeoutMs);
      socket.on("error", reject);
      socket.on("close", () => {
        clearTimeout(timer);
      });
      socket.on("message", (bytes) => {
        const answer = decode(() => packets.decode(bytes));
        if (answer !== null && isResponseTo(answer, question)) resolve(answer);
      });
      // A connected socket receives only the resolver's packets, and fails at once if the port is closed.
      socket.connect(port, host, () => {
        socket.send(packets.encode(question), (error) => {
          if (error !== null) reject(error);
        });
      });
    });
  } finally {
    socket.close();
  }
}

/** For answers that do not fit into a datagram. Source: RFC 7766. */
async function overTcp(
  packets: WireFormat,
  { host, port }: Server,
  question: Packet,
  timeoutMs: number,
): Promise<Packet> {
  const socket = connect({ host, port });
  try {
    return await new Promise<Packet>((resolve, reject) => {
      let received = Buffer.alloc(0);
      socket.setTimeout(timeoutMs, () => {
        reject(new Error(`no answer over TCP within ${timeoutMs / 1_000} s`));
      });
      socket.on("error", reject);
      socket.on("close", () => {
        reject(new Error("the connection was closed without an answer"));
      });
      socket.on("data", (bytes) => {
        received = Buffer.concat([received, bytes]);
        if (received.length < 2 || received.length < 2 + received.readUInt16BE(0)) return;
        const answer = decode(() => packets.streamDecode(received));
        if (answer !== null && isResponseTo(answer, question)) resolve(answer);
        else reject(new Error("the response does not match the query"));
      });
      socket.write(packets.streamEncode(question));
    });
  } finally {
    socket.destroy();
  }
}

function decode(read: () => Packet): Packet | null {
  try {
    return read();
  } catch {
    return null;
  }
}

const isResponseTo = (answer: Packet, question: Packet): boolean =>
  answer.type === "response" &&
  answer.id === question.id &&
  answer.questions?.[0]?.name.toLowerCase() === question.questions?.[0]?.name.toLowerCase();

function readAnswer(packet: Packet): Pick<DnsAnswer, "chain" | "error"> {
  const chain = (packet.answers ?? []).flatMap(link);
  const code = (packet as { rcode?: string }).rcode ?? "NOERROR";
  if (code !== "NOERROR") return { chain, error: code };
  return { chain, error: chain.length === 0 ? "no such record (NOERROR without an answer)" : null };
}

function link(answer: Answer): DnsAnswer["chain"] {
  if (answer.type !== "A" && answer.type !== "AAAA" && answer.type !== "CNAME" && answer.type !== "DNAME")
    return [];
  const { name, type, data, ttl } = answer;
  return [{ name: plain(name), type, value: plain(data), ttlSeconds: ttl ?? 0 }];
}

const plain = (name: string): string => name.replace(/\.$/, "").toLowerCase();
