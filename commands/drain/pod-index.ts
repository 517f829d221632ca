/**
 * Pods by node, updated incrementally. With thousands of pods, rebuilding it on each event would dominate a drain's
 * work.
 */
import type { PodFacts } from "../../analysis/inventory.ts";
import type { Change } from "../../cluster/live.ts";

export class PodIndex {
  readonly #byNode = new Map<string, Map<string, PodFacts>>();
  #touched = new Set<string>();

  constructor(pods: Iterable<PodFacts>) {
    this.reset(pods);
  }

  on(node: string): PodFacts[] {
    return [...(this.#byNode.get(node)?.values() ?? [])];
  }

  /** The nodes on which a pod was added, changed or deleted since the last call. */
  takeTouched(): ReadonlySet<string> {
    const touched = this.#touched;
    this.#touched = new Set();
    return touched;
  }

  /** Marks every node as changed, for a change that can affect any pod. */
  touchAll(): void {
    for (const node of this.#byNode.keys()) this.#touched.add(node);
  }

  apply(change: Exclude<Change<PodFacts>, "all">): void {
    const { before, after } = change;
    if (before !== undefined && before.nodeName !== null) {
      this.#byNode.get(before.nodeName)?.delete(before.uid);
      this.#touched.add(before.nodeName);
    }
    if (after !== undefined) this.#add(after);
  }

  reset(pods: Iterable<PodFacts>): void {
    this.touchAll();
    this.#byNode.clear();
    for (const pod of pods) this.#add(pod);
  }

  #add(pod: PodFacts): void {
    if (pod.nodeName === null) return;
    const onNode = this.#byNode.get(pod.nodeName);
    if (onNode === undefined) this.#byNode.set(pod.nodeName, new Map([[pod.uid, pod]]));
    else onNode.set(pod.uid, pod);
    this.#touched.add(pod.nodeName);
  }
}
