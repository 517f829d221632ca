/** Local volumes, and what happens to them when their application moves or their machine is reset. */
import { defineRule, type Finding } from "../finding.ts";
import type { Inventory, PodFacts, VolumeFacts } from "../inventory.ts";
import { counted } from "../support/text.ts";
import { matchesTerms } from "../workloads/node-affinity.ts";
import { gibibytes } from "./capacity.ts";
import type { MountFacts } from "./facts.ts";

/** `namespace/name` of the claim that a volume is, or was, bound to. */
export const claimOf = ({ claim }: VolumeFacts): string | null =>
  claim === null ? null : `${claim.namespace}/${claim.name}`;

const subjectOf = (volume: VolumeFacts): string =>
  `PersistentVolume ${volume.name} (${claimOf(volume) ?? "no claim"})`;

/** Volumes that at least one of these nodes can mount, and no other node. */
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

/** The volume of a claim; undefined if the claim is missing or unbound. */
export function volumeOf({ claims = [], volumes = [] }: Inventory, claim: string): VolumeFacts | undefined {
  const bound = claims.find(({ namespace, name }) => `${namespace}/${name}` === claim)?.volume;
  return volumes.find(({ name }) => name === bound);
}

/** The volumes that must outlive their claims: the volumes of these claims, and all that are local to these nodes. */
export function volumesToRetain(
  inventory: Inventory,
  claims: readonly string[],
  nodes: readonly string[],
): VolumeFacts[] {
  const named = claims.flatMap((claim) => volumeOf(inventory, claim) ?? []);
  return [...new Set([...named, ...volumesOnlyOn(inventory, nodes)])];
}

/** The nodes, among those given, that alone can mount the volume of one of these claims. Its pods can run nowhere else. */
export function nodesHolding(
  inventory: Inventory,
  claims: readonly string[],
  nodes: readonly string[],
): string[] {
  const volumes = new Set(claims.map((claim) => volumeOf(inventory, claim)));
  return nodes.filter((node) => volumesOnlyOn(inventory, [node]).some((volume) => volumes.has(volume)));
}

const VOLUME_RECLAIM = defineRule({
  code: "VOLUME-RECLAIM",
  severity: "hold",
  rule: "unless its reclaim policy is Retain, a volume and its data are deleted with its claim (Kubernetes docs, Persistent Volumes: Reclaiming)",
  repair: "set the volume's persistentVolumeReclaimPolicy to Retain",
});

export const retainFindings = (volumes: readonly VolumeFacts[]): Finding[] =>
  volumes
    .filter(({ reclaimPolicy }) => reclaimPolicy !== "Retain")
    .map((volume) =>
      VOLUME_RECLAIM(subjectOf(volume), `has reclaim policy ${volume.reclaimPolicy}`, {
        repair: `kubectl patch pv ${volume.name} -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`,
      }),
    );

const CLAIM_UNBOUND = defineRule({
  code: "CLAIM-UNBOUND",
  severity: "refuse",
  rule: "every claim in server.volumes must exist and be bound",
  repair: "see `kubectl get pvc --all-namespaces`, and correct server.volumes",
});

export const claimFindings = (inventory: Inventory, claims: readonly string[]): Finding[] =>
  claims
    .filter((claim) => volumeOf(inventory, claim) === undefined)
    .map((claim) => CLAIM_UNBOUND(`PersistentVolumeClaim ${claim}`, "does not exist, or has no volume"));

const VOLUME_LEFT = defineRule({
  code: "VOLUME-LEFT",
  severity: "refuse",
  rule: "a local volume does not move with its pod, and may be wiped with its machine. Its application would stay behind or start empty",
  repair:
    "before stage 'volumes', add its claim and application to server.volumes; after that stage, move it by hand. Or delete the claim if it is not needed",
});

export const unlistedVolumeFindings = (
  inventory: Inventory,
  nodes: readonly string[],
  claims: readonly string[],
): Finding[] =>
  volumesOnlyOn(inventory, nodes)
    .filter((volume) => volume.phase === "Bound" && !claims.includes(claimOf(volume) ?? ""))
    .map((volume) =>
      VOLUME_LEFT(
        subjectOf(volume),
        `exists only on ${nodes.join(" or ")}, and stage 'volumes' does not move it`,
      ),
    );

const HOST_PATH = "kubernetes.io/host-path";

const VOLUME_UNPLACED = defineRule({
  code: "VOLUME-UNPLACED",
  severity: "refuse",
  rule: "a hostPath volume needs a node affinity. Otherwise it seems to exist on every node, including the new one, and its data is not copied",
  repair: "add a node affinity for the node that has the data",
});

export const hostPathFindings = ({ volumes = [], pods }: Inventory): Finding[] =>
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
      return VOLUME_UNPLACED(
        subjectOf(volume),
        `is the host folder ${volume.path ?? ""}, but names no node`,
        { repair: `${VOLUME_UNPLACED.repair}: kubectl patch pv ${volume.name} -p '${patch}'` },
      );
    });

/** Marks the pods and claims that exist only to copy a volume. */
export const COPY_LABEL = { key: "app.kubernetes.io/managed-by", value: "cluster-migration" } as const;

/** The pods that use a claim but do not belong to the application that will be stopped. */
export function otherUsersOf(
  pods: readonly PodFacts[],
  claim: string,
  isOwn: (pod: PodFacts) => boolean,
): PodFacts[] {
  return pods.filter(
    (pod) =>
      pod.phase !== "Succeeded" &&
      pod.phase !== "Failed" &&
      // An interrupted run may leave a copy pod, which the next run reuses.
      pod.labels[COPY_LABEL.key] !== COPY_LABEL.value &&
      (pod.claims ?? []).some((name) => `${pod.namespace}/${name}` === claim) &&
      !isOwn(pod),
  );
}

const VOLUME_SIZE = defineRule({
  code: "VOLUME-SIZE",
  severity: "hold",
  rule: "the size of every volume must be known, to decide whether they all fit the new machine",
  repair: "check the volume's spec.capacity",
});

export const MACHINE_DISK = defineRule({
  code: "MACHINE-DISK",
  severity: "refuse",
  rule: "the volumes that move must fit the new machine's disk",
  repair: "choose a larger disk, or remove unneeded data first",
});

/** Compares the volumes' declared capacity with the `free` bytes. */
export function diskSpaceFindings(volumes: readonly VolumeFacts[], free: number, subject: string): Finding[] {
  const unknown = volumes.filter(({ bytes }) => bytes === undefined);
  const needed = volumes.reduce((sum, { bytes = 0 }) => sum + bytes, 0);
  const findings = unknown.map((volume) =>
    VOLUME_SIZE(subjectOf(volume), "does not report its size", {
      repair: `check spec.capacity in kubectl get pv ${volume.name} -o yaml`,
    }),
  );
  if (needed <= free) return findings;
  const largest = [...volumes].sort((a, b) => (b.bytes ?? 0) - (a.bytes ?? 0))[0];
  return [
    ...findings,
    MACHINE_DISK(
      subject,
      `has ${gibibytes(free)} for volumes, but the declared capacity of ${counted(volumes.length, "volume")} is ${gibibytes(needed)}` +
        (largest === undefined
          ? ""
          : `; the largest is ${claimOf(largest) ?? largest.name} with ${gibibytes(largest.bytes ?? 0)}`),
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
 * Whether the mount is a separate disk or partition, which survives a reset. Overlays such as `/opt` do not, because Talos stores
 * them below /var/system/overlays. A bind mount of a folder in /var shows the device of /var.
 */
const isKept = (mounts: readonly MountFacts[], { path, filesystem }: MountFacts): boolean =>
  path !== "/" &&
  filesystem.startsWith("/dev/") &&
  !mounts.some((one) => WIPED.includes(one.path) && one.filesystem === filesystem);

const VOLUME_WIPED = defineRule({
  code: "VOLUME-WIPED",
  severity: "refuse",
  rule: "the old machines' data must remain as an emergency copy until their contract ends",
  repair: "copy the data elsewhere first, or add the claim to server.keep.lose",
});

/**
 * A reset spares the data disks. But a local volume may be on EPHEMERAL, as with the local path provisioner below /var, and
 * then the reset wipes its emergency copy.
 * @param mounts  the mounts of the machine that holds the volumes
 */
export const wipedFindings = (
  volumes: readonly VolumeFacts[],
  mounts: readonly MountFacts[],
  lose: readonly string[],
): Finding[] =>
  volumes.flatMap((volume) => {
    const { path } = volume;
    // Network volumes and those of other drivers are not on the machine's partitions.
    if (path === undefined || path === null) return [];
    // A bound volume holds live data, so `lose` does not apply to it.
    const inUse = volume.phase === "Bound";
    if (!inUse && lose.includes(claimOf(volume) ?? "")) return [];
    const mount = mountOf(mounts, path);
    if (mount !== undefined && isKept(mounts, mount)) return [];
    return [
      VOLUME_WIPED(subjectOf(volume), `is in ${path}, which the reset wipes with the partition EPHEMERAL`, {
        repair: inUse
          ? "its claim still uses it: move it first, or delete the claim if it is not needed"
          : `copy the data elsewhere first, or accept the loss of this copy: pulumi config set --path 'server.keep.lose[0]' ${claimOf(volume) ?? ""}`,
      }),
    ];
  });
