/** Checks that data survives the deletion of its PersistentVolumeClaim, and that a recreated claim gets the data back. */
import type { World } from "../world.ts";
import { defineRule, type Finding } from "../finding.ts";
import type { Inventory, VolumeFacts } from "../inventory.ts";
import { didYouMean } from "../support/suggest.ts";
import { check, type Check, type Outcome } from "./check.ts";

const CLAIM_UNKNOWN = defineRule({
  code: "CLAIM-UNKNOWN",
  severity: "refuse",
  rule: "every named claim must exist in the cluster",
  repair: "name it as namespace/name",
});

const VOLUME_DELETED = defineRule({
  code: "VOLUME-DELETED",
  severity: "refuse",
  rule: "a volume outlives its claim only with the reclaim policy Retain; the StorageClass sets the policy only when the volume is created (Kubernetes, persistent volumes)",
  repair: "set the volume's persistentVolumeReclaimPolicy to Retain",
});

const VOLUME_ABSENT = defineRule({
  code: "VOLUME-ABSENT",
  severity: "refuse",
  rule: "a recreated claim gets its data back only if it binds to its previous volume",
  repair: "name the volume in the claim (volumeName), and the claim in the volume (claimRef, without uid)",
});

const VOLUME_RELEASED = defineRule({
  code: "VOLUME-RELEASED",
  severity: "warn",
  rule: "a volume is bound to its claim's UID (Kubernetes, persistent volumes: Retain)",
  repair:
    "remove the UID from the volume's claimRef, but keep the name so that no other claim can bind to it",
});

const keyOf = ({ namespace, name }: { readonly namespace: string; readonly name: string }): string =>
  `${namespace}/${name}`;

function deletionFindings({ inventory, objectsIncomplete }: World, names: readonly string[]): Outcome {
  const { claims = [], volumes = [] } = inventory;
  const missing: string[] = [];
  const known = new Map(claims.map((claim) => [keyOf(claim), claim]));
  const findings = names.flatMap((name) => {
    const subject = `PersistentVolumeClaim ${name}`;
    const claim = known.get(name);
    if (claim === undefined)
      return [CLAIM_UNKNOWN(subject, `does not exist${didYouMean(name, known.keys())}`)];
    const volume = volumes.find((one) => one.name === claim.volume);
    // If a complete dump lacks the volume, there is no data to lose.
    if (volume === undefined && claim.volume !== null && objectsIncomplete === true)
      missing.push(`the volume of ${name}: kubectl get persistentvolumes ${claim.volume} -o json`);
    return volume === undefined || volume.reclaimPolicy === "Retain"
      ? []
      : [deletedWithClaim(subject, volume)];
  });
  return { findings, missing };
}

const deletedWithClaim = (subject: string, { name, reclaimPolicy }: VolumeFacts): Finding =>
  VOLUME_DELETED(
    subject,
    `its volume ${name} has the reclaim policy ${reclaimPolicy}, so the data is deleted with the claim`,
    {
      repair: `kubectl patch pv ${name} -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}', then verify the change`,
    },
  );

/** A volume refers to its claim by UID, and a new claim of the same name has a different UID. */
const recreationFindings = ({ claims = [], volumes = [] }: Inventory, names: readonly string[]): Finding[] =>
  names.flatMap((name) => {
    const subject = `PersistentVolumeClaim ${name}`;
    const requested = claims.find((claim) => keyOf(claim) === name)?.volume ?? null;
    // A volume without a claimRef binds to the claim that names it.
    const own = volumes.filter((one) =>
      one.claim === null ? one.name === requested : keyOf(one.claim) === name,
    );
    if (own.length === 0)
      return [
        VOLUME_ABSENT(subject, "no volume refers to a claim of this name, so it would get an empty volume"),
      ];
    // These volumes refer to a claim that is deleted or about to be deleted.
    const former = own.filter(({ claim, phase }) => claim?.uid !== undefined && phase !== "Available");
    return former.map((volume) =>
      volume.reclaimPolicy === "Retain"
        ? released(subject, volume, former.length)
        : deletedWithClaim(subject, volume),
    );
  });

const released = (subject: string, { name, phase }: VolumeFacts, count: number): Finding =>
  VOLUME_RELEASED(
    subject,
    `volume ${name} ${phase === "Bound" ? "will be Released when the claim is deleted" : `is ${phase}`}: it stays reserved for the deleted claim, and no new claim binds to it`,
    {
      repair: `${count === 1 ? "" : `${count} volumes refer to this claim; only for the one with the data, `}${VOLUME_RELEASED.repair}: kubectl patch pv ${name} --type json -p '[{"op":"remove","path":"/spec/claimRef/uid"},{"op":"remove","path":"/spec/claimRef/resourceVersion"}]'`,
    },
  );

export const CLAIM_CHECKS: readonly Check[] = [
  check("reclaim-policy", ["delete-claims"], ["claims", "volumes"], (world, { claims }) =>
    deletionFindings(world, claims),
  ),
  check("released-volumes", ["recreate-claims"], ["volumes"], ({ inventory }, { claims }) =>
    recreationFindings(inventory, claims),
  ),
];
