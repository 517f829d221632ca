/** What becomes of the data when a PersistentVolumeClaim goes, and whether a new one finds it again. */
import type { World } from "../world.ts";
import { refuse, warn, type Finding } from "../finding.ts";
import type { Inventory, VolumeFacts } from "../inventory.ts";
import { didYouMean } from "../support/suggest.ts";
import { check, type Check, type Half } from "./check.ts";

const keyOf = ({ namespace, name }: { readonly namespace: string; readonly name: string }): string =>
  `${namespace}/${name}`;

function deleted({ inventory, objectsInPart }: World, names: readonly string[]): Half {
  const { claims = [], volumes = [] } = inventory;
  const missing: string[] = [];
  const known = new Map(claims.map((claim) => [keyOf(claim), claim]));
  const findings = names.flatMap((name) => {
    const subject = `PersistentVolumeClaim ${name}`;
    const claim = known.get(name);
    if (claim === undefined) {
      return [
        refuse(
          "CLAIM-UNKNOWN",
          subject,
          `is not there${didYouMean(name, known.keys())}`,
          "a question is about claims of this cluster",
          "name it as namespace/name",
        ),
      ];
    }
    const volume = volumes.find((one) => one.name === claim.volume);
    // In a dump of everything it is not there, and neither is the data.
    if (volume === undefined && claim.volume !== null && objectsInPart === true)
      missing.push(`the volume of ${name}: kubectl get persistentvolumes ${claim.volume} -o json`);
    return volume === undefined || volume.reclaimPolicy === "Retain" ? [] : [goesWithClaim(subject, volume)];
  });
  return { findings, missing };
}

const goesWithClaim = (subject: string, { name, reclaimPolicy }: VolumeFacts): Finding =>
  refuse(
    "VOLUME-DELETED",
    subject,
    `its volume ${name} has the reclaim policy ${reclaimPolicy}: the data goes with the claim`,
    "a volume outlives its claim only with the policy Retain; its StorageClass counts when it is made, and not later (Kubernetes, persistent volumes)",
    `kubectl patch pv ${name} -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}', and see that it has taken`,
  );

/** A volume remembers its claim by UID, and a new claim of the same name has another one. */
const recreated = ({ claims = [], volumes = [] }: Inventory, names: readonly string[]): Finding[] =>
  names.flatMap((name) => {
    const subject = `PersistentVolumeClaim ${name}`;
    const asked = claims.find((claim) => keyOf(claim) === name)?.volume ?? null;
    // A volume that is kept for nobody goes to the claim that names it.
    const own = volumes.filter((one) =>
      one.claim === null ? one.name === asked : keyOf(one.claim) === name,
    );
    if (own.length === 0) {
      return [
        refuse(
          "VOLUME-ABSENT",
          subject,
          "no volume remembers a claim of this name: it would get an empty one",
          "a claim gets its old data only from the volume that it had",
          "name the volume in the claim (volumeName), and the claim in the volume (claimRef, without uid)",
        ),
      ];
    }
    // Of those that remember one that is gone already, or is about to go.
    const former = own.filter(({ claim, phase }) => claim?.uid !== undefined && phase !== "Available");
    return former.map((volume) =>
      volume.reclaimPolicy === "Retain"
        ? released(subject, volume, former.length)
        : goesWithClaim(subject, volume),
    );
  });

const released = (subject: string, { name, phase }: VolumeFacts, count: number): Finding =>
  warn(
    "VOLUME-RELEASED",
    subject,
    `volume ${name} ${phase === "Bound" ? "will be Released as the claim goes" : `is ${phase}`}: it waits for the claim that is gone, and no new one binds to it`,
    "a volume is bound to a claim by its UID (Kubernetes, persistent volumes: Retain)",
    `${count === 1 ? "" : `of the ${count} volumes that remember it, for the one with the data alone: `}take away the UID alone, so that no other claim can have it: kubectl patch pv ${name} --type json -p '[{"op":"remove","path":"/spec/claimRef/uid"},{"op":"remove","path":"/spec/claimRef/resourceVersion"}]'`,
  );

export const CLAIM_CHECKS: readonly Check[] = [
  check("reclaim-policy", ["delete-claims"], ["claims", "volumes"], (world, { claims }) =>
    deleted(world, claims),
  ),
  check("released-volumes", ["recreate-claims"], ["volumes"], ({ inventory }, { claims }) =>
    recreated(inventory, claims),
  ),
];
