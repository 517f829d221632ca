/** Node selectors and node affinity, as the scheduler reads them (k8s.io/component-helpers/scheduling/corev1/nodeaffinity). */

import type { NodeFacts, NodeRequirement, NodeTerm } from "../inventory.ts";

export type LabelledNode = Pick<NodeFacts, "name" | "labels">;

export const ZONE_LABEL = "topology.kubernetes.io/zone";

/**
 * Other names of the zone: the label's former name, and the key that the EBS CSI driver puts into a volume's affinity. The
 * driver sets its own label only once it runs on the node, so a new node may lack it for a moment.
 */
const ZONE_KEYS: ReadonlySet<string> = new Set([
  ZONE_LABEL,
  "failure-domain.beta.kubernetes.io/zone",
  "topology.ebs.csi.aws.com/zone",
]);

export const isZoneKey = (key: string): boolean => ZONE_KEYS.has(key);

const REGION_KEYS: ReadonlySet<string> = new Set([
  "topology.kubernetes.io/region",
  "failure-domain.beta.kubernetes.io/region",
]);

/** Reads a label under any of its names. Assumes the labels that every node has, which a trimmed file may lack. */
export function labelOf({ name, labels }: LabelledNode, key: string): string | undefined {
  const actual = labels[key];
  if (actual !== undefined) return actual;
  const zone = labels[ZONE_LABEL];
  if (isZoneKey(key)) return zone;
  // A zone's name starts with its region: `eu-central-1a`, `europe-west1-b`.
  if (REGION_KEYS.has(key)) return labels["topology.kubernetes.io/region"] ?? zone?.replace(/-?[a-z]$/, "");
  if (key === "kubernetes.io/hostname") return name;
  return key === "kubernetes.io/os" ? "linux" : undefined;
}

/** Whether any term matches. Null matches every node; an empty list or an empty term matches none. */
export const matchesTerms = (terms: readonly NodeTerm[] | null, node: LabelledNode): boolean =>
  terms === null || terms.some((term) => matchesTerm(term, node));

function matchesTerm({ expressions, fields }: NodeTerm, node: LabelledNode): boolean {
  if (expressions.length === 0 && fields.length === 0) return false;
  return (
    expressions.every((one) => matchesRequirement(one, labelOf(node, one.key))) &&
    fields.every((one) => matchesRequirement(one, one.key === "metadata.name" ? node.name : undefined))
  );
}

export const matchesNodeSelector = (
  selector: Readonly<Record<string, string>>,
  node: LabelledNode,
): boolean => Object.entries(selector).every(([key, value]) => labelOf(node, key) === value);

/** @param value the node's label; undefined if it has none */
function matchesRequirement({ operator, values }: NodeRequirement, value: string | undefined): boolean {
  switch (operator) {
    case "In":
      return value !== undefined && values.includes(value);
    case "NotIn":
      return value === undefined || !values.includes(value);
    case "Exists":
      return value !== undefined;
    case "DoesNotExist":
      return value === undefined;
    case "Gt":
    case "Lt": {
      const [limit] = values.map(wholeNumber);
      const actual = value === undefined ? null : wholeNumber(value);
      if (actual === null || limit === undefined || limit === null) return false;
      return operator === "Gt" ? actual > limit : actual < limit;
    }
  }
}

const wholeNumber = (text: string): number | null => (/^[+-]?\d+$/.test(text) ? Number(text) : null);

/** Formats terms for a message: `zone In [eu-central-1c]`. */
export const termsText = (terms: readonly NodeTerm[]): string =>
  terms
    .map(({ expressions, fields }) =>
      [...expressions, ...fields]
        .map(
          ({ key, operator, values }) =>
            `${key} ${operator}${values.length === 0 ? "" : ` [${values.join(", ")}]`}`,
        )
        .join(" and "),
    )
    .join(", or ");
