/**
 * Stands where `talosctl` stands, for commands under test: a script that answers from files, one folder a machine, and prints as the real
 * one does (siderolabs/talos v1.13.9, cmd/talosctl). Configs are JSON, which is YAML.
 */
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";

interface FakeMember {
  readonly id: string;
  readonly name: string;
  readonly learner?: boolean;
}

export class FakeTalosctl {
  readonly folder: string;

  constructor(folder: string) {
    this.folder = folder;
    mkdirSync(path.join(folder, "bin"), { recursive: true });
    this.script("talosctl", SCRIPT);
  }

  get bin(): string {
    return path.join(this.folder, "bin");
  }

  script(name: string, text: string): void {
    const file = path.join(this.bin, name);
    writeFileSync(file, text.replaceAll("@", this.folder));
    chmodSync(file, 0o755);
  }

  /** A machine that has booted from its disk: it has no resource `persistent` until a config is written to disk. */
  machine(address: string, config: string): void {
    mkdirSync(path.join(this.folder, address), { recursive: true });
    writeFileSync(path.join(this.folder, address, "v1alpha1"), JSON.stringify(config));
    this.version(address, 1);
  }

  /** Sets how often the running config was written since the boot. */
  version(address: string, version: number): void {
    writeFileSync(path.join(this.folder, address, "version"), String(version));
  }

  /** As etcd lists them; machines of members answer for themselves. */
  members(members: readonly FakeMember[], addresses: Readonly<Record<string, string>>): void {
    const rows = members.map(({ id, name, learner = false }) =>
      [id.padStart(16, "0"), name.padEnd(8), "https://p:2380", "https://c:2379", String(learner)].join("   "),
    );
    const header = ["ID".padEnd(16), "HOSTNAME", "PEER URLS     ", "CLIENT URLS   ", "LEARNER"].join("   ");
    writeFileSync(path.join(this.folder, "members"), [header, ...rows, ""].join("\n"));
    for (const { id, name, learner = false } of members) {
      const address = addresses[name];
      if (address === undefined) continue;
      const at = (text: string, width: number): string => text.padEnd(width);
      const cells: [string, string][] = [
        ["MEMBER", id.padStart(16, "0")],
        ["DB SIZE", "21 MB"],
        ["IN USE", "9.4 MB (44.52%)"],
        ["LEADER", (members[0]?.id ?? "").padStart(16, "0")],
        ["RAFT INDEX", "5000"],
        ["RAFT TERM", "4"],
        ["RAFT APPLIED INDEX", "5000"],
        ["LEARNER", String(learner)],
        ["PROTOCOL", "3.6.12"],
        ["STORAGE", "3.6.0"],
        ["ERRORS", ""],
      ];
      const lines = [0, 1].map((row) =>
        cells.map((cell) => at(cell[row] ?? "", Math.max(cell[0].length, cell[1].length))).join("   "),
      );
      writeFileSync(path.join(this.folder, address, "status"), `${lines.join("\n")}\n`);
    }
  }

  /** Every call but those that only look. */
  get calls(): string[] {
    const file = path.join(this.folder, "log");
    return existsSync(file) ? readFileSync(file, "utf8").trimEnd().split("\n") : [];
  }

  running(address: string, id: "v1alpha1" | "persistent" = "v1alpha1"): string {
    const file = path.join(this.folder, address, id);
    return JSON.parse(readFileSync(file, "utf8")) as string;
  }

  /** Off, or out of reach. */
  end(address: string): void {
    rmSync(path.join(this.folder, address), { recursive: true, force: true });
  }
}

const SCRIPT = `#!/bin/sh
for one; do case $one in --nodes=*) node=\${one#--nodes=};; --patch=*) patch=\${one#--patch=?};; --mode=*) mode=\${one#--mode=};; esac; done
case "$1 $2" in "version --client") printf 'Client:\\n\\tTag:         v1.13.9\\n'; exit;; esac
[ "$1" != apply-config ] || { cd "@"; . ./on-apply; exit; }
[ -d "@/$node" ] || { echo "rpc error: code = Unavailable: connection refused" >&2; exit 1; }
cd "@/$node"
case "$1 $2" in
"version "*) printf 'Client:\\n\\tTag:         v1.13.9\\nServer:\\n\\tNODE:        %s\\n\\tTag:         v1.13.9\\n' "$node"; exit;;
"get machineconfig")
  [ ! -e ../on-get ] || . ../on-get
  case $3 in --*) ids="persistent v1alpha1";; *) ids=$3; [ -e "$3" ] || { echo "rpc error: code = NotFound" >&2; exit 1; };; esac
  for id in $ids; do
    [ ! -e $id ] || printf '{\\n    "metadata": {"id": "%s", "version": %s},\\n    "spec": %s\\n}\\n' $id "$(cat version)" "$(cat $id)"
  done; exit;;
"mounts "*) printf 'NODE       FILESYSTEM   SIZE(GB)   AVAILABLE(GB)   MOUNTED ON\\n%-8s   /dev/sda6    1.00       1.00            /var\\n' "$node"; exit;;
"etcd members") [ -e leaderless ] && { rm leaderless; exit 1; }; [ -e left ] && exit 1; cat ../members; exit;;
"etcd status") [ -e left ] && exit 1; cat status; exit;;
"read "*) cat "tokens$(echo "$2" | tr / _)"; exit;;
esac
echo "$node $*" | sed 's/ --talosconfig=[^ ]*//; s/ --endpoints=[^ ]*//; s/ --nodes=[^ ]*//; s/--patch=[^ ]*/--patch/' >> ../log
case "$1 $2" in
"patch machineconfig") . ../on-patch;;
"reset "*) [ ! -e locked ] || exit 0; mv "../$node" "../$node.off"; [ ! -e ../on-reset ] || . ../on-reset;;
"etcd forfeit-leadership") ;;
*) echo "Error: unknown command" >&2; exit 1;;
esac
`;
