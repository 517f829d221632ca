/** Writes the list of volumes that stay on the old machines as an emergency copy. */
import type { VolumeFacts } from "../inventory.ts";
import { matchesTerms, type LabelledNode } from "../workloads/node-affinity.ts";
import { claimOf } from "./volumes.ts";

export interface Kept {
  readonly machines: readonly { readonly node: string; readonly address: string }[];
  readonly volumes: readonly VolumeFacts[];
  /** `2027-03-31` */
  readonly until: string;
}

/** The old Nodes are deleted by now, so their volumes are the released ones that no remaining node can mount. */
export const volumesLeftBehind = (
  volumes: readonly VolumeFacts[],
  nodes: readonly LabelledNode[],
): VolumeFacts[] =>
  volumes.filter(
    ({ phase, nodeAffinity }) =>
      phase === "Released" && !nodes.some((node) => matchesTerms(nodeAffinity, node)),
  );

export const keptList = ({ machines, volumes, until }: Kept): string =>
  [
    "# Emergency copy",
    "",
    `Untouched until ${until}. The machines are off; only their partitions STATE and EPHEMERAL were wiped.`,
    "",
    "| machine | address |",
    "| --- | --- |",
    ...machines.map(({ node, address }) => `| ${node} | ${address} |`),
    "",
    "| volume | was claim | folder |",
    "| --- | --- | --- |",
    ...volumes.map((volume) => `| ${volume.name} | ${claimOf(volume) ?? ""} | ${volume.path ?? ""} |`),
    "",
    "Volumes of the claims in `server.keep.lose` may be wiped or unreadable.",
    "",
    "To read the others, boot the machine from a Linux live system and mount the data disk.",
    "An encrypted disk needs a key without `lockToState` from the machine's former config:",
    "open it with `cryptsetup` and its passphrase, or boot Talos on the same machine with the same volume document.",
    "",
  ].join("\n");
