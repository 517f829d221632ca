/** Conditions on what moves from machine to machine: volumes, pods, votes. */
import { z } from "zod";
import { hold, refuse, warn } from "../../finding.ts";
import type { PodFacts } from "../../inventory.ts";
import { matchesTerms } from "../../workloads/node-affinity.ts";
import { Owners } from "../../workloads/owners.ts";
import { applicationOf } from "../../server/applications.ts";
import { encryptionFindings } from "../../server/encryption.ts";
import {
  claimFindings,
  concerned,
  forgottenFindings,
  retainFindings,
  roomFindings,
  strangersOf,
  unplacedFindings,
  volumeOf,
  volumesOnlyOn,
  wipedFindings,
} from "../../server/volumes.ts";
import { condition, NOT_DECIDED } from "../condition.ts";

const Names = z.array(z.string());
/** `namespace/name` */
const Claims = z.array(z.string());

/** Volumes of these claims, and all that are on these nodes only, outlive their claims. */
export const volumesRetained = condition(
  z.strictObject({ nodes: Names, claims: Claims }),
  ({ inventory }, { nodes, claims }) =>
    inventory.volumes === undefined || inventory.claims === undefined
      ? NOT_DECIDED
      : retainFindings(concerned(inventory, claims, nodes)),
);

/** Each of these claims has a volume, no other volume is on these nodes only, and of each it is known where it is. */
export const volumesListed = condition(
  z.strictObject({
    nodes: Names,
    claims: Claims,
    /** They are on their way: one that a run cut short has taken from its volume is made anew by the next. */
    moving: z.boolean().default(false),
  }),
  ({ inventory }, { nodes, claims, moving }) =>
    inventory.volumes === undefined || inventory.claims === undefined
      ? NOT_DECIDED
      : [
          ...(moving ? [] : claimFindings(inventory, claims)),
          ...forgottenFindings(inventory, nodes, claims),
          ...unplacedFindings(inventory),
        ],
);

/** As large as they were asked for they fit so many bytes. */
export const volumesFit = condition(
  z.strictObject({ claims: Claims, bytes: z.number(), subject: z.string() }),
  ({ inventory }, { claims, bytes, subject }) =>
    inventory.volumes === undefined || inventory.claims === undefined
      ? NOT_DECIDED
      : roomFindings(
          claims.flatMap((claim) => volumeOf(inventory, claim) ?? []),
          bytes,
          subject,
        ),
);

/** Nobody uses these claims but the application that is stopped for them. */
export const claimsFree = condition(
  z.strictObject({ volumes: z.array(z.strictObject({ claim: z.string(), application: z.string() })) }),
  ({ inventory }, { volumes }) => {
    const owners = new Owners(inventory.workloads);
    return volumes.flatMap(({ claim, application }) => {
      const isOwn = (pod: PodFacts): boolean => applicationOf(pod, owners) === application;
      return strangersOf(inventory.pods, claim, isOwn).map((pod) =>
        refuse(
          "CLAIM-USED",
          `PersistentVolumeClaim ${claim}`,
          `is used by pod ${pod.namespace}/${pod.name} too, which is none of ${application}`,
          "a volume is copied while nobody writes to it",
          "stop that pod first, or name its workload as the application",
        ),
      );
    });
  },
);

/** Each claim is bound to a volume that this node can mount. */
export const claimsOn = condition(
  z.strictObject({ claims: Claims, node: z.string() }),
  ({ inventory }, { claims, node }) => {
    if (inventory.volumes === undefined || inventory.claims === undefined) return NOT_DECIDED;
    const place = inventory.nodes.find(({ name }) => name === node);
    return claims.flatMap((claim) => {
      const volume = volumeOf(inventory, claim);
      if (volume !== undefined && place !== undefined && matchesTerms(volume.nodeAffinity, place)) return [];
      return [
        hold(
          "CLAIM-ELSEWHERE",
          `PersistentVolumeClaim ${claim}`,
          volume === undefined ? "has no volume" : `has volume ${volume.name}, which ${node} cannot mount`,
          `its data is on ${node} before the application is`,
          "pulumi up again goes on from here",
        ),
      ];
    });
  },
);

/** On the Node of a machine that was told to reset itself: since when (ISO 8601). */
export const RESET_AT = "cluster-migration/reset-at";

/** The volumes of these machines survive a reset and can be opened after it. Machines that were reset already are skipped. */
export const copiesKept = condition(
  z.strictObject({
    machines: z.array(z.strictObject({ node: z.string(), address: z.string() })),
    lose: Claims,
    /** For the stages before the volumes have moved. */
    encryptionOnly: z.boolean().default(false),
  }),
  ({ inventory, talos }, { machines, lose, encryptionOnly }) => {
    if (talos === undefined || inventory.volumes === undefined) return NOT_DECIDED;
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
        hold(
          "MOUNTS-UNREAD",
          `machine ${address}`,
          "does not say on which partitions its volumes are",
          "a reset wipes the partitions STATE and EPHEMERAL",
          `talosctl --nodes ${address} mounts`,
        ),
      ];
    });
  },
  ["talos"],
);

const isPinned = ({ nodeSelector }: PodFacts, key: string, value: string): boolean =>
  nodeSelector?.[key] === value;

/** These applications run where the label is, and not by a node's name: so they move with the label. */
export const applicationsPinned = condition(
  z.strictObject({ applications: Names, key: z.string(), value: z.string() }),
  ({ inventory }, { applications, key, value }) => {
    const owners = new Owners(inventory.workloads);
    return applications.flatMap((application) => {
      const [namespace = "", kind = "", name = ""] = application.split("/");
      if (!owners.has(namespace, kind, name))
        return [
          refuse(
            "APPLICATION-UNKNOWN",
            `${kind} ${namespace}/${name}`,
            "is not in the cluster",
            "what is named in the config is there",
            "see `kubectl get deployments,statefulsets --all-namespaces`, and correct server.volumes",
          ),
        ];
      const pods = inventory.pods.filter((pod) => applicationOf(pod, owners) === application);
      if (pods.every((pod) => isPinned(pod, key, value))) return [];
      return [
        hold(
          "APPLICATION-LOOSE",
          `${kind} ${namespace}/${name}`,
          `is not pinned by ${key}=${value}`,
          "an application follows the label of the machine that it belongs to, not a host's name",
          `kubectl -n ${namespace} patch ${kind.toLowerCase()} ${name} -p '{"spec":{"template":{"spec":{"nodeSelector":{"${key}":"${value}"}}}}}' (its pods restart)`,
        ),
      ];
    });
  },
);

/** No pod that is pinned by this label runs on any of these nodes, nor waits for a place. */
export const pinnedMoved = condition(
  z.strictObject({ key: z.string(), value: z.string(), nodes: Names }),
  ({ inventory }, { key, value, nodes }) =>
    inventory.pods
      .filter((pod) => isPinned(pod, key, value) && pod.phase !== "Succeeded" && pod.phase !== "Failed")
      .filter(({ nodeName }) => nodeName === null || nodes.includes(nodeName))
      .map((pod) =>
        hold(
          "POD-STAYED",
          `Pod ${pod.namespace}/${pod.name}`,
          pod.nodeName === null ? "waits for a place" : `is still on ${pod.nodeName}`,
          "pods move when they are restarted: a label that goes ends none (Kubernetes docs, Assigning Pods to Nodes)",
          "pulumi up again goes on from here",
        ),
      ),
);

/** A machine is as large as it was said to be: the old ones' peaks were held against that. */
export const nodeSize = condition(
  z.strictObject({ node: z.string(), cpuMillis: z.number(), memoryBytes: z.number() }),
  ({ inventory }, { node, cpuMillis, memoryBytes }) => {
    const found = inventory.nodes.find(({ name }) => name === node);
    const has = found?.allocatable;
    if (found !== undefined && has === undefined) return NOT_DECIDED;
    // The system keeps a part for itself.
    if (has !== undefined && has.cpuMillis >= cpuMillis * 0.9 && has.memoryBytes >= memoryBytes * 0.9)
      return [];
    return [
      hold(
        "NODE-SMALLER",
        `Node ${node}`,
        has === undefined
          ? "is not in the cluster"
          : `offers ${has.cpuMillis / 1_000} cores and ${has.memoryBytes} bytes, well below ${cpuMillis / 1_000} and ${memoryBytes}`,
        "the peaks of the old machines were held against the size in the config",
        "correct server.machines.new, and see at stage 'capacity' whether the load fits",
      ),
    ];
  },
);

/** These nodes are no longer in the cluster. */
export const nodesGone = condition(z.strictObject({ nodes: Names }), ({ inventory }, { nodes }) =>
  inventory.nodes
    .filter(({ name }) => nodes.includes(name))
    .map(({ name }) =>
      hold(
        "NODE-STAYS",
        `Node ${name}`,
        "is still in the cluster",
        "a machine that was reset has no Node",
        "if the machine is on again, its reset failed: see docs/server.md, 'Resets'. Otherwise run pulumi up again",
      ),
    ),
);

/** On the Node that made them two: since when (ISO 8601). */
export const TWO_VOTERS_SINCE = "cluster-migration/two-voters-since";

/** A warning by nature, and never in the way: how long the cluster has stood on two voters that both have to live. */
export const twoVoters = condition(
  z.strictObject({ node: z.string() }),
  ({ inventory, now }, { node }) => {
    if (now === undefined) return NOT_DECIDED;
    const since = inventory.nodes.find(({ name }) => name === node)?.annotations[TWO_VOTERS_SINCE];
    if (since === undefined) return [];
    const minutes = Math.max(0, Math.floor((Date.parse(now) - Date.parse(since)) / 60_000));
    return [
      warn(
        "TWO-VOTERS",
        "etcd",
        `has had two voters since ${since}, for ${minutes} minutes`,
        "two voters need two: if either fails, the whole API stops (etcd, FAQ: failure tolerance)",
        "do not postpone the next stages, up to 'handover'",
      ),
    ];
  },
  ["now"],
);

/** From this day on the old machines may go. */
export const keptUntil = condition(
  z.strictObject({ date: z.string(), machines: Names }),
  ({ now }, { date, machines }) => {
    if (now === undefined) return NOT_DECIDED;
    if (now.slice(0, 10) < date) return [];
    return [
      warn(
        "KEEP-OVER",
        `machines ${machines.join(", ")}`,
        `were kept until ${date}`,
        "the old disks are an emergency copy until the contract ends",
        "cancel the machines, have their disks wiped, and delete their volumes: kubectl delete pv …",
      ),
    ];
  },
  ["now"],
);
