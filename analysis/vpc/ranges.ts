/** Parses and compares IPv4 CIDRs. */

export interface Range {
  readonly text: string;
  /** The first and last address as numbers, inclusive. */
  readonly first: number;
  readonly last: number;
  /** 0 to 32. */
  readonly prefix: number;
}

/** Treats host bits as 0, as AWS does. Null if the text is not an IPv4 CIDR. */
export function parseRange(text: string): Range | null {
  const match = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})\/(\d{1,2})$/.exec(text);
  const [a, b, c, d, prefix] = (match ?? []).slice(1).map(Number);
  if (a === undefined || b === undefined || c === undefined || d === undefined || prefix === undefined)
    return null;
  if (Math.max(a, b, c, d) > 255 || prefix > 32) return null;
  const size = 2 ** (32 - prefix);
  // Bit shifts would give negative numbers above 127.255.255.255.
  const address = ((a * 256 + b) * 256 + c) * 256 + d;
  const first = address - (address % size);
  return { text, first, last: first + size - 1, prefix };
}

/** Two CIDRs overlap only if one contains the other. */
export const overlaps = (a: Range, b: Range): boolean => a.first <= b.last && b.first <= a.last;

/** `10.0.5.0/16` is 10.0.0.0/16. */
export function sameRange(one: string, other: string): boolean {
  const [a, b] = [parseRange(one), parseRange(other)];
  return a !== null && b !== null && contains(a, b) && contains(b, a);
}

export const contains = (outer: Range, inner: Range): boolean =>
  outer.first <= inner.first && inner.last <= outer.last;

/** False if either text is not a CIDR. */
export function within(inner: string, outer: string): boolean {
  const [a, b] = [parseRange(inner), parseRange(outer)];
  return a !== null && b !== null && contains(b, a);
}
