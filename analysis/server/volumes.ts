/** Volumes that are on the disks of single machines, and what happens to them when an application, or its machine, goes. */
import { refuse, type Finding } from "../finding.ts";
import type { Inventory, PodFacts, VolumeFacts } from "../inventory.ts";
import { matchesTerms } from "../workloads/node-affinity.ts";
import { gibibytes } from "./capacity.ts";
import type { MountFacts } from "./facts.ts";

/** `namespace/name` of the claim that a volume is, or was, bound to. */
export const claimOf = ({ claim }: VolumeFacts): string | null =>
  claim === null ? null : `${claim.namespace}/${claim.name}`;

const named = (volume: VolumeFacts): string =>
  `PersistentVolume ${volume.name} (${claimOf(volume) ?? "no claim"})`;

/** Volumes that can be mounted on this node and on no other than these. */
export function volumesOnlyOn({ volumes = [], nodes }: Inventory, names: readonly string[]): VolumeFacts[] {
  const [inside, outside] = [true, false].map((wanted) =>
    nodes.filter(({ name }) => names.includes(name) === wanted),
  );
  return volumes.filter(
    ({ nodeAffinity }) =>
      nodeAffinity !== null &&
      (inside ?? []).some((node) => matchesTerms(nodeAffinity, node)) &&
      !(outside ?? []).some((node) => matchesTerms(nodeAffinity, node)),
  );
}

/** The volume of a claim. Undefined: there is no such claim, or it is not bound. */
export function volumeOf({ claims = [], volumes = [] }: Inventory, claim: string): VolumeFacts | undefined {
  const bound = claims.find(({ namespace, name }) => `${namespace}/${name}` === claim)?.volume;
  return volumes.find(({ name }) => name === bound);
}

/** Volumes that have to outlive their claims: of these claims, and all that are bound to these machines. */
export function concerned(
  inventory: Inventory,
  claims: readonly string[],
  nodes: readonly string[],
): VolumeFacts[] {
  const named = claims.flatMap((claim) => volumeOf(inventory, claim) ?? []);
  return [...new Set([...named, ...volumesOnlyOn(inventory, nodes)])];
}

/** Those of these nodes that alone have the volume of one of these claims: who uses it runs there or nowhere. */
export function holdersOf(
  inventory: Inventory,
  claims: readonly string[],
  nodes: readonly string[],
): string[] {
  const volumes = new Set(claims.map((claim) => volumeOf(inventory, claim)));
  return nodes.filter((node) => volumesOnlyOn(inventory, [node]).some((volume) => volumes.has(volume)));
}

export const retainFindings = (volumes: readonly VolumeFacts[]): Finding[] =>
  volumes
    .filter(({ reclaimPolicy }) => reclaimPolicy !== "Retain")
    .map((volume) => ({
      code: "VOLUME-RECLAIM",
      severity: "hold",
      subject: named(volume),
      message: `has reclaim policy ${volume.reclaimPolicy}`,
      rule: "a volume with another policy than Retain is deleted with its data as soon as its claim is gone (Kubernetes docs, Persistent Volumes: Reclaiming)",
      repair: `kubectl patch pv ${volume.name} -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`,
    }));

/** Each claim that is to be moved is there and bound. */
export const claimFindings = (inventory: Inventory, claims: readonly string[]): Finding[] =>
  claims
    .filter((claim) => volumeOf(inventory, claim) === undefined)
    .map((claim) =>
      refuse(
        "CLAIM-UNBOUND",
        `PersistentVolumeClaim ${claim}`,
        "is not there, or has no volume",
        "only what is there can be copied",
        "see `kubectl get pvc --all-namespaces`, and correct server.volumes",
      ),
    );

/** A volume on an old machine that nobody moves: its application would stay behind, or start empty. */
export const forgottenFindings = (
  inventory: Inventory,
  nodes: readonly string[],
  claims: readonly string[],
): Finding[] =>
  volumesOnlyOn(inventory, nodes)
    .filter((volume) => volume.phase === "Bound" && !claims.includes(claimOf(volume) ?? ""))
    .map((volume) =>
      refuse(
        "VOLUME-LEFT",
        named(volume),
        `is on ${nodes.join(" or ")} only, and none of those that stage 'volumes' moves`,
        "a volume on a machine's own disk does not move with its pod, and may be wiped with its machine",
        "add its claim and application to server.volumes before that stage, and move it by hand after it; or delete the claim if nobody needs it",
      ),
    );

const HOST_PATH = "kubernetes.io/host-path";

/** Folders of a machine whose volumes do not say of which: every node counts as one that has the data, the new one too. */
export const unplacedFindings = ({ volumes = [], pods }: Inventory): Finding[] =>
  volumes
    .filter(
      ({ phase, driver, nodeAffinity }) => phase === "Bound" && driver === HOST_PATH && nodeAffinity === null,
    )
    .map((volume) => {
      const claim = claimOf(volume);
      const user = pods.find(({ namespace, claims = [] }) =>
        claims.some((one) => `${namespace}/${one}` === claim),
      );
      const terms = [
        {
          matchExpressions: [
            { key: "kubernetes.io/hostname", operator: "In", values: [user?.nodeName ?? "NODE"] },
          ],
        },
      ];
      const patch = JSON.stringify({ spec: { nodeAffinity: { required: { nodeSelectorTerms: terms } } } });
      return refuse(
        "VOLUME-UNPLACED",
        named(volume),
        `is the folder ${volume.path ?? ""} of a machine, and does not say of which`,
        "a volume on a machine's own disk names its node: else it counts as being everywhere, and its data is not copied",
        `name the node that has the data: kubectl patch pv ${volume.name} -p '${patch}'`,
      );
    });

/** On pods and claims that only copy. */
export const COPY_LABEL = { key: "app.kubernetes.io/managed-by", value: "cluster-migration" } as const;

/** Who uses a claim besides the application that will be stopped. */
export function strangersOf(
  pods: readonly PodFacts[],
  claim: string,
  isOwn: (pod: PodFacts) => boolean,
): PodFacts[] {
  return pods.filter(
    (pod) =>
      pod.phase !== "Succeeded" &&
      pod.phase !== "Failed" &&
      // Left by a run that was cut short; the next one goes on with it.
      pod.labels[COPY_LABEL.key] !== COPY_LABEL.value &&
      (pod.claims ?? []).some((name) => `${pod.namespace}/${name}` === claim) &&
      !isOwn(pod),
  );
}

/** @param reservePercent  of the disk: a file system that is full is one that fails */
export function roomFindings(volumes: readonly VolumeFacts[], free: number, subject: string): Finding[] {
  const unknown = volumes.filter(({ bytes }) => bytes === undefined);
  const needed = volumes.reduce((sum, { bytes = 0 }) => sum + bytes, 0);
  const findings: Finding[] = unknown.map((volume) => ({
    code: "VOLUME-SIZE",
    severity: "hold",
    subject: named(volume),
    message: "does not say how large it is",
    rule: "what is not known never counts as passed",
    repair: `see kubectl get pv ${volume.name} -o yaml, spec.capacity`,
  }));
  if (needed <= free) return findings;
  const largest = [...volumes].sort((a, b) => (b.bytes ?? 0) - (a.bytes ?? 0))[0];
  return [
    ...findings,
    refuse(
      "MACHINE-DISK",
      subject,
      `has ${gibibytes(free)} for volumes, and ${volumes.length} need ${gibibytes(needed)}` +
        (largest === undefined
          ? ""
          : `, the largest ${claimOf(largest) ?? largest.name} with ${gibibytes(largest.bytes ?? 0)}`),
      "every volume that moves fits the new machine, as large as it was asked for",
      "take a larger disk, or clear up first",
    ),
  ];
}

/** The mount that a path is on. */
export const mountOf = (mounts: readonly MountFacts[], path: string): MountFacts | undefined =>
  mounts
    .filter((mount) => path === mount.path || path.startsWith(mount.path === "/" ? "/" : `${mount.path}/`))
    .sort((a, b) => b.path.length - a.path.length)[0];

/** Where Talos mounts the partitions that a reset wipes, EPHEMERAL and STATE (Talos Linux, Architecture: partitions). */
const WIPED = ["/var", "/system/state"];

/**
 * Whether this is a disk or partition of its own, which outlives a reset. Talos keeps what is written to `/opt` and other overlays below
 * /var/system/overlays, and a folder of /var that is mounted elsewhere as well has its device.
 */
const isKept = (mounts: readonly MountFacts[], { path, filesystem }: MountFacts): boolean =>
  path !== "/" &&
  filesystem.startsWith("/dev/") &&
  !mounts.some((one) => WIPED.includes(one.path) && one.filesystem === filesystem);

/**
 * Old machines are reset without their data disks. But a local volume may lie on EPHEMERAL itself, as with the local path
 * provisioner below /var: then its emergency copy goes with the reset.
 * @param mounts  of the machine that the volumes are on
 */
export const wipedFindings = (
  volumes: readonly VolumeFacts[],
  mounts: readonly MountFacts[],
  lose: readonly string[],
): Finding[] =>
  volumes.flatMap((volume) => {
    const { path } = volume;
    // A volume of a network or of another driver is on no partition of the machine.
    if (path === undefined || path === null) return [];
    // What is in use is no copy of anything, whatever the config says.
    const inUse = volume.phase === "Bound";
    if (!inUse && lose.includes(claimOf(volume) ?? "")) return [];
    const mount = mountOf(mounts, path);
    if (mount !== undefined && isKept(mounts, mount)) return [];
    return [
      refuse(
        "VOLUME-WIPED",
        named(volume),
        `is in ${path}, which the reset wipes with the partition EPHEMERAL`,
        "the old machines' data stays as an emergency copy until their contract ends",
        inUse
          ? "its claim still uses it: move it first, or delete the claim if nobody needs it"
          : `copy it away from there first; or say that this copy may go: pulumi config set --path 'server.keep.lose[0]' ${claimOf(volume) ?? ""}`,
      ),
    ];
  });
