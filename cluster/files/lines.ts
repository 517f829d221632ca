/** Converts locations to line numbers for reports. */
import { isCollection, isNode, parseAllDocuments, type Document } from "yaml";
import { JsonMap } from "./offsets.ts";
import type { InputFile, FileLocation } from "./location.ts";

export class Lines {
  readonly #files: ReadonlyMap<string, FileLines>;

  constructor(files: readonly InputFile[]) {
    this.#files = new Map(files.map(({ name, text }) => [name, new FileLines(text)]));
  }

  /** Counts from 1, as editors and SARIF do. If the path does not exist, returns the line of its closest ancestor. */
  of({ file, start, path }: FileLocation): number {
    return this.#files.get(file)?.of(start, path) ?? 1;
  }
}

class FileLines {
  readonly #text: string;
  readonly #json: JsonMap;
  #yaml: readonly Document[] | undefined;
  #ends: readonly number[] | undefined;

  constructor(text: string) {
    this.#text = text;
    this.#json = new JsonMap(text);
  }

  of(start: number, path: readonly (string | number)[]): number {
    const isJson = /[[{]/.test(this.#text[start] ?? "");
    return this.#lineAt(isJson ? this.#json.offsetOf(start, path) : this.#yamlOffset(start, path));
  }

  #yamlOffset(start: number, path: readonly (string | number)[]): number {
    if (path.length === 0) return start;
    this.#yaml ??= parseAllDocuments(this.#text, { prettyErrors: false });
    let node: unknown = this.#yaml.find(({ contents }) => contents?.range?.[0] === start)?.contents;
    let at = start;
    for (const part of path) {
      node = isCollection(node) ? node.get(part, true) : undefined;
      if (!isNode(node)) return at;
      at = node.range?.[0] ?? at;
    }
    return at;
  }

  /** Counts the line ends before the offset, by binary search. */
  #lineAt(offset: number): number {
    this.#ends ??= lineEnds(this.#text);
    let [low, high] = [0, this.#ends.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#ends[middle] ?? 0) < offset) low = middle + 1;
      else high = middle;
    }
    return low + 1;
  }
}

function lineEnds(text: string): number[] {
  const ends: number[] = [];
  for (let at = text.indexOf("\n"); at !== -1; at = text.indexOf("\n", at + 1)) ends.push(at);
  return ends;
}
