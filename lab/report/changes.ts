/** What one update did, from the engine's own events. */
import type { EngineEvent } from "../engine/index.ts";
import type { StageChanges } from "./data.ts";

/** The steps of a replacement other than `replace` itself. */
const PARTS: ReadonlySet<string> = new Set(["create-replacement", "delete-replaced"]);

export function changesOf(events: readonly EngineEvent[]): StageChanges {
  const resources: { name: string; type: string; op: string }[] = [];
  const counts: Record<string, number> = {};
  for (const { resOutputsEvent: done, resOpFailedEvent: failed } of events) {
    const metadata = (done ?? failed)?.metadata;
    if (metadata === undefined || done?.planning === true || PARTS.has(metadata.op)) continue;
    const op = done === undefined ? `failed ${metadata.op}` : metadata.op;
    counts[op] = (counts[op] ?? 0) + 1;
    if (op === "same" || op === "read") continue;
    resources.push({ name: metadata.urn.slice(metadata.urn.lastIndexOf("::") + 2), type: metadata.type, op });
  }
  return { counts, resources };
}
