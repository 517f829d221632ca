/** Conditions on moving volumes, pods and etcd from the old machines to the new one. */
import { z } from "zod";
import { defineRule } from "../../finding.ts";
import type { Inventory, PodFacts } from "../../inventory.ts";
import { matchesTerms } from "../../workloads/node-affinity.ts";
import { Owners } from "../../workloads/owners.ts";
import { applicationOf } from "../../server/applications.ts";
import { encryptionFindings } from "../../server/encryption.ts";
import {
  claimFindings,
  volumesToRetain,
  unlistedVolumeFindings,
  retainFindings,
  diskSpaceFindings,
  otherUsersOf,
  hostPathFindings,
  volumeOf,
  volumesOnlyOn,
  wipedFindings,
} from "../../server/volumes.ts";
import { notRead, required } from "../../unread.ts";
import { condition } from "../condition.ts";

const Names = z.array(z.string());
/** `namespace/name` */
const Claims = z.array(z.string());

function requireStorage(inventory: Inventory): void {
  if (inventory.volumes === undefined || inventory.claims === undefined) notRead();
}

/** The volumes of these claims, and all local volumes of these nodes, have reclaim policy Retain. */
export const volumesRetained = condition(
  z.strictObject({ nodes: Names, claims: Claims }),
  ({ inventory }, { nodes, claims }) => {
    requireStorage(inventory);
    return retainFindings(volumesToRetain(inventory, claims, nodes));
  },
);

/** These claims are bound, these nodes have no other local volumes, and every hostPath volume names its node. */
export const volumesListed = condition(
  z.strictObject({
    nodes: Names,
    claims: Claims,
    /** Accepts missing claims during the move: if an interrupted run deleted one, the next run creates it again. */
    moving: z.boolean().default(false),
  }),
  ({ inventory }, { nodes, claims, moving }) => {
    requireStorage(inventory);
    return [
      ...(moving ? [] : claimFindings(inventory, claims)),
      ...unlistedVolumeFindings(inventory, nodes, claims),
      ...hostPathFindings(inventory),
    ];
  },
);

/** The declared capacity of these claims' volumes fits in `bytes`. */
export const volumesFit = condition(
  z.strictObject({ claims: Claims, bytes: z.number(), subject: z.string() }),
  ({ inventory }, { claims, bytes, subject }) => {
    requireStorage(inventory);
    const volumes = claims.flatMap((claim) => volumeOf(inventory, claim) ?? []);
    return diskSpaceFindings(volumes, bytes, subject);
  },
);

export const CLAIM_USED = defineRule({
  code: "CLAIM-USED",
  severity: "refuse",
  rule: "no pod may write to a volume while it is copied",
  repair: "stop that pod first, or name its workload as the application",
});

/** Each claim is used only by the application that is stopped for its copy. */
export const claimsFree = condition(
  z.strictObject({ volumes: z.array(z.strictObject({ claim: z.string(), application: z.string() })) }),
  ({ inventory }, { volumes }) => {
    const owners = new Owners(inventory.workloads);
    return volumes.flatMap(({ claim, application }) => {
      const isOwn = (pod: PodFacts): boolean => applicationOf(pod, owners) === application;
      return otherUsersOf(inventory.pods, claim, isOwn).map((pod) =>
        CLAIM_USED(
          `PersistentVolumeClaim ${claim}`,
          `is also used by pod ${pod.namespace}/${pod.name}, which does not belong to ${application}`,
        ),
      );
    });
  },
);

const CLAIM_ELSEWHERE = defineRule({
  code: "CLAIM-ELSEWHERE",
  severity: "hold",
  rule: "an application's data must be on a node before the application moves to it",
  repair: "run pulumi up again to resume",
});

/** Each claim is bound to a volume that this node can mount. */
export const claimsOn = condition(
  z.strictObject({ claims: Claims, node: z.string() }),
  ({ inventory }, { claims, node }) => {
    requireStorage(inventory);
    const target = inventory.nodes.find(({ name }) => name === node);
    return claims.flatMap((claim) => {
      const volume = volumeOf(inventory, claim);
      if (volume !== undefined && target !== undefined && matchesTerms(volume.nodeAffinity, target))
        return [];
      const message =
        volume === undefined
          ? `has no volume; expected one on ${node}`
          : `has volume ${volume.name}, which ${node} cannot mount`;
      return [CLAIM_ELSEWHERE(`PersistentVolumeClaim ${claim}`, message)];
    });
  },
);

/** A Node annotation: when its machine's reset was requested (ISO 8601). */
export const RESET_AT = "cluster-migration/reset-at";

const MOUNTS_UNREAD = defineRule({
  code: "MOUNTS-UNREAD",
  severity: "hold",
  rule: "a machine's mounts must be known before a reset, which wipes the partitions STATE and EPHEMERAL",
  repair: "check that talosctl mounts answers",
});

/** The volumes of these machines survive a reset and can be opened after it. Machines that were reset already are skipped. */
export const copiesKept = condition(
  z.strictObject({
    machines: z.array(z.strictObject({ node: z.string(), address: z.string() })),
    lose: Claims,
    /** For the stages before the volumes have moved. */
    encryptionOnly: z.boolean().default(false),
  }),
  ({ inventory, talos }, { machines, lose, encryptionOnly }) => {
    if (inventory.volumes === undefined) notRead();
    const isReset = (node: string): boolean =>
      inventory.nodes.find(({ name }) => name === node)?.annotations[RESET_AT] !== undefined;
    return machines.flatMap(({ node, address }) => {
      const volumes = isReset(node) ? [] : volumesOnlyOn(inventory, [node]);
      const machine = talos.machines.find((one) => one.address === address);
      if (volumes.length === 0) return [];
      if (machine !== undefined && machine.mounts !== null)
        return [
          ...(encryptionOnly ? [] : wipedFindings(volumes, machine.mounts, lose)),
          ...encryptionFindings(volumes, machine, lose),
        ];
      return [
        MOUNTS_UNREAD(`machine ${address}`, "does not report which partitions hold its volumes", {
          repair: `talosctl --nodes ${address} mounts`,
        }),
      ];
    });
  },
  ["talos"],
);

const isPinned = ({ nodeSelector }: PodFacts, key: string, value: string): boolean =>
  nodeSelector?.[key] === value;

const APPLICATION_UNKNOWN = defineRule({
  code: "APPLICATION-UNKNOWN",
  severity: "refuse",
  rule: "every application in server.volumes must exist",
  repair: "see `kubectl get deployments,statefulsets --all-namespaces`, and correct server.volumes",
});

const APPLICATION_LOOSE = defineRule({
  code: "APPLICATION-LOOSE",
  severity: "hold",
  rule: "an application must select its machine by the plan's label instead of a hostname, so that it moves with the label",
  repair: "add the label to the workload's nodeSelector (its pods restart)",
});

/** The pods of these applications have this label in their nodeSelector. */
export const applicationsPinned = condition(
  z.strictObject({ applications: Names, key: z.string(), value: z.string() }),
  ({ inventory }, { applications, key, value }) => {
    const owners = new Owners(inventory.workloads);
    return applications.flatMap((application) => {
      const [namespace = "", kind = "", name = ""] = application.split("/");
      const subject = `${kind} ${namespace}/${name}`;
      if (!owners.has(namespace, kind, name)) return [APPLICATION_UNKNOWN(subject, "is not in the cluster")];
      const pods = inventory.pods.filter((pod) => applicationOf(pod, owners) === application);
      if (pods.every((pod) => isPinned(pod, key, value))) return [];
      return [
        APPLICATION_LOOSE(subject, `is not pinned by ${key}=${value}`, {
          repair: `kubectl -n ${namespace} patch ${kind.toLowerCase()} ${name} -p '{"spec":{"template":{"spec":{"nodeSelector":{"${key}":"${value}"}}}}}' (its pods restart)`,
        }),
      ];
    });
  },
);

const POD_STAYED = defineRule({
  code: "POD-STAYED",
  severity: "hold",
  rule: "pinned pods must be restarted on the node that has their label, because removing a node's label evicts no pod (Kubernetes docs, Assigning Pods to Nodes)",
  repair: "run pulumi up again to resume",
});

/** Every pod that is pinned by this label is scheduled, and not on one of these nodes. */
export const pinnedMoved = condition(
  z.strictObject({ key: z.string(), value: z.string(), nodes: Names }),
  ({ inventory }, { key, value, nodes }) =>
    inventory.pods
      .filter((pod) => isPinned(pod, key, value) && pod.phase !== "Succeeded" && pod.phase !== "Failed")
      .filter(({ nodeName }) => nodeName === null || nodes.includes(nodeName))
      .map((pod) =>
        POD_STAYED(
          `Pod ${pod.namespace}/${pod.name}`,
          pod.nodeName === null ? "is not scheduled yet" : `is still on ${pod.nodeName}`,
        ),
      ),
);

const NODE_SMALLER = defineRule({
  code: "NODE-SMALLER",
  severity: "hold",
  rule: "the new node must be as large as the config says, because the old machines' peak load was compared with that size",
  repair: "correct server.machines.new, and check at stage 'capacity' whether the load fits",
});

/** The node has about the configured size. */
export const nodeSize = condition(
  z.strictObject({ node: z.string(), cpuMillis: z.number(), memoryBytes: z.number() }),
  ({ inventory }, { node, cpuMillis, memoryBytes }) => {
    const found = inventory.nodes.find(({ name }) => name === node);
    if (found === undefined) return [NODE_SMALLER(`Node ${node}`, "is not in the cluster")];
    const size = required(found.allocatable);
    // The system reserves part of the machine.
    if (size.cpuMillis >= cpuMillis * 0.9 && size.memoryBytes >= memoryBytes * 0.9) return [];
    const message = `offers ${size.cpuMillis / 1_000} cores and ${size.memoryBytes} bytes, well below ${cpuMillis / 1_000} and ${memoryBytes}`;
    return [NODE_SMALLER(`Node ${node}`, message)];
  },
);

const NODE_STAYS = defineRule({
  code: "NODE-STAYS",
  severity: "hold",
  rule: "a machine that was reset must no longer have a Node",
  repair:
    "if the machine is on again, its reset failed: see docs/server.md, 'Resets'. Otherwise run pulumi up again",
});

/** These nodes are no longer in the cluster. */
export const nodesGone = condition(z.strictObject({ nodes: Names }), ({ inventory }, { nodes }) =>
  inventory.nodes
    .filter(({ name }) => nodes.includes(name))
    .map(({ name }) => NODE_STAYS(`Node ${name}`, "is still in the cluster")),
);

/** An annotation on the new Node: when it became etcd's second voter (ISO 8601). */
export const TWO_VOTERS_SINCE = "cluster-migration/two-voters-since";

const TWO_VOTERS = defineRule({
  code: "TWO-VOTERS",
  severity: "warn",
  rule: "with two voters the quorum is two, so the whole API stops if either fails (etcd, FAQ: failure tolerance)",
  repair: "run the stages up to 'handover' without delay",
});

/** Warns how long etcd has had two voters. It never blocks. */
export const twoVoters = condition(
  z.strictObject({ node: z.string() }),
  ({ inventory, now }, { node }) => {
    const since = inventory.nodes.find(({ name }) => name === node)?.annotations[TWO_VOTERS_SINCE];
    if (since === undefined) return [];
    const minutes = Math.max(0, Math.floor((Date.parse(now) - Date.parse(since)) / 60_000));
    return [TWO_VOTERS("etcd", `has had two voters since ${since}, for ${minutes} minutes`)];
  },
  ["now"],
);

const KEEP_OVER = defineRule({
  code: "KEEP-OVER",
  severity: "warn",
  rule: "the old disks serve as an emergency copy only until the contract ends",
  repair: "cancel the machines, have their disks wiped, and delete their volumes: kubectl delete pv …",
});

/** Reminds the user, on and after this date, that the old machines are no longer needed. */
export const keptUntil = condition(
  z.strictObject({ date: z.string(), machines: Names }),
  ({ now }, { date, machines }) => {
    if (now.slice(0, 10) < date) return [];
    return [KEEP_OVER(`machines ${machines.join(", ")}`, `were kept until ${date}`)];
  },
  ["now"],
);
