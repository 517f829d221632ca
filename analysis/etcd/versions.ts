/**
 * A member that moves starts from the configured image. If that image has another etcd, the move is also an upgrade. This shows
 * only after the first member has moved, and etcd runs with mixed versions, so it is a warning.
 */
import type { EtcdMemberFacts } from "./facts.ts";
import { defineRule, type Finding } from "../finding.ts";
import { formatMinor, readVersion } from "../versions/versions.ts";

const ETCD_MIXED = defineRule({
  code: "ETCD-MIXED",
  severity: "warn",
  rule: "once all members run the newer minor version, the older one no longer starts on their data (etcd, MustDetectDowngrade)",
  repair:
    "if you intend this upgrade, check etcd's upgrade guide and continue. Otherwise configure an image with the old version and move the member back",
});

export function mixedVersionFindings(answers: readonly EtcdMemberFacts[]): Finding[] {
  const members = answers.flatMap(({ endpoint, version = "" }) => {
    const read = readVersion(version);
    return read.ok ? [{ text: `${version} at ${endpoint}`, minor: formatMinor(read.version) }] : [];
  });
  if (new Set(members.map(({ minor }) => minor)).size < 2) return [];
  const versions = members.map(({ text }) => text).join(", ");
  return [ETCD_MIXED("etcd", `members run different minor versions: ${versions}`)];
}
