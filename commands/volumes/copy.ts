/**
 * Copies a volume to another machine by streaming tar between two pods, one on each machine. Only differences are
 * copied, so an interrupted run resumes. The copy is complete when both sides list the same files.
 */
import type { V1Node, V1PersistentVolumeClaim, V1Pod } from "@kubernetes/client-node";
import { gibibytes } from "../../analysis/server/capacity.ts";
import { compareManifests, isSame, readManifest, type Manifest } from "../../analysis/server/manifest.ts";
import { MACHINE_DISK, COPY_LABEL } from "../../analysis/server/volumes.ts";
import { errorText } from "../../analysis/support/text.ts";
import { Refusal, type Context } from "../runtime/context.ts";
import { waitOrRefuse } from "../runtime/steady.ts";
import { movingName, pathOf, type Claim } from "./claim.ts";
import { execIn, pipeBetween, type PodRef } from "./exec.ts";
import { notMoved, requireRetain } from "./findings.ts";
import { createIfAbsent, deleteObject } from "./objects.ts";
import { ADD, LIST, PACK, REMOVE, USED } from "./scripts.ts";
import type { MoveSpec } from "./spec.ts";

/** A volume may change a little during the first pass and again during the second. After that nothing writes to it. */
const PASSES = 3;

export class Copy {
  readonly #context: Context;
  readonly #spec: MoveSpec;
  readonly claim: Claim;
  readonly #from: PodRef;
  readonly #to: PodRef;
  #volume = "";

  constructor(context: Context, spec: MoveSpec, claim: Claim) {
    const [namespace = "", name = ""] = claim.name.split("/");
    this.#context = context;
    this.#spec = spec;
    this.claim = claim;
    this.#from = { namespace, name: `${name}-copy-from` };
    this.#to = { namespace, name: `${name}-copy-to` };
  }

  /** Name of the new PersistentVolume. */
  get volume(): string {
    return this.#volume;
  }

  /** Creates both pods and the new volume, and checks the free space. The application is not touched. */
  async prepare(): Promise<void> {
    const { name, live } = this.claim;
    await requireRetain(this.#context.api, name, live?.spec?.volumeName ?? "");
    await this.#createClaim();
    const node = await this.#context.api.get<V1Node>(`/api/v1/nodes/${this.#spec.to}`);
    const hostname = node.metadata?.labels?.["kubernetes.io/hostname"] ?? this.#spec.to;
    const [, claim = ""] = name.split("/");
    await this.#createPod(this.#to, `${claim}-moving`, false, { "kubernetes.io/hostname": hostname });
    await this.#createPod(this.#from, claim, true, {});
    for (const pod of [this.#to, this.#from]) await this.#waitForPod(pod);
    this.#volume = await this.#newVolume();
    await this.#requireSpace();
  }

  /** Copies most of the data while the application is still running. */
  async precopy(): Promise<void> {
    this.#context.progress(`${this.claim.name}: pre-copying while its application runs`);
    // Files may still change or disappear while they are read.
    await this.#pass(true);
  }

  /**
   * Copies the rest after the application has stopped, and returns the manifest. Throws Refusal if the sides differ.
   */
  async finish(): Promise<Manifest> {
    for (let pass = 1; pass <= PASSES; pass += 1) {
      const found = await this.#pass(false);
      if (found !== null) return found;
    }
    const [source, copy] = await this.#manifests();
    const { missing, extra } = compareManifests(source, copy);
    const some = [...missing, ...extra].slice(0, 5).join(", ");
    throw new Refusal(`${this.claim.name} was not copied completely`, [
      notMoved(
        this.claim.name,
        `${missing.length + extra.length} files differ after ${PASSES} passes: ${some}`,
        "check both disks (talosctl dmesg), because one does not return what was written; then run `pulumi up` again",
      ),
    ]);
  }

  /** Both volumes and their claims remain. */
  async deletePods(): Promise<void> {
    const { steady } = this.#spec;
    for (const pod of [this.#from, this.#to])
      await deleteObject(this.#context, podPath(pod), { steady, claim: this.claim.name });
  }

  /** Deletes the pods and the temporary claim. If they were left behind, they would block the machine's reset. */
  async discard(): Promise<void> {
    await this.deletePods();
    const path = pathOf(movingName(this.claim.name));
    await deleteObject(this.#context, path, { steady: this.#spec.steady, claim: this.claim.name });
  }

  /** Returns the manifest if both sides are equal. Otherwise copies the differences and returns null. */
  async #pass(running: boolean): Promise<Manifest | null> {
    const [source, copy] = await this.#manifests();
    const difference = compareManifests(source, copy);
    if (isSame(difference)) return source;
    const { missing, extra } = difference;
    this.#context.progress(
      `${this.claim.name}: ${missing.length} of ${source.size} entries to copy, ${extra.length} to remove`,
    );
    const list = (paths: readonly string[]): string => paths.map((path) => `${path}\n`).join("");
    if (extra.length > 0) await execIn(this.#context, this.#to, REMOVE, this.#limit, list(extra));
    if (missing.length > 0)
      await pipeBetween(
        this.#context,
        { pod: this.#from, script: PACK, input: list(missing), mayFail: running },
        { pod: this.#to, script: ADD },
        this.#limit,
      );
    return null;
  }

  async #manifests(): Promise<[Manifest, Manifest]> {
    const read = async (pod: PodRef): Promise<Manifest> => {
      try {
        return readManifest(await execIn(this.#context, pod, LIST, this.#limit));
      } catch (error) {
        if (!errorText(error).startsWith("a line of the list")) throw error;
        throw new Refusal(`${this.claim.name} cannot be compared`, [
          notMoved(
            this.claim.name,
            `has a file whose name cannot be listed: ${errorText(error)}`,
            "rename the file, because names with a newline or a backslash cannot be compared",
          ),
        ]);
      }
    };
    return await Promise.all([read(this.#from), read(this.#to)]);
  }

  get #limit(): number {
    return this.#spec.timeoutSeconds;
  }

  /** Creates a temporary claim with the same class and size. */
  async #createClaim(): Promise<void> {
    const name = movingName(this.claim.name);
    if ((await this.#context.api.find(pathOf(name))) !== null) return;
    const [namespace = "", short = ""] = name.split("/");
    const spec = this.claim.live?.spec;
    await createIfAbsent(this.#context, `/api/v1/namespaces/${namespace}/persistentvolumeclaims`, {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { namespace, name: short, labels: { [COPY_LABEL.key]: COPY_LABEL.value } },
      spec: {
        accessModes: spec?.accessModes,
        resources: spec?.resources,
        storageClassName: spec?.storageClassName,
        volumeMode: spec?.volumeMode,
      },
    });
  }

  async #createPod(
    pod: PodRef,
    claim: string,
    readOnly: boolean,
    nodeSelector: Readonly<Record<string, string>>,
  ): Promise<void> {
    if ((await this.#context.api.find(podPath(pod))) !== null) return;
    await createIfAbsent(this.#context, `/api/v1/namespaces/${pod.namespace}/pods`, {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { ...pod, labels: { [COPY_LABEL.key]: COPY_LABEL.value } },
      spec: {
        nodeSelector,
        // The old machine may already be cordoned, and the new one may be tainted.
        tolerations: [{ operator: "Exists" }],
        automountServiceAccountToken: false,
        enableServiceLinks: false,
        terminationGracePeriodSeconds: 1,
        containers: [
          {
            name: "copy",
            image: this.#spec.image,
            command: ["sh", "-c", "trap exit TERM; while :; do sleep 1; done"],
            workingDir: "/volume",
            volumeMounts: [{ name: "volume", mountPath: "/volume", readOnly }],
          },
        ],
        volumes: [{ name: "volume", persistentVolumeClaim: { claimName: claim } }],
      },
    });
  }

  async #waitForPod(pod: PodRef): Promise<void> {
    const once = { ...this.#spec.steady, successes: 1 };
    await waitOrRefuse(this.#context, once, `${this.claim.name} cannot be copied`, async () => {
      const live = await this.#context.api.find<V1Pod>(podPath(pod));
      const ready = live?.status?.conditions?.some(
        ({ type, status }) => type === "Ready" && status === "True",
      );
      if (ready === true) return [];
      const reason = live?.status?.conditions?.find(({ type }) => type === "PodScheduled")?.message;
      return [
        notMoved(
          this.claim.name,
          `pod ${pod.name} is not running yet${reason === undefined ? "" : `: ${reason}`}`,
          `kubectl -n ${pod.namespace} describe pod ${pod.name}`,
          "hold",
        ),
      ];
    });
  }

  /** Returns the volume that was provisioned for the receiving pod. */
  async #newVolume(): Promise<string> {
    const claim = await this.#context.api.get<V1PersistentVolumeClaim>(pathOf(movingName(this.claim.name)));
    const name = claim.spec?.volumeName;
    if (name === undefined) throw new Error(`${movingName(this.claim.name)} has a pod but no volume`);
    return name;
  }

  async #requireSpace(): Promise<void> {
    const [source = "", copy = ""] = await Promise.all(
      [this.#from, this.#to].map((pod) => execIn(this.#context, pod, USED, this.#limit)),
    );
    const [needed = 0] = source.trim().split(" ").map(Number);
    const [has = 0, free = 0] = copy.trim().split(" ").map(Number);
    if (free + has >= needed) return;
    await this.discard();
    throw new Refusal(`${this.claim.name} does not fit`, [
      MACHINE_DISK(
        `PersistentVolumeClaim ${this.claim.name}`,
        `uses ${gibibytes(needed * 1024)}, but the new machine has only ${gibibytes((free + has) * 1024)} for it`,
        { repair: "free some space on the new machine or clean up the volume, then run `pulumi up` again" },
      ),
    ]);
  }
}

const podPath = ({ namespace, name }: PodRef): string => `/api/v1/namespaces/${namespace}/pods/${name}`;
