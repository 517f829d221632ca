/** Which Kubernetes a release of Talos Linux runs. */
import { refuse, warn, type Finding } from "../finding.ts";
import { type Range, inRange } from "./skew.ts";
import { formatMinor, type Version } from "./versions.ts";

const SOURCE = "support matrix of Talos Linux (docs.siderolabs.com, releases 1.0 to 1.13)";
const LAST_KNOWN = 13;

/**
 * Each release supports the newest minor of its time, 1.23 at Talos 1.0, and those before it: three in all, six from 1.6 on. Null: a
 * release that nobody here has heard of.
 */
export function kubernetesOf({ major, minor }: Pick<Version, "major" | "minor">): Range | null {
  if (major !== 1 || minor > LAST_KNOWN) return null;
  const newest = minor + 23;
  return { min: { major: 1, minor: newest - (minor < 6 ? 2 : 5) }, max: { major: 1, minor: newest } };
}

export function talosFindings(talos: Version, target: Version): Finding[] {
  const subject = `Talos ${talos.text}`;
  const supported = kubernetesOf(talos);
  if (supported === null) {
    return [
      warn(
        "TALOS-UNTOLD",
        subject,
        "is a release whose range of Kubernetes versions is not known here",
        SOURCE,
        `look ${formatMinor(target)} up in the support matrix of that release`,
      ),
    ];
  }
  if (inRange(target, supported)) return [];
  return [
    refuse(
      "TALOS-KUBERNETES",
      subject,
      `runs Kubernetes ${formatMinor(supported.min)} to ${formatMinor(supported.max)}, not ${formatMinor(target)}`,
      SOURCE,
      "upgrade Talos first, one minor at a time, to a release that runs both versions",
    ),
  ];
}
