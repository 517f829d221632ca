/**
 * Finds selectors that stop matching because a Kubernetes upgrade removes a node label. Custom resources matter as much as pods:
 * a BGP peer that selected its route reflectors by the `master` label took a whole cluster's network down for 314 minutes.
 */

import { defineRule, type Finding } from "../finding.ts";
import { isObject, type JsonObject } from "../support/json.ts";
import { type Version, atLeast, formatMinor, parseVersion } from "./versions.ts";

const UPGRADE_LABEL_REMOVED = defineRule({
  code: "UPGRADE-LABEL-REMOVED",
  severity: "refuse",
  rule: "a selector must not depend on a node label that the upgrade removes (kubernetes/enhancements, KEP 2067)",
  repair: "select by the new label, or by either, before the upgrade",
});

const UPGRADE_TAINT_REMOVED = defineRule({
  code: "UPGRADE-TAINT-REMOVED",
  severity: "warn",
  rule: "control-plane nodes have the taint node-role.kubernetes.io/control-plane since 1.24, and pods on them must tolerate it (kubernetes/enhancements, KEP 2067)",
  repair: "add a toleration for the new taint",
});

export interface RemovedLabel {
  readonly label: string;
  readonly successor: string;
  /** First version whose nodes come without the label. */
  readonly labelGoneIn: string;
  /** First version whose nodes come without the taint of that key; null if they never had it. */
  readonly taintGoneIn: string | null;
  /** Existing nodes keep the label, and only new nodes lack it. */
  readonly kept?: boolean;
}

/** kubeadm stopped setting the label in 1.24 and the taint in 1.25 (kubernetes/enhancements, KEP 2067). */
export const REMOVED_LABELS: readonly RemovedLabel[] = [
  {
    label: "node-role.kubernetes.io/master",
    successor: "node-role.kubernetes.io/control-plane",
    labelGoneIn: "1.24.0",
    taintGoneIn: "1.25.0",
  },
];

/** k3s and RKE2 set the label for ten more minors, and never set the taint (k3s-io/k3s#11117, rancher/rke2#7042). */
const REMOVED_BY_RANCHER: readonly RemovedLabel[] = REMOVED_LABELS.map((one) => ({
  ...one,
  labelGoneIn: "1.34.0",
  taintGoneIn: null,
  kept: true,
}));

const isRancher = ({ vendor }: Version): boolean => /^\+(k3s|rke2)/.test(vendor);

/** OpenShift's machine-config operator keeps setting both labels (openshift/openshift-docs#90331). */
const isOpenShiftNode = (object: unknown): boolean =>
  isObject(object) &&
  object["kind"] === "Node" &&
  isObject(object["metadata"]) &&
  isObject(object["metadata"]["labels"]) &&
  Object.hasOwn(object["metadata"]["labels"], "node.openshift.io/os_id");

/**
 * Refuses selectors that would match differently after the upgrade, unless they accept the new label as an alternative. Warns of
 * scheduling preferences, and of tolerations that lack the new taint.
 * @param objects any output of `kubectl get -o json`. `status` is ignored, and so is `metadata` except for selector annotations.
 * @throws VersionError
 */
export function removedLabelFindings(
  upgrade: { readonly from: string; readonly to: string },
  objects: readonly unknown[],
): Finding[] {
  const [from, to] = [parseVersion(upgrade.from), parseVersion(upgrade.to)];
  if (objects.some(isOpenShiftNode)) return [];
  const findings: Finding[] = [];
  for (const one of isRancher(from) ? REMOVED_BY_RANCHER : REMOVED_LABELS) {
    const labelGoes = crosses(from, to, one.labelGoneIn);
    const taintGoes = one.taintGoneIn !== null && (labelGoes || crosses(from, to, one.taintGoneIn));
    if (!labelGoes && !taintGoes) continue;
    for (const object of objects) {
      if (!isObject(object) || selectsNothing(object)) continue;
      const uses = usesOf(object, one);
      const subject = nameOf(object);
      if (labelGoes) findings.push(...uses.selectors.map((use) => selectorFinding(subject, use, one)));
      findings.push(...uses.tolerations.map((path) => tolerationFinding(subject, path, one)));
    }
  }
  return findings;
}

/** Nodes carry the taint themselves, and the other kinds only describe objects. */
const NO_SELECTORS: readonly unknown[] = ["Node", "Event", "ControllerRevision", "CustomResourceDefinition"];

/** Also true for a finished pod or Job, and for the ReplicaSet of a Deployment's earlier revision. */
function selectsNothing({ kind, metadata, spec, status }: JsonObject): boolean {
  if (kind === "Pod")
    return isObject(status) && (status["phase"] === "Succeeded" || status["phase"] === "Failed");
  if (kind === "Job") return isObject(status) && status["completionTime"] !== undefined;
  if (kind === "ReplicaSet")
    return (
      isObject(spec) &&
      spec["replicas"] === 0 &&
      isObject(metadata) &&
      Array.isArray(metadata["ownerReferences"])
    );
  return NO_SELECTORS.includes(kind);
}

const crosses = (from: Version, to: Version, gone: string): boolean =>
  !atLeast(from, gone) && atLeast(to, gone);

interface Use {
  readonly path: string;
  /** The pod is scheduled even if no node matches. */
  readonly preference: boolean;
}

interface Uses {
  readonly selectors: Use[];
  readonly tolerations: string[];
}

function usesOf(object: JsonObject, one: RemovedLabel): Uses {
  const uses: Uses = { selectors: [], tolerations: [] };
  for (const [key, value] of Object.entries(object)) {
    if (key !== "metadata" && key !== "status") walk(value, [key], one, uses);
  }
  const { annotations } = isObject(object["metadata"]) ? object["metadata"] : {};
  for (const [key, value] of Object.entries(isObject(annotations) ? annotations : {})) {
    if (SELECTS.test(key)) walk(value, ["metadata", "annotations", key], one, uses);
  }
  return uses;
}

/** Annotations that select nodes: for a namespace's pods (admission plugin PodNodeSelector), or for a Service's load balancer. */
const SELECTS = /\/(node-selector|.*-target-node-labels)$/;

function walk(value: unknown, path: readonly string[], one: RemovedLabel, uses: Uses): void {
  const note = (): void => {
    uses.selectors.push({
      path: path.join("."),
      preference: path.some((part) => part.startsWith("preferred")),
    });
  };
  if (typeof value === "string") {
    // Selector languages of custom resources: has(label), label == 'x', label=x.
    const isFine = mentions(value, one.successor) && (isAlternative(value) || excludesBoth(value, one));
    if (mentions(value, one.label) && !isFine) note();
    return;
  }
  if (Array.isArray(value)) {
    // A list of taints selects no nodes, as in Cluster API's KubeadmControlPlane or Karpenter's NodePool.
    if (/taints$/i.test(path.at(-1) ?? "")) return;
    // Custom resources use other field names too, such as Calico's `controlPlaneTolerations`.
    if (/tolerations$/i.test(path.at(-1) ?? "")) {
      const at = value.findIndex((item) => isObject(item) && item["key"] === one.label);
      if (at >= 0 && !value.some((item) => toleratesSuccessor(item, one)))
        uses.tolerations.push(`${path.join(".")}.${at}`);
      return;
    }
    // Node affinity terms and MetalLB's `nodeSelectors` are alternatives, so one term with only the new label is enough.
    const texts = /selector(s|terms)$/i.test(path.at(-1) ?? "")
      ? value.map((term) => JSON.stringify(term))
      : [];
    if (texts.some((term) => term.includes(one.successor) && !mentions(term, one.label))) return;
    const outside = value.some((item) => excludes(item, one.successor));
    value.forEach((item, index) => {
      if (!outside || !excludes(item, one.label)) walk(item, [...path, String(index)], one, uses);
    });
    return;
  }
  if (!isObject(value)) return;
  // matchLabels, nodeSelector and the like have the label as a key.
  if (Object.hasOwn(value, one.label)) note();
  for (const [key, inner] of Object.entries(value)) {
    if (key !== "metadata" || !isMetadata(inner)) walk(inner, [...path, key], one, uses);
  }
}

/** A pod template's metadata has labels of pods, which are not selectors of nodes. */
const isMetadata = (value: unknown): boolean =>
  isObject(value) && ["labels", "annotations", "name"].some((key) => Object.hasOwn(value, key));

function toleratesSuccessor(item: unknown, { successor }: RemovedLabel): boolean {
  if (!isObject(item)) return false;
  const key = item["key"];
  return key === successor || ((key === undefined || key === "") && item["operator"] === "Exists");
}

/** A selector that excludes both labels excludes the same nodes after the upgrade. */
const excludes = (item: unknown, label: string): boolean =>
  isObject(item) &&
  item["key"] === label &&
  (item["operator"] === "DoesNotExist" || item["operator"] === "NotIn");

const excludesBoth = (text: string, { label, successor }: RemovedLabel): boolean =>
  [label, successor].every((one) => new RegExp(`!\\s*(has\\(\\s*)?${escaped(one)}`).test(text));

/** Whether a text with both labels needs only one of them. A text of several lines is a script, not a selector. */
const isAlternative = (text: string): boolean => !text.includes("&&") || /\|\||\n/.test(text);

const escaped = (label: string): string => label.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");

const mentions = (text: string, label: string): boolean =>
  new RegExp(`(?<![A-Za-z0-9._/-])${escaped(label)}(?![A-Za-z0-9._/-])`).test(text);

function selectorFinding(subject: string, { path, preference }: Use, one: RemovedLabel): Finding {
  const gone = formatMinor(parseVersion(one.labelGoneIn));
  const message = `${path} selects by the node label ${one.label}, which no ${one.kept === true ? "new " : ""}node has in ${gone} and later`;
  return UPGRADE_LABEL_REMOVED(subject, message, {
    severity: preference || one.kept === true ? "warn" : "refuse",
    repair: `select by ${one.successor}, or by either, before the upgrade`,
  });
}

function tolerationFinding(subject: string, path: string, one: RemovedLabel): Finding {
  const gone = formatMinor(parseVersion(one.taintGoneIn ?? one.labelGoneIn));
  const message = `${path} tolerates the taint ${one.label}, which is removed in ${gone}, but not its replacement ${one.successor}`;
  return UPGRADE_TAINT_REMOVED(subject, message, { repair: `add a toleration for ${one.successor}` });
}

/** `Deployment shop/web`. */
export function nameOf(object: JsonObject): string {
  const metadata = isObject(object["metadata"]) ? object["metadata"] : object;
  const text = (value: unknown): string | null => (typeof value === "string" && value !== "" ? value : null);
  const namespace = text(metadata["namespace"]);
  const name = text(metadata["name"]) ?? "without a name";
  return `${text(object["kind"]) ?? "object"} ${namespace === null ? "" : `${namespace}/`}${name}`;
}
