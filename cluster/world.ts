/**
 * The reader of the live world, for previews, gates and checks. It reads only the parts that are needed. `cluster/files/` builds
 * the same `World` from saved output, with the same mappings from API objects to facts.
 */
import { z } from "zod";
import type { Inventory } from "../analysis/inventory.ts";
import type { Need, World } from "../analysis/world.ts";
import { readApiCallers } from "./api-callers.ts";
import type { Api } from "./api.ts";
import { readArtefacts } from "./artefacts.ts";
import { AwsAccess } from "./aws/access.ts";
import { readDns, DnsAccess } from "./dns.ts";
import { EtcdAccess, EtcdTool, OtherEtcdAccess, readEtcd, readOtherEtcd } from "./etcd/tool.ts";
import { readInventory } from "./inventory.ts";
import { readKubeadmConfig } from "./kubeadm.ts";
import { LoadAccess, readLoad } from "./prometheus.ts";
import { servedNames } from "./served-names.ts";
import { listens } from "./talos/machines.ts";
import { readNewMachineConfig, readTalos, TalosAccess, Talosctl } from "./talos/talosctl.ts";
import { readTokens } from "./talos/tokens.ts";

/** How to reach the parts outside the Kubernetes API. Each key is the name of a need. */
export const Reads = z.strictObject({
  aws: AwsAccess.optional(),
  /** `groups` names the old groups and their copies. */
  sources: z.strictObject({ aws: AwsAccess, groups: z.array(z.string()) }).optional(),
  dns: DnsAccess.optional(),
  etcd: EtcdAccess.optional(),
  otherEtcd: OtherEtcdAccess.optional(),
  talos: TalosAccess.optional(),
  /** The file with the new machine's config. */
  candidate: z.string().optional(),
  load: LoadAccess.optional(),
  /** The ports that should accept connections. */
  listening: z.array(z.strictObject({ address: z.string(), port: z.number() })).optional(),
  /** `name` is the TLS server name to ask for. */
  apiServers: z
    .strictObject({ addresses: z.array(z.string()), port: z.number(), name: z.string() })
    .optional(),
  /** `machines` maps each node whose pods have tokens to its machine. */
  tokens: z.strictObject({ talos: TalosAccess, machines: z.record(z.string(), z.string()) }).optional(),
});
export type Reads = z.output<typeof Reads>;

type Parts = Pick<World, Need>;

/** `members` is read together with `etcd`. `now` and `server` cost nothing and are always present. */
type Readable = Exclude<Need, "members" | "now" | "server">;

type FailureHandler = (error: unknown, retry: () => Promise<Parts>) => Parts | Promise<Parts>;

/** A part whose source is not given stays unread. */
export interface Sources {
  readonly reads: Reads;
  readonly signal: AbortSignal;
  readonly api?: Api;
  readonly artefacts?: { readonly out: string; readonly names: readonly string[] };
  /** A failed read throws unless its part has a handler. A handler that returns `{}` leaves the part unread. */
  readonly onFailure?: Readonly<Partial<Record<Readable, FailureHandler>>>;
}

interface WorldSources extends Sources {
  readonly api: Api;
  readonly now: () => Date;
  /** Saves a second read if the caller already has the inventory. */
  readonly inventory?: Inventory;
}

export async function readWorld(needs: ReadonlySet<Need>, sources: WorldSources): Promise<World> {
  const { api } = sources;
  const [inventory, parts] = await Promise.all([
    sources.inventory ?? readInventory(api),
    readParts(needs, sources),
  ]);
  return { inventory, server: api.server, now: sources.now().toISOString(), ...parts };
}

/** Reads the needed parts concurrently, without the inventory. */
export async function readParts(needs: ReadonlySet<Need>, sources: Sources): Promise<Parts> {
  const reading = (Object.keys(READERS) as Readable[])
    .filter((part) => needs.has(part))
    .map(async (part) => {
      const read = async (): Promise<Parts> => (await READERS[part](sources, needs)) ?? {};
      const handler = sources.onFailure?.[part];
      return await (handler === undefined ? read() : read().catch((error: unknown) => handler(error, read)));
    });
  return Object.assign({}, ...(await Promise.all(reading))) as Parts;
}

/** The AWS SDK is loaded on demand, so commands that do not need it start faster. */
const awsReader = () => import("./aws/read.ts");

type Reader = (sources: Sources, needs: ReadonlySet<Need>) => Promise<Parts | undefined>;

const READERS: Readonly<Record<Readable, Reader>> = {
  kubeadm: async ({ api }) => api && { kubeadm: await readKubeadmConfig(api) },
  callers: async ({ api }) => api && { callers: await readApiCallers(api) },
  artefacts: async ({ artefacts }) =>
    artefacts && { artefacts: await readArtefacts(artefacts.out, artefacts.names) },

  aws: async ({ reads: { aws, dns }, signal }) =>
    aws && { aws: await (await awsReader()).readAws(aws, dns?.names ?? [], signal) },
  interfaces: async ({ reads: { aws }, signal }) =>
    aws && { interfaces: await (await awsReader()).readNetworkInterfaces(aws, signal) },
  tenants: async ({ reads: { aws }, signal }) =>
    aws && { tenants: await (await awsReader()).readVpcTenants(aws, signal) },
  named: async ({ reads: { aws }, signal }) =>
    aws?.namePart === undefined
      ? undefined
      : { named: await (await awsReader()).readNamedBy(aws, aws.namePart, signal) },
  sources: async ({ reads: { sources }, signal }) =>
    sources && {
      sources: await (await import("./aws/sources.ts")).readSources(sources.aws, sources.groups, signal),
    },
  balancers: async ({ reads: { aws }, signal }) =>
    aws && { balancers: await (await import("./aws/listeners.ts")).readBalancerSettings(aws, signal) },
  privateZones: async ({ reads: { aws }, signal }) =>
    aws && { privateZones: await (await import("./aws/private-zones.ts")).readPrivateZones(aws, signal) },
  dns: async ({ reads: { dns, aws }, signal }) => dns && { dns: await readDns(dns, aws, signal) },

  etcd: async ({ reads, signal, onFailure }, needs) => {
    if (reads.etcd === undefined) return undefined;
    const tool = new EtcdTool(reads.etcd, { signal });
    // Unless the caller handles the failure, an unreachable etcd is reported as members that do not answer.
    if (onFailure?.etcd === undefined) return await readEtcd(tool, needs.has("members"));
    const etcd = await tool.status();
    return needs.has("members") ? { etcd, members: await tool.members(etcd) } : { etcd };
  },
  otherEtcd: async ({ reads: { otherEtcd }, signal }) =>
    otherEtcd && { otherEtcd: await readOtherEtcd(otherEtcd, signal) },
  etcdVolumes: async ({ reads: { aws }, signal }) =>
    aws && { etcdVolumes: await (await import("./aws/etcd-volumes.ts")).readEtcdVolumes(aws, signal) },

  talos: async ({ reads: { talos }, signal }) => talos && { talos: await readTalos(talos, signal) },
  candidate: async ({ reads: { candidate }, signal }) =>
    candidate === undefined ? undefined : { candidate: await readNewMachineConfig(candidate, signal) },
  load: async ({ reads: { load }, signal }) => load && { load: await readLoad(load, signal) },
  tokens: async ({ reads: { tokens }, api, signal }) =>
    api &&
    tokens && { tokens: await readTokens(api, new Talosctl(tokens.talos, { signal }), tokens.machines) },
  listening: async ({ reads: { listening } }) => {
    const ports = listening?.map(
      async ({ address, port }) => [`${address}:${port}`, await listens(address, port)] as const,
    );
    return ports && { listening: Object.fromEntries(await Promise.all(ports)) };
  },
  apiServers: async ({ reads: { apiServers }, signal }) => {
    const servers = apiServers?.addresses.map(async (address) => {
      const certificateNames = await servedNames(address, apiServers.port, apiServers.name, signal);
      return { name: address, ...(certificateNames && { certificateNames }) };
    });
    return servers && { apiServers: await Promise.all(servers) };
  },
};
