/**
 * Selectors that a Kubernetes upgrade empties, because it takes a node label away. Custom resources count as much as pods:
 * a BGP peer that selected its route reflectors by the `master` label took a whole cluster's network down for 314 minutes.
 */

import type { Finding } from "../finding.ts";
import { type Version, atLeast, formatMinor, parseVersion } from "./versions.ts";

export interface RemovedLabel {
  readonly label: string;
  /** What is there in its place. */
  readonly successor: string;
  /** First version whose nodes come without the label. */
  readonly labelGoneIn: string;
  /** First version whose nodes come without the taint of that key. Null: they never came with one. */
  readonly taintGoneIn: string | null;
  /** Nodes that have it keep it: only new ones come without. */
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

/** k3s and RKE2 set it ten minors longer, and no taint (k3s-io/k3s#11117, rancher/rke2#7042). */
const REMOVED_BY_RANCHER: readonly RemovedLabel[] = REMOVED_LABELS.map((one) => ({
  ...one,
  labelGoneIn: "1.34.0",
  taintGoneIn: null,
  kept: true,
}));

const isRancher = ({ vendor }: Version): boolean => /^\+(k3s|rke2)/.test(vendor);

/** Its machine-config operator goes on to set the label, beside its successor (openshift/openshift-docs#90331). */
const isOpenShiftNode = (object: unknown): boolean =>
  isObject(object) &&
  object["kind"] === "Node" &&
  isObject(object["metadata"]) &&
  isObject(object["metadata"]["labels"]) &&
  Object.hasOwn(object["metadata"]["labels"], "node.openshift.io/os_id");

/**
 * `objects`: anything that `kubectl get -o json` gives, custom resources included; `status` is not looked at, nor
 * `metadata` but for annotations that select. Refuses selectors that would select otherwise after the step, warns of mere preferences and of tolerations without
 * their successor. A selector that has the successor as an alternative is fine.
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

/** Nodes have the taint themselves; the others tell of something. */
const NO_SELECTORS: readonly unknown[] = ["Node", "Event", "ControllerRevision", "CustomResourceDefinition"];

/** Also what is over: a finished pod or Job, and the ReplicaSet that a Deployment keeps of a former revision. */
function selectsNothing({ kind, metadata, spec, status }: Json): boolean {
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
  /** Scheduling goes on without a node that fits. */
  readonly preference: boolean;
}

interface Uses {
  readonly selectors: Use[];
  readonly tolerations: string[];
}

function usesOf(object: Json, one: RemovedLabel): Uses {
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

/** Of a namespace for its pods (admission plugin PodNodeSelector), of a Service for its load balancer's targets. */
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
    // What taints nodes selects none: Cluster API's KubeadmControlPlane, Karpenter's NodePool.
    if (/taints$/i.test(path.at(-1) ?? "")) return;
    // Custom resources have others too, such as Calico's `controlPlaneTolerations`.
    if (/tolerations$/i.test(path.at(-1) ?? "")) {
      const at = value.findIndex((item) => isObject(item) && item["key"] === one.label);
      if (at >= 0 && !value.some((item) => toleratesSuccessor(item, one)))
        uses.tolerations.push(`${path.join(".")}.${at}`);
      return;
    }
    // The terms of a node affinity are alternatives, as MetalLB's `nodeSelectors` are: one that names the successor, and not both, is enough.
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

/** Whoever keeps off nodes with either label goes on to keep off the same ones. */
const excludes = (item: unknown, label: string): boolean =>
  isObject(item) &&
  item["key"] === label &&
  (item["operator"] === "DoesNotExist" || item["operator"] === "NotIn");

const excludesBoth = (text: string, { label, successor }: RemovedLabel): boolean =>
  [label, successor].every((one) => new RegExp(`!\\s*(has\\(\\s*)?${escaped(one)}`).test(text));

/** Of both labels: one is enough, unless a selector wants both. A script of several lines is none. */
const isAlternative = (text: string): boolean => !text.includes("&&") || /\|\||\n/.test(text);

const escaped = (label: string): string => label.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");

const mentions = (text: string, label: string): boolean =>
  new RegExp(`(?<![A-Za-z0-9._/-])${escaped(label)}(?![A-Za-z0-9._/-])`).test(text);

function selectorFinding(subject: string, { path, preference }: Use, one: RemovedLabel): Finding {
  const gone = formatMinor(parseVersion(one.labelGoneIn));
  return {
    code: "UPGRADE-LABEL-REMOVED",
    severity: preference || one.kept === true ? "warn" : "refuse",
    subject,
    message: `${path} goes by the node label ${one.label}, which no ${one.kept === true ? "new " : ""}node has from ${gone} on`,
    rule: `${gone} replaces the label ${one.label} by ${one.successor}`,
    repair: `select by ${one.successor}, or by either, before the upgrade`,
  };
}

function tolerationFinding(subject: string, path: string, one: RemovedLabel): Finding {
  const gone = formatMinor(parseVersion(one.taintGoneIn ?? one.labelGoneIn));
  return {
    code: "UPGRADE-TAINT-REMOVED",
    severity: "warn",
    subject,
    message: `${path} tolerates the taint ${one.label}, but not ${one.successor}, which takes its place`,
    rule: `control-plane nodes are tainted ${one.successor} from 1.24 on, and no longer ${one.label} from ${gone} on`,
    repair: `add a toleration of ${one.successor}`,
  };
}

type Json = Readonly<Record<string, unknown>>;

export const isObject = (value: unknown): value is Json =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** `Deployment shop/web`. */
export function nameOf(object: Json): string {
  const metadata = isObject(object["metadata"]) ? object["metadata"] : object;
  const text = (value: unknown): string | null => (typeof value === "string" && value !== "" ? value : null);
  const namespace = text(metadata["namespace"]);
  const name = text(metadata["name"]) ?? "without a name";
  return `${text(object["kind"]) ?? "object"} ${namespace === null ? "" : `${namespace}/`}${name}`;
}
