/** Parses the output of `talosctl`. Formats: siderolabs/talos v1.13, cmd/talosctl/cmd/talos/{version,etcd,mounts}.go. */
import { z } from "zod";
import type { MountFacts } from "../../analysis/server/facts.ts";
import type { EtcdEndpointStatus, ListedMember } from "../etcd/output.ts";

/** Reads the client's and the machine's release tags from `talosctl version`. */
export function parseVersions(text: string): {
  readonly client: string | null;
  readonly server: string | null;
} {
  const [client = "", server = ""] = text.split(/^Server:$/m);
  const tag = (part: string): string | null => /^\s*Tag:\s+(\S+)\s*$/m.exec(part)?.[1] ?? null;
  return { client: tag(client), server: tag(server) };
}

/**
 * Returns rows keyed by column name. Columns are at least three spaces apart and aligned with their headers.
 * @throws Error when there is no header
 */
export function parseTable(text: string): readonly Readonly<Record<string, string>>[] {
  const [header = "", ...rows] = text.split("\n").filter((line) => line.trim() !== "");
  const names = [...header.matchAll(/\S+(?: \S+)*/g)].map((match) => ({ name: match[0], at: match.index }));
  if (names.length < 2) throw new Error(`talosctl printed no table: ${header.slice(0, 200)}`);
  return rows.map((row) =>
    Object.fromEntries(
      names.map(({ name, at }, index) => [name, row.slice(at, names[index + 1]?.at).trim()] as const),
    ),
  );
}

const cell = (row: Readonly<Record<string, string>>, name: string): string => {
  const value = row[name];
  if (value === undefined) throw new Error(`talosctl printed a table without the column ${name}`);
  return value;
};

const urls = (text: string): string[] => (text === "" ? [] : text.split(","));

/** `talosctl etcd members` */
export const parseMembers = (text: string): ListedMember[] =>
  parseTable(text).map((row) => ({
    id: plainId(cell(row, "ID")),
    name: cell(row, "HOSTNAME"),
    peerURLs: urls(cell(row, "PEER URLS")),
    clientURLs: urls(cell(row, "CLIENT URLS")),
    isLearner: cell(row, "LEARNER") === "true",
  }));

/** Strips leading zeros, as etcd's tools do. */
const plainId = (id: string): string => id.replace(/^0+(?=.)/, "");

/**
 * `talosctl etcd status` of one machine.
 * @param clusterId  the Talos cluster's id, because the output lacks etcd's
 */
export function parseEtcdStatus(text: string, endpoint: string, clusterId: string): EtcdEndpointStatus[] {
  return parseTable(text).map((row) => {
    const memberId = plainId(cell(row, "MEMBER"));
    const errors = cell(row, "ERRORS");
    return {
      endpoint,
      clusterId,
      memberId,
      version: cell(row, "PROTOCOL"),
      dbSize: parseSize(cell(row, "DB SIZE")),
      revision: 0,
      raftIndex: Number(cell(row, "RAFT INDEX")),
      isLeader: plainId(cell(row, "LEADER")) === memberId,
      isLearner: cell(row, "LEARNER") === "true",
      errors: errors === "" ? [] : errors.split(", "),
    };
  });
}

const UNITS = ["B", "kB", "MB", "GB", "TB"] as const;

/** `21 MB`, as go-humanize writes it. */
function parseSize(text: string): number {
  const [, amount = "", unit = ""] = /^([\d.]+) ?(\w+)$/.exec(text) ?? [];
  const power = UNITS.findIndex((one) => one === unit);
  if (power === -1) throw new Error(`'${text}' is not a size`);
  return Number(amount) * 1_000 ** power;
}

/** `talosctl mounts` */
export const parseMounts = (text: string): MountFacts[] =>
  parseTable(text).map((row) => ({
    filesystem: cell(row, "FILESYSTEM"),
    path: cell(row, "MOUNTED ON"),
    freeBytes: Math.round(Number(cell(row, "AVAILABLE(GB)")) * 1e9),
  }));

const Resource = z.object({
  metadata: z.object({ id: z.string(), version: z.coerce.number() }),
  spec: z.unknown(),
});

/** Reads `talosctl get --output=json`: one indented JSON object for each resource (cmd/talosctl/cmd/talos/output/json.go). */
export function parseResources<Spec>(
  json: string,
  schema: z.ZodType<Spec>,
): { id: string; version: number; spec: Spec }[] {
  try {
    return json
      .split(/^(?=\{)/m)
      .filter((part) => part.trim() !== "")
      .map((part) => Resource.parse(JSON.parse(part)))
      .map(({ metadata, spec }) => ({ ...metadata, spec: schema.parse(spec) }));
  } catch {
    // The message of JSON.parse quotes its input, which may hold keys.
    throw new Error(
      "talosctl get printed resources in an unknown format: use the talosctl of the cluster's release",
    );
  }
}
