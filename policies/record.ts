/** Finds the ConfigMap in a stack that records the last stage begun. */
import { RECORD } from "../analysis/documents/record.ts";
import { readText } from "./reading.ts";
import type { ResourceView, StackView } from "./view.ts";

export function recordsOf(stack: StackView): readonly ResourceView[] {
  return stack
    .ofType("kubernetes:core/v1:ConfigMap")
    .filter(
      (one) =>
        readText(one, "metadata", "name").text === RECORD.name &&
        readText(one, "metadata", "namespace").text === RECORD.namespace,
    );
}
