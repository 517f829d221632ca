/** Wording that several stages share. */
import type { VpcConfig } from "../../config/vpc.ts";

export const ingressService = ({ ingress }: VpcConfig): string => `${ingress.namespace}/${ingress.service}`;

export const migrationTaint = ({ taint }: Pick<VpcConfig, "taint">): string =>
  `${taint.key}=${taint.value}:${taint.effect}`;

export const switchesDns = (names: readonly string[], target: string): string =>
  `Points ${names.join(", ")} to ${target}. Waits until no resolver returns the old answer and its TTL has passed.`;

export const restoresDns = (target: string): string =>
  `the records point to ${target} again, followed by another wait for the TTL`;

export const staleClients = (ttlSeconds: number, oldTarget: string): string =>
  `clients that cache an answer beyond its TTL of ${ttlSeconds} s, or keep a connection open, continue to use ${oldTarget}, which still serves them`;

export const doubleCostUntil = (stage: string): string =>
  `you pay for twice as many instances until '${stage}' is done; check the account's quotas`;

export const noScaleDownUntil = (stage: string): string =>
  `until '${stage}', the new Auto Scaling groups cannot shrink below their initial size, because an autoscaler would terminate workers that are still empty`;

export const deletionVerifiedBy = (stage: string): string =>
  `Pulumi deletes resources last, after this stage's check, so '${stage}' verifies that they are gone`;

export const EVICTION_EFFECTS: readonly string[] = [
  "every pod on these nodes is evicted and replaced on another node; connections to it are closed after its grace period",
  "single-replica workloads are unavailable until their replacement pod is Ready",
];
