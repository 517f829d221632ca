/** Decides the outcome of interrupted creates by comparing the state with the resources found in AWS. */
import type { PendingCreate, StackState } from "./state.ts";

/**
 * The allow-all egress rule that AWS adds to a new security group. The provider revokes it in a second call
 * (terraform-provider-aws, resourceSecurityGroupCreate). The next `up` completes other half-finished creates, but this rule
 * would stay and conflict with the program's identical one.
 */
export interface DefaultEgressRule {
  readonly groupId: string;
  readonly ruleId: string;
}

/** An AWS resource that may match a pending create or a resource to adopt. */
export interface Candidate {
  /** The id as it appears in the state; null if AWS assigns none. */
  readonly id: string | null;
  /** The id for `pulumi import`. */
  readonly importId: string;
  readonly tags: Readonly<Record<string, string>>;
  /** AWS allows only one resource with this name or key, so a second create would fail. */
  readonly unique: boolean;
  /** Why this is not the requested resource, although the name matches. */
  readonly differs?: string;
  readonly defaultEgress?: DefaultEgressRule;
  /** A load balancer's DNS name, which records point to. */
  readonly dnsName?: string;
}

export type Verdict =
  /** The resource exists in AWS but not in the state. */
  | { readonly kind: "there"; readonly importId: string; readonly defaultEgress?: DefaultEgressRule }
  /** AWS has the replacement, and the state still has the deleted resource. */
  | { readonly kind: "remade"; readonly importId: string }
  /** The resource is already in the state. Only the pending operation is left over. */
  | { readonly kind: "noted" }
  | { readonly kind: "absent" }
  /** The next `up` can safely repeat the create, whether or not it finished. */
  | { readonly kind: "again"; readonly why: string }
  | { readonly kind: "undecided"; readonly why: string };

export interface Judged {
  readonly create: PendingCreate;
  readonly verdict: Verdict;
}

const COMMAND = "the command resumes where it stopped";
const APPLIED = "server-side apply takes over the existing object";
const IN_STATE = "it exists only in the stack's state";
const IDEMPOTENT = "the AWS call is idempotent";
const ADOPTED = "it is adopted by id and never created";

/** Matched by type prefix. Source for AWS: the API reference of the calls that the provider makes. */
const REPEATABLE: readonly (readonly [type: string, why: string])[] = [
  ["command:", COMMAND],
  // True for the provider version in the lockfile. Since 4.29 it rejects existing objects unless `upsertExistingObjects` is
  // set.
  ["kubernetes:", APPLIED],
  ["pulumi:", IN_STATE],
  ["aws:ebs/volume:", ADOPTED],
  ["aws:ec2/vpcPeeringConnectionAccepter:", IDEMPOTENT],
  ["aws:ec2/peeringConnectionOptions:", IDEMPOTENT],
  ["aws:autoscaling/lifecycleHook:", IDEMPOTENT],
  ["aws:lb/listenerCertificate:", IDEMPOTENT],
  ["aws:iam/rolePolicy:", IDEMPOTENT],
  ["aws:iam/rolePolicyAttachment:", IDEMPOTENT],
];

/** Why the create is safe to repeat; null if the resource must be looked up first. */
export function repeatable({ type, custom }: Pick<PendingCreate, "type" | "custom">): string | null {
  if (!custom) return IN_STATE;
  return REPEATABLE.find(([prefix]) => type.startsWith(prefix))?.[1] ?? null;
}

/**
 * Returns one verdict for each pending create, in order.
 * @param found  by URN, the candidates in AWS or why the search was impossible; not needed for repeatable creates
 * @param answers  by URN, the import id that the user gave, or null if they said that the resource does not exist
 * @param whyRepeatable  why a create needs no lookup; null if it needs one
 */
export function judge(
  state: StackState,
  found: ReadonlyMap<string, readonly Candidate[] | string>,
  answers: ReadonlyMap<string, string | null> = new Map(),
  whyRepeatable: (create: PendingCreate) => string | null = repeatable,
): Judged[] {
  const judged = state.creates.map((create) => {
    const why = whyRepeatable(create);
    const seen = found.get(create.urn) ?? "it was not looked up";
    const verdict: Verdict =
      why === null ? verdictOf(create, state, seen, answers.get(create.urn)) : { kind: "again", why };
    return { create, verdict };
  });
  const replaced = new Set(state.resources.filter((one) => one.pendingReplacement).map(({ urn }) => urn));
  return judged
    .map((one) => rejectSharedMatch(one, judged))
    .map(({ create, verdict }) =>
      verdict.kind === "there" && replaced.has(create.urn)
        ? { create, verdict: { kind: "remade", importId: verdict.importId } }
        : { create, verdict },
    );
}

function verdictOf(
  create: PendingCreate,
  state: StackState,
  found: readonly Candidate[] | string,
  answers: string | null | undefined,
): Verdict {
  if (answers === null) return { kind: "absent" };
  if (answers !== undefined) return { kind: "there", importId: answers };
  if (typeof found === "string") return undecided(found);

  const own = state.resources.find(
    ({ urn, pendingReplacement }) => urn === create.urn && pendingReplacement !== true,
  );
  const claimedIds = new Set(
    state.resources.filter(({ type, urn }) => type === create.type && urn !== create.urn).map(({ id }) => id),
  );
  const wanted = Object.entries(tagsOf(create.inputs));
  const matches = found.filter(
    ({ id, tags, differs }) =>
      differs === undefined &&
      !(id !== null && claimedIds.has(id)) &&
      wanted.every(([key, value]) => tags[key] === value),
  );
  const ids = matches.map(({ importId }) => importId).join(", ");
  if (own !== undefined) {
    const others = matches.filter(({ id }) => id !== null && id !== own.id);
    if (others.length === 0) return { kind: "noted" };
    return undecided(
      `the state has it as ${own.id}, but AWS also has ${others.map(({ id }) => id).join(", ")}`,
    );
  }
  const [first, ...more] = matches;
  if (more.length > 0) return undecided(`AWS has ${matches.length} matches: ${ids}`);
  if (first !== undefined) {
    const { importId, defaultEgress } = first;
    return { kind: "there", importId, ...(defaultEgress === undefined ? {} : { defaultEgress }) };
  }
  const taken = found.find(({ unique }) => unique);
  if (taken === undefined) return { kind: "absent" };
  return undecided(`${taken.importId} has the same name, but ${taken.differs ?? "different tags"}`);
}

/** If two creates match the same resource, neither can claim it. */
function rejectSharedMatch({ create, verdict }: Judged, all: readonly Judged[]): Judged {
  if (verdict.kind !== "there") return { create, verdict };
  const rivals = all.filter(
    (one) =>
      one.create.urn !== create.urn &&
      one.create.type === create.type &&
      one.verdict.kind === "there" &&
      one.verdict.importId === verdict.importId,
  );
  if (rivals.length === 0) return { create, verdict };
  const names = rivals.map((one) => one.create.name).join(", ");
  return { create, verdict: undecided(`${verdict.importId} also matches ${names}`) };
}

const undecided = (why: string): Verdict => ({ kind: "undecided", why });

/** Tags are a map, except on Auto Scaling groups, which have a list of `{ key, value }`. */
function tagsOf({ tags }: PendingCreate["inputs"]): Record<string, unknown> {
  if (Array.isArray(tags))
    return Object.fromEntries(
      (tags as { key?: string; value?: unknown }[]).map(({ key = "", value }) => [key, value]),
    );
  return typeof tags === "object" && tags !== null ? (tags as Record<string, unknown>) : {};
}
