/**
 * A claim on its way from one volume to another. A claim's volume cannot be changed: it is deleted and made anew under its name. What that
 * takes is written on the new volume first, so that a run that was cut short can go on.
 */
import type { V1Node, V1PersistentVolume, V1PersistentVolumeClaim } from "@kubernetes/client-node";
import { matchesTerms } from "../../analysis/workloads/node-affinity.ts";
import { ApiError } from "../../cluster/api.ts";
import { volumeFacts } from "../../cluster/storage.ts";
import { Refusal, type Context } from "../runtime/context.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import type { SteadySpec } from "../../analysis/documents/steady.ts";
import { patchVolume } from "./retain.ts";
import { deleteObject } from "./delete.ts";
import { notMoved } from "./findings.ts";

/** On the new volume: the claim as it was (JSON), from the moment on at which both sides are equal. */
const CLAIM = "cluster-migration/claim";

/** `moved`: on its new machine. `here`: still to be copied. `between`: copied and equal, not given to the application yet. */
export type ClaimState = "moved" | "here" | "between";

interface Wanted {
  readonly metadata: {
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations: Readonly<Record<string, string>>;
  };
  /** As the API has it, without the volume. */
  readonly spec: Readonly<Record<string, unknown>>;
}

export class Claim {
  readonly #context: Context;
  /** `namespace/name` */
  readonly name: string;
  readonly state: ClaimState;
  /** Undefined where it was deleted already. */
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
    if (copy !== null) return new Claim(context, name, to, "between", live ?? undefined);
    const volume = live?.spec?.volumeName;
    if (live === null || volume === undefined)
      throw new Refusal("a claim cannot be moved", [
        notMoved(
          name,
          live === null ? "is not there" : "has no volume",
          "see kubectl get pvc; correct server.volumes",
        ),
      ]);
    const bound = await context.api.get<V1PersistentVolume>(`/api/v1/persistentvolumes/${volume}`);
    return new Claim(context, name, to, (await isOn(context, bound, to)) ? "moved" : "here", live);
  }

  /** Before the claim is given away: everything that it takes to make it anew, and both volumes outlive their claims. */
  async promise(copy: string): Promise<void> {
    const metadata = this.live?.metadata;
    const spec = this.live?.spec;
    const wanted: Wanted = {
      metadata: {
        labels: metadata?.labels ?? {},
        annotations: Object.fromEntries(
          // The binding's own marks.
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
   * The application may have written since: what was copied no longer counts.
   * @returns whether the claim has a volume; else it was taken from the old one already, and the copy is all that there is for it
   */
  async withdraw(): Promise<boolean> {
    const copy = await findCopy(this.#context, this.name, this.#to);
    const name = copy?.volume.metadata?.name;
    if (name === undefined) return true;
    if (!(await this.isOnOld())) return false;
    await patchVolume(this.#context.api, name, { metadata: { annotations: { [CLAIM]: null } } });
    return true;
  }

  /** The claim itself has a volume elsewhere now, and may keep it: one that is being deleted takes no new pods. */
  async isOnOld(): Promise<boolean> {
    const live = await this.#context.api.find<V1PersistentVolumeClaim>(pathOf(this.name));
    const volume = live?.spec?.volumeName;
    if (volume === undefined || live?.metadata?.deletionTimestamp !== undefined) return false;
    const bound = await this.#context.api.get<V1PersistentVolume>(`/api/v1/persistentvolumes/${volume}`);
    return !(await isOn(this.#context, bound, this.#to));
  }

  /** Takes the claim from its old volume and gives it the new one. */
  async takeCopy(steady: SteadySpec): Promise<void> {
    const copy = await findCopy(this.#context, this.name, this.#to);
    const name = copy?.volume.metadata?.name;
    if (copy === null || name === undefined) throw new Error(`the copy of ${this.name} is gone`);
    await this.#letGo(name, steady);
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
    await this.#make(copy.wanted, name);
    const { findings } = await holdsSteadily(this.#context, { ...steady, successes: 1 }, async () => {
      const live = await this.#context.api.find<V1PersistentVolumeClaim>(pathOf(this.name));
      if (live?.status?.phase === "Bound" && live.spec?.volumeName === name) return [];
      return [
        {
          ...notMoved(this.name, `is not bound to ${name} yet`, "see kubectl describe pvc"),
          severity: "hold",
        },
      ];
    });
    if (findings.length > 0) throw new Refusal(`${this.name} is not bound to its new volume`, findings);
    await patchVolume(this.#context.api, name, { metadata: { annotations: { [CLAIM]: null } } });
    this.#context.progress(`persistentvolumeclaim/${this.name} is bound to ${name}`);
  }

  /** Deletes the claims of both volumes, once both are known to outlive them. */
  async #letGo(copy: string, steady: SteadySpec): Promise<void> {
    const live = await this.#context.api.find<V1PersistentVolumeClaim>(pathOf(this.name));
    const old = live?.spec?.volumeName;
    if (live !== null && old !== undefined && old !== copy) {
      const volume = await this.#context.api.get<V1PersistentVolume>(`/api/v1/persistentvolumes/${old}`);
      const policy = volume.spec?.persistentVolumeReclaimPolicy;
      if (policy !== "Retain") {
        throw new Refusal(`${this.name} keeps its old volume`, [
          notMoved(
            this.name,
            `its volume ${old} has reclaim policy ${policy ?? "none"}: it would be deleted with the claim`,
            `kubectl patch pv ${old} -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'; find out who has set it back`,
          ),
        ]);
      }
      const uid = live.metadata?.uid;
      await deleteObject(this.#context, pathOf(this.name), {
        steady,
        claim: this.name,
        ...(uid === undefined ? {} : { uid }),
      });
    }
    await deleteObject(this.#context, pathOf(movingName(this.name)), { steady, claim: this.name });
  }

  async #make({ metadata, spec }: Wanted, volume: string): Promise<void> {
    const [namespace = "", name = ""] = this.name.split("/");
    try {
      await this.#context.api.request(`/api/v1/namespaces/${namespace}/persistentvolumeclaims`, {
        method: "POST",
        body: {
          apiVersion: "v1",
          kind: "PersistentVolumeClaim",
          metadata: { ...metadata, namespace, name },
          spec: { ...spec, volumeName: volume },
        },
      });
    } catch (error) {
      // By a run that was cut short, or by who keeps the application's objects: the volume waits for this name, whoever makes it.
      if (!(error instanceof ApiError && error.status === 409)) throw error;
    }
  }
}

export const pathOf = (claim: string): string => {
  const [namespace = "", name = ""] = claim.split("/");
  return `/api/v1/namespaces/${namespace}/persistentvolumeclaims/${name}`;
};

/** The claim that the copy is made under. */
export const movingName = (claim: string): string => `${claim}-moving`;

async function isOn(context: Context, volume: V1PersistentVolume, node: string): Promise<boolean> {
  const live = await context.api.get<V1Node>(`/api/v1/nodes/${node}`);
  return matchesTerms(volumeFacts(volume).nodeAffinity, { name: node, labels: live.metadata?.labels ?? {} });
}

/** A volume on that node which was found equal, and waits for this claim. */
async function findCopy(
  context: Context,
  claim: string,
  node: string,
): Promise<{ readonly volume: V1PersistentVolume; readonly wanted: Wanted } | null> {
  const { items } = await context.api.list<V1PersistentVolume>("/api/v1/persistentvolumes");
  for (const volume of items) {
    const text = volume.metadata?.annotations?.[CLAIM];
    if (text === undefined) continue;
    const promised = JSON.parse(text) as { readonly name: string; readonly wanted: Wanted };
    if (promised.name === claim && (await isOn(context, volume, node)))
      return { volume, wanted: promised.wanted };
  }
  return null;
}
