/**
 * Manifests that the API server no longer takes after an upgrade. Objects that are there stay, and are given out in a later version
 * of their API; who applies the old manifest once more is refused. Source: Kubernetes, deprecated API migration guide.
 */
import { refuse, warn, type Finding } from "../finding.ts";
import { isObject, nameOf } from "./removed-labels.ts";
import { atLeast } from "./versions.ts";

interface RemovedApi {
  readonly goneIn: string;
  readonly apiVersion: string;
  /** Undefined: all that it had. */
  readonly kinds?: readonly string[];
  /** One that the version before `goneIn` serves already: manifests are written anew before the upgrade. Null: there is none. */
  readonly successor: string | null;
}

/** Of these groups `v1` takes the place of `v1beta1`. */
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
    // `v1` is there from 1.29 on only.
    successor: "flowcontrol.apiserver.k8s.io/v1beta3",
  },
  {
    goneIn: "1.32.0",
    apiVersion: "flowcontrol.apiserver.k8s.io/v1beta3",
    successor: "flowcontrol.apiserver.k8s.io/v1",
  },
];

const RULE = "an API server takes no manifest of an API version that it does not serve any more";
/** As kubectl writes it: its keys are in order. */
const APPLIED = /^\{"apiVersion":"([^"]+)","kind":"([^"]+)"/;

/**
 * Refuses manifests; warns of objects that were made by one, as far as kubectl has noted it down, and of those that go altogether.
 * @param objects of the cluster, which have a UID, and manifests, which have none
 * @throws VersionError
 */
export function removedApiFindings(
  { from, to }: { readonly from: string; readonly to: string },
  objects: readonly unknown[],
): Finding[] {
  const going = REMOVED.filter(({ goneIn }) => !atLeast(from, goneIn) && atLeast(to, goneIn));
  const removed = (apiVersion: unknown, kind: unknown): RemovedApi | undefined =>
    going.find((one) => one.apiVersion === apiVersion && (one.kinds?.some((each) => each === kind) ?? true));
  if (going.length === 0) return [];
  return objects.flatMap((object) => {
    if (!isObject(object) || !isObject(object["metadata"])) return [];
    const { apiVersion, kind, metadata } = object;
    const subject = nameOf(object);
    const own = removed(apiVersion, kind);
    if (own !== undefined && metadata["uid"] === undefined)
      return [refuse("UPGRADE-API-REMOVED", subject, ...told(own, "is a manifest of"))];
    if (own?.successor === null)
      return [warn("UPGRADE-API-REMOVED", subject, ...told(own, "goes with the upgrade: it is of"))];
    const { annotations } = metadata;
    const note = isObject(annotations) ? annotations["kubectl.kubernetes.io/last-applied-configuration"] : "";
    const [, version, made] = APPLIED.exec(typeof note === "string" ? note : "") ?? [];
    const applied = removed(version, made);
    if (applied === undefined) return [];
    return [warn("UPGRADE-API-REMOVED", subject, ...told(applied, "was last applied from a manifest of"))];
  });
}

const told = (
  { apiVersion, goneIn, successor }: RemovedApi,
  how: string,
): [message: string, rule: string, repair: string] => [
  `${how} ${apiVersion}, which is not served from ${goneIn.replace(/\.0$/, "")} on`,
  RULE,
  successor === null
    ? "have what it does done otherwise before the upgrade (Pod Security Admission), then delete it"
    : `write it as ${successor} before the upgrade: kubectl convert --output-version ${successor}, or the chart's newer release`,
];
