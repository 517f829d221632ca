/** Reasons why a claim keeps its old volume. */
import type { V1PersistentVolume } from "@kubernetes/client-node";
import { defineRule, type Finding, type Severity } from "../../analysis/finding.ts";
import type { Api } from "../../cluster/api.ts";
import { Refusal } from "../runtime/context.ts";

const VOLUME_NOT_MOVED = defineRule({
  code: "VOLUME-NOT-MOVED",
  severity: "refuse",
  rule: "an application switches to the new volume only when every file is equal on both sides and the old volume is retained",
  repair: "fix the reported problem, then run `pulumi up` again to resume",
});

export const notMoved = (claim: string, message: string, repair: string, severity?: Severity): Finding =>
  VOLUME_NOT_MOVED(`PersistentVolumeClaim ${claim}`, message, { repair, severity });

/** Throws Refusal if deleting the claim would also delete its volume. */
export async function requireRetain(api: Api, claim: string, volume: string): Promise<void> {
  const live = await api.get<V1PersistentVolume>(`/api/v1/persistentvolumes/${volume}`);
  const policy = live.spec?.persistentVolumeReclaimPolicy ?? "none";
  if (policy === "Retain") return;
  throw new Refusal(`${claim} keeps its old volume`, [
    notMoved(
      claim,
      `its volume ${volume} has reclaim policy ${policy}, so it would be deleted with the claim`,
      `kubectl patch pv ${volume} -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'; find out what changed the policy back`,
    ),
  ]);
}
