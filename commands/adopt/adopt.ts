/** Finds the AWS ids that the config needs, so that stage `baseline` adopts existing resources instead of duplicating them. */
import { stringify } from "yaml";
import type { DeclaredResource } from "../../analysis/adoption/declared.ts";
import type { Judged } from "../../analysis/recovery/verdict.ts";
import { search, type Find } from "./search.ts";

export interface AdoptOptions {
  readonly declared: readonly DeclaredResource[];
  /** The current `vpc.adopt`. Its entries are kept. */
  readonly adopt: Readonly<Record<string, string>>;
  readonly find: Find;
  /** Writes the ids to the stack's config. If null, they are only printed. */
  readonly write: ((found: ReadonlyMap<string, string>) => Promise<void>) | null;
  /** Prints the result. */
  readonly print: (text: string) => void;
  /** Prints a message for the user. */
  readonly say: (line: string) => void;
}

/** `open`: a resource that `baseline` must not create was not found. */
export type Outcome = "complete" | "open";

/** Adding these is harmless, because a security group keeps its existing rules and a role keeps its policies. */
const SAFE_TO_CREATE = /^aws:(vpc\/securityGroup(In|E)gressRule|iam\/rolePolicy|iam\/rolePolicyAttachment):/;

export async function adopt({
  declared,
  adopt: configured,
  find,
  write,
  print,
  say,
}: AdoptOptions): Promise<Outcome> {
  const judged = await search(declared, configured, find);
  const ids = new Map(
    judged.flatMap(({ create, verdict }) =>
      verdict.kind === "there" ? [[create.name, verdict.importId] as const] : [],
    ),
  );
  if (write === null) print(stringify({ adopt: Object.fromEntries(ids) }, { lineWidth: 0 }));
  else {
    const fresh = new Map([...ids].filter(([name]) => !Object.hasOwn(configured, name)));
    if (fresh.size > 0) await write(fresh);
    say(`Ids in vpc.adopt: ${fresh.size} written, ${ids.size - fresh.size} already set.`);
  }
  const missing = judged.filter(({ verdict }) => verdict.kind !== "there");
  const toCreate = missing.filter(willBeCreated);
  const open = missing.filter((one) => !willBeCreated(one));
  list(say, `${toCreate.length} not found, which \`up\` will create:`, toCreate);
  list(say, `${open.length} to look up manually. Do not run \`up\` until each is in vpc.adopt:`, open);
  return open.length === 0 ? "complete" : "open";
}

const willBeCreated = ({ create, verdict }: Judged): boolean =>
  verdict.kind === "absent" && SAFE_TO_CREATE.test(create.type);

function list(say: AdoptOptions["say"], title: string, judged: readonly Judged[]): void {
  if (judged.length === 0) return;
  say(title);
  for (const { create, verdict } of judged)
    say(`  ${create.name}: ${verdict.kind === "undecided" ? verdict.why : "no match in AWS"}`);
}
