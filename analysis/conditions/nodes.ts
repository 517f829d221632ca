/** Conditions on nodes. */
import { z } from "zod";
import { defineRule, type Finding } from "../finding.ts";
import type { NodeFacts } from "../inventory.ts";
import { nearest } from "../support/suggest.ts";
import { compareVersions, readVersion } from "../versions/versions.ts";
import { condition } from "./condition.ts";
import { quoteList } from "../support/text.ts";

const Nodes = z.strictObject({ nodes: z.array(z.string()) });

export const NODE_UNKNOWN = defineRule({
  code: "NODE-UNKNOWN",
  severity: "refuse",
  rule: "every node that is named must exist in the cluster",
  repair: "use a name that `kubectl get nodes` shows",
});

/** The nodes that the config names exist. */
export const nodesExist = condition(
  z.strictObject({ nodes: z.array(z.strictObject({ name: z.string(), path: z.string() })) }),
  (world, { nodes }) => {
    const names = world.inventory.nodes.map((node) => node.name);
    return nodes
      .filter((node) => !names.includes(node.name))
      .map((node): Finding => {
        const suggestion = nearest(node.name, names);
        const known = `${names.slice(0, 20).join(", ")}${names.length > 20 ? ` and ${names.length - 20} more` : ""}`;
        return NODE_UNKNOWN(node.path, `the cluster has no node '${node.name}'; its nodes are ${known}`, {
          repair: suggestion === null ? undefined : `did you mean '${suggestion}'?`,
        });
      });
  },
);

const NODE_NOT_READY = defineRule({
  code: "NODE-NOT-READY",
  severity: "hold",
  rule: "every node must be Ready before a step starts, and before it counts as done",
  repair: "check the node's kubelet",
});

/** Every node of the cluster reports Ready. */
export const nodesReady = condition(z.strictObject({}), (world) =>
  world.inventory.nodes
    .filter((node) => !node.ready)
    .map((node) =>
      NODE_NOT_READY(`Node ${node.name}`, "is not Ready", {
        repair: `check its kubelet: kubectl describe node ${node.name}`,
      }),
    ),
);

const NODE_CORDONED = defineRule({
  code: "NODE-CORDONED",
  severity: "hold",
  rule: "only the nodes that the stage works on may be cordoned",
  repair: "find out who cordoned the node and why, then uncordon it",
});

/** No node is cordoned, except the allowed ones. */
export const onlyCordoned = condition(
  z.strictObject({ allowed: z.array(z.string()) }),
  (world, { allowed }) =>
    world.inventory.nodes
      .filter((node) => node.unschedulable && !allowed.includes(node.name))
      .map((node) =>
        NODE_CORDONED(
          `Node ${node.name}`,
          `is cordoned, but ${allowed.length === 0 ? "no node" : `only ${quoteList(allowed)}`} may be at this stage`,
          { repair: `find out who cordoned it and why, then run kubectl uncordon ${node.name}` },
        ),
      ),
);

const NODE_SCHEDULABLE = defineRule({
  code: "NODE-SCHEDULABLE",
  severity: "hold",
  rule: "a node that the plan has cordoned must stay cordoned until the plan uncordons it",
  repair: "cordon the node",
});

/** These nodes are cordoned. */
export const cordoned = condition(Nodes, (world, { nodes }) =>
  eachNode(world.inventory.nodes, nodes, (node) =>
    node.unschedulable
      ? null
      : NODE_SCHEDULABLE(`Node ${node.name}`, "is schedulable", { repair: `kubectl cordon ${node.name}` }),
  ),
);

const NODE_VERSION = defineRule({
  code: "NODE-VERSION",
  severity: "hold",
  rule: "the rollout continues only when each upgraded node reports the target version",
  repair: "check the node's kubelet, then run `pulumi up` again to resume",
});

/** These nodes report this kubelet version. */
export const kubeletVersion = condition(Nodes.extend({ version: z.string() }), (world, { nodes, version }) =>
  eachNode(world.inventory.nodes, nodes, (node) =>
    readVersion(node.kubeletVersion).ok && compareVersions(node.kubeletVersion, version) === 0
      ? null
      : NODE_VERSION(`Node ${node.name}`, `reports kubelet ${node.kubeletVersion}, not ${version}`),
  ),
);

const NODE_LABEL = defineRule({
  code: "NODE-LABEL",
  severity: "hold",
  rule: "each node must have the label that the plan gives it",
  repair: "run pulumi up",
});

/** Each node has the given value for this label. */
export const nodesLabelled = condition(
  z.strictObject({ key: z.string(), values: z.record(z.string(), z.string()) }),
  (world, { key, values }) =>
    eachNode(world.inventory.nodes, Object.keys(values), (node) =>
      node.labels[key] === values[node.name]
        ? null
        : NODE_LABEL(
            `Node ${node.name}`,
            `has ${key}=${node.labels[key] ?? "(none)"}, expected ${key}=${values[node.name] ?? ""}`,
          ),
    ),
);

const NODE_ABSENT = defineRule({
  code: "NODE-ABSENT",
  severity: "hold",
  rule: "a requirement on a node is not met if the node is missing",
  repair: "bring the node back, or review the plan without it",
});

function eachNode(
  nodes: readonly NodeFacts[],
  names: readonly string[],
  judge: (node: NodeFacts) => Finding | null,
): Finding[] {
  return names.flatMap((name) => {
    const node = nodes.find((one) => one.name === name);
    return node === undefined ? NODE_ABSENT(`Node ${name}`, "is not in the cluster") : (judge(node) ?? []);
  });
}
