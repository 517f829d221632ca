/** The view of a stack that rules see. adapter.ts builds it from the engine's data; tests build it directly. */
import type { SecretPaths } from "./secrets.ts";

export interface ResourceView {
  readonly urn: string;
  readonly type: string;
  readonly name: string;
  /** The resource has a provider, so it is neither a component nor a provider. */
  readonly custom: boolean;
  /** Accessing an unknown value throws, so read these only through reading.ts. */
  readonly props: Readonly<Record<string, unknown>>;
  readonly opts: {
    readonly protect: boolean;
    readonly ignoreChanges: readonly string[];
    readonly deleteBeforeReplace: boolean;
    readonly additionalSecretOutputs: readonly string[];
  };
  /** The parent's URN; null for the root, or if the engine reports none. */
  readonly parent: string | null;
  /** URNs. */
  readonly dependencies: readonly string[];
  /** The URNs that each input property depends on. */
  readonly propertyDependencies: Readonly<Record<string, readonly string[]>>;
  /** The secret inputs; null if the engine did not report them. */
  readonly secrets: SecretPaths | null;
}

export class StackView {
  readonly resources: readonly ResourceView[];
  readonly #byUrn: ReadonlyMap<string, ResourceView>;
  readonly #reached = new Map<string, ReadonlySet<string>>();

  constructor(resources: readonly ResourceView[]) {
    this.resources = resources;
    this.#byUrn = new Map(resources.map((one) => [one.urn, one]));
  }

  ofType(type: string): readonly ResourceView[] {
    return this.resources.filter((one) => one.type === type);
  }

  childrenOf(one: ResourceView): readonly ResourceView[] {
    return this.resources.filter((child) => child.parent === one.urn);
  }

  /** Whether `one` depends on `other`, directly or indirectly. */
  dependsOn(one: ResourceView, other: ResourceView): boolean {
    return this.#closure(one).has(other.urn);
  }

  /**
   * Everything that completes before a resource starts. A child waits for its parent's registration, so it inherits the
   * parent's dependencies. The parent itself does no work.
   */
  #closure(one: ResourceView): ReadonlySet<string> {
    const known = this.#reached.get(one.urn);
    if (known !== undefined) return known;
    const reached = new Set<string>();
    const walk: ResourceView[] = [one];
    const visited = new Set<string>([one.urn]);
    for (let next = walk.pop(); next !== undefined; next = walk.pop()) {
      const before = [...next.dependencies, ...Object.values(next.propertyDependencies).flat()];
      for (const urn of before) reached.add(urn);
      for (const urn of next.parent === null ? before : [...before, next.parent]) {
        const found = this.#byUrn.get(urn);
        if (found === undefined || visited.has(urn)) continue;
        visited.add(urn);
        walk.push(found);
      }
    }
    this.#reached.set(one.urn, reached);
    return reached;
  }
}
