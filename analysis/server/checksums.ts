/** Lists of checksums, as `sha256sum` writes them. */

/** @returns null if the file is not listed, or is listed with different checksums */
export function listedChecksum(list: string, name: string): string | null {
  const found = list.split("\n").flatMap((line) => {
    const [, sum = "", file = ""] = /^([0-9a-f]{64}) [ *](.+?)\r?$/i.exec(line) ?? [];
    return file.split("/").at(-1) === name ? [sum.toLowerCase()] : [];
  });
  const different = new Set(found);
  return different.size === 1 ? (found[0] ?? null) : null;
}
