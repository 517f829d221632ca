/**
 * The facts that the first stage records. The stack carries them from stage to stage in its outputs, and the plan is bound to
 * them. They change only when the first stage runs again.
 */
import { z } from "zod";
import type { Inventory } from "../analysis/inventory.ts";

export const CarriedFacts = z.object({
  clusterUid: z.string(),
  serverVersion: z.string(),
  nodes: z.array(
    z.object({ name: z.string(), uid: z.string(), controlPlane: z.boolean(), kubeletVersion: z.string() }),
  ),
});
export type CarriedFacts = z.output<typeof CarriedFacts>;

export function factsOf(inventory: Inventory): CarriedFacts {
  return {
    clusterUid: inventory.cluster.uid,
    serverVersion: inventory.cluster.serverVersion,
    nodes: inventory.nodes.map(({ name, uid, controlPlane, kubeletVersion }) => ({
      name,
      uid,
      controlPlane,
      kubeletVersion,
    })),
  };
}
