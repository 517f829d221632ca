/** How gates, checks and previews see what plan `server` is about: machines, load, tokens, certificates. */
import { z } from "zod";
import type { Need, World } from "../../analysis/world.ts";
import type { Api } from "../api.ts";
import { LoadAccess, readLoad } from "../prometheus.ts";
import { servedNames } from "../served-names.ts";
import { readCandidate, readTalos, TalosAccess, Talosctl } from "./talosctl.ts";
import { listens } from "./machines.ts";
import { readTokens } from "./tokens.ts";

/** Named as the parts of the world that they are for. */
export const ServerReads = z.strictObject({
  talos: TalosAccess.optional(),
  /** File with the config that the new machine is to get. */
  candidate: z.string().optional(),
  load: LoadAccess.optional(),
  /** `address:port` of who should take connections. */
  listening: z.array(z.strictObject({ address: z.string(), port: z.number() })).optional(),
  apiServers: z
    .strictObject({
      addresses: z.array(z.string()),
      port: z.number(),
      /** By which they are asked. */
      name: z.string(),
    })
    .optional(),
  /** Machines of the nodes whose pods have tokens. */
  tokens: z.strictObject({ talos: TalosAccess, machines: z.record(z.string(), z.string()) }).optional(),
});
export type ServerReads = z.output<typeof ServerReads>;

/**
 * Reads only what is needed and can be reached by `access`; what is missing stays "not looked at".
 * @param api  undefined: nobody's tokens are looked at, as in a preview
 */
export async function readServerWorld(
  access: ServerReads,
  needs: ReadonlySet<Need>,
  signal: AbortSignal,
  api?: Api,
): Promise<Partial<World>> {
  const wanted = <Part extends keyof ServerReads>(part: Part): ServerReads[Part] =>
    needs.has(part) ? access[part] : undefined;
  const [talos, candidate, load, servers, places, tokens] = [
    wanted("talos"),
    wanted("candidate"),
    wanted("load"),
    wanted("apiServers"),
    wanted("listening"),
    wanted("tokens"),
  ];
  const reading: { [Part in keyof ServerReads]: Promise<World[Part]> } = {
    ...(talos === undefined ? {} : { talos: readTalos(talos, signal) }),
    ...(candidate === undefined ? {} : { candidate: readCandidate(candidate, signal) }),
    ...(load === undefined ? {} : { load: readLoad(load, signal) }),
    ...(servers === undefined ? {} : { apiServers: readServers(servers, signal) }),
    ...(places === undefined ? {} : { listening: readListening(places) }),
    ...(tokens === undefined || api === undefined
      ? {}
      : { tokens: readTokens(api, new Talosctl(tokens.talos, { signal }), tokens.machines) }),
  };
  const parts = await Promise.all(
    Object.entries(reading).map(async ([part, promise]) => [part, await promise] as const),
  );
  return Object.fromEntries(parts);
}

const readListening = async (places: NonNullable<ServerReads["listening"]>): Promise<World["listening"]> =>
  Object.fromEntries(
    await Promise.all(
      places.map(async ({ address, port }) => [`${address}:${port}`, await listens(address, port)] as const),
    ),
  );

async function readServers(
  { addresses, port, name }: NonNullable<ServerReads["apiServers"]>,
  signal: AbortSignal,
): Promise<World["apiServers"]> {
  return await Promise.all(
    addresses.map(async (address) => {
      const names = await servedNames(address, port, name, signal);
      return { name: address, ...(names === null ? {} : { certificateNames: names }) };
    }),
  );
}
