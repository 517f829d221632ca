/** Reads claims, volumes, attachments, each node's attachment limits, and pods' hostPath volumes. */
import { posix } from "node:path";
import type {
  V1CSINode,
  V1ObjectReference,
  V1PersistentVolume,
  V1PersistentVolumeClaim,
  V1PersistentVolumeSpec,
  V1Pod,
  V1VolumeAttachment,
} from "@kubernetes/client-node";
import type {
  AttachmentFacts,
  ClaimFacts,
  NodeTerm,
  PodFacts,
  VolumeFacts,
  VolumeLimitFacts,
} from "../analysis/inventory.ts";
import { wholeValue } from "./quantity.ts";
import { nodeTerms } from "./scheduling.ts";

export function claimFacts({ metadata, spec }: V1PersistentVolumeClaim): ClaimFacts {
  const modes = spec?.accessModes ?? [];
  const oneNode = modes.length > 0 && !modes.some((mode) => mode.endsWith("Many"));
  return {
    namespace: metadata?.namespace ?? "",
    name: metadata?.name ?? "",
    ...(oneNode ? { oneNode } : {}),
    volume: spec?.volumeName ?? null,
  };
}

export function volumeFacts(volume: V1PersistentVolume): VolumeFacts {
  const { spec } = volume;
  const claim = spec?.claimRef;
  const size = spec?.capacity?.["storage"];
  return {
    name: volume.metadata?.name ?? "",
    phase: volume.status?.phase ?? "",
    // The API server's default for a manually created volume (core/v1, PersistentVolumeSpec).
    reclaimPolicy: spec?.persistentVolumeReclaimPolicy ?? "Retain",
    driver: spec === undefined ? null : driverOf(spec),
    nodeAffinity: affinityOf(volume),
    claim: claim === undefined ? null : claimed(claim),
    path: spec?.local?.path ?? spec?.hostPath?.path ?? null,
    ...(size === undefined ? {} : { bytes: wholeValue(size) }),
  };
}

const claimed = ({ namespace = "", name = "", uid = "" }: V1ObjectReference): VolumeFacts["claim"] => ({
  namespace,
  name,
  ...(uid === "" ? {} : { uid }),
});

export const attachmentFacts = (attachment: V1VolumeAttachment): AttachmentFacts => ({
  name: attachment.metadata?.name ?? "",
  node: attachment.spec.nodeName,
  volume: attachment.spec.source.persistentVolumeName ?? null,
  attached: attachment.status?.attached ?? false,
});

/** A CSINode has the name of its node. */
export const volumeLimitFacts = ({ metadata, spec }: V1CSINode): VolumeLimitFacts[] =>
  // Despite its type, `drivers` is null until the first driver registers.
  ((spec.drivers as typeof spec.drivers | null) ?? []).flatMap(({ name, allocatable }) =>
    allocatable?.count === undefined
      ? []
      : [{ node: metadata?.name ?? "", driver: name, count: allocatable.count }],
  );

/** In-tree volumes of old clusters are bound to a zone only by these labels. */
const ZONE_LABELS = ["topology.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/zone"];

/** A label may list several zones, as in `a__b`. The scheduler's VolumeZone plugin enforces it in addition to the affinity. */
function affinityOf(volume: V1PersistentVolume): NodeTerm[] | null {
  const required = volume.spec?.nodeAffinity?.required;
  const labelled = ZONE_LABELS.flatMap((key) => {
    const value = volume.metadata?.labels?.[key];
    return value === undefined ? [] : [{ key, operator: "In" as const, values: value.split("__") }];
  });
  if (required === undefined) return labelled.length === 0 ? null : [{ expressions: labelled, fields: [] }];
  return nodeTerms(required).map((term) => ({ ...term, expressions: [...term.expressions, ...labelled] }));
}

const IN_TREE = {
  awsElasticBlockStore: "kubernetes.io/aws-ebs",
  azureDisk: "kubernetes.io/azure-disk",
  fc: "kubernetes.io/fc",
  flexVolume: "flexVolume",
  gcePersistentDisk: "kubernetes.io/gce-pd",
  hostPath: "kubernetes.io/host-path",
  iscsi: "kubernetes.io/iscsi",
  local: "kubernetes.io/local-volume",
  nfs: "kubernetes.io/nfs",
  rbd: "kubernetes.io/rbd",
} as const satisfies Partial<Record<keyof V1PersistentVolumeSpec, string>>;

function driverOf(spec: V1PersistentVolumeSpec): string | null {
  if (spec.csi !== undefined) return spec.csi.driver;
  const found = Object.entries(IN_TREE).find(([key]) => spec[key as keyof typeof IN_TREE] !== undefined);
  return found?.[1] ?? null;
}

/** Ignores init containers, which only prepare the node or the pod. */
export function hostPathsOf({ spec }: V1Pod): Pick<PodFacts, "hostPaths"> {
  const paths = (spec?.volumes ?? []).flatMap(({ name, hostPath }) => {
    if (hostPath === undefined || hostPath.type === "Socket" || hostPath.type === "CharDevice") return [];
    return (spec?.containers ?? [])
      .flatMap(({ volumeMounts = [] }) => volumeMounts)
      .filter((mount) => mount.name === name && mount.readOnly !== true)
      .map(({ subPath = "" }) => posix.resolve("/", hostPath.path, subPath));
  });
  return paths.length === 0 ? {} : { hostPaths: [...new Set(paths)] };
}
