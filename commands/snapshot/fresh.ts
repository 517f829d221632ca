/** The last guard before an irreversible step: its snapshot must exist and be intact, verified and fresh. */
import { z } from "zod";
import type { SnapshotFacts as FileFacts } from "../../analysis/etcd/facts.ts";
import { snapshotFindings } from "../../analysis/etcd/snapshot.ts";
import type { Finding } from "../../analysis/finding.ts";
import { EtcdAccess, EtcdTool } from "../../cluster/etcd/tool.ts";
import { Refusal, type Context } from "../runtime/context.ts";
import { sha256OfFile } from "../runtime/files.ts";
import { etcdFindings } from "../runtime/identity.ts";
import { SnapshotFacts, takeSnapshot } from "./index.ts";

/** Part of every irreversible command's spec. The snapshot itself arrives as input from the `snapshot` command. */
export const FreshSpec = z.strictObject({ maxAgeMinutes: z.number().positive(), etcd: EtcdAccess });
export type FreshSpec = z.output<typeof FreshSpec>;

const Input = z.object({ facts: z.object({ snapshot: SnapshotFacts }) });

/** The snapshot that a command relies on. If it expires during long work, a new one is taken automatically. */
export class FreshSnapshot {
  readonly #context: Context;
  readonly #spec: FreshSpec;
  #snapshot: SnapshotFacts | null;

  constructor(context: Context, spec: FreshSpec) {
    this.#context = context;
    this.#spec = spec;
    const input = Input.safeParse(context.input);
    this.#snapshot = input.success ? input.data.facts.snapshot : null;
  }

  /**
   * Replaces a snapshot that is too old. Throws Refusal if etcd is not the one that was reviewed, or if the snapshot
   * is missing, was modified, or comes from another cluster.
   */
  async ensure(): Promise<void> {
    await this.#requireReviewedMembers();
    let findings = await this.#findings();
    if (
      this.#snapshot !== null &&
      findings.length > 0 &&
      findings.every(({ severity }) => severity === "hold")
    ) {
      this.#context.progress("the snapshot is no longer fresh; taking a new one");
      this.#snapshot = (await takeSnapshot(this.#context, this.#spec.etcd)).facts;
      findings = await this.#findings();
    }
    if (findings.length === 0) return;
    const seen = { spec: this.#spec, snapshot: this.#snapshot };
    throw new Refusal("no fresh, verified snapshot: nothing more was changed", findings, seen);
  }

  async #requireReviewedMembers(): Promise<void> {
    const { document, signal } = this.#context;
    if (document.bound.etcd === undefined) return;
    const live = await new EtcdTool(this.#spec.etcd, { signal }).status();
    const findings = etcdFindings(document.bound.etcd, live);
    if (findings.length > 0)
      throw new Refusal("this is not the etcd that was reviewed: nothing more was changed", findings, {
        live,
      });
  }

  async #findings(): Promise<Finding[]> {
    const context = this.#context;
    return snapshotFindings({
      snapshot: this.#snapshot === null ? null : await inspectFile(this.#snapshot),
      now: context.now().toISOString(),
      maxAgeMinutes: this.#spec.maxAgeMinutes,
      clusterUid: context.document.bound.clusterUid ?? "",
    }).filter((finding) => finding.severity !== "warn");
  }
}

/** Hashes the file again, because it may have been truncated, changed or removed since it was verified. */
async function inspectFile(taken: SnapshotFacts): Promise<FileFacts | null> {
  const now = await sha256OfFile(taken.file).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return null;
    throw error;
  });
  if (now === null) return null;
  return {
    path: taken.file,
    bytes: taken.bytes,
    takenAt: taken.takenAt,
    hash: now === taken.sha256 ? "valid" : "mismatch",
    copiedFromDisk: false,
    restoredRevision: taken.revision,
    liveRevision: taken.liveRevision,
    clusterUid: taken.clusterUid,
    etcdClusterId: taken.etcdClusterId,
  };
}
