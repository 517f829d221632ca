/**
 * Handles resources that the engine deleted and recreated, but was killed before recording. `pulumi import` rejects a name
 * that is already in the state, so the old entry gets the new id and inputs. A refresh then reads the rest from AWS.
 */
import { z } from "zod";
import type { Judged } from "./verdict.ts";

/** Loose, so that all other fields pass through unchanged. */
const Entry = z.looseObject({
  urn: z.string(),
  outputs: z.record(z.string(), z.unknown()).default({}),
  pendingReplacement: z.boolean().optional(),
});
const Exported = z.looseObject({ deployment: z.looseObject({ resources: z.array(Entry) }) });

export const recreatedUrns = (judged: readonly Judged[]): string[] =>
  judged.filter(({ verdict }) => verdict.kind === "remade").map(({ create }) => create.urn);

/** @param text  the state, as `pulumi stack export` writes it */
export function withRecreated(text: string, judged: readonly Judged[]): string {
  const recreated = new Map(
    judged.flatMap(({ create, verdict }) =>
      verdict.kind === "remade" ? [[create.urn, { id: verdict.importId, inputs: create.inputs }]] : [],
    ),
  );
  if (recreated.size === 0) return text;
  const state = Exported.parse(JSON.parse(text));
  const resources = state.deployment.resources.map((entry) => {
    const replacement = entry.pendingReplacement === true ? recreated.get(entry.urn) : undefined;
    if (replacement === undefined) return entry;
    const { pendingReplacement: _, ...rest } = entry;
    const { __defaults: __, ...requested } = replacement.inputs;
    // The provider's note on the shape of the old outputs. It refuses to read outputs that no longer match the note
    // (pulumi-terraform-bridge, pkg/reservedkeys), and writes a new one at the refresh.
    const { __pulumi_raw_state_delta: ___, ...outputs } = entry.outputs;
    return { ...rest, ...replacement, outputs: { ...outputs, ...requested } };
  });
  return JSON.stringify({ ...state, deployment: { ...state.deployment, resources } });
}
