/**
 * The version-skew policy (kubernetes.io/releases/version-skew-policy): which versions of each component the API servers support.
 * While API servers run two minors during an upgrade, the windows narrow to what both support.
 */

import { defineRule, type Finding } from "../finding.ts";
import {
  type Minor,
  type Version,
  compareMinors,
  formatMinor,
  minorOf,
  readVersion,
  shiftMinor,
} from "./versions.ts";

export const SKEW_RULE = "version-skew policy, kubernetes.io/releases/version-skew-policy";

export const VERSION_UNREADABLE = defineRule({
  code: "VERSION-UNREADABLE",
  severity: "refuse",
  rule: "a version that cannot be parsed never counts as supported",
  repair: "check which version this component reports",
});

const SKEW_APISERVERS = defineRule({
  code: "SKEW-APISERVERS",
  severity: "refuse",
  rule: `all API servers must be within one minor of each other (${SKEW_RULE})`,
  repair: "upgrade the oldest API servers first, one minor at a time",
});

export const SKEW_TOO_NEW = defineRule({
  code: "SKEW-TOO-NEW",
  severity: "refuse",
  rule: `no component may be a newer minor than the oldest API server, except kubectl by one (${SKEW_RULE})`,
  repair: "upgrade the control plane first, or use an older version of the component",
});

export const SKEW_TOO_OLD = defineRule({
  code: "SKEW-TOO-OLD",
  severity: "refuse",
  rule: `kubelet and kube-proxy may be three minors behind the newest API server (two before 1.25), and other components one (${SKEW_RULE})`,
  repair: "upgrade the component first",
});

const SKEW_PROXY_KUBELET = defineRule({
  code: "SKEW-PROXY-KUBELET",
  severity: "refuse",
  rule: `kube-proxy must be within three minors of the kubelet on its node, or two if it is older than 1.25 (${SKEW_RULE})`,
  repair: "bring both to the same minor",
});

/** An inclusive range. It is empty (`min` above `max`) if the API servers are too far apart. */
export interface Range {
  readonly min: Minor;
  readonly max: Minor;
}

export interface SkewWindow {
  readonly oldestApiserver: Minor;
  readonly newestApiserver: Minor;
  readonly kubelet: Range;
  readonly kubeProxy: Range;
  /** Also kube-scheduler and cloud-controller-manager, when they reach the API servers through a load balancer. */
  readonly controllerManager: Range;
  readonly kubectl: Range;
}

/** @throws RangeError on an empty list */
export function skewWindow(apiservers: readonly Minor[]): SkewWindow {
  const ordered = [...apiservers].sort(compareMinors);
  const oldest = ordered[0];
  const newest = ordered.at(-1);
  if (oldest === undefined || newest === undefined) {
    throw new RangeError("a skew window needs the version of at least one API server");
  }
  const node: Range = { min: oldestOnNodes(newest), max: minorOf(oldest) };
  return {
    oldestApiserver: minorOf(oldest),
    newestApiserver: minorOf(newest),
    kubelet: node,
    kubeProxy: node,
    controllerManager: { min: shiftMinor(newest, -1), max: minorOf(oldest) },
    kubectl: { min: shiftMinor(newest, -1), max: shiftMinor(oldest, 1) },
  };
}

/** Kubelets and kube-proxies before 1.25 may be two minors older, later ones three. */
function oldestOnNodes(newest: Minor): Minor {
  const threeOlder = shiftMinor(newest, -3);
  return compareMinors(threeOlder, { major: 1, minor: 25 }) >= 0 ? threeOlder : shiftMinor(newest, -2);
}

export const inRange = (version: Minor, { min, max }: Range): boolean =>
  compareMinors(version, min) >= 0 && compareMinors(version, max) <= 0;

export const SKEW_ANSWER_KEYS = [
  "min_kubelet",
  "max_kubelet",
  "max_kubectl",
  "min_kubectl",
  "max_controller_manager",
  "next_upgrade_target",
  "downgrade_supported",
] as const;

export type SkewAnswers = Readonly<Record<(typeof SKEW_ANSWER_KEYS)[number], string>>;

/**
 * The answers for API servers at these minors. If their versions are mixed, `next_upgrade_target` is the newest of them: the
 * older servers must catch up first, because three minors at once are never supported.
 * @throws RangeError on an empty list, and when the API servers are more than one minor apart.
 */
export function skewAnswers(apiservers: readonly Minor[]): SkewAnswers {
  const window = skewWindow(apiservers);
  const { oldestApiserver: oldest, newestApiserver: newest } = window;
  if (!withinOneMinor(oldest, newest)) {
    throw new RangeError(
      `API servers at ${formatMinor(oldest)} and ${formatMinor(newest)} are more than one minor apart: no answers exist`,
    );
  }
  const mixed = compareMinors(oldest, newest) !== 0;
  return {
    min_kubelet: formatMinor(window.kubelet.min),
    max_kubelet: formatMinor(window.kubelet.max),
    max_kubectl: formatMinor(window.kubectl.max),
    min_kubectl: formatMinor(window.kubectl.min),
    max_controller_manager: formatMinor(window.controllerManager.max),
    next_upgrade_target: formatMinor(mixed ? newest : shiftMinor(newest, 1)),
    downgrade_supported: "no",
  };
}

/** A running component. For kubelet and kube-proxy, `name` is the node's name. */
export interface RunningComponent {
  readonly name: string;
  readonly version: string;
}

export interface Components {
  readonly apiservers: readonly RunningComponent[];
  readonly kubelets?: readonly RunningComponent[];
  readonly kubeProxies?: readonly RunningComponent[];
  readonly controllerManagers?: readonly RunningComponent[];
  readonly schedulers?: readonly RunningComponent[];
  readonly cloudControllerManagers?: readonly RunningComponent[];
  readonly kubectl?: string;
}

/** Reports every component that is outside the API servers' skew window. */
export function skewFindings(components: Components): Finding[] {
  const findings: Finding[] = [];
  const apiservers = readAll("kube-apiserver", components.apiservers, findings).map(({ version }) => version);
  if (apiservers.length === 0) {
    return [...findings, VERSION_UNREADABLE("kube-apiserver", "no API server has a readable version")];
  }
  const window = skewWindow(apiservers);
  const { oldestApiserver: oldest, newestApiserver: newest } = window;
  if (!withinOneMinor(oldest, newest)) {
    const message = `the API servers run ${formatMinor(oldest)} and ${formatMinor(newest)}, more than one minor apart`;
    const repair = `upgrade the oldest API servers to ${formatMinor(shiftMinor(newest, -1))} first, one minor at a time`;
    findings.push(SKEW_APISERVERS("kube-apiserver", message, { repair }));
  }
  const check = (kind: string, range: Range, running: readonly RunningComponent[] | undefined): void => {
    for (const { name, version } of readAll(kind, running ?? [], findings)) {
      if (!inRange(version, range)) findings.push(outsideWindow(kind, name, version, range, window));
    }
  };
  check("kubelet", window.kubelet, components.kubelets);
  check("kube-proxy", window.kubeProxy, components.kubeProxies);
  check("kube-controller-manager", window.controllerManager, components.controllerManagers);
  check("kube-scheduler", window.controllerManager, components.schedulers);
  check("cloud-controller-manager", window.controllerManager, components.cloudControllerManagers);
  if (components.kubectl !== undefined) {
    check("kubectl", window.kubectl, [{ name: "on this machine", version: components.kubectl }]);
  }
  return [...findings, ...proxyFindings(components.kubeProxies ?? [], components.kubelets ?? [])];
}

/**
 * A node pool whose image has a kubelet newer than the control plane is refused before any node joins
 * (awslabs/amazon-eks-ami#2119). A newer patch of the same minor is fine.
 */
export function nodePoolFindings(
  apiservers: readonly string[],
  pools: readonly RunningComponent[],
): Finding[] {
  return skewFindings({
    apiservers: apiservers.map((version, index) => ({ name: `kube-apiserver ${index + 1}`, version })),
    kubelets: pools.map(({ name, version }) => ({ name: `pool ${name}`, version })),
  });
}

const withinOneMinor = (oldest: Minor, newest: Minor): boolean =>
  oldest.major === newest.major && newest.minor - oldest.minor <= 1;

function outsideWindow(
  kind: string,
  name: string,
  version: Version,
  range: Range,
  window: SkewWindow,
): Finding {
  const { oldestApiserver: oldest, newestApiserver: newest } = window;
  const tooNew = compareMinors(version, range.max) > 0;
  const servers =
    compareMinors(oldest, newest) === 0
      ? `API server at ${formatMinor(newest)}`
      : `API servers at ${formatMinor(oldest)} and ${formatMinor(newest)}`;
  const supported =
    compareMinors(range.min, range.max) > 0
      ? "no version is supported"
      : compareMinors(range.min, range.max) === 0
        ? `only ${formatMinor(range.max)} is supported`
        : `${formatMinor(range.min)} to ${formatMinor(range.max)} are supported`;
  const subject = `${kind} ${name}`;
  const message = `${version.text} is too ${tooNew ? "new" : "old"} for the ${servers}: ${supported}`;
  if (tooNew) {
    const repair =
      kind === "kubectl"
        ? `use kubectl ${formatMinor(range.max)}, or the same version as the API server`
        : `upgrade the control plane first, or use ${formatMinor(range.max)} here`;
    return SKEW_TOO_NEW(subject, message, { repair });
  }
  const control = kind !== "kubelet" && kind !== "kube-proxy" && kind !== "kubectl";
  // 1.2 for 1.20: YAML and spreadsheets read the unquoted version as a number.
  const whole = { major: version.major, minor: version.minor * 10 };
  const hint = inRange(whole, range) ? `did you mean ${formatMinor(whole)}, in quotes? Otherwise: ` : "";
  const repair = `${hint}upgrade it to ${formatMinor(control ? range.max : range.min)} or newer first`;
  return SKEW_TOO_OLD(subject, message, { repair });
}

function proxyFindings(
  proxies: readonly RunningComponent[],
  kubelets: readonly RunningComponent[],
): Finding[] {
  const kubeletOf = new Map(kubelets.map(({ name, version }) => [name, version]));
  return proxies.flatMap(({ name, version }) => {
    const proxy = readVersion(version);
    const kubelet = readVersion(kubeletOf.get(name) ?? "");
    if (!proxy.ok || !kubelet.ok) return [];
    const limit = compareMinors(proxy.version, { major: 1, minor: 25 }) < 0 ? 2 : 3;
    const apart = Math.abs(proxy.version.minor - kubelet.version.minor);
    if (proxy.version.major === kubelet.version.major && apart <= limit) return [];
    const message = `kube-proxy ${version} and kubelet ${kubelet.version.text} on this node are ${apart} minors apart, but the limit is ${limit}`;
    return [SKEW_PROXY_KUBELET(`kube-proxy ${name}`, message)];
  });
}

interface Read {
  readonly name: string;
  readonly version: Version;
}

function readAll(kind: string, running: readonly RunningComponent[], findings: Finding[]): Read[] {
  return running.flatMap(({ name, version }) => {
    const read = readVersion(version);
    if (read.ok) return [{ name, version: read.version }];
    findings.push(VERSION_UNREADABLE(`${kind} ${name}`, read.error.message));
    return [];
  });
}
