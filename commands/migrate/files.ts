/** Reads the inputs on the command line: files, folders and standard input. */
import { open, readdir, readFile, stat } from "node:fs/promises";
import path from "node:path";
import { text } from "node:stream/consumers";
import type { SnapshotFacts } from "../../analysis/etcd/facts.ts";
import type { InputFile } from "../../cluster/files/location.ts";
import { readSnapshotFile } from "./snapshot-file.ts";

export interface OnDisk {
  readonly files: readonly InputFile[];
  /** Set if one of the files is an etcd snapshot. */
  readonly snapshot: SnapshotFacts | undefined;
  /** One line for each input that could not be read. */
  readonly problems: readonly string[];
}

/** Other files in a folder are ignored. */
const READ_IN_FOLDERS = /\.(json|ya?ml|pem|crt|db)$/i;

export async function readFromDisk(names: readonly string[]): Promise<OnDisk> {
  const files: InputFile[] = [];
  const problems: string[] = [];
  let snapshot: SnapshotFacts | undefined;
  for (const name of names) {
    try {
      for (const file of await filesOf(name)) {
        const kind = file === "-" ? "text" : await kindOf(file);
        if (kind === "snapshot") snapshot = await readSnapshotFile(file);
        else if (kind === "text")
          files.push({ name: file === "-" ? "standard input" : file, text: await textOf(file) });
        else
          problems.push(
            `'${file}' is neither text (UTF-8, or UTF-16 with a byte order mark) nor an etcd snapshot: unpack it, or leave it out`,
          );
      }
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      problems.push(
        code === "ENOENT" ? `there is no file '${name}'` : `'${name}' cannot be read: ${message}`,
      );
    }
  }
  return { files, snapshot, problems };
}

async function filesOf(name: string): Promise<string[]> {
  if (name === "-" || !(await stat(name)).isDirectory()) return [name];
  const entries = await readdir(name, { withFileTypes: true });
  return entries
    .filter((entry) => !entry.isDirectory() && READ_IN_FOLDERS.test(entry.name))
    .map((entry) => path.join(name, entry.name))
    .sort();
}

/** PowerShell's `>` writes UTF-16. */
const UTF_16 = [
  [0xff, 0xfe, "utf-16le"],
  [0xfe, 0xff, "utf-16be"],
] as const;

async function textOf(file: string): Promise<string> {
  if (file === "-") return await text(process.stdin);
  const bytes = await readFile(file);
  const encoding = UTF_16.find(([first, second]) => bytes[0] === first && bytes[1] === second)?.[2];
  // TextDecoder also strips a UTF-8 byte order mark.
  return new TextDecoder(encoding ?? "utf-8").decode(bytes);
}

/** The magic number after the header of the database's first page. Source: bbolt, internal/common. */
const BBOLT = { magic: 0xed0cdaed, at: 16 };
/** A compressed, truncated or damaged snapshot is recognised by its name, so that it is judged too. */
const NAMED_AS_SNAPSHOT = /snapshot|\.db\b|\.part$|(^|[\\/])db$/i;

async function kindOf(file: string): Promise<"binary" | "snapshot" | "text"> {
  // A pipe, such as `<(kubectl version -o json)`, can be read only once.
  if (!(await stat(file)).isFile()) return "text";
  const handle = await open(file);
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(4096), 0, 4096, 0);
    const start = buffer.subarray(0, bytesRead);
    if (!start.includes(0) || UTF_16.some(([first, second]) => start[0] === first && start[1] === second))
      return "text";
    const isData = bytesRead > BBOLT.at + 4 && start.readUInt32LE(BBOLT.at) === BBOLT.magic;
    return isData || NAMED_AS_SNAPSHOT.test(file) ? "snapshot" : "binary";
  } finally {
    await handle.close();
  }
}
