/**
 * Finds manifests that the API server rejects after an upgrade. Existing objects stay and are served in a newer API version, but
 * applying the old manifest again fails. Source: Kubernetes, deprecated API migration guide.
 */
import { defineRule, type Finding, type Severity } from "../finding.ts";
import { isObject } from "../support/json.ts";
import { nameOf } from "./removed-labels.ts";
import { atLeast } from "./versions.ts";

interface RemovedApi {
  readonly goneIn: string;
  readonly apiVersion: string;
  /** Undefined means all kinds. */
  readonly kinds?: readonly string[];
  /** A replacement that is served before `goneIn`, so manifests can be converted before the upgrade. Null if there is none. */
  readonly successor: string | null;
}

/** In these groups `v1` replaces `v1beta1`. */
const becameStable = (goneIn: string, ...groups: readonly string[]): RemovedApi[] =>
  groups.map((group) => ({ goneIn, apiVersion: `${group}/v1beta1`, successor: `${group}/v1` }));

const REMOVED: readonly RemovedApi[] = [
  ...["extensions/v1beta1", "apps/v1beta1", "apps/v1beta2"].map((apiVersion) => ({
    goneIn: "1.16.0",
    apiVersion,
    kinds: ["DaemonSet", "Deployment", "ReplicaSet", "StatefulSet"],
    successor: "apps/v1",
  })),
  ...becameStable(
    "1.22.0",
    "admissionregistration.k8s.io",
    "apiextensions.k8s.io",
    "apiregistration.k8s.io",
    "certificates.k8s.io",
    "coordination.k8s.io",
    "networking.k8s.io",
    "rbac.authorization.k8s.io",
    "scheduling.k8s.io",
  ),
  {
    goneIn: "1.22.0",
    apiVersion: "extensions/v1beta1",
    kinds: ["Ingress"],
    successor: "networking.k8s.io/v1",
  },
  {
    goneIn: "1.22.0",
    apiVersion: "storage.k8s.io/v1beta1",
    kinds: ["CSIDriver", "CSINode", "StorageClass", "VolumeAttachment"],
    successor: "storage.k8s.io/v1",
  },
  ...becameStable("1.25.0", "batch", "discovery.k8s.io", "events.k8s.io", "node.k8s.io"),
  {
    goneIn: "1.25.0",
    apiVersion: "policy/v1beta1",
    kinds: ["PodDisruptionBudget"],
    successor: "policy/v1",
  },
  { goneIn: "1.25.0", apiVersion: "policy/v1beta1", kinds: ["PodSecurityPolicy"], successor: null },
  { goneIn: "1.25.0", apiVersion: "autoscaling/v2beta1", successor: "autoscaling/v2" },
  { goneIn: "1.26.0", apiVersion: "autoscaling/v2beta2", successor: "autoscaling/v2" },
  {
    goneIn: "1.26.0",
    apiVersion: "flowcontrol.apiserver.k8s.io/v1beta1",
    successor: "flowcontrol.apiserver.k8s.io/v1beta2",
  },
  {
    goneIn: "1.27.0",
    apiVersion: "storage.k8s.io/v1beta1",
    kinds: ["CSIStorageCapacity"],
    successor: "storage.k8s.io/v1",
  },
  {
    goneIn: "1.29.0",
    apiVersion: "flowcontrol.apiserver.k8s.io/v1beta2",
    // `v1` is not served before 1.29.
    successor: "flowcontrol.apiserver.k8s.io/v1beta3",
  },
  {
    goneIn: "1.32.0",
    apiVersion: "flowcontrol.apiserver.k8s.io/v1beta3",
    successor: "flowcontrol.apiserver.k8s.io/v1",
  },
];

const UPGRADE_API_REMOVED = defineRule({
  code: "UPGRADE-API-REMOVED",
  severity: "refuse",
  rule: "the API server rejects manifests of an API version that it no longer serves (Kubernetes, deprecated API migration guide)",
  repair: "convert the manifest before the upgrade with kubectl convert, or use a newer release of its chart",
});

/** kubectl sorts the keys of the last applied configuration. */
const APPLIED = /^\{"apiVersion":"([^"]+)","kind":"([^"]+)"/;

/**
 * Refuses outdated manifests. Warns of live objects that kubectl last applied from one, and of objects whose kind is removed.
 * @param objects live objects, which have a UID, and manifests, which have none
 * @throws VersionError
 */
export function removedApiFindings(
  { from, to }: { readonly from: string; readonly to: string },
  objects: readonly unknown[],
): Finding[] {
  const removals = REMOVED.filter(({ goneIn }) => !atLeast(from, goneIn) && atLeast(to, goneIn));
  const removed = (apiVersion: unknown, kind: unknown): RemovedApi | undefined =>
    removals.find(
      (one) => one.apiVersion === apiVersion && (one.kinds?.some((each) => each === kind) ?? true),
    );
  if (removals.length === 0) return [];
  return objects.flatMap((object) => {
    if (!isObject(object) || !isObject(object["metadata"])) return [];
    const { apiVersion, kind, metadata } = object;
    const subject = nameOf(object);
    const own = removed(apiVersion, kind);
    if (own !== undefined && metadata["uid"] === undefined)
      return [removalFinding(subject, "is a manifest of", own, "refuse")];
    if (own?.successor === null)
      return [removalFinding(subject, "disappears with the upgrade: it belongs to", own, "warn")];
    const { annotations } = metadata;
    const note = isObject(annotations) ? annotations["kubectl.kubernetes.io/last-applied-configuration"] : "";
    const [, appliedVersion, appliedKind] = APPLIED.exec(typeof note === "string" ? note : "") ?? [];
    const applied = removed(appliedVersion, appliedKind);
    if (applied === undefined) return [];
    return [removalFinding(subject, "was last applied from a manifest of", applied, "warn")];
  });
}

const removalFinding = (
  subject: string,
  relation: string,
  { apiVersion, goneIn, successor }: RemovedApi,
  severity: Severity,
): Finding =>
  UPGRADE_API_REMOVED(
    subject,
    `${relation} ${apiVersion}, which is removed in ${goneIn.replace(/\.0$/, "")}`,
    {
      severity,
      repair:
        successor === null
          ? "replace it with Pod Security Admission before the upgrade, then delete it"
          : `convert it before the upgrade with kubectl convert --output-version ${successor}, or use a newer release of its chart`,
    },
  );
