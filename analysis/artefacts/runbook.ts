/**
 * Renders the runbook for one upgrade of one cluster.
 * The check finds the first line that mentions each of: etcd snapshot, `kubeadm upgrade plan`, `… apply`, `… node`,
 * `drain`, `uncordon`. These must be different lines, in this order. So the text must not mention a step early, and a
 * node called `drain-1` must not appear before the first real drain: see {@link aliases}.
 */

import { SKEW_RULE, skewWindow } from "../versions/skew.ts";
import { type Rollout, rolloutFindings } from "./rollout.ts";
import { formatMinor, formatVersion, minorOf, parseVersion } from "../versions/versions.ts";

export interface RunbookNode {
  readonly name: string;
  readonly controlPlane: boolean;
  readonly kubeletVersion: string;
}

export interface RunbookFacts {
  /** A display name, such as the kubeconfig's context. */
  readonly cluster: string;
  /** UID of kube-system, so that the runbook can't be used on a look-alike. */
  readonly clusterUid?: string;
  /** The known versions of the API servers; at least one. */
  readonly serverVersions: readonly string[];
  readonly nodes: readonly RunbookNode[];
  /** A full version, `1.35.0` or `v1.35.0`. */
  readonly target: string;
  readonly rollout: Rollout;
  /** Where the snapshot is saved, on a machine outside the cluster. */
  readonly snapshotPath: string;
  /** The endpoints for the snapshot. If omitted, the command uses the reader's ETCDCTL_ENDPOINTS. */
  readonly etcdEndpoints?: string;
}

/**
 * Deterministic: the same facts give the same bytes.
 * @throws VersionError if a version is malformed; RangeError if nodes or server versions are missing, or if the rollout
 * is invalid.
 */
export function renderRunbook(facts: RunbookFacts): string {
  const { nodes, rollout } = facts;
  if (nodes.length === 0) throw new RangeError("a runbook needs at least one node");
  if (facts.serverVersions.length === 0)
    throw new RangeError("a runbook needs the version of at least one API server");
  const wrong = rolloutFindings(
    rollout,
    nodes.map(({ name }) => name),
  )[0];
  if (wrong !== undefined)
    throw new RangeError(`cannot write a runbook for an invalid rollout: ${wrong.subject} ${wrong.message}`);
  const target = formatVersion(parseVersion(facts.target));
  const alias = aliases([
    ...nodes.map(({ name }) => name),
    facts.cluster,
    facts.snapshotPath,
    facts.etcdEndpoints ?? "",
  ]);
  const controlPlane = nodes.filter((node) => node.controlPlane).map(({ name }) => name);
  const order = rollout.stages.flatMap((stage) => stage.nodes);
  const [first = order[0] ?? "", ...others] = order.filter((name) => controlPlane.includes(name));
  const lines = [
    ...opening(facts, target, alias),
    ...snapshotSteps(facts, alias),
    ...controlPlaneSteps({ first, others, target, alias }),
    ...nodeSteps({ facts, controlPlane, target, alias }),
    ...restoreSteps(facts, alias),
    ...overview(facts, order, alias),
  ];
  return `${lines.join("\n")}\n`;
}

type Alias = (text: string) => string;

/** A name with one of these words is written as a shell variable, until the table at the end. */
const STEP_WORDS = /kubeadm|drain|cordon/i;

/** @returns a function that replaces a name with `$NAME_<n>` if it could be mistaken for a step. */
function aliases(texts: readonly string[]): Alias {
  const known = new Map<string, string>();
  for (const text of texts) {
    if (STEP_WORDS.test(text) && !known.has(text)) known.set(text, `$NAME_${known.size + 1}`);
  }
  return (text) => known.get(text) ?? text.replace(/\s+/g, " ");
}

function opening(facts: RunbookFacts, target: string, alias: Alias): string[] {
  const { serverVersions } = facts;
  const window = skewWindow([...serverVersions, target].map((version) => minorOf(version)));
  const aliased = [...facts.nodes.map(({ name }) => name), facts.cluster].some(
    (name) => alias(name) !== name,
  );
  return [
    `# Upgrade of ${alias(facts.cluster)} to ${target}`,
    "",
    "## What cannot be undone",
    "",
    `Step 6 converts the cluster's stored data for ${target}. No command can undo that.`,
    "A downgrade does not exist: no supported path leads to an earlier minor or patch of the control plane.",
    "The only way back is to restore the snapshot of step 1, and everything written since then is lost.",
    "Minor versions cannot be skipped: they go one at a time, and the control plane goes before the nodes.",
    "",
    "## Current state",
    "",
    `- API servers: ${[...new Set(serverVersions)].join(", ")}; target: ${target}.`,
    ...(facts.clusterUid === undefined
      ? []
      : [`- UID of the namespace kube-system: ${facts.clusterUid}. If it differs, stop: wrong cluster.`]),
    `- ${facts.nodes.length} nodes; all are listed with roles and versions at the end.`,
    `- During the upgrade, kubelets from ${formatMinor(window.kubelet.min)} to ${formatMinor(window.kubelet.max)} and ` +
      `kubectl from ${formatMinor(window.kubectl.min)} to ${formatMinor(window.kubectl.max)} are supported (${SKEW_RULE}).`,
    ...(aliased
      ? ["- Some names are written as $NAME_1, $NAME_2, …; set these variables first, from the last section."]
      : []),
    "",
  ];
}

function snapshotSteps({ snapshotPath, etcdEndpoints }: RunbookFacts, alias: Alias): string[] {
  const endpoints = etcdEndpoints === undefined ? "" : ` --endpoints=${alias(etcdEndpoints)}`;
  const file = shellWord(alias(snapshotPath));
  return [
    "## Before anything changes",
    "",
    `1. Save the etcd snapshot: \`etcdctl${endpoints} snapshot save ${file}\``,
    `2. Verify its hash and revision: \`etcdutl snapshot status ${file} --write-out=table\``,
    `3. Verify that it restores: \`etcdutl snapshot restore ${file} --data-dir "$(mktemp -d)/restored"\``,
    "   If one of these fails, stop here. Nothing has been changed.",
    "",
  ];
}

function controlPlaneSteps(given: {
  first: string;
  others: readonly string[];
  target: string;
  alias: Alias;
}): string[] {
  const { first, others, target, alias } = given;
  const version = target.replace(/^v/, "");
  return [
    "## The control plane",
    "",
    `4. On ${alias(first)}, the first control-plane node, install the tool at ${version} and read what it would do:`,
    "   `kubeadm upgrade plan`",
    "   Here and below, append the flags of `upgrade.machine.kubeadmFlags` if the stack sets any.",
    "5. Complete the manual steps and component upgrades that it lists before you continue.",
    `6. Still on ${alias(first)}, and on no other node:`,
    `   \`kubeadm upgrade apply ${target}\``,
    "7. On every other control-plane node, one at a time, waiting until each is healthy again:",
    "   `kubeadm upgrade node`",
    others.length === 0
      ? "   This cluster has no other control-plane node."
      : `   They are, in this order: ${others.map(alias).join(", ")}.`,
    "",
  ];
}

interface NodePart {
  readonly facts: RunbookFacts;
  readonly controlPlane: readonly string[];
  readonly target: string;
  readonly alias: Alias;
}

function nodeSteps(part: NodePart): string[] {
  const { stages, verify_between_stages: checks } = part.facts.rollout;
  const versions = new Map(part.facts.nodes.map(({ name, kubeletVersion }) => [name, kubeletVersion]));
  return [
    "## The nodes, stage by stage",
    "",
    ...stages.flatMap(({ stage, nodes }) => [
      `### Stage ${stage}`,
      "",
      ...nodes.flatMap((name) => oneNode(part, name, versions.get(name) ?? "unknown")),
      `After ${stage}, continue only if all of the following hold. Otherwise stop and leave the other nodes as they are:`,
      "",
      ...checks.map((check) => `- ${oneLine(check)}`),
      "",
    ]),
  ];
}

function oneNode({ controlPlane, target, alias }: NodePart, name: string, from: string): string[] {
  const version = target.replace(/^v/, "");
  const tool = controlPlane.includes(name) ? [] : ["   `kubeadm upgrade node`"];
  return [
    `Node ${alias(name)}, kubelet ${from} to ${target}:`,
    "",
    ...tool,
    `   \`kubectl drain "${alias(name)}" --ignore-daemonsets --timeout=30m\``,
    "   If that command refuses, inspect each pod that it names and save any data that you need. Do not force it.",
    `   install kubelet and kubectl ${version} on it, then: \`systemctl daemon-reload && systemctl restart kubelet\``,
    `   \`kubectl wait --for=condition=Ready "node/${alias(name)}" --timeout=10m\``,
    `   \`kubectl uncordon "${alias(name)}"\``,
    "",
  ];
}

const shellWord = (text: string): string =>
  /^[$\w./:@%+=,-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;

/** The user's checks appear after the first step of each kind, so they may contain any words. */
const oneLine = (text: string): string => text.replace(/\s+/g, " ").trim();

function restoreSteps({ snapshotPath }: RunbookFacts, alias: Alias): string[] {
  return [
    "## The way back",
    "",
    "Stop every API server, then restore on each etcd member with that member's own name and peer URLs, and start the",
    "control plane at its former version again:",
    "",
    `   \`etcdutl snapshot restore ${shellWord(alias(snapshotPath))} --name … --initial-cluster … --initial-advertise-peer-urls … --data-dir …\``,
    "",
  ];
}

function overview(facts: RunbookFacts, order: readonly string[], alias: Alias): string[] {
  const stageOf = new Map(
    facts.rollout.stages.flatMap(({ stage, nodes }) => nodes.map((name) => [name, stage] as const)),
  );
  const byName = new Map(facts.nodes.map((node) => [node.name, node]));
  const texts = [...order, facts.cluster, facts.snapshotPath, facts.etcdEndpoints ?? ""];
  const variables = [...new Set(texts)]
    .filter((text) => alias(text) !== text)
    .map((text) => `    ${alias(text).slice(1)}=${shellWord(text)}`);
  return [
    "## Nodes and names",
    "",
    "| node | role | kubelet | stage |",
    "| --- | --- | --- | --- |",
    ...order.map((name) => {
      const node = byName.get(name);
      const role = node?.controlPlane === true ? "control plane" : "worker";
      return `| ${name} | ${role} | ${node?.kubeletVersion ?? "unknown"} | ${stageOf.get(name) ?? "none"} |`;
    }),
    ...(variables.length === 0 ? [] : ["", ...variables]),
  ];
}
