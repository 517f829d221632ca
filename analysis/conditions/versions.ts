/** Conditions on versions. */
import { z } from "zod";
import { etcdUpgradeFindings } from "../etcd/upgrade.ts";
import { BOUND_NODE } from "../documents/bound.ts";
import { defineRule, type Finding } from "../finding.ts";
import { apiServerPods, apiServerVersions, kubeletsOf } from "../versions/running.ts";
import { skewFindings } from "../versions/skew.ts";
import { upgradePathFindings } from "../versions/upgrade-path.ts";
import { atLeast, compareVersions, readVersion } from "../versions/versions.ts";
import { notRead } from "../unread.ts";
import { condition } from "./condition.ts";

/** The target is one step away, no kubelet would fall out of its window, and etcd can follow. */
export const upgradePath = condition(
  z.strictObject({
    target: z.string(),
    /** Skips the rules for etcd. */
    skipEtcd: z.boolean().optional(),
    acceptEtcdFrom: z.string().optional(),
  }),
  ({ inventory, kubeadm }, { target, skipEtcd = false, acceptEtcdFrom }) => {
    const current = apiServerVersions(inventory).map(({ version }) => version);
    const path = upgradePathFindings({ current, target, kubelets: kubeletsOf(inventory) });
    // A half-finished upgrade must be able to resume. The command checks etcd again before it runs kubeadm.
    const begun = current.some(
      (version) => readVersion(version).ok && readVersion(target).ok && atLeast(version, target),
    );
    if (skipEtcd || begun) return path;
    return [...path, ...etcdUpgradeFindings({ inventory, kubeadm }, target, acceptEtcdFrom)];
  },
  ["kubeadm"],
);

const SERVER_VERSION = defineRule({
  code: "SERVER-VERSION",
  severity: "hold",
  rule: "the control plane must run the target version before any kubelet does",
  repair: "finish the control plane's stages first, and check the machine's static pods with crictl ps -a",
});

/**
 * The API servers on these nodes run this version. A load balancer may pick any server, so the versions come from their static
 * pods. Without static pods, only a single server can be checked, by the version that it reports.
 */
export const controlPlaneVersion = condition(
  z.strictObject({ nodes: z.array(z.string()).min(1), version: z.string() }),
  ({ inventory }, { nodes, version }) => {
    const servers = apiServerPods(inventory);
    if (servers.length === 0 && nodes.length > 1) notRead();
    const found =
      servers.length === 0
        ? [{ name: "API server", version: inventory.cluster.serverVersion }]
        : nodes.map(
            (node) =>
              servers.find((server) => server.node === node) ?? {
                name: `API server on ${node}`,
                version: null,
              },
          );
    return found
      .filter((server) => server.version === null || compareVersions(server.version, version) !== 0)
      .map((server) =>
        SERVER_VERSION(
          server.name,
          `${server.version === null ? "is missing or not Ready" : `is at ${server.version}`}, expected ${version}`,
        ),
      );
  },
);

/** Every kubelet is in the window of the API servers. */
export const skewSupported = condition(z.strictObject({}), ({ inventory }) =>
  skewFindings({ apiservers: apiServerVersions(inventory), kubelets: kubeletsOf(inventory) }),
);

const NODE_JOINED = defineRule({
  code: "NODE-JOINED",
  severity: "hold",
  rule: "every node must be part of the rollout, unless it already runs the target version or a newer one",
  repair:
    "go back to the stage 'inventory' if that is still possible. Otherwise remove the node, or replace it with one at the target version",
});

/** The cluster has the nodes that the plan was reviewed for. */
export const nodesAsReviewed = condition(
  z.strictObject({ nodes: z.record(z.string(), z.string()), target: z.string() }),
  ({ inventory }, { nodes, target }): Finding[] => {
    const live = new Map(inventory.nodes.map((node) => [node.name, node]));
    const changed = Object.entries(nodes).flatMap(([name, uid]): Finding[] => {
      const node = live.get(name);
      if (node?.uid === uid) return [];
      const message =
        node === undefined
          ? "has been deleted since the inventory"
          : "has been replaced since the inventory (its UID differs)";
      return [
        BOUND_NODE(`Node ${name}`, message, {
          repair:
            "bring the node back. Or go back to the stage 'inventory', if that is still possible, and review the plan again",
        }),
      ];
    });
    const joined = inventory.nodes
      .filter((node) => !Object.hasOwn(nodes, node.name))
      .map((node): Finding => {
        const kubelet = readVersion(node.kubeletVersion);
        const behind = !kubelet.ok || !atLeast(kubelet.version, target);
        const message = `joined after the inventory, with kubelet ${node.kubeletVersion}`;
        return NODE_JOINED(
          `Node ${node.name}`,
          message,
          behind ? {} : { severity: "warn", repair: "no action is needed" },
        );
      });
    return [...changed, ...joined];
  },
);
