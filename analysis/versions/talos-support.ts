/** The Kubernetes versions that each Talos Linux release supports. */
import { defineRule, type Finding } from "../finding.ts";
import { type Range, inRange } from "./skew.ts";
import { formatMinor, type Version } from "./versions.ts";

const SOURCE = "support matrix of Talos Linux (docs.siderolabs.com, releases 1.0 to 1.13)";
const LAST_KNOWN = 13;

const TALOS_KUBERNETES = defineRule({
  code: "TALOS-KUBERNETES",
  severity: "refuse",
  rule: `the Talos release must support the target version: ${SOURCE}`,
  repair: "upgrade Talos first, one minor at a time, to a release that supports both versions",
});

const TALOS_UNTOLD = defineRule({
  code: "TALOS-UNTOLD",
  severity: "warn",
  rule: `the target version can be checked only for releases in the ${SOURCE}`,
  repair: "look up the target version in the support matrix of that release",
});

/**
 * Each release supports the newest minor of its time (1.23 for Talos 1.0) and the preceding ones: three in all, or six since
 * Talos 1.6. Returns null for an unknown release.
 */
export function supportedKubernetes({ major, minor }: Pick<Version, "major" | "minor">): Range | null {
  if (major !== 1 || minor > LAST_KNOWN) return null;
  const newest = minor + 23;
  return { min: { major: 1, minor: newest - (minor < 6 ? 2 : 5) }, max: { major: 1, minor: newest } };
}

export function talosFindings(talos: Version, target: Version): Finding[] {
  const subject = `Talos ${talos.text}`;
  const supported = supportedKubernetes(talos);
  if (supported === null)
    return [
      TALOS_UNTOLD(subject, `is an unknown release, which may not support Kubernetes ${formatMinor(target)}`),
    ];
  if (inRange(target, supported)) return [];
  const range = `${formatMinor(supported.min)} to ${formatMinor(supported.max)}`;
  return [TALOS_KUBERNETES(subject, `supports Kubernetes ${range}, not ${formatMinor(target)}`)];
}
