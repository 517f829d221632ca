/** Finds the selectors that match an object, without trying every selector on every object. */
import type { LabelSelector } from "../inventory.ts";
import { matchesSelector, requiredPairs } from "./selectors.ts";

interface Entry<Item> {
  readonly selector: LabelSelector;
  readonly item: Item;
}

/** The key for all namespaces. It is not a valid namespace name. */
const ANY = "*";

export class SelectorIndex<Item> {
  readonly #byPair = new Map<string, Entry<Item>[]>();
  readonly #anyLabels = new Map<string, Entry<Item>[]>();

  /** @param namespace null for all namespaces */
  add(namespace: string | null, selector: LabelSelector | null, item: Item): void {
    if (selector === null) return;
    const entry = { selector, item };
    const pairs = requiredPairs(selector);
    if (pairs === null) push(this.#anyLabels, namespace ?? ANY, entry);
    else for (const pair of pairs) push(this.#byPair, pairKey(namespace ?? ANY, pair), entry);
  }

  matching(namespace: string, labels: Readonly<Record<string, string>>): Item[] {
    const found = new Set<Entry<Item>>();
    for (const scope of [namespace, ANY]) {
      for (const entry of this.#anyLabels.get(scope) ?? []) found.add(entry);
      if (this.#byPair.size === 0) continue;
      for (const pair of Object.entries(labels)) {
        for (const entry of this.#byPair.get(pairKey(scope, pair)) ?? []) found.add(entry);
      }
    }
    return [...found].filter(({ selector }) => matchesSelector(selector, labels)).map(({ item }) => item);
  }
}

const pairKey = (namespace: string, [key, value]: readonly [string, string]): string =>
  `${namespace}/${key}=${value}`;

function push<T>(map: Map<string, T[]>, key: string, value: T): void {
  const list = map.get(key);
  if (list === undefined) map.set(key, [value]);
  else list.push(value);
}
