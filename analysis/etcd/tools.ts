/** Whether the tools at hand can bring back the etcd that they are for. They do so on the worst of days, so that is asked before. */
import { refuse, warn, type Finding } from "../finding.ts";
import { compareMinors, formatMinor, readVersion, type Version } from "../versions/versions.ts";

export interface EtcdTools {
  /** Versions of the members, as `etcdctl endpoint status` tells them. */
  readonly servers: readonly string[];
  /** As `etcdctl version` and `etcdutl version` print them; undefined: there is none. */
  readonly etcdctl?: string;
  readonly etcdutl?: string;
}

/** `snapshot restore` and `snapshot status` went from etcdctl to etcdutl (CHANGELOG-3.6). */
const MOVED = { major: 3, minor: 6 };

export function etcdToolFindings({ servers, etcdctl, etcdutl }: EtcdTools): Finding[] {
  const findings: Finding[] = [];
  const read = (name: string, text: string): Version | null => {
    const version = readVersion(text);
    if (version.ok) return version.version;
    findings.push(
      refuse(
        "VERSION-UNREADABLE",
        name,
        version.error.message.replace("Kubernetes ", ""),
        "what can't be read is not decided, never passed",
        `write it as \`${name} version\` does, such as 3.6.5`,
      ),
    );
    return null;
  };
  const members = servers.flatMap((text) => read("etcd", text) ?? []);
  const client = etcdctl === undefined ? null : read("etcdctl", etcdctl);
  const utility = etcdutl === undefined ? null : read("etcdutl", etcdutl);
  if (findings.length > 0) return findings;
  if (utility === null && client !== null && compareMinors(client, MOVED) >= 0) {
    return [
      refuse(
        "ETCD-NO-RESTORE",
        "etcdctl",
        `etcdctl ${client.text} saves snapshots and can restore none`,
        "since 3.6 `snapshot restore` and `snapshot status` are commands of etcdutl (etcd-manager#64)",
        `install etcdutl ${members[0]?.text ?? client.text}`,
      ),
    ];
  }
  const [name, tool] = utility === null ? ["etcdctl", client] : ["etcdutl", utility];
  const other = tool === null ? undefined : members.find((one) => compareMinors(one, tool) !== 0);
  if (tool === null || other === undefined) return [];
  const older = compareMinors(tool, other) < 0;
  return [
    warn(
      "ETCD-TOOL-VERSION",
      name,
      `is ${older ? "older" : "newer"} than etcd: ${tool.text} against ${other.text}`,
      "what restores a snapshot writes the data that etcd then starts on, in the form of its own minor (etcd-operator#360)",
      `restore with the ${name} of etcd ${formatMinor(other)}: its release and its image have one`,
    ),
  ];
}
