/** Decides whether the tools and the version-skew policy support a Kubernetes upgrade. */

import { defineRule, type Finding } from "../finding.ts";
import {
  type Components,
  type RunningComponent,
  SKEW_RULE,
  SKEW_TOO_NEW,
  SKEW_TOO_OLD,
  VERSION_UNREADABLE,
  skewFindings,
} from "./skew.ts";
import { talosFindings } from "./talos-support.ts";
import {
  type Version,
  compareMinors,
  compareVersions,
  formatMinor,
  formatVersion,
  isPreRelease,
  intendedVersion,
  minorOf,
  parseVersion,
  readVersion,
  shiftMinor,
} from "./versions.ts";

export interface UpgradePath {
  /** The current version of each API server. */
  readonly current: string | readonly string[];
  readonly target: string;
  /** The version of the kubeadm that would run the upgrade. */
  readonly kubeadm?: string;
  readonly kubelets?: readonly RunningComponent[];
  readonly talosctl?: string;
  /** Talos versions of the nodes. */
  readonly talosNodes?: readonly string[];
}

const UPGRADE_MAJOR = defineRule({
  code: "UPGRADE-MAJOR",
  severity: "refuse",
  rule: `an upgrade must stay within its major version (${SKEW_RULE})`,
  repair: "choose a target in the current or the next minor",
});

const UPGRADE_DOWNGRADE = defineRule({
  code: "UPGRADE-DOWNGRADE",
  severity: "refuse",
  rule: "a control plane cannot be downgraded, because neither kubeadm nor the stored data supports it",
  repair: "choose the current version or a newer one; the only way back is to restore an etcd snapshot",
});

const UPGRADE_SKIPS_MINOR = defineRule({
  code: "UPGRADE-SKIPS-MINOR",
  severity: "refuse",
  rule: `an API server must not skip a minor, even if it is the only one (${SKEW_RULE})`,
  repair: "upgrade one minor at a time",
});

const UPGRADE_PRE_RELEASE = defineRule({
  code: "UPGRADE-PRE-RELEASE",
  severity: "warn",
  rule: "alpha, beta and rc versions get no fixes, and have no supported upgrade to the final release",
  repair: "choose a stable release for a live cluster",
});

const UPGRADE_KUBEADM = defineRule({
  code: "UPGRADE-KUBEADM",
  severity: "refuse",
  rule: "kubeadm upgrades only to its own minor, and never to a version newer than itself (kubeadm upgrade's version policy)",
  repair: "install the kubeadm of the target version",
});

const UPGRADE_TALOSCTL = defineRule({
  code: "UPGRADE-TALOSCTL",
  severity: "refuse",
  rule: "talosctl must match the nodes' version, because it knows only the upgrade paths of its own release (siderolabs/talos#7090)",
  repair: "install the talosctl of the nodes' version",
});

const UPGRADE_LEAVES_KUBELET = defineRule({
  code: "UPGRADE-LEAVES-KUBELET",
  severity: "refuse",
  rule: `every kubelet must still be supported after the control plane's upgrade (${SKEW_RULE})`,
  repair: "upgrade the kubelet before the control plane",
});

const UPGRADE_LEAVES_PROXY = defineRule({
  code: "UPGRADE-LEAVES-PROXY",
  severity: "refuse",
  rule: `every kube-proxy must still be supported after the control plane's upgrade (${SKEW_RULE})`,
  repair: "upgrade kube-proxy before the control plane",
});

const WRITE_A_VERSION = { repair: 'write a version such as "1.34.4", in quotes' };

/** The current version, a newer patch and the next minor are valid targets. */
export function upgradePathFindings(path: UpgradePath): Finding[] {
  const findings: Finding[] = [];
  const currents = typeof path.current === "string" ? [path.current] : path.current;
  const servers = currents.map((text) => read("kube-apiserver", text, findings)).filter((v) => v !== null);
  const target = read("upgrade.target", path.target, findings);
  const sorted = [...servers].sort(compareVersions);
  const oldest = sorted[0];
  const newest = sorted.at(-1);
  if (oldest === undefined || newest === undefined || target === null) {
    if (findings.length === 0)
      findings.push(
        VERSION_UNREADABLE("kube-apiserver", "no API server's version is known", WRITE_A_VERSION),
      );
    return findings;
  }
  const badStep = stepFinding(oldest, newest, target);
  if (badStep !== null) findings.push(badStep);
  if (isPreRelease(target))
    findings.push(UPGRADE_PRE_RELEASE("upgrade.target", `${target.text} is a pre-release`));
  if (path.kubeadm !== undefined) findings.push(...kubeadmFindings(path.kubeadm, target));
  findings.push(...talosNodeFindings(path.talosctl, path.talosNodes ?? [], target));
  // Comparing kubelets with an invalid target would only add noise.
  if (badStep === null) findings.push(...kubeletFindings(currents, newest, target, path.kubelets ?? []));
  return findings;
}

/**
 * Versions to go through, the target last: `v1.13.5` to `v1.15.0` is `[v1.14.x, v1.15.0]`, where `x` is the newest patch
 * of that line. Empty if there is nothing to do, and for a downgrade or another major.
 * @throws VersionError
 */
export function upgradeSteps(current: string, target: string): string[] {
  const from = parseVersion(current);
  const to = parseVersion(target);
  if (from.major !== to.major || compareVersions(to, from) <= 0) return [];
  const steps: string[] = [];
  for (let next = shiftMinor(from, 1); compareMinors(next, to) < 0; next = shiftMinor(next, 1)) {
    steps.push(`v${formatMinor(next)}.x`);
  }
  return [...steps, formatVersion(to)];
}

function stepFinding(oldest: Version, newest: Version, target: Version): Finding | null {
  const subject = "upgrade.target";
  const meant = intendedVersion(target, newest);
  const hint = meant === null ? "" : `did you mean ${meant}? Otherwise: `;
  if (target.major !== newest.major) {
    return UPGRADE_MAJOR(subject, `${target.text} has a different major version than ${newest.text}`, {
      repair: `${hint}choose a target in ${formatMinor(newest)} or ${formatMinor(shiftMinor(newest, 1))}`,
    });
  }
  // A release line as target (`1.34`) means its newest patch, so it is not older than a patch of that line.
  const sameLine = target.patch === null && compareMinors(target, newest) === 0;
  if (!sameLine && compareVersions(target, newest) < 0) {
    return UPGRADE_DOWNGRADE(
      subject,
      `${target.text} is older than ${newest.text}, which the control plane runs`,
      {
        repair: `${hint}choose a target in ${formatMinor(newest)} or later; the only way back is to restore an etcd snapshot`,
      },
    );
  }
  if (compareMinors(target, shiftMinor(oldest, 1)) <= 0) return null;
  const steps = upgradeSteps(oldest.text, target.text).join(", then ");
  if (compareMinors(oldest, newest) !== 0) {
    return UPGRADE_SKIPS_MINOR(
      subject,
      `${target.text} skips a minor for the API servers that still run ${oldest.text}`,
      {
        repair: `finish the upgrade of every API server to ${formatMinor(newest)} first; the steps: ${steps}`,
      },
    );
  }
  return UPGRADE_SKIPS_MINOR(
    subject,
    `${target.text} skips ${target.minor - oldest.minor - 1} minor(s) from ${oldest.text}`,
    { repair: `${hint}go one minor at a time: ${steps}` },
  );
}

function kubeadmFindings(text: string, target: Version): Finding[] {
  const findings: Finding[] = [];
  const kubeadm = read("kubeadm", text, findings);
  if (kubeadm === null) return findings;
  const older =
    target.patch === null ? compareMinors(kubeadm, target) < 0 : compareVersions(kubeadm, target) < 0;
  if (older)
    return [
      UPGRADE_KUBEADM("kubeadm", `kubeadm ${text} is older than the target ${target.text}`, {
        repair: `upgrade kubeadm first, to ${target.text}`,
      }),
    ];
  if (compareMinors(kubeadm, target) > 0) {
    return [
      UPGRADE_KUBEADM("kubeadm", `kubeadm ${text} is a later minor than the target ${target.text}`, {
        repair: `use kubeadm ${formatMinor(target)}, at least ${target.text}`,
      }),
    ];
  }
  return [];
}

/** The oldest Talos release limits the Kubernetes version, and the newest decides which talosctl is needed. */
function talosNodeFindings(
  talosctl: string | undefined,
  nodes: readonly string[],
  target: Version,
): Finding[] {
  const findings: Finding[] = [];
  const versions = nodes.map((node) => read("Talos node", node, findings)).filter((v) => v !== null);
  const sorted = versions.sort(compareVersions);
  const [oldest] = sorted;
  const newest = sorted.at(-1);
  if (oldest !== undefined) findings.push(...talosFindings(oldest, target));
  const client = talosctl === undefined ? null : read("talosctl", talosctl, findings);
  if (client !== null && newest !== undefined) findings.push(...talosctlFindings(client, newest));
  return findings;
}

/** An old talosctl reports "unsupported upgrade path", although the client is at fault and the path is fine. */
function talosctlFindings(client: Version, newest: Version): Finding[] {
  if (compareVersions(client, newest) === 0) return [];
  const older = compareVersions(client, newest) < 0;
  const minorApart = compareMinors(client, newest) !== 0;
  const message = `talosctl is ${older ? "older" : "newer"} than the nodes: ${client.text}, but they run Talos ${newest.text}`;
  return [
    UPGRADE_TALOSCTL("talosctl", message, {
      severity: older && minorApart ? "refuse" : "warn",
      repair: `install talosctl ${newest.text}; the Kubernetes target is not the cause`,
    }),
  ];
}

/**
 * Kubelets must be supported before, during and after the upgrade: the current API servers set the upper limit, and the target
 * sets the lower one. A control-plane machine gets its new kubelet before the next machine gets its new API server (Kubernetes,
 * upgrading kubeadm clusters), so a kubelet that fits the newest API server is only a warning.
 */
function kubeletFindings(
  currents: readonly string[],
  newest: Version,
  target: Version,
  kubelets: readonly RunningComponent[],
): Finding[] {
  const now = currents.map((version, index) => ({ name: `kube-apiserver ${index + 1}`, version }));
  const before = skewFindings({ apiservers: now, kubelets });
  const againstNewest = skewFindings({ apiservers: [{ name: "newest", version: newest.text }], kubelets });
  const ahead = new Set(againstNewest.map(({ subject }) => subject));
  return [
    ...before.map((finding): Finding =>
      finding.code === SKEW_TOO_NEW.code && !ahead.has(finding.subject)
        ? {
            ...finding,
            severity: "warn",
            repair: "continue: this upgrade brings every API server to that version",
          }
        : finding,
    ),
    ...leftBehindFindings({ kubelets }, target, before),
  ];
}

/** Reports the kubelets or kube-proxies that are supported now, but would be too old for the target. */
export function leftBehindFindings(
  running: Pick<Components, "kubelets" | "kubeProxies">,
  target: Version,
  before: readonly Finding[],
): Finding[] {
  const already = new Set(before.map(({ subject }) => subject));
  const coming = { name: "kube-apiserver to come", version: target.text };
  const after = skewFindings({ apiservers: [coming], ...running }).filter(
    ({ code, subject }) => code === SKEW_TOO_OLD.code && !already.has(subject),
  );
  const line = formatMinor(minorOf(target));
  const rule = running.kubeProxies === undefined ? UPGRADE_LEAVES_KUBELET : UPGRADE_LEAVES_PROXY;
  return after.map(({ subject, message, repair }) =>
    rule(subject, `once the control plane is at ${line}, ${message}`, {
      repair: `${repair}, before the control plane moves to ${line}`,
    }),
  );
}

function read(subject: string, text: string, findings: Finding[]): Version | null {
  const result = readVersion(text);
  if (result.ok) return result.version;
  findings.push(VERSION_UNREADABLE(subject, result.error.message, WRITE_A_VERSION));
  return null;
}
