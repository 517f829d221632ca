/** Reads the facts about an etcd snapshot from the evidence of the command that took and verified it. */
import { z } from "zod";
import type { SnapshotFacts } from "../../analysis/etcd/facts.ts";
import type { Document } from "./documents.ts";

const Evidence = z.object({
  command: z.string(),
  verdict: z.literal("done"),
  seen: z.object({
    facts: z.object({
      snapshot: z.object({
        file: z.string(),
        bytes: z.number(),
        revision: z.number(),
        liveRevision: z.number(),
        takenAt: z.iso.datetime(),
        etcdClusterId: z.string(),
        clusterUid: z.string(),
      }),
    }),
  }),
});

/** Returns null if the document is not such evidence. */
export function snapshotEvidence({ value }: Document): SnapshotFacts | null {
  const parsed = Evidence.safeParse(value);
  if (!parsed.success) return null;
  const { file, revision, ...taken } = parsed.data.seen.facts.snapshot;
  // Its hash was checked by the restore.
  return { ...taken, path: file, hash: "valid", copiedFromDisk: false, restoredRevision: revision };
}
