/** Settings of the plan `upgrade`. */
import { z } from "zod";
import { count, Drain, Etcd, Verify } from "./parts.ts";
import { Argv, DnsLabel, FilePath, KubeadmVersion, NodeName, ruled, Seconds } from "./scalars.ts";

/** A practice drain of one node, with a test workload and its PodDisruptionBudget. */
const Drill = z
  .strictObject({
    node: NodeName,
    namespace: DnsLabel.default("ops-upgrade"),
    name: DnsLabel.default("web"),
    image: ruled(
      z.string().min(1),
      "a container image reference",
      "give an image that the cluster can pull, preferably by digest",
    ).default("registry.k8s.io/pause:3.10"),
    replicas: count("a whole number of replicas").default(3),
    minAvailable: count("a whole number of pods that must stay available").default(2),
  })
  .refine((drill) => drill.minAvailable < drill.replicas, {
    path: ["minAvailable"],
    error:
      "minAvailable must be below replicas; otherwise the PodDisruptionBudget allows no eviction and a drain never ends",
    params: { repair: "lower minAvailable, or raise replicas" },
  });

/** The upgrade order. Default: the first control-plane node, then a quarter of the other nodes, then the rest. */
const Rollout = z.strictObject({
  canary: NodeName.optional(),
  /** Nodes of batch1, batch2, …, by name. */
  batches: ruled(
    z.array(
      ruled(
        z.array(NodeName).min(1),
        "at least one node in each batch",
        "name its nodes, or leave the batch out",
      ),
    ),
    "a list of batches, each a list of nodes",
    'write them as [["node-1", "node-2"], ["node-3"]]',
  ).optional(),
  /** The number of nodes in each batch, as an alternative to `batches`. */
  batchSizes: ruled(
    z.array(count("a whole number of nodes")),
    "a list of batch sizes",
    "write them as [5, 20]; a final batch takes the remaining nodes",
  ).optional(),
});

const commands = () =>
  ruled(
    z.array(Argv),
    "a list of commands, each a list of arguments",
    'write them as [["apt-get", "update"], ["apt-get", "install", "-y", "kubeadm={package}-*"]]',
  );

const flags = () =>
  ruled(
    z.array(
      ruled(
        // After a dry run or a help text kubeadm exits with 0, and the step would count as done.
        z.string().regex(/^--(?!(?:dry-run|help|yes)(?:=|$))[a-z][a-z-]*(?:=\S+)?$/),
        "one flag, as --name or --name=value without spaces; not --dry-run, --help or --yes",
        'write it as "--ignore-preflight-errors=SystemVerification"',
      ),
    ),
    "a list of flags",
    'write it as ["--ignore-preflight-errors=SystemVerification"]',
  ).optional();

/** Extra flags for each subcommand of `kubeadm upgrade`; the three accept different ones. */
export const KubeadmFlags = z.strictObject({ plan: flags(), apply: flags(), node: flags() });

/** How a command reaches a node, and how packages are installed there. `{node}`, `{version}`, `{package}` are filled in. */
const Machine = z.strictObject({
  exec: ruled(
    Argv.refine((argv) => argv.some((part) => part.includes("{node}")), {
      error: "the arguments must contain {node}; without it every command reaches the same machine",
    }),
    "a list of arguments, run without a shell, with {node} for the machine's name",
    'write it as ["ssh", "{node}", "sudo"]',
  ),
  installKubeadm: commands().default([
    ["apt-mark", "unhold", "kubeadm"],
    ["apt-get", "install", "-y", "kubeadm={package}-*"],
    ["apt-mark", "hold", "kubeadm"],
  ]),
  installKubelet: commands().default([
    ["apt-mark", "unhold", "kubelet", "kubectl"],
    ["apt-get", "install", "-y", "kubelet={package}-*", "kubectl={package}-*"],
    ["apt-mark", "hold", "kubelet", "kubectl"],
    ["systemctl", "daemon-reload"],
    ["systemctl", "restart", "kubelet"],
  ]),
  kubeadmFlags: KubeadmFlags.optional(),
  /** Timeout for one command on one machine. */
  timeoutSeconds: Seconds.default(900),
});

export const UpgradeConfig = z.strictObject({
  target: KubeadmVersion,
  /** The order in which control-plane nodes are upgraded; default: the nodes with the role label, sorted by name. */
  controlPlane: ruled(
    z.array(NodeName).min(1),
    "a list of the control-plane nodes in upgrade order, at least one",
    'write it as ["node-0", "node-1"], or leave it out',
  ).optional(),
  drill: Drill,
  drain: Drain.prefault({}),
  rollout: Rollout.prefault({}),
  etcd: Etcd.extend({
    /** A version instead of a switch, so that it does not also cover the next minor's upgrade. */
    acceptUpgradeFrom: ruled(
      z.string().regex(/^3(\.(0|[1-9]\d{0,3})){2}$/),
      "the version of the oldest etcd member: major, minor and patch",
      'write it as `etcdctl endpoint status` shows it, such as "3.5.21"',
    ).optional(),
  }),
  machine: Machine,
  /** The document whose `answers` become skew.yaml; default: generated for the live API server's minor version. */
  skewTemplate: FilePath.optional(),
  verify: Verify.prefault({}),
});

export type UpgradeConfig = z.output<typeof UpgradeConfig>;
