/** Stores dropped issuers on a Node. Going back needs them, and they are recorded nowhere else. */
import type { V1Node } from "@kubernetes/client-node";
import { z } from "zod";
import type { Issuers } from "../../analysis/server/issuers.ts";
import { annotateNode } from "../../cluster/actions.ts";
import type { Api } from "../../cluster/api.ts";

/** This annotation holds `Issuers` as JSON. */
const FORMER_ISSUERS = "cluster-migration/former-issuers";

const Former = z.object({ issuers: z.array(z.string()), audiences: z.array(z.string()) });

export const rememberIssuers = (api: Api, node: string, { issuers, audiences }: Issuers): Promise<void> =>
  annotateNode(api, node, FORMER_ISSUERS, JSON.stringify({ issuers, audiences }));

/** Returns null if the Node stores none. */
export async function recallIssuers(api: Api, node: string): Promise<Issuers | null> {
  const { metadata } = await api.get<V1Node>(`/api/v1/nodes/${node}`);
  const kept = metadata?.annotations?.[FORMER_ISSUERS];
  return kept === undefined ? null : Former.parse(JSON.parse(kept));
}
