/** Reads `talosctl get volumestatus --output=json` (siderolabs/talos, pkg/machinery/resources/block/volume_status.go). */
import { z } from "zod";
import type { OpenedDisk } from "../../analysis/server/facts.ts";
import { parseResources } from "./output.ts";

const Status = z.object({
  configuredEncryptionKeys: z.array(z.string()).default([]),
  encryptionFailedSyncs: z.array(z.string()).default([]),
  // Talos 1.12 added these two.
  encryptionSlot: z.number().optional(),
  encryptionLockedToState: z.boolean().default(false),
});

export const parseOpenedDisks = (json: string): OpenedDisk[] =>
  parseResources(json, Status).map(({ id, spec }) => ({
    id,
    keyTypes: spec.configuredEncryptionKeys,
    syncFailed: spec.encryptionFailedSyncs.length > 0,
    openedWith:
      spec.encryptionSlot === undefined
        ? null
        : { slot: spec.encryptionSlot, lockedToState: spec.encryptionLockedToState },
  }));
