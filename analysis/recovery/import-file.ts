/** Builds the input file of `pulumi import` (pulumi.com, "Import file schema"). */
import type { Judged } from "./verdict.ts";

export interface ImportFile {
  /** Maps names to URNs. Each URN is its own name, because nothing else is guaranteed to be unique. */
  readonly nameTable: Readonly<Record<string, string>>;
  readonly resources: readonly {
    readonly type: string;
    readonly name: string;
    readonly logicalName: string;
    readonly id: string;
    readonly parent?: string;
    readonly provider?: string;
  }[];
}

/** Lists the resources found in AWS. The engine appends them to the state, so they follow their dependencies. */
export function importFile(judged: readonly Judged[]): ImportFile {
  const existing = judged.flatMap(({ create, verdict }) =>
    verdict.kind === "there" ? [{ create, id: verdict.importId }] : [],
  );
  const referenced = existing
    .flatMap(({ create }) => [create.parent, create.provider])
    .filter((urn) => urn !== null);
  return {
    nameTable: Object.fromEntries(referenced.map((urn) => [urn, urn])),
    resources: existing.map(({ create: { type, urn, name, parent, provider }, id }) => ({
      type,
      name: urn,
      logicalName: name,
      id,
      ...(parent === null ? {} : { parent }),
      ...(provider === null ? {} : { provider }),
    })),
  };
}
