/**
 * The JSON document that a command reads from stdin. The program writes it and policies read it, so its schema imports
 * nothing that does I/O.
 */
import { z } from "zod";

/** Environment variable with the standard output of an earlier command that this one is bound to. */
export const INPUT_VARIABLE = "CLUSTER_MIGRATION_INPUT";

export const DocumentSchema = z.strictObject({
  /** The command's name in the registry. */
  command: z.string(),
  /** `organization/project/stack` */
  stack: z.string(),
  plan: z.string(),
  stage: z.string(),
  /** The command cannot be undone, so the policy pack requires a fresh, verified snapshot before it. */
  irreversible: z.boolean(),
  /**
   * An earlier `up` applied the stage. Its commands stay declared, but the engine never runs them again. If one runs
   * anyway because its state was lost, it refuses.
   */
  history: z.boolean(),
  cluster: z.strictObject({ kubeconfig: z.string(), context: z.string() }),
  /** The identities that were reviewed. They are read again before any change. Null means not bound yet. */
  bound: z.strictObject({
    clusterUid: z.string().nullable(),
    /** Maps the name of each node that the command touches to its UID. */
    nodes: z.record(z.string(), z.string()),
    /**
     * Maps node names to `spec.providerID`, if a cloud has set it. A new instance that reuses the name of a terminated
     * one can take over its Node, including the UID.
     */
    instances: z.record(z.string(), z.string()).optional(),
    /** Set for irreversible commands, which only a snapshot of this etcd can undo. The IDs are hexadecimal. */
    etcd: z.strictObject({ clusterId: z.string(), members: z.array(z.string()) }).optional(),
  }),
  /** The folder for artefacts. Evidence goes into its `evidence/` subfolder. */
  out: z.string(),
  /** The command's settings. Each command has its own schema for them. */
  spec: z.record(z.string(), z.unknown()),
});

export type CommandDocument = z.output<typeof DocumentSchema>;

/** The line of JSON that a successful command prints on stdout. */
export interface CommandResult {
  readonly summary: string;
  readonly evidence: { readonly file: string; readonly sha256: string; readonly finishedAt: string };
  /** Facts that later commands are bound to, e.g. a snapshot's path and checksum. */
  readonly facts: Readonly<Record<string, unknown>>;
}
