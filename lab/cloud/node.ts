/** The Node that an instance's kubelet registers. */
import type { Json } from "../cluster/api.ts";
import { KUBELET_LABEL, KUBELET_VERSION_ANNOTATION } from "../cluster/stages.ts";

/** An instance as it was launched. */
export interface Launched {
  readonly id: string;
  readonly group: string | null;
  readonly vpcId: string;
  readonly subnetId: string;
  readonly zone: string;
  readonly instanceType: string;
  readonly privateIp: string;
  readonly privateDnsName: string;
  /** Decoded; empty when there is none. */
  readonly userData: string;
  readonly tags?: Readonly<Record<string, string>>;
  /** The roles of its instance profile. */
  readonly roles?: readonly string[];
}

export interface NodeResources {
  readonly cpu: number;
  readonly memoryMiB: number;
  readonly architecture: string;
}

export interface KubeletFlags {
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly { readonly key: string; readonly value: string; readonly effect: string }[];
}

/** The value of a flag anywhere in a script: up to white space, a quote, or a backslash at a line's end. */
function flag(text: string, name: string): string[] {
  const found = [...text.matchAll(new RegExp(`--${name}[= ]["']?([^\\s"'\\\\]+)`, "gu"))];
  return found.flatMap(([, value]) => (value ?? "").split(",")).filter((one) => one !== "");
}

/**
 * What user data tells the kubelet: `--node-labels=a=b,c=d` and `--register-with-taints=k=v:NoSchedule,…`
 * (kubernetes.io, "kubelet" reference).
 */
export function kubeletFlags(userData: string): KubeletFlags {
  const labels = flag(userData, "node-labels").map((one) => {
    const at = one.indexOf("=");
    return at < 0 ? [one, ""] : [one.slice(0, at), one.slice(at + 1)];
  });
  const taints = flag(userData, "register-with-taints").flatMap((one) => {
    const parts = /^([^=:]+)(?:=([^:]*))?:([A-Za-z]+)$/u.exec(one);
    if (parts === null) return [];
    const [, key = "", value = "", effect = ""] = parts;
    return [{ key, value, effect }];
  });
  return { labels: Object.fromEntries(labels) as Record<string, string>, taints };
}

/** AWS's own numbers depend on the network plugin; kubelet's default is 110. */
const PODS = "110";

export function nodeOf(
  launched: Launched,
  kubeletVersion: string,
  resources: NodeResources,
  moreLabels: KubeletFlags["labels"] = {},
): Json {
  const { labels, taints } = kubeletFlags(launched.userData);
  const name = launched.privateDnsName;
  const amounts = {
    cpu: String(resources.cpu),
    memory: `${resources.memoryMiB}Mi`,
    pods: PODS,
    "ephemeral-storage": "100Gi",
  };
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: {
      name,
      labels: {
        "kubernetes.io/hostname": name,
        "kubernetes.io/os": "linux",
        "kubernetes.io/arch": resources.architecture,
        "node.kubernetes.io/instance-type": launched.instanceType,
        "topology.kubernetes.io/region": launched.zone.slice(0, -1),
        "topology.kubernetes.io/zone": launched.zone,
        ...labels,
        ...moreLabels,
        [KUBELET_LABEL]: "running",
      },
      annotations: { [KUBELET_VERSION_ANNOTATION]: kubeletVersion },
    },
    spec: {
      providerID: `aws:///${launched.zone}/${launched.id}`,
      taints: taints.map((taint) => ({ ...taint })),
    },
    status: {
      addresses: [
        { type: "InternalIP", address: launched.privateIp },
        { type: "InternalDNS", address: name },
        { type: "Hostname", address: name },
      ],
      capacity: amounts,
      allocatable: amounts,
      nodeInfo: {
        architecture: resources.architecture,
        operatingSystem: "linux",
        osImage: "Lab Linux (simulated by kwok)",
        kernelVersion: "0.0.0-lab",
        containerRuntimeVersion: "kwok://simulated",
        kubeletVersion,
        kubeProxyVersion: "",
        machineID: launched.id,
        systemUUID: launched.id,
        bootID: launched.id,
      },
    },
  };
}
