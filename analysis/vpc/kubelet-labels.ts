/** The labels that a kubelet may set on its own node. */

/** Kubelets may set these labels and any label in `KUBELET_DOMAINS` (k8s.io/kubelet/pkg/apis/well_known_labels.go). */
const KUBELET_LABELS: ReadonlySet<string> = new Set([
  "kubernetes.io/hostname",
  "kubernetes.io/os",
  "kubernetes.io/arch",
  "beta.kubernetes.io/os",
  "beta.kubernetes.io/arch",
  "beta.kubernetes.io/instance-type",
  "node.kubernetes.io/instance-type",
  "topology.kubernetes.io/zone",
  "topology.kubernetes.io/region",
  "failure-domain.beta.kubernetes.io/zone",
  "failure-domain.beta.kubernetes.io/region",
]);
export const KUBELET_DOMAINS = ["kubelet.kubernetes.io", "node.kubernetes.io"];
const GUARDED_DOMAINS = ["kubernetes.io", "k8s.io"];

const isIn = (domain: string, all: readonly string[]): boolean =>
  all.some((one) => domain === one || domain.endsWith(`.${one}`));

export const KUBELET_RULE =
  "a kubelet refuses to start if --node-labels has a kubernetes.io or k8s.io label outside its allowed set (cmd/kubelet/app/options)";

export function isRefusedByKubelet(key: string): boolean {
  const domain = key.includes("/") ? key.slice(0, key.indexOf("/")) : "";
  return !KUBELET_LABELS.has(key) && isIn(domain, GUARDED_DOMAINS) && !isIn(domain, KUBELET_DOMAINS);
}

/** The labels in a script's `--node-labels=a=b,c=d` that would stop the kubelet from starting. */
export const refusedLabels = (script: string): string[] =>
  [...script.matchAll(/--node-labels[= ]["']?([^\s"'\\]+)/g)]
    .flatMap(([, labels = ""]) => labels.split(","))
    .map((label) => label.split("=")[0] ?? "")
    .filter(isRefusedByKubelet);
