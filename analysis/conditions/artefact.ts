/** The condition that an artefact exists and matches the live cluster. */
import { z } from "zod";
import {
  ARTEFACT,
  afterDrainFileFindings,
  cordonFileFindings,
  cordonNoteFindings,
  drainFileFindings,
  rolloutFileFindings,
  uncordonFileFindings,
  versionsFileFindings,
} from "../artefacts/artefacts.ts";
import type { Finding } from "../finding.ts";
import { runbookFindings } from "../artefacts/runbook-findings.ts";
import { skewDocumentFindings } from "../artefacts/skew-template.ts";
import { required } from "../unread.ts";
import { condition } from "./condition.ts";
import type { Artefact } from "../world.ts";

/** What an artefact must match. */
export const Expectation = z.discriminatedUnion("name", [
  z.strictObject({ name: z.literal("versions.json") }),
  z.strictObject({ name: z.literal("cordon.txt"), node: z.string() }),
  z.strictObject({ name: z.literal("cordon-note.txt") }),
  z.strictObject({ name: z.literal("drain.txt"), node: z.string() }),
  z.strictObject({ name: z.literal("after-drain.txt"), node: z.string(), replicas: z.number() }),
  z.strictObject({ name: z.literal("uncordon.txt"), node: z.string() }),
  z.strictObject({ name: z.literal("skew.yaml") }),
  z.strictObject({ name: z.literal("runbook.md"), target: z.string() }),
  z.strictObject({ name: z.literal("rollout.json") }),
]);
export type ArtefactExpectation = z.output<typeof Expectation>;

/** In the order in which the stages write them. */
export const ARTEFACT_NAMES = Expectation.options.map((option) => option.shape.name.value);

export interface ClusterVersions {
  /** Null if unknown, which skips the comparison. */
  readonly server: string | null;
  /** Node name to kubelet version. */
  readonly nodes: Readonly<Record<string, string>>;
}

export const artefact = condition(
  Expectation,
  (world, expectation) => {
    const found = required(world.artefacts[expectation.name]);
    const { cluster, nodes } = world.inventory;
    const versions = Object.fromEntries(nodes.map((node) => [node.name, node.kubeletVersion]));
    return artefactFindings(found, expectation, { server: cluster.serverVersion, nodes: versions });
  },
  ["artefacts"],
);

/** @param found null when there is no such file */
export function artefactFindings(
  found: Artefact | null,
  expectation: ArtefactExpectation,
  live: ClusterVersions,
): readonly Finding[] {
  if (found === null) return [ARTEFACT(expectation.name, "does not exist")];
  const { text } = found;
  const nodes = Object.keys(live.nodes);
  switch (expectation.name) {
    case "versions.json":
      return versionsFileFindings(text, {
        nodes: live.nodes,
        ...(live.server === null ? {} : { server: live.server }),
      });
    case "cordon.txt":
      return cordonFileFindings(text, { node: expectation.node, nodes });
    case "cordon-note.txt":
      return cordonNoteFindings(text);
    case "drain.txt":
      // A node may have had nothing to evict. The evicted pods are compared with the evidence instead.
      return drainFileFindings(text, { node: expectation.node, evicted: [] });
    case "after-drain.txt":
      return afterDrainFileFindings(text, { node: expectation.node, nodes, replicas: expectation.replicas });
    case "uncordon.txt":
      return uncordonFileFindings(text, { node: expectation.node });
    case "skew.yaml":
      if (found.yaml?.ok !== true)
        return [ARTEFACT("skew.yaml", `is not valid YAML: ${found.yaml?.why ?? "it was not parsed"}`)];
      return skewDocumentFindings(found.yaml.value).map((finding) => ({
        ...finding,
        subject: `skew.yaml ${finding.subject}`,
      }));
    case "runbook.md":
      return runbookFindings(text, { nodes, target: expectation.target });
    case "rollout.json":
      return rolloutFileFindings(text, nodes);
  }
}
