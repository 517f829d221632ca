/** Finds data that pods keep on their nodes' disks. An eviction succeeds without it, so no drain would notice the loss. */
import { podKey, type Inventory, type PodFacts } from "../inventory.ts";
import { required } from "../unread.ts";
import { Owners } from "./owners.ts";

export interface NodeData {
  /** `namespace/Kind/name`, or `namespace/name` for a pod without an owner. */
  readonly owner: string;
  readonly nodes: readonly string[];
  /** `a Ceph OSD`, `hostPath /data`. */
  readonly what: string;
  /** How to save the data. */
  readonly rescue: string;
  /** False if it may be only an agent's state or the leftovers of a finished pod. */
  readonly certain: boolean;
}
type Kept = Pick<NodeData, "what" | "rescue" | "certain">;

/**
 * Storage systems use raw devices or ordinary-looking paths, so they are recognised by the labels of their pods.
 * Sources: Rook, `AppName` in packages osd and mon; Longhorn, chart/templates/daemonset-sa.yaml; Portworx's `pxctl` instructions.
 */
const STORAGE_SYSTEMS = [
  ["app", "rook-ceph-osd", "a Ceph OSD"],
  ["app", "rook-ceph-mon", "a Ceph monitor's store"],
  ["app", "longhorn-manager", "Longhorn replicas"],
  ["app", "io-engine", "an OpenEBS Mayastor pool"],
  ["app", "cstor-pool", "an OpenEBS cStor pool"],
  ["app.kubernetes.io/component", "linstor-satellite", "a LINSTOR storage pool"],
  ["name", "portworx", "a Portworx storage pool"],
] as const;

const under = (...roots: readonly string[]): RegExp => new RegExp(`^/(${roots.join("|")})(/|$)`);

/** Every node has its own copy of these. Checked against the manifests of kOps's addons (upup/models). */
const NODE_PATHS = under(
  "$|(var|var/lib|dev)$",
  "bin|boot|etc|lib|lib64|proc|run|sbin|sys|tmp|usr|opt/cni|srv/kubernetes",
  "dev/(fuse|kmsg|kvm|log|net|shm|hugepages|nvidia[^/]*)",
  "var/(cache|lock|log|run|tmp)",
  "var/lib/(kubelet|docker|containerd|containers|cni[^/]*|calico|cilium|kube-[^/]+|weave)",
);
/** The other pods of the storage systems mount these for logs, sockets and binaries. */
const HELPER_PATHS = under("var/lib/(rook|longhorn)", "var/openebs/(ndm|sparse)");
const DATA_PATHS = under("(data|disk|export|media|mnt|srv|storage)[^/]*");

const DATA_STORES =
  /minio|postgres|mysql|mariadb|mongo|redis|valkey|elasticsearch|opensearch|cassandra|scylla|clickhouse|cockroach|kafka|etcd|gluster|seaweedfs/;
const AGENTS =
  /csi|cni|agent|exporter|collector|provisioner|fluent|beat|promtail|vector|alloy|falco|nvidia|istio|antrea|multus|velero/;

/** These volumes are bound to a node by the driver's own label, not by its host name. */
const LOCAL_DRIVERS = /^(local|zfs|device)\.csi\.openebs\.io$|^topolvm\./;

/** @param accepted  the pods (`namespace/name`) and owners (`namespace/Kind/name`) whose data may be lost */
export function dataOnNodes(
  inventory: Inventory,
  nodes: ReadonlySet<string>,
  accepted: readonly string[],
): NodeData[] {
  const found = new Map<string, NodeData>();
  const pods = inventory.pods.filter(({ nodeName }) => nodes.has(nodeName ?? ""));
  const local = pods.some(({ claims = [] }) => claims.length > 0)
    ? localVolumes(inventory)
    : new Map<string, string>();
  let owners: Owners | undefined;
  for (const pod of pods) {
    const kept = inStorageSystem(pod) ?? inLocalVolume(pod, local) ?? inHostPaths(pod);
    if (kept === null) continue;
    owners ??= new Owners(inventory.workloads);
    const top = pod.mirror ? null : owners.topOf(pod);
    const owner = top === null ? podKey(pod) : `${top.namespace}/${top.kind}/${top.name}`;
    if (accepted.includes(owner) || accepted.includes(podKey(pod))) continue;
    const earlier = found.get(owner);
    const all = new Set(earlier?.nodes).add(pod.nodeName ?? "");
    found.set(owner, { ...(earlier?.certain === true ? earlier : kept), owner, nodes: [...all] });
  }
  return [...found.values()];
}

function inStorageSystem({ labels, claims = [] }: PodFacts): Kept | null {
  const what = STORAGE_SYSTEMS.find(([key, value]) => labels[key] === value)?.[2];
  // Rook can keep OSDs and monitors on PersistentVolumes.
  if (what === undefined || claims.length > 0) return null;
  return { what, rescue: "have the storage system move its data to other nodes", certain: true };
}

const COPY = "move the data to a PersistentVolume on network storage";

/** Volume names by claim. A hostPath volume without node affinity comes up empty on the next node. */
function localVolumes({ volumes }: Inventory): ReadonlyMap<string, string> {
  return new Map(
    required(volumes).flatMap(({ name, claim, driver, nodeAffinity }) => {
      const local =
        driver === "kubernetes.io/host-path" ? nodeAffinity === null : LOCAL_DRIVERS.test(driver ?? "");
      return local && claim !== null ? [[podKey(claim), name] as const] : [];
    }),
  );
}

function inLocalVolume(
  { namespace, claims = [], ephemeralClaims = [] }: PodFacts,
  local: ReadonlyMap<string, string>,
): Kept | null {
  const [volume] = claims
    .filter((name) => !ephemeralClaims.includes(name))
    .flatMap((name) => local.get(podKey({ namespace, name })) ?? []);
  return volume === undefined ? null : { what: `PersistentVolume ${volume}`, rescue: COPY, certain: true };
}

function inHostPaths({ hostPaths = [], images = [], controller, mirror, phase }: PodFacts): Kept | null {
  if (hostPaths.length === 0) return null;
  const programs = images.map((image) => image.replace(/^.*\//, "").replace(/[:@].*/, ""));
  const store = programs.some((name) => DATA_STORES.test(name) && !AGENTS.test(name));
  const paths = hostPaths.filter(
    (path) =>
      (store && /^\/(var\/)?tmp\/|^\/usr\/(local|share)\/(?!zoneinfo|ca-cert)/.test(path)) ||
      !(NODE_PATHS.test(path) || HELPER_PATHS.test(path)),
  );
  const perNode = !store && (mirror || controller?.kind === "DaemonSet");
  if (paths.length === 0 || (perNode && images.some((image) => AGENTS.test(image)))) return null;
  const finished = phase === "Succeeded" || phase === "Failed";
  const certain = !finished && (!perNode || paths.some((path) => DATA_PATHS.test(path)));
  return { what: `hostPath ${paths.join(", ")}`, rescue: COPY, certain };
}
