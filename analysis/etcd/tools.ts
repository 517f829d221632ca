/** Decides whether the installed tools could restore this etcd, before an outage makes that necessary. */
import { defineRule, type Finding } from "../finding.ts";
import { VERSION_UNREADABLE } from "../versions/skew.ts";
import { compareMinors, formatMinor, readVersion, type Version } from "../versions/versions.ts";

export interface EtcdTools {
  /** The members' versions, from `etcdctl endpoint status`. */
  readonly servers: readonly string[];
  /** The versions from `etcdctl version` and `etcdutl version`; undefined if the tool is missing. */
  readonly etcdctl?: string;
  readonly etcdutl?: string;
}

const RESTORE_MOVED_IN = { major: 3, minor: 6 };

const ETCD_NO_RESTORE = defineRule({
  code: "ETCD-NO-RESTORE",
  severity: "refuse",
  rule: "since etcd 3.6, only etcdutl has `snapshot restore` and `snapshot status` (CHANGELOG-3.6, etcd-manager#64)",
  repair: "install the etcdutl of the members' version",
});

const ETCD_TOOL_VERSION = defineRule({
  code: "ETCD-TOOL-VERSION",
  severity: "warn",
  rule: "the restore tool should match etcd's minor version, because it writes the data in its own version's format (etcd-operator#360)",
  repair: "restore with the tool from the release or image that the members run",
});

export function etcdToolFindings({ servers, etcdctl, etcdutl }: EtcdTools): Finding[] {
  const findings: Finding[] = [];
  const read = (name: string, text: string): Version | null => {
    const version = readVersion(text);
    if (version.ok) return version.version;
    findings.push(
      VERSION_UNREADABLE(name, version.error.message.replace("Kubernetes ", ""), {
        repair: `write it as \`${name} version\` prints it, such as 3.6.5`,
      }),
    );
    return null;
  };
  const members = servers.flatMap((text) => read("etcd", text) ?? []);
  const client = etcdctl === undefined ? null : read("etcdctl", etcdctl);
  const utility = etcdutl === undefined ? null : read("etcdutl", etcdutl);
  if (findings.length > 0) return findings;
  if (utility === null && client !== null && compareMinors(client, RESTORE_MOVED_IN) >= 0) {
    return [
      ETCD_NO_RESTORE("etcdctl", `etcdctl ${client.text} can save snapshots but cannot restore them`, {
        repair: `install etcdutl ${members[0]?.text ?? client.text}`,
      }),
    ];
  }
  const [name, tool] = utility === null ? ["etcdctl", client] : ["etcdutl", utility];
  const other = tool === null ? undefined : members.find((one) => compareMinors(one, tool) !== 0);
  if (tool === null || other === undefined) return [];
  const older = compareMinors(tool, other) < 0;
  return [
    ETCD_TOOL_VERSION(name, `${tool.text} is ${older ? "older" : "newer"} than etcd ${other.text}`, {
      repair: `restore with the ${name} of etcd ${formatMinor(other)}, which is in its release archive and its image`,
    }),
  ];
}
