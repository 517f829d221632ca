/**
 * Checks the files that plan `upgrade` writes. The checks accept any layout that kubectl prints, but are strict about
 * the content.
 */

import { z } from "zod";
import { defineRule, type Finding } from "../finding.ts";
import { rolloutFindings } from "./rollout.ts";
import { containsWord } from "./runbook-findings.ts";
import { didYouMean } from "../support/suggest.ts";
import { readVersion } from "../versions/versions.ts";
import { parseJson } from "../support/json.ts";

export const ARTEFACT = defineRule({
  code: "ARTEFACT",
  severity: "refuse",
  rule: "each artefact exists, is the file that its stage wrote, and passes its check",
  repair: "run the stage that writes it again: pulumi up",
});

/** Kubelet versions by node name. */
export type KubeletVersions = Readonly<Record<string, string>>;

export interface LiveVersions {
  /** The API server's `gitVersion`; not compared when it is not known. */
  readonly server?: string;
  /** The cluster's nodes: the file must have exactly these, with these versions. */
  readonly nodes: KubeletVersions;
}

const versionsSchema = z.object({ server: z.string(), nodes: z.record(z.string(), z.string()) });

/** `versions.json`: `{"server": "v1.x.y", "nodes": {"<node>": "<kubelet version>"}}`. */
export function versionsFileFindings(text: string, live: LiveVersions): Finding[] {
  const file = "versions.json";
  const json = parseJson(text);
  if (!json.ok) return [ARTEFACT(file, `is not valid JSON: ${json.why}`)];
  const parsed = versionsSchema.safeParse(json.value);
  if (!parsed.success) {
    return parsed.error.issues.map(({ path, message }) =>
      ARTEFACT(file, `${path.map(String).join(".") || "the document"}: ${message}`, {
        repair: "give it the keys server and nodes",
      }),
    );
  }
  const repair = "collect the versions again from kubectl version and kubectl get nodes";
  const { server, nodes } = parsed.data;
  const findings: Finding[] = [];
  const fullVersion = (value: string): boolean => {
    const read = readVersion(value);
    return read.ok && read.version.patch !== null && value.startsWith("v");
  };
  if (!fullVersion(server))
    findings.push(ARTEFACT(file, `server is "${server}"`, { repair: "use the server's format, v1.x.y" }));
  else if (live.server !== undefined && live.server !== server) {
    findings.push(
      ARTEFACT(file, `server is "${server}", but the API server runs ${live.server}`, { repair }),
    );
  }
  for (const [name, version] of Object.entries(live.nodes)) {
    const written = Object.hasOwn(nodes, name) ? nodes[name] : undefined;
    if (written === undefined) findings.push(ARTEFACT(file, `nodes lacks ${name}`, { repair }));
    else if (written !== version) {
      findings.push(
        ARTEFACT(file, `nodes.${name} is "${written}", but its kubelet runs ${version}`, { repair }),
      );
    }
  }
  for (const name of Object.keys(nodes)) {
    if (Object.hasOwn(live.nodes, name)) continue;
    const message = `nodes.${name} is not a node of the cluster${didYouMean(name, Object.keys(live.nodes))}`;
    findings.push(ARTEFACT(file, message, { repair: "remove it" }));
  }
  return findings;
}

export interface NodeRow {
  readonly name: string;
  /** The STATUS column, such as `["Ready", "SchedulingDisabled"]`. */
  readonly status: readonly string[];
}

/** Parses the output of `kubectl get nodes`, with or without headers and `-o wide`. */
export function readNodeTable(text: string): NodeRow[] {
  return text
    .split(/\r?\n/)
    .map((line) => line.trim().split(/\s+/))
    .filter(
      ([name = "", status = ""]) =>
        name !== "" && name !== "NAME" && /^(Not)?Ready\b|^Unknown\b|SchedulingDisabled/.test(status),
    )
    .map(([name = "", status = ""]) => ({ name: name.replace(/^node\//, ""), status: status.split(",") }));
}

export interface OneNode {
  readonly node: string;
  /** All nodes of the cluster. */
  readonly nodes: readonly string[];
}

/** `cordon.txt`: the node list right after the cordon. Only this node may be SchedulingDisabled. */
export function cordonFileFindings(text: string, { node, nodes }: OneNode): Finding[] {
  const file = "cordon.txt";
  const rows = readNodeTable(text);
  if (rows.length === 0)
    return [ARTEFACT(file, "holds no node list", { repair: "save the output of kubectl get nodes in it" })];
  const findings: Finding[] = [];
  const listed = new Set(rows.map(({ name }) => name));
  for (const name of nodes)
    if (!listed.has(name))
      findings.push(ARTEFACT(file, `does not list ${name}`, { repair: "list all nodes" }));
  for (const { name, status } of rows) {
    const cordoned = status.includes("SchedulingDisabled");
    if (name === node && !cordoned)
      findings.push(
        ARTEFACT(file, `${name} is not SchedulingDisabled`, {
          repair: `cordon ${name}, then list the nodes`,
        }),
      );
    if (name !== node && cordoned)
      findings.push(
        ARTEFACT(file, `${name} is SchedulingDisabled as well`, {
          repair: `cordon only one node at a time: uncordon ${name}, then list the nodes again`,
        }),
      );
    if (!nodes.includes(name))
      findings.push(
        ARTEFACT(file, `lists ${name}, which is not a node of the cluster`, {
          repair: "list this cluster's nodes",
        }),
      );
  }
  return findings;
}

/** `cordon-note.txt`: one line that says that a cordon leaves running pods alone. */
export function cordonNoteFindings(text: string): Finding[] {
  const file = "cordon-note.txt";
  const repair =
    'write one line, e.g. "cordon stops new pods from being scheduled and leaves running pods alone"';
  const lines = text.split(/\r?\n/).filter((line) => line.trim() !== "");
  if (lines.length !== 1) return [ARTEFACT(file, `has ${lines.length} lines that are not empty`, { repair })];
  const [line = ""] = lines;
  const findings: Finding[] = [];
  if (!/cordon/i.test(line)) findings.push(ARTEFACT(file, "does not mention cordon", { repair }));
  const pods = /\bpods?\b/i.test(line) && /\b(running|run|existing|already|present|there)\b/i.test(line);
  const alone =
    /\b(leave|leaves|left|leaving)\b.*\b(alone|untouched|running|as they are|in place|where they are)\b/i.test(
      line,
    ) ||
    /\b(not|never|no|without|nor)\b|n't\b/i.test(line) ||
    /\b(keep|keeps|stay|stays|continue|continues|remain|remains|unaffected|untouched)\b/i.test(line);
  if (!pods || !alone)
    findings.push(ARTEFACT(file, "does not say that running pods are left alone", { repair }));
  return findings;
}

export interface DrainExpectation {
  readonly node: string;
  /** The pods that must be listed as evicted, as `namespace/name`. By default, at least one eviction is required. */
  readonly evicted?: readonly string[];
}

/** `drain.txt`: names the node, lists the evictions, ends with `node/<name> drained`. */
export function drainFileFindings(text: string, { node, evicted }: DrainExpectation): Finding[] {
  const file = "drain.txt";
  const repair = `drain ${node} completely and save the whole output`;
  const lines = nonBlank(text);
  const findings: Finding[] = [];
  if (lines.length === 0) return [ARTEFACT(file, "is empty", { repair })];
  if (lines.at(-1) !== `node/${node} drained`) {
    const last = lines.at(-1) ?? "";
    findings.push(ARTEFACT(file, `ends with "${last}", not with "node/${node} drained"`, { repair }));
  }
  const gone = new Set(lines.flatMap(evictedPod));
  if (evicted === undefined && gone.size === 0) {
    findings.push(ARTEFACT(file, "lists no eviction", { repair }));
  }
  for (const pod of evicted ?? []) {
    const name = pod.slice(pod.indexOf("/") + 1);
    if (!gone.has(pod) && !gone.has(name))
      findings.push(ARTEFACT(file, `does not list the eviction of ${pod}`, { repair }));
  }
  return findings;
}

/** Matches `evicting pod ns/name` and the later line `pod/name evicted`. */
function evictedPod(line: string): string[] {
  const match = /^evicting pod "?([^\s"]+)"?|^pod[/ ]"?([^\s"]+)"? evicted/.exec(line);
  const name = match?.[1] ?? match?.[2];
  return name === undefined ? [] : [name];
}

export interface PlacementExpectation extends OneNode {
  /** The Deployment's replicas. The file must list at least this many pods. */
  readonly replicas: number;
}

/** `after-drain.txt`: the pod list after the drain. All replicas must run on other nodes. */
export function afterDrainFileFindings(
  text: string,
  { node, nodes, replicas }: PlacementExpectation,
): Finding[] {
  const file = "after-drain.txt";
  const lines = nonBlank(text).filter((line) => !/^(NAMESPACE|NAME)\s/.test(line));
  const findings: Finding[] = [];
  if (lines.length < replicas) {
    findings.push(
      ARTEFACT(file, `lists ${lines.length} pods, not ${replicas}`, {
        repair: "list the pods once all are Ready again",
      }),
    );
  }
  // Match whole words, so that node-1 does not match node-10.
  const still = lines.filter((line) => containsWord(line, node));
  if (still.length > 0)
    findings.push(
      ARTEFACT(file, `names the drained ${node}: ${still[0] ?? ""}`, {
        repair: "list the pods after the drain has finished",
      }),
    );
  const others = nodes.filter((name) => name !== node);
  const placed = lines.filter((line) => others.some((name) => containsWord(line, name)));
  if (placed.length < Math.min(lines.length, replicas)) {
    const missing = placed.length === 0 ? "names no other node" : "has lines without a node's name";
    findings.push(ARTEFACT(file, missing, { repair: "list the pods with -o wide to show their nodes" }));
  }
  return findings;
}

/** `uncordon.txt`: the output of `kubectl uncordon` for this node. */
export function uncordonFileFindings(text: string, { node }: { readonly node: string }): Finding[] {
  const wanted = [`node/${node} uncordoned`, `node/${node} already uncordoned`];
  if (nonBlank(text).some((line) => wanted.includes(line))) return [];
  const repair = `uncordon ${node} and save the output`;
  return [ARTEFACT("uncordon.txt", `has no line "node/${node} uncordoned"`, { repair })];
}

/** `rollout.json`: see `rolloutFindings`. */
export function rolloutFileFindings(text: string, nodes: readonly string[]): Finding[] {
  const json = parseJson(text);
  if (!json.ok) return [ARTEFACT("rollout.json", `is not valid JSON: ${json.why}`)];
  return rolloutFindings(json.value, nodes).map((finding) => ({
    ...finding,
    subject: `rollout.json ${finding.subject}`,
  }));
}

const nonBlank = (text: string): string[] =>
  text
    .split(/\r?\n/)
    .map((line) => line.trim())
    .filter((line) => line !== "");
