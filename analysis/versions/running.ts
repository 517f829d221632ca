/** Finds the versions of the running Kubernetes components in an inventory. */
import type { Inventory } from "../inventory.ts";
import type { RunningComponent } from "./skew.ts";
import { readVersion } from "./versions.ts";

interface ApiServer {
  readonly name: string;
  readonly node: string;
  /** Null if the pod is not Ready, or its image has no version. */
  readonly version: string | null;
}

/** The API servers that run as static pods, which kubeadm names kube-apiserver-NODE. */
export function apiServerPods({ pods }: Inventory): ApiServer[] {
  return pods
    .filter(
      (pod) =>
        pod.namespace === "kube-system" && pod.mirror && pod.name === `kube-apiserver-${pod.nodeName ?? ""}`,
    )
    .map((pod) => ({
      name: `API server on ${pod.nodeName ?? ""}`,
      node: pod.nodeName ?? "",
      version: pod.ready ? versionOfImage(pod.images ?? [], "kube-apiserver") : null,
    }));
}

/** The API servers whose static pods show a version. If there are none, the server that answered. */
export function apiServerVersions(inventory: Inventory): RunningComponent[] {
  const known = apiServerPods(inventory).flatMap(({ name, version }) =>
    version === null ? [] : [{ name, version }],
  );
  return known.length > 0 ? known : [{ name: "API server", version: inventory.cluster.serverVersion }];
}

export const kubeletsOf = ({ nodes }: Inventory): RunningComponent[] =>
  nodes.map(({ name, kubeletVersion }) => ({ name, version: kubeletVersion }));

/** A component's version on each node. Pods with another image name, such as a vendor's, are left out. */
export const podVersions = ({ pods }: Inventory, component: string): RunningComponent[] =>
  pods
    .filter(({ namespace, phase }) => namespace === "kube-system" && phase === "Running")
    .flatMap(({ nodeName, images = [] }) => {
      const version = versionOfImage(images, component);
      return version === null ? [] : [{ name: nodeName ?? "", version }];
    });

/**
 * `registry.k8s.io/kube-apiserver:v1.35.4` is v1.35.4; a digest may follow. A tag cannot contain `+`, so v1.27.5+vmware.1 is
 * tagged `v1.27.5_vmware.1`. AKS appends a build number, as in `v1.24.9.2`.
 */
function versionOfImage(images: readonly string[], component: string): string | null {
  for (const image of images) {
    const [, name, tag] = /([^/:]+):(v[^@/]+)(?:@.*)?$/.exec(image) ?? [];
    if (name !== component || tag === undefined) continue;
    const version = tag.replace("_", "+");
    return readVersion(version).ok ? version : (/^v\d+\.\d+\.\d+/.exec(tag)?.[0] ?? null);
  }
  return null;
}
