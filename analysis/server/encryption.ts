/** Decides whether the emergency copy on an encrypted data disk can still be opened after a reset has wiped STATE. */
import { defineRule, type Finding } from "../finding.ts";
import type { VolumeFacts } from "../inventory.ts";
import type { EncryptedDisk, MachineFacts, MountFacts, OpenedDisk } from "./facts.ts";
import { claimOf, mountOf } from "./volumes.ts";

const VOLUME_LOCKED = defineRule({
  code: "VOLUME-LOCKED",
  severity: "refuse",
  rule: "a key with lockToState needs a salt from the partition STATE, which the reset wipes (Talos Linux, internal/pkg/encryption/keys/salted.go)",
  repair: "add a key without lockToState and reboot the machine, or add the claims to server.keep.lose",
});

const VOLUME_KEYS_UNREAD = defineRule({
  code: "VOLUME-KEYS-UNREAD",
  severity: "hold",
  rule: `a disk's keys must be known before a reset: ${VOLUME_LOCKED.rule}`,
  repair: "check that talosctl can read the machine's machineconfig and volumestatus",
});

const VOLUME_ENCRYPTED = defineRule({
  code: "VOLUME-ENCRYPTED",
  severity: "warn",
  rule: "the reset wipes the machine config, with its passphrases and KMS endpoints; nodeID and TPM keys also need the same hardware (Talos Linux, internal/pkg/encryption/keys)",
  repair:
    "reboot the machine if you have changed its keys since the last boot, and save its config in a safe place",
});

export const hasUnlockedKey = ({ keys }: EncryptedDisk): boolean =>
  keys.some(({ lockedToState }) => !lockedToState);

/**
 * @param volumes  the volumes on this machine
 * @param lose  claims whose emergency copy may be lost
 */
export function encryptionFindings(
  volumes: readonly VolumeFacts[],
  { address, running, mounts, openedDisks }: MachineFacts,
  lose: readonly string[],
): Finding[] {
  const kept = volumes.filter((volume) => !lose.includes(claimOf(volume) ?? ""));
  if (kept.length === 0) return [];
  const get = `talosctl --nodes ${address} get`;
  const machine = `machine ${address}`;
  if (running === null) {
    const repair = `check that ${get} machineconfig answers`;
    return [VOLUME_KEYS_UNREAD(machine, "does not report whether its disks are encrypted", { repair })];
  }

  return (running.encryptedDisks ?? []).flatMap((disk) => {
    const names = kept
      .filter((volume) => mayBeOn(volume, disk, mounts ?? []))
      .map((volume) => claimOf(volume) ?? volume.name);
    if (names.length === 0) return [];
    const subject = `Talos volume ${disk.id} of ${machine}`;
    const copy = `the emergency copy of ${names.join(", ")}`;
    const risk = `so the reset may make ${copy} permanently unreadable`;
    const addKey = "add a key of another type without lockToState in a new slot";
    const caveat =
      "Between 'join' and 'handover' a reboot of a control plane interrupts the API. Or give up the copy: add the claims to server.keep.lose";
    if (!hasUnlockedKey(disk)) {
      const repair = `keep these keys, ${addKey}, and reboot the machine. ${caveat}`;
      return [VOLUME_LOCKED(subject, `has only keys with lockToState, ${risk}`, { repair })];
    }
    const opened = openedDisks?.find(({ id }) => id === disk.id);
    if (opened === undefined) {
      const repair = `check that ${get} volumestatus ${disk.id} answers`;
      return [VOLUME_KEYS_UNREAD(machine, `does not report which keys open ${disk.id}`, { repair })];
    }
    if (!unlockedKeyEnrolled(disk, opened)) {
      const message = `has a key without lockToState in its config, but Talos does not show that key on the disk, ${risk}`;
      const repair = `keep the key that opens it today as it was at boot, ${addKey} if there is none, and reboot the machine; see ${get} volumestatus ${disk.id} -o yaml. ${caveat}`;
      return [VOLUME_LOCKED(subject, message, { repair })];
    }
    return [
      VOLUME_ENCRYPTED(
        subject,
        `is encrypted: ${copy} needs the keys that the machine config had at the last boot`,
        { repair: `${VOLUME_ENCRYPTED.repair}: ${get} machineconfig v1alpha1 -o jsonpath='{.spec}'` },
      ),
    ];
  });
}

/** A volume that names no folder, such as one of a CSI driver or a block device, may be on any disk. */
function mayBeOn(
  { path }: VolumeFacts,
  { mountPath }: EncryptedDisk,
  mounts: readonly MountFacts[],
): boolean {
  if (path === undefined || path === null || path.startsWith("/dev/")) return true;
  if (mountPath === null) return false;
  const device = mounts.find((mount) => mount.path === mountPath)?.filesystem;
  return (
    `${path}/`.startsWith(`${mountPath}/`) ||
    (device !== undefined && mountOf(mounts, path)?.filesystem === device)
  );
}

/**
 * Talos writes keys to a disk only when it opens the disk, so a key in the config may not work yet (internal/pkg/encryption/encryption.go,
 * Open). The status records the key that opened the disk and the types of all keys (controllers/block/internal/volumes/encrypt.go).
 */
function unlockedKeyEnrolled(
  { keys }: EncryptedDisk,
  { openedWith, keyTypes, syncFailed }: OpenedDisk,
): boolean {
  if (openedWith?.lockedToState === false) return true;
  const lockedTypes = keys
    .filter(({ slot, lockedToState }) => lockedToState || slot === openedWith?.slot)
    .map(({ type }) => type);
  // A disk that a locked key opened has another key only if it has a second type.
  if (syncFailed || (openedWith !== null && keyTypes.length < 2)) return false;
  return keys.some(({ type }) => keyTypes.includes(type) && !lockedTypes.includes(type));
}
