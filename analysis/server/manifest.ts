/**
 * A listing of a volume's content, for comparing two copies. Both sides produce it with the same programs, so their output is
 * compared but never interpreted.
 */

/**
 * A line holds kind, fingerprint (without spaces) and path. Kind `h` is the SHA-256 of a file's content. Kinds `f`, `d`, `l` and `o`
 * are the metadata of a file, folder, link or other entry: mode, owner, time and link target.
 */
const LINE = /^([hfdlo]) (\S+) (\.\/.*)$/;

/** `KIND PATH` to fingerprint. */
export type Manifest = ReadonlyMap<string, string>;

export interface ManifestDifference {
  /** Paths that are missing or different in the copy. */
  readonly missing: readonly string[];
  /** Paths that only the copy has. */
  readonly extra: readonly string[];
}

/** @throws Error for a malformed line, because a partly read listing proves nothing */
export function readManifest(text: string): Manifest {
  const entries = new Map<string, string>();
  for (const line of text.split("\n")) {
    if (line === "") continue;
    const [, kind = "", fingerprint = "", path = ""] = LINE.exec(line) ?? [];
    // The likely cause is a newline in a file name.
    if (path === "")
      throw new Error(`a line of the list of files is not understood: '${line.slice(0, 200)}'`);
    entries.set(`${kind} ${path}`, fingerprint);
  }
  return entries;
}

export function compareManifests(source: Manifest, copy: Manifest): ManifestDifference {
  const wanted = pathsOf(source);
  return {
    missing: [...wanted].filter((path) =>
      KINDS.some((kind) => source.get(`${kind} ${path}`) !== copy.get(`${kind} ${path}`)),
    ),
    extra: [...pathsOf(copy)].filter((path) => !wanted.has(path)),
  };
}

const KINDS = ["h", "f", "d", "l", "o"] as const;

const pathsOf = (manifest: Manifest): ReadonlySet<string> =>
  new Set([...manifest.keys()].map((key) => key.slice(2)));

export const isSame = ({ missing, extra }: ManifestDifference): boolean =>
  missing.length === 0 && extra.length === 0;

/** Files with their SHA-256, as `sha256sum --check` reads them. */
export const checksumList = (manifest: Manifest): string =>
  [...manifest]
    .filter(([key]) => key.startsWith("h "))
    .map(([key, fingerprint]) => `${fingerprint}  ${key.slice(2)}\n`)
    .sort((a, b) => (a.slice(66) < b.slice(66) ? -1 : 1))
    .join("");
