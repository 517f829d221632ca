/** Issuers that are not accepted any more, kept at a Node for the way back: nothing else remembers them by then. */
import type { V1Node } from "@kubernetes/client-node";
import { z } from "zod";
import type { Issuers } from "../../analysis/server/issuers.ts";
import { setMark } from "../../cluster/actions.ts";
import type { Api } from "../../cluster/api.ts";

/** Annotation: JSON of `Issuers`. */
const FORMER_ISSUERS = "cluster-migration/former-issuers";

const Former = z.object({ issuers: z.array(z.string()), audiences: z.array(z.string()) });

export const rememberIssuers = (api: Api, node: string, { issuers, audiences }: Issuers): Promise<void> =>
  setMark(api, node, FORMER_ISSUERS, JSON.stringify({ issuers, audiences }));

/** Null: none was kept there. */
export async function recallIssuers(api: Api, node: string): Promise<Issuers | null> {
  const { metadata } = await api.get<V1Node>(`/api/v1/nodes/${node}`);
  const kept = metadata?.annotations?.[FORMER_ISSUERS];
  return kept === undefined ? null : Former.parse(JSON.parse(kept));
}
