/** Finds values in JSON text without parsing it again. A dump may have a hundred megabytes and a thousand findings. */

const BRACKETS = /["{}[\]]/g;
const AFTER_SCALAR = /[\s,\]}]/g;

/** The offset after the value that starts at `from`, or the text's length if the value never ends. Assumes well-formed text. */
export function valueEnd(text: string, from: number): number {
  const first = text[from];
  if (first === '"') return stringEnd(text, from);
  if (first !== "{" && first !== "[") return next(AFTER_SCALAR, text, from);
  let depth = 0;
  for (let at = from; at < text.length; at = next(BRACKETS, text, at)) {
    const char = text[at];
    if (char === '"') {
      at = stringEnd(text, at);
      continue;
    }
    depth += char === "{" || char === "[" ? 1 : -1;
    at += 1;
    if (depth === 0) return at;
  }
  return text.length;
}

export function skipSpace(text: string, from: number): number {
  let at = from;
  while (at < text.length && /\s/.test(text[at] ?? "")) at += 1;
  return at;
}

/** Finds offsets in one JSON text, and caches the lists that it has scanned. */
export class JsonMap {
  readonly #text: string;
  /** The offsets of each list's elements, by the list's offset. */
  readonly #elements = new Map<number, readonly number[]>();

  constructor(text: string) {
    this.#text = text;
  }

  /** The offset of `path` within the value at `start`, or of its closest existing ancestor. */
  offsetOf(start: number, path: readonly (string | number)[]): number {
    let at = skipSpace(this.#text, start);
    for (const part of path) {
      const inner = typeof part === "number" ? this.#elementsAt(at)[part] : this.#memberAt(at, part);
      if (inner === undefined) return at;
      at = inner;
    }
    return at;
  }

  #elementsAt(open: number): readonly number[] {
    const known = this.#elements.get(open);
    if (known !== undefined) return known;
    const found: number[] = [];
    this.#elements.set(open, found);
    if (this.#text[open] !== "[") return found;
    let at = skipSpace(this.#text, open + 1);
    while (at < this.#text.length && this.#text[at] !== "]") {
      found.push(at);
      at = skipSpace(this.#text, valueEnd(this.#text, at));
      if (this.#text[at] !== ",") break;
      at = skipSpace(this.#text, at + 1);
    }
    return found;
  }

  #memberAt(open: number, name: string): number | undefined {
    if (this.#text[open] !== "{") return undefined;
    const wanted = JSON.stringify(name);
    let at = skipSpace(this.#text, open + 1);
    while (this.#text[at] === '"') {
      const end = stringEnd(this.#text, at);
      const value = skipSpace(this.#text, skipSpace(this.#text, end) + 1);
      if (this.#text.slice(at, end) === wanted) return value;
      at = skipSpace(this.#text, valueEnd(this.#text, value));
      if (this.#text[at] !== ",") return undefined;
      at = skipSpace(this.#text, at + 1);
    }
    return undefined;
  }
}

/** The offset of the next match, or the text's length if there is none. */
function next(pattern: RegExp, text: string, from: number): number {
  pattern.lastIndex = from;
  return pattern.exec(text)?.index ?? text.length;
}

function stringEnd(text: string, open: number): number {
  for (let at = open + 1; ; at += 1) {
    at = text.indexOf('"', at);
    if (at === -1) return text.length;
    let slashes = 0;
    while (text[at - 1 - slashes] === "\\") slashes += 1;
    if (slashes % 2 === 0) return at + 1;
  }
}
