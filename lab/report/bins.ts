/** Reduces a long rehearsal to the number of points that fit in a chart. */

export interface Bin<T> {
  /** Seconds since the start, and the length of the bin. */
  readonly from: number;
  readonly seconds: number;
  readonly items: readonly T[];
}

/** As many bins at most, each a whole number of seconds; bins without an item are there too. Items are in order of time. */
export function bins<T extends { readonly at: number }>(
  items: readonly T[],
  start: number,
  end: number,
  most: number,
): Bin<T>[] {
  const total = Math.max(1, Math.ceil((end - start) / 1000));
  const seconds = Math.ceil(total / most);
  const made = Array.from({ length: Math.ceil(total / seconds) }, (_, index) => ({
    from: index * seconds,
    seconds,
    items: [] as T[],
  }));
  for (const item of items) {
    const at = Math.floor((item.at - start) / 1000 / seconds);
    made[Math.min(made.length - 1, Math.max(0, at))]?.items.push(item);
  }
  return made;
}

export function sum<T>(items: readonly T[], value: (item: T) => number): number {
  let total = 0;
  for (const item of items) total += value(item);
  return total;
}

/** The largest value; null if there is none. */
export function highest<T>(items: readonly T[], value: (item: T) => number | null): number | null {
  let top: number | null = null;
  for (const item of items) {
    const one = value(item);
    if (one !== null && (top === null || one > top)) top = one;
  }
  return top;
}

/** The median; null if there are no values. */
export function median<T>(items: readonly T[], value: (item: T) => number | null): number | null {
  const sorted = items
    .map(value)
    .filter((one) => one !== null)
    .sort((a, b) => a - b);
  return sorted[Math.floor((sorted.length - 1) / 2)] ?? null;
}
