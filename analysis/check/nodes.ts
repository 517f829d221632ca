/** Nodes that a question names and that are not there: an answer for no node at all would look like a good one. */
import { refuse, type Finding } from "../finding.ts";
import type { Inventory } from "../inventory.ts";
import { didYouMean } from "../support/suggest.ts";

export function onlyKnown(inventory: Inventory, names: readonly string[]): Finding[] {
  const known = inventory.nodes.map(({ name }) => name);
  return names
    .filter((name) => !known.includes(name))
    .map((name) =>
      refuse(
        "NODE-UNKNOWN",
        `Node ${name}`,
        `is not there${didYouMean(name, known)}`,
        "a question is about nodes of this cluster",
        "name it as `kubectl get nodes` does",
      ),
    );
}
