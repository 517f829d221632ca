/**
 * Copies one volume to another machine: two pods of one image, one on each side, and a stream of tar between them. Only what differs is
 * copied, so a run that was cut short goes on. What counts is what both sides list in the end.
 */
import type { V1Node, V1PersistentVolume, V1PersistentVolumeClaim, V1Pod } from "@kubernetes/client-node";
import { refuse } from "../../analysis/finding.ts";
import { compareManifests, isSame, readManifest, type Manifest } from "../../analysis/server/manifest.ts";
import { COPY_LABEL } from "../../analysis/server/volumes.ts";
import { gibibytes } from "../../analysis/server/capacity.ts";
import { ApiError } from "../../cluster/api.ts";
import { Refusal, type Context } from "../runtime/context.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import { movingName, pathOf, type Claim } from "./claim.ts";
import { deleteObject } from "./delete.ts";
import { execIn, pipeBetween, type PodRef } from "./exec.ts";
import { notMoved } from "./findings.ts";
import type { MoveSpec } from "./index.ts";
import { ADD, LIST, PACK, REMOVE, USED } from "./scripts.ts";

/** Volumes change a little while they are copied, and once more while that is copied; after that nobody writes. */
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

  /** Pods on both sides, a new volume that outlives its claim, and room on it. Nothing of the application is touched. */
  async prepare(): Promise<void> {
    const { name, live } = this.claim;
    await this.#demandRetain(live?.spec?.volumeName ?? "");
    await this.#makeClaim();
    const node = await this.#context.api.get<V1Node>(`/api/v1/nodes/${this.#spec.to}`);
    const hostname = node.metadata?.labels?.["kubernetes.io/hostname"] ?? this.#spec.to;
    const [, claim = ""] = name.split("/");
    await this.#makePod(this.#to, `${claim}-moving`, false, { "kubernetes.io/hostname": hostname });
    await this.#makePod(this.#from, claim, true, {});
    for (const pod of [this.#to, this.#from]) await this.#running(pod);
    this.#volume = await this.#newVolume();
    await this.#demandRoom();
  }

  /** Most of it, while the application runs. */
  async ahead(): Promise<void> {
    this.#context.progress(`${this.claim.name}: copied ahead, while its application runs`);
    // Files that change or go while they are read are no fault yet.
    await this.#pass(true);
  }

  /** The rest, while nobody writes. @returns what both sides have; throws Refusal where they differ */
  async finish(): Promise<Manifest> {
    for (let pass = 1; pass <= PASSES; pass += 1) {
      const found = await this.#pass(false);
      if (found !== null) return found;
    }
    const [source, copy] = await this.#lists();
    const { missing, extra } = compareManifests(source, copy);
    const some = [...missing, ...extra].slice(0, 5).join(", ");
    throw new Refusal(`${this.claim.name} was not copied whole`, [
      notMoved(
        this.claim.name,
        `${missing.length + extra.length} files differ after ${PASSES} passes: ${some}`,
        "look at both disks (talosctl dmesg): one of them does not give back what was written; then pulumi up again",
      ),
    ]);
  }

  /** The pods go; both volumes are left to their claims. */
  async end(): Promise<void> {
    const { steady } = this.#spec;
    for (const pod of [this.#from, this.#to])
      await deleteObject(this.#context, podPath(pod), { steady, claim: this.claim.name });
  }

  /** Whatever a run has left that was broken off: it would keep the machine from being reset. */
  async discard(): Promise<void> {
    await this.end();
    const path = pathOf(movingName(this.claim.name));
    await deleteObject(this.#context, path, { steady: this.#spec.steady, claim: this.claim.name });
  }

  /** @returns what both sides have, where they are equal; null after copying what was not */
  async #pass(running: boolean): Promise<Manifest | null> {
    const [source, copy] = await this.#lists();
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

  async #lists(): Promise<[Manifest, Manifest]> {
    const read = async (pod: PodRef): Promise<Manifest> => {
      try {
        return readManifest(await execIn(this.#context, pod, LIST, this.#limit));
      } catch (error) {
        if (!(error as Error).message.startsWith("a line of the list")) throw error;
        throw new Refusal(`${this.claim.name} cannot be compared`, [
          notMoved(
            this.claim.name,
            `has a file whose name cannot be listed: ${(error as Error).message}`,
            "rename it: names with a line end or a backslash cannot be compared",
          ),
        ]);
      }
    };
    return await Promise.all([read(this.#from), read(this.#to)]);
  }

  get #limit(): number {
    return this.#spec.timeoutSeconds;
  }

  async #demandRetain(volume: string): Promise<void> {
    const live = await this.#context.api.get<V1PersistentVolume>(`/api/v1/persistentvolumes/${volume}`);
    const policy = live.spec?.persistentVolumeReclaimPolicy ?? "none";
    if (policy === "Retain") return;
    throw new Refusal(`${this.claim.name} stays where it is`, [
      notMoved(
        this.claim.name,
        `its volume ${volume} has reclaim policy ${policy}: it would be deleted with the claim`,
        `kubectl patch pv ${volume} -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'; find out who has set it back`,
      ),
    ]);
  }

  /** Of the same class and size, under a name of its own. */
  async #makeClaim(): Promise<void> {
    const name = movingName(this.claim.name);
    if ((await this.#context.api.find(pathOf(name))) !== null) return;
    const [namespace = "", short = ""] = name.split("/");
    const spec = this.claim.live?.spec;
    await this.#create(`/api/v1/namespaces/${namespace}/persistentvolumeclaims`, {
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

  async #makePod(
    pod: PodRef,
    claim: string,
    readOnly: boolean,
    nodeSelector: Readonly<Record<string, string>>,
  ): Promise<void> {
    if ((await this.#context.api.find(podPath(pod))) !== null) return;
    await this.#create(`/api/v1/namespaces/${pod.namespace}/pods`, {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { ...pod, labels: { [COPY_LABEL.key]: COPY_LABEL.value } },
      spec: {
        nodeSelector,
        // The old machine may be closed already, and the new one open to few.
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

  async #create(path: string, body: unknown): Promise<void> {
    try {
      await this.#context.api.request(path, { method: "POST", body });
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 409)) throw error;
    }
  }

  async #running(pod: PodRef): Promise<void> {
    const { findings } = await holdsSteadily(
      this.#context,
      { ...this.#spec.steady, successes: 1 },
      async () => {
        const live = await this.#context.api.find<V1Pod>(podPath(pod));
        const ready = live?.status?.conditions?.some(
          ({ type, status }) => type === "Ready" && status === "True",
        );
        if (ready === true) return [];
        const reason = live?.status?.conditions?.find(({ type }) => type === "PodScheduled")?.message;
        return [
          {
            ...notMoved(
              this.claim.name,
              `pod ${pod.name} does not run yet${reason === undefined ? "" : `: ${reason}`}`,
              `kubectl -n ${pod.namespace} describe pod ${pod.name}`,
            ),
            severity: "hold",
          },
        ];
      },
    );
    if (findings.length > 0) throw new Refusal(`${this.claim.name} cannot be copied`, findings);
  }

  /** Made for the second pod; kept from now on, whatever becomes of its claim. */
  async #newVolume(): Promise<string> {
    const claim = await this.#context.api.get<V1PersistentVolumeClaim>(pathOf(movingName(this.claim.name)));
    const name = claim.spec?.volumeName;
    if (name === undefined) throw new Error(`${movingName(this.claim.name)} has a pod and no volume`);
    return name;
  }

  async #demandRoom(): Promise<void> {
    const [source = "", copy = ""] = await Promise.all(
      [this.#from, this.#to].map((pod) => execIn(this.#context, pod, USED, this.#limit)),
    );
    const [needed = 0] = source.trim().split(" ").map(Number);
    const [has = 0, free = 0] = copy.trim().split(" ").map(Number);
    if (free + has >= needed) return;
    await this.end();
    const { steady } = this.#spec;
    await deleteObject(this.#context, pathOf(movingName(this.claim.name)), {
      steady,
      claim: this.claim.name,
    });
    throw new Refusal(`${this.claim.name} does not fit`, [
      refuse(
        "MACHINE-DISK",
        `PersistentVolumeClaim ${this.claim.name}`,
        `has ${gibibytes(needed * 1024)}, and the new machine ${gibibytes((free + has) * 1024)} for it`,
        "a volume that moves fits the new disk",
        "make room there, or clear up the volume; then pulumi up again",
      ),
    ]);
  }
}

const podPath = ({ namespace, name }: PodRef): string => `/api/v1/namespaces/${namespace}/pods/${name}`;
