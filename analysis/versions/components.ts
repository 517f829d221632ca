/** What runs beside the API servers and the kubelets, at which version: told by the images of its pods. */
import { apiservers, apiserversOf, versionOfImage } from "../conditions/versions.ts";
import type { World } from "../world.ts";
import { blocks, type Finding } from "../finding.ts";
import type { Inventory } from "../inventory.ts";
import { checkComponents, type Running } from "./skew.ts";
import { checkUpgradePath, leftBehind } from "./upgrade-path.ts";
import { readVersion } from "./versions.ts";

/**
 * A kube-proxy is held against every API server, since it may ask any of them. Controller manager and scheduler ask the one on their
 * own machine (kubeadm), so that a control plane half-way through an upgrade is no fault; where none is there, all count.
 * @param target what the API servers go to: not everybody's kube-proxy goes with them (Amazon EKS, kube-proxy add-on)
 */
export function componentFindings(
  { inventory, kubectl }: Pick<World, "inventory" | "kubectl">,
  target: string,
): Finding[] {
  const all = apiserversOf(inventory);
  const kubeProxies = running(inventory, "kube-proxy");
  const kubelets = inventory.nodes.map(({ name, kubeletVersion }) => ({ name, version: kubeletVersion }));
  // Another one may be used for the upgrade: only told.
  const client = kubectl === undefined ? [] : checkComponents({ apiservers: all, kubectl });
  const onNodes = checkComponents({ apiservers: all, kubeProxies, kubelets });
  const read = readVersion(target);
  // A path that is no path leaves nothing behind.
  const goes =
    read.ok && !checkUpgradePath({ current: all.map(({ version }) => version), target }).some(blocks);
  const findings = [
    ...client.map((finding): Finding => ({ ...finding, severity: "warn" })),
    ...onNodes,
    ...(goes ? leftBehind({ kubeProxies }, read.version, onNodes) : []),
    ...apiservers(inventory).flatMap(({ name, node, version }) => {
      const beside = version === null ? all : [{ name, version }];
      const here = (component: string): Running[] =>
        running(inventory, component).filter((one) => one.name === node);
      return checkComponents({
        apiservers: beside,
        controllerManagers: here("kube-controller-manager"),
        schedulers: here("kube-scheduler"),
        cloudControllerManagers: here("cloud-controller-manager"),
      });
    }),
  ];
  // These two are told with the path of the upgrade.
  return findings.filter(({ subject }) => !/^(kube-apiserver|kubelet)\b/.test(subject));
}

/** By node. What has another image, as a vendor's may, is not known and not judged. */
const running = ({ pods }: Inventory, component: string): Running[] =>
  pods
    .filter(({ namespace, phase }) => namespace === "kube-system" && phase === "Running")
    .flatMap(({ nodeName, images = [] }) => {
      const version = versionOfImage(images, component);
      return version === null ? [] : [{ name: nodeName ?? "", version }];
    });
