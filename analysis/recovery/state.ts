/** Parses the parts of `pulumi stack export` that recovery needs. */
import { z } from "zod";
import { nameInUrn } from "../support/urn.ts";

const Resource = z.object({
  urn: z.string(),
  type: z.string(),
  /** False for components, which exist only in the state. */
  custom: z.boolean().default(false),
  id: z.string().default(""),
  /** The resource awaits deletion. Its replacement has the same URN. */
  delete: z.boolean().default(false),
  /** The resource was deleted, and the creation of its replacement has not finished. */
  pendingReplacement: z.boolean().default(false),
  parent: z.string().nullable().default(null),
  /** `URN::ID`. */
  provider: z.string().default(""),
  inputs: z.record(z.string(), z.unknown()).default({}),
  outputs: z.record(z.string(), z.unknown()).optional(),
});

export const Exported = z.object({
  /** Null if the stack was never updated. */
  deployment: z
    .object({
      resources: z.array(Resource).default([]),
      pending_operations: z.array(z.object({ type: z.string(), resource: Resource })).default([]),
    })
    .nullable(),
});

export interface StateResource {
  readonly urn: string;
  readonly type: string;
  readonly id: string;
  readonly inputs?: Readonly<Record<string, unknown>>;
  readonly outputs?: Readonly<Record<string, unknown>> | undefined;
  /** The resource was deleted in AWS, and the next `up` recreates it. */
  readonly pendingReplacement?: boolean;
}

/** A create that the engine started but did not see finish. The resource may or may not exist. */
export interface PendingCreate {
  readonly urn: string;
  readonly type: string;
  /** Its Pulumi name. */
  readonly name: string;
  readonly custom: boolean;
  /** URN. */
  readonly parent: string | null;
  /** URN. */
  readonly provider: string | null;
  /** The inputs that the provider received. */
  readonly inputs: Readonly<Record<string, unknown>>;
}

export interface StackState {
  readonly resources: readonly StateResource[];
  /** One for each URN, even if several updates were interrupted. */
  readonly creates: readonly PendingCreate[];
}

/** @throws Error if the text is not an exported state */
export const readState = (text: string): StackState => stateOf(Exported.parse(JSON.parse(text)));

export function stateOf({ deployment }: z.output<typeof Exported>): StackState {
  if (deployment === null) return { resources: [], creates: [] };
  const creates = deployment.pending_operations
    .filter(({ type }) => type === "creating")
    .map(({ resource }) => pendingCreate(resource));
  return {
    resources: deployment.resources.filter((resource) => !resource.delete),
    creates: [...new Map(creates.map((create) => [create.urn, create])).values()],
  };
}

const pendingCreate = ({
  urn,
  type,
  custom,
  parent,
  provider,
  inputs,
}: z.output<typeof Resource>): PendingCreate => ({
  urn,
  type,
  name: nameInUrn(urn),
  custom,
  parent,
  provider: provider === "" ? null : provider.slice(0, provider.lastIndexOf("::")),
  inputs,
});
