/**
 * Rebinds a claim to another volume. A claim's volume is immutable, so the claim is deleted and recreated with the
 * same name. Its definition is first stored on the new volume, so that an interrupted run can resume.
 */
import type { V1Node, V1PersistentVolume, V1PersistentVolumeClaim } from "@kubernetes/client-node";
import type { SteadySpec } from "../../analysis/documents/steady.ts";
import { matchesTerms } from "../../analysis/workloads/node-affinity.ts";
import { volumeFacts } from "../../cluster/storage.ts";
import { Refusal, type Context } from "../runtime/context.ts";
import { waitOrRefuse } from "../runtime/steady.ts";
import { notMoved, requireRetain } from "./findings.ts";
import { createIfAbsent, deleteObject } from "./objects.ts";
import { patchVolume } from "./retain.ts";

/** This annotation on the new volume holds the original claim as JSON. It is set once both sides are equal. */
const CLAIM = "cluster-migration/claim";

/** `pending`: not copied yet. `copied`: verified, but not rebound yet. `moved`: bound on the new machine. */
export type ClaimState = "pending" | "copied" | "moved";

interface ClaimDefinition {
  readonly metadata: {
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations: Readonly<Record<string, string>>;
  };
  /** The claim's spec without `volumeName`. */
  readonly spec: Readonly<Record<string, unknown>>;
}

export class Claim {
  readonly #context: Context;
  /** `namespace/name` */
  readonly name: string;
  readonly state: ClaimState;
  /** Undefined if the claim was already deleted. */
  readonly live: V1PersistentVolumeClaim | undefined;
  readonly #to: string;

  private constructor(
    context: Context,
    name: string,
    to: string,
    state: ClaimState,
    live: V1PersistentVolumeClaim | undefined,
  ) {
    this.#context = context;
    this.name = name;
    this.#to = to;
    this.state = state;
    this.live = live;
  }

  static async read(context: Context, name: string, to: string): Promise<Claim> {
    const live = await context.api.find<V1PersistentVolumeClaim>(pathOf(name));
    const copy = await findCopy(context, name, to);
    if (copy !== null) return new Claim(context, name, to, "copied", live ?? undefined);
    const volume = live?.spec?.volumeName;
    if (live === null || volume === undefined)
      throw new Refusal("a claim cannot be moved", [
        notMoved(
          name,
          live === null ? "does not exist" : "has no volume",
          "compare with kubectl get pvc, and correct server.volumes",
        ),
      ]);
    const bound = await context.api.get<V1PersistentVolume>(`/api/v1/persistentvolumes/${volume}`);
    return new Claim(context, name, to, (await isOn(context, bound, to)) ? "moved" : "pending", live);
  }

  /** Stores the claim's definition on the copy and sets the copy to `Retain`. Call this before the claim is deleted. */
  async markCopied(copy: string): Promise<void> {
    const metadata = this.live?.metadata;
    const spec = this.live?.spec;
    const wanted: ClaimDefinition = {
      metadata: {
        labels: metadata?.labels ?? {},
        annotations: Object.fromEntries(
          // Drop the annotations that belong to the old binding.
          Object.entries(metadata?.annotations ?? {}).filter(([key]) => !/(^|\.)kubernetes\.io\//.test(key)),
        ),
      },
      spec: {
        ...(spec?.accessModes === undefined ? {} : { accessModes: spec.accessModes }),
        ...(spec?.resources === undefined ? {} : { resources: spec.resources }),
        ...(spec?.storageClassName === undefined ? {} : { storageClassName: spec.storageClassName }),
        ...(spec?.volumeMode === undefined ? {} : { volumeMode: spec.volumeMode }),
      },
    };
    await patchVolume(this.#context.api, copy, {
      metadata: { annotations: { [CLAIM]: JSON.stringify({ name: this.name, wanted }) } },
      spec: { persistentVolumeReclaimPolicy: "Retain" },
    });
  }

  /**
   * Removes the copy's mark, because the application may have written since.
   * @returns false if the claim has already left its old volume. It then depends on the copy, which keeps its mark.
   */
  async invalidateCopy(): Promise<boolean> {
    const copy = await findCopy(this.#context, this.name, this.#to);
    const name = copy?.volume.metadata?.name;
    if (name === undefined) return true;
    if (!(await this.isOnOld())) return false;
    await patchVolume(this.#context.api, name, { metadata: { annotations: { [CLAIM]: null } } });
    return true;
  }

  /** Whether the claim is still usable on its old volume. A claim that is being deleted accepts no new pods. */
  async isOnOld(): Promise<boolean> {
    const live = await this.#context.api.find<V1PersistentVolumeClaim>(pathOf(this.name));
    const volume = live?.spec?.volumeName;
    if (volume === undefined || live?.metadata?.deletionTimestamp !== undefined) return false;
    const bound = await this.#context.api.get<V1PersistentVolume>(`/api/v1/persistentvolumes/${volume}`);
    return !(await isOn(this.#context, bound, this.#to));
  }

  async bindToCopy(steady: SteadySpec): Promise<void> {
    const copy = await findCopy(this.#context, this.name, this.#to);
    const name = copy?.volume.metadata?.name;
    if (copy === null || name === undefined) throw new Error(`the copy of ${this.name} is gone`);
    await this.#deleteClaims(name, steady);
    const [namespace = "", claim = ""] = this.name.split("/");
    await patchVolume(this.#context.api, name, {
      spec: {
        claimRef: {
          apiVersion: "v1",
          kind: "PersistentVolumeClaim",
          namespace,
          name: claim,
          uid: null,
          resourceVersion: null,
        },
      },
    });
    await this.#recreate(copy.wanted, name);
    const failure = `${this.name} is not bound to its new volume`;
    await waitOrRefuse(this.#context, { ...steady, successes: 1 }, failure, async () => {
      const live = await this.#context.api.find<V1PersistentVolumeClaim>(pathOf(this.name));
      if (live?.status?.phase === "Bound" && live.spec?.volumeName === name) return [];
      return [notMoved(this.name, `is not bound to ${name} yet`, "see kubectl describe pvc", "hold")];
    });
    await patchVolume(this.#context.api, name, { metadata: { annotations: { [CLAIM]: null } } });
    this.#context.progress(`persistentvolumeclaim/${this.name} is bound to ${name}`);
  }

  /** Deletes the claims of both volumes, once both volumes are known to be retained. */
  async #deleteClaims(copy: string, steady: SteadySpec): Promise<void> {
    const live = await this.#context.api.find<V1PersistentVolumeClaim>(pathOf(this.name));
    const old = live?.spec?.volumeName;
    if (live !== null && old !== undefined && old !== copy) {
      await requireRetain(this.#context.api, this.name, old);
      const uid = live.metadata?.uid;
      await deleteObject(this.#context, pathOf(this.name), {
        steady,
        claim: this.name,
        ...(uid === undefined ? {} : { uid }),
      });
    }
    await deleteObject(this.#context, pathOf(movingName(this.name)), { steady, claim: this.name });
  }

  async #recreate({ metadata, spec }: ClaimDefinition, volume: string): Promise<void> {
    const [namespace = "", name = ""] = this.name.split("/");
    // An interrupted run or a controller may have created it already. The volume is reserved for this name either way.
    await createIfAbsent(this.#context, `/api/v1/namespaces/${namespace}/persistentvolumeclaims`, {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { ...metadata, namespace, name },
      spec: { ...spec, volumeName: volume },
    });
  }
}

export const pathOf = (claim: string): string => {
  const [namespace = "", name = ""] = claim.split("/");
  return `/api/v1/namespaces/${namespace}/persistentvolumeclaims/${name}`;
};

/** The name of the copy's temporary claim. */
export const movingName = (claim: string): string => `${claim}-moving`;

async function isOn(context: Context, volume: V1PersistentVolume, node: string): Promise<boolean> {
  const live = await context.api.get<V1Node>(`/api/v1/nodes/${node}`);
  return matchesTerms(volumeFacts(volume).nodeAffinity, { name: node, labels: live.metadata?.labels ?? {} });
}

/** Finds the verified copy of this claim on that node. */
async function findCopy(
  context: Context,
  claim: string,
  node: string,
): Promise<{ readonly volume: V1PersistentVolume; readonly wanted: ClaimDefinition } | null> {
  const { items } = await context.api.list<V1PersistentVolume>("/api/v1/persistentvolumes");
  for (const volume of items) {
    const text = volume.metadata?.annotations?.[CLAIM];
    if (text === undefined) continue;
    const stored = JSON.parse(text) as { readonly name: string; readonly wanted: ClaimDefinition };
    if (stored.name === claim && (await isOn(context, volume, node)))
      return { volume, wanted: stored.wanted };
  }
  return null;
}
