/**
 * Whether etcd can take the step that `kubeadm upgrade` makes with it. kubeadm installs its own etcd version, or the pinned
 * `etcd.local.imageTag`, unless that is older than the tag in the manifest. It checks no upgrade path and leaves an external
 * etcd alone (cmd/kubeadm/app/phases/upgrade/staticpods.go, `performEtcdStaticPodUpgrade`).
 */
import { defineRule, type Finding } from "../finding.ts";
import type { Inventory, PodFacts } from "../inventory.ts";
import { VERSION_UNREADABLE } from "../versions/skew.ts";
import {
  atLeast,
  compareMinors,
  formatMinor,
  minorOf,
  readVersion,
  type Minor,
  type Version,
} from "../versions/versions.ts";
import type { KubeadmFacts } from "./facts.ts";

/**
 * `since` is the first Kubernetes minor that gets this etcd (`SupportedEtcdVersion` in cmd/kubeadm/app/constants/constants.go).
 * The rest is from etcd.io, "Upgrade etcd from v3.5 to v3.6" and "Upgrade etcd from v3.6 to v3.7".
 */
const STEPS = [
  {
    since: "1.34",
    etcd: "3.6",
    needs: "3.5.26",
    risk: "removed members can reappear and stop the cluster",
    removedFlags: /^(enable-v2|experimental-enable-v2v3|proxy(-.+)?)$/,
  },
  {
    since: "1.37",
    etcd: "3.7",
    needs: "3.6.11",
    risk: "the rolling upgrade can fail",
    removedFlags: /^experimental-/,
  },
] as const;
type Step = (typeof STEPS)[number];

const PAGE = "docs/upgrade.md, 'The etcd version'";

const ETCD_UPGRADE_PATH = defineRule({
  code: "ETCD-UPGRADE-PATH",
  severity: "refuse",
  rule: "etcd must be upgraded one minor at a time, from at least the patch release that its upgrade guide requires (etcd.io)",
  repair: `upgrade every member to the required version first (${PAGE})`,
});

const ETCD_FLAG_REMOVED = defineRule({
  code: "ETCD-FLAG-REMOVED",
  severity: "refuse",
  rule: "etcd does not start with a flag that it does not know",
  repair:
    "remove or replace the flag as etcd's upgrade guide describes: kubectl -n kube-system edit configmap kubeadm-config",
});

interface Seen {
  readonly inventory: Inventory;
  /** Undefined if it was not read. */
  readonly kubeadm?: KubeadmFacts | undefined;
  /** The members' own answers. Without them, the image tags of their static pods count. */
  readonly answers?: readonly { readonly endpoint: string; readonly version: string }[];
}

interface Member {
  readonly name: string;
  readonly version: Version;
}

/** kubeadm's static pods of one component. The kubelet appends the node's name to each. */
export const staticPods = ({ pods }: Inventory, component: string): PodFacts[] =>
  pods.filter((pod) => pod.mirror && pod.name === `${component}-${pod.nodeName ?? ""}`);

/** kubeadm parses the flag with Go's `strconv.ParseBool`, and the last occurrence wins. */
export const skipsEtcd = (flags: readonly string[] = []): boolean =>
  /=(0|f|false)$/i.test(flags.findLast((flag) => /^--etcd-upgrade(=|$)/.test(flag)) ?? "");

/** @param accepted  `upgrade.etcd.acceptUpgradeFrom` */
export function etcdUpgradeFindings(seen: Seen, target: string, accepted?: string): Finding[] {
  const { inventory, kubeadm, answers = [] } = seen;
  const step = kubeadm?.externalEtcd === true ? undefined : stepFor(target, kubeadm?.etcdImageTag);
  if (step === undefined) return [];
  const tags = staticPods(inventory, "etcd").map(({ name, images }) => ({
    name,
    text: /:([^:/]+)$/.exec(images?.[0]?.split("@")[0] ?? "")?.[1] ?? "",
  }));
  const reported =
    answers.length >= tags.length
      ? answers.map(({ endpoint, version }) => ({ name: endpoint, text: version }))
      : tags;
  const members: Member[] = [];
  const findings: Finding[] = [];
  for (const { name, text } of reported) {
    const version = readTag(text);
    if (version === null) findings.push(unreadableTag(name, text));
    else members.push({ name, version });
  }
  const behind = members.filter(({ version }) => compareMinors(version, minorOf(step.etcd)) < 0);
  if (behind.length === 0) return findings;
  const obstacles = [
    ...pathFindings(behind, step, accepted),
    ...flagFindings(kubeadm?.etcdFlags ?? [], step),
  ];
  return [...findings, ...obstacles.map((one) => qualified(one, behind.length < members.length, kubeadm))];
}

function stepFor(target: string, pinned: string | undefined): Step | undefined {
  // Condition `upgrade-path` reports an unreadable target, and kubeadm stops at an unreadable pin.
  const version: Minor | null = readTag(pinned ?? target);
  if (version === null) return undefined;
  return STEPS.findLast(
    ({ since, etcd }) => compareMinors(version, minorOf(pinned === undefined ? since : etcd)) >= 0,
  );
}

/** A tag has `_` instead of `+` (staticpods.go, `convertImageTagMetadataToSemver`). */
function readTag(tag: string): Version | null {
  const read = readVersion(tag.replace("_", "+"));
  return read.ok ? read.version : null;
}

const unreadableTag = (name: string, text: string): Finding =>
  VERSION_UNREADABLE(`etcd ${name}`, `'${text}' is not a version`, {
    severity: "hold",
    repair:
      "give the image in /etc/kubernetes/manifests/etcd.yaml a version tag, because kubeadm fails without one. A digest may follow the tag",
  });

function pathFindings(members: readonly Member[], step: Step, accepted: string | undefined): Finding[] {
  const old = members.filter(({ version }) => !atLeast(version, step.needs));
  if (old.length === 0) return [];
  const previous = minorOf(step.needs);
  const versions = old.map(({ name, version }) => `${name} runs ${version.text}`).join(", ");
  const conflict = `kubeadm will install etcd ${step.etcd}, but ${versions}`;
  const source = `etcd.io, Upgrade etcd from v${formatMinor(previous)} to v${step.etcd}`;
  if (old.some(({ version }) => compareMinors(version, previous) < 0)) {
    const repair = `upgrade etcd minor by minor to ${step.needs} or later first (${PAGE})`;
    return [ETCD_UPGRADE_PATH("etcd", `${conflict}. That skips a minor (${source})`, { repair })];
  }
  const oldest = `${formatMinor(previous)}.${Math.min(...old.map(({ version }) => version.patch ?? 0))}`;
  const message = `${conflict}. Every member needs ${step.needs} or later first, or ${step.risk} (${source})`;
  if (accepted !== undefined && compareMinors(minorOf(accepted), previous) === 0 && atLeast(oldest, accepted))
    return [
      ETCD_UPGRADE_PATH("etcd", message, {
        severity: "warn",
        repair: "none: upgrade.etcd.acceptUpgradeFrom is set",
      }),
    ];
  const repair =
    `on one control-plane machine at a time, set the image tag in /etc/kubernetes/manifests/etcd.yaml to ${step.needs}-0 ` +
    `and wait until every member is healthy (${PAGE}). If you have checked the cluster and accept the risk: ` +
    `pulumi config set --path upgrade.etcd.acceptUpgradeFrom ${oldest}`;
  return [ETCD_UPGRADE_PATH("etcd", message, { repair })];
}

const flagFindings = (flags: readonly string[], step: Step): Finding[] =>
  flags
    .filter((flag) => step.removedFlags.test(flag))
    .map((flag) =>
      ETCD_FLAG_REMOVED(
        "ConfigMap kube-system/kubeadm-config",
        `etcd.local.extraArgs has '${flag}', which etcd ${step.etcd} has removed`,
      ),
    );

/** Once a member runs the new minor, stopping prevents nothing and leaves the versions mixed. */
function qualified(finding: Finding, begun: boolean, kubeadm: KubeadmFacts | undefined): Finding {
  if (begun) {
    const repair = "another member is upgraded already: check `etcdctl member list` and finish the upgrade";
    return { ...finding, severity: "warn", repair };
  }
  if (kubeadm !== undefined || finding.severity === "warn") return finding;
  const message = `${finding.message} (unless ConfigMap kubeadm-config, which was not read, pins etcd's version)`;
  return { ...finding, severity: "hold", message };
}
