/** Version skew of kube-proxy, the controllers, the scheduler and kubectl. */
import type { World } from "../world.ts";
import { blocks, type Finding } from "../finding.ts";
import { apiServerPods, apiServerVersions, kubeletsOf, podVersions } from "./running.ts";
import { skewFindings, type RunningComponent } from "./skew.ts";
import { upgradePathFindings, leftBehindFindings } from "./upgrade-path.ts";
import { readVersion } from "./versions.ts";

/**
 * kube-proxy is compared with every API server, because it may call any of them. With kubeadm, the controller manager and the
 * scheduler call the API server on their own machine, so a half-upgraded control plane is fine. If that server's version is
 * unknown, they are compared with all.
 * @param target the API servers' next version. kube-proxy is not always upgraded with them (Amazon EKS, kube-proxy add-on).
 */
export function componentFindings(
  { inventory, kubectl }: Pick<World, "inventory" | "kubectl">,
  target: string,
): Finding[] {
  const all = apiServerVersions(inventory);
  const kubeProxies = podVersions(inventory, "kube-proxy");
  const kubelets = kubeletsOf(inventory);
  // The upgrade may use another kubectl, so these become warnings.
  const client = kubectl === undefined ? [] : skewFindings({ apiservers: all, kubectl });
  const onNodes = skewFindings({ apiservers: all, kubeProxies, kubelets });
  const read = readVersion(target);
  const validPath =
    read.ok && !upgradePathFindings({ current: all.map(({ version }) => version), target }).some(blocks);
  const findings = [
    ...client.map((finding): Finding => ({ ...finding, severity: "warn" })),
    ...onNodes,
    ...(validPath ? leftBehindFindings({ kubeProxies }, read.version, onNodes) : []),
    ...apiServerPods(inventory).flatMap(({ name, node, version }) => {
      const onNode = (component: string): RunningComponent[] =>
        podVersions(inventory, component).filter((one) => one.name === node);
      return skewFindings({
        apiservers: version === null ? all : [{ name, version }],
        controllerManagers: onNode("kube-controller-manager"),
        schedulers: onNode("kube-scheduler"),
        cloudControllerManagers: onNode("cloud-controller-manager"),
      });
    }),
  ];
  // The upgrade path's findings already cover these two.
  return findings.filter(({ subject }) => !/^(kube-apiserver|kubelet)\b/.test(subject));
}
