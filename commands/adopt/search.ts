/**
 * Searches AWS for the resources that stage `baseline` declares, in dependency order. Missing and ambiguous resources are
 * left to the user.
 */
import { referencesIn, resolved, type DeclaredResource } from "../../analysis/adoption/declared.ts";
import { withKeys } from "../../analysis/adoption/keys.ts";
import type { PendingCreate } from "../../analysis/recovery/state.ts";
import { judge, type Candidate, type Judged } from "../../analysis/recovery/verdict.ts";

/** Returns, by Pulumi name, the candidates in AWS or why the search was impossible. */
export type Find = (
  sought: readonly {
    readonly urn: string;
    readonly type: string;
    readonly inputs: DeclaredResource["inputs"];
  }[],
) => Promise<ReadonlyMap<string, readonly Candidate[] | string>>;

/**
 * Returns one verdict for each resource, in order: `there`, `absent` or `undecided`.
 * @param configured  the ids already in the config, by Pulumi name
 */
export async function search(
  declared: readonly DeclaredResource[],
  configured: Readonly<Record<string, string>>,
  find: Find,
): Promise<Judged[]> {
  const answers = new Map(Object.entries(configured));
  const found = new Map<string, readonly Candidate[] | string>();
  const sought: PendingCreate[] = [];
  const verdicts = (): Judged[] => judge({ resources: [], creates: sought }, found, answers, () => null);
  for (let remaining = withKeys(declared); remaining.length > 0;) {
    const known = new Map(verdicts().map(({ create, verdict }) => [create.name, verdict]));
    const next = remaining.filter(({ inputs }) =>
      [...referencesIn(inputs)].every((other) => known.has(other)),
    );
    if (next.length === 0)
      throw new RangeError(`${remaining.map(({ name }) => name).join(", ")} depend on each other`);
    const creates = next.map(({ name, type, inputs }) => ({
      urn: name,
      name,
      type,
      custom: true,
      parent: null,
      provider: null,
      inputs: resolved(inputs, (reference) => {
        const verdict = known.get(reference.name);
        if (verdict?.kind !== "there") return undefined;
        if (reference.output !== "dnsName") return verdict.importId;
        const candidates = found.get(reference.name);
        if (typeof candidates !== "object") return undefined;
        return candidates.find(({ importId }) => importId === verdict.importId)?.dnsName;
      }),
    }));
    const answered = await find(creates);
    for (const { name, inputs } of next) {
      const candidates = answered.get(name) ?? [];
      const unresolved = [...referencesIn(inputs)].filter((other) => known.get(other)?.kind !== "there");
      const blocked = typeof candidates === "string" && unresolved.length > 0;
      found.set(name, blocked ? `first look up ${unresolved.join(", ")}` : candidates);
    }
    sought.push(...creates);
    remaining = remaining.filter((one) => !next.includes(one));
  }
  const order = new Map(declared.map(({ name }, index) => [name, index]));
  return verdicts().sort((a, b) => (order.get(a.create.name) ?? 0) - (order.get(b.create.name) ?? 0));
}
