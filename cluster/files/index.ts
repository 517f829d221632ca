/**
 * The picture of a cluster from files in the formats that people have, so that a reviewer without access judges the same facts
 * as the program does. Text in, facts out: what is read from disk, and the time, are the caller's.
 */
import path from "node:path";
import type { World } from "../../analysis/world.ts";
import type { SnapshotFacts } from "../../analysis/etcd/snapshot.ts";
import { readVersion } from "../../analysis/versions/versions.ts";
import { apiServers, certificateIn, isCertificate, type Certificate } from "./api-servers.ts";
import { AwsFiles } from "./aws.ts";
import { fileProblem, isObject } from "./check.ts";
import { documentsIn, type Document } from "./documents.ts";
import { EtcdFiles } from "./etcd.ts";
import { isKubernetes, KubernetesObjects } from "./kubernetes.ts";
import { inside, type GivenFile, type Located, type Place } from "./place.ts";
import {
  exportedStack,
  placeOfSetting,
  plannedUpdate,
  stackSettings,
  type ExportedStack,
  type StackSettings,
} from "./pulumi.ts";
import { snapshotEvidence } from "./snapshot.ts";

export interface ReadFiles {
  readonly world: World;
  /** Everything that is wrong with the files; as warnings, what is in them and cannot be made use of. */
  readonly problems: readonly Located[];
  /** Of the last `Pulumi.STACK.yaml`. */
  readonly settings: StackSettings | null;
  /** Of the last `pulumi stack export`. */
  readonly stack: ExportedStack | null;
  /** Where a finding's subject is in the files; null: in none, or nobody knows. */
  readonly placeOf: (subject: string) => Place | null;
}

export interface ReadOptions {
  /** A kind of Kubernetes object that is in no file is not in the cluster either. */
  readonly complete?: boolean;
  /** ISO 8601. */
  readonly now?: string;
  /** Found otherwise, such as by a look at the snapshot itself. */
  readonly snapshot?: SnapshotFacts;
}

/** Throws for no text whatever. */
export function readFiles(files: readonly GivenFile[], options: ReadOptions = {}): ReadFiles {
  const reading = new Reading();
  for (const file of files) reading.add(file);
  return reading.result(options);
}

class Reading {
  readonly #problems: Located[] = [];
  readonly #kubernetes = new KubernetesObjects(this.#problems);
  readonly #etcd = new EtcdFiles(this.#problems);
  readonly #aws = new AwsFiles(this.#problems);
  readonly #certificates: Certificate[] = [];
  #serverVersion: string | null = null;
  #kubectl: string | undefined;
  #update: Pick<World, "resources" | "steps"> = {};
  #settings: { readonly settings: StackSettings; readonly place: Place } | null = null;
  #stack: ExportedStack | null = null;
  #snapshot: SnapshotFacts | null = null;

  add(file: GivenFile): void {
    if (isCertificate(file)) {
      const certificate = certificateIn(file, this.#problems);
      if (certificate !== null) this.#certificates.push(certificate);
      return;
    }
    const { documents, problems } = documentsIn(file);
    this.#problems.push(...problems);
    for (const document of documents) {
      if (!this.#take(document)) this.#problems.push(notKnown(document));
    }
  }

  result({ complete = false, now, snapshot }: ReadOptions): ReadFiles {
    this.#kubernetes.tellPages();
    const { objects } = this.#kubernetes;
    const parts: { readonly [Key in keyof World]: World[Key] | undefined } = {
      inventory: this.#kubernetes.inventory(complete, this.#serverVersion),
      etcd: this.#etcd.endpoints,
      members: this.#etcd.members(),
      aws: this.#aws.facts(),
      interfaces: this.#aws.interfaces,
      objects: objects.length === 0 ? undefined : objects,
      objectsInPart: complete ? undefined : true,
      apiServers: apiServers(objects, this.#certificates),
      kubectl: this.#kubectl,
      resources: this.#update.resources,
      steps: this.#update.steps,
      snapshot: this.#snapshotWith(snapshot),
      now,
    };
    return {
      // A part that is undefined was not read: it is left out.
      world: Object.fromEntries(
        Object.entries(parts).filter(([, part]) => part !== undefined),
      ) as unknown as World,
      problems: this.#problems,
      settings: this.#settings?.settings ?? null,
      stack: this.#stack,
      placeOf: (subject) =>
        this.#kubernetes.placeOf(subject) ??
        (this.#settings === null
          ? null
          : placeOfSetting(subject, this.#settings.settings, this.#settings.place)),
    };
  }

  /** The file may have changed since the evidence was written, which knows more of it. */
  #snapshotWith(looked: SnapshotFacts | undefined): SnapshotFacts | undefined {
    const told = this.#snapshot ?? undefined;
    if (looked === undefined || told === undefined) return looked ?? told;
    if (path.basename(looked.path) !== path.basename(told.path)) return looked;
    const { bytes, hash } = looked;
    return { ...told, path: looked.path, bytes, hash };
  }

  /** False: nobody knows what it is. */
  #take(document: Document): boolean {
    const { place, value } = document;
    if (isKubernetes(value)) {
      this.#kubernetes.add({ place, value });
      return true;
    }
    // As `jq .items` leaves them.
    if (Array.isArray(value) && value.length > 0 && value.every(isKubernetes)) {
      for (const [index, one] of value.entries())
        this.#kubernetes.add({ place: inside(place, index), value: one });
      return true;
    }
    if (this.#etcd.add(document) || this.#aws.add(document)) return true;
    const update = plannedUpdate(document, this.#problems);
    if (update !== null) {
      this.#update = update;
      return true;
    }
    const stack = exportedStack(document, this.#problems);
    if (stack !== null) {
      this.#stack = stack;
      return true;
    }
    const settings = stackSettings(document);
    if (settings !== null) {
      this.#settings = { settings, place };
      return true;
    }
    const snapshot = snapshotEvidence(document);
    if (snapshot !== null) {
      if (this.#snapshot === null || this.#snapshot.takenAt < snapshot.takenAt) this.#snapshot = snapshot;
      return true;
    }
    return this.#takeVersion(value);
  }

  /** `kubectl version -o json`, or the API's own `/version`. */
  #takeVersion(value: unknown): boolean {
    if (!isObject(value)) return false;
    const client = isObject(value["clientVersion"]) ? value["clientVersion"]["gitVersion"] : undefined;
    if (typeof client === "string" && readVersion(client).ok) this.#kubectl = client;
    const server = isObject(value["serverVersion"]) ? value["serverVersion"] : value;
    const version = server["gitVersion"];
    if (typeof version === "string" && readVersion(version).ok) this.#serverVersion = version;
    return "clientVersion" in value || this.#serverVersion === version;
  }
}

/** Not a refusal: a folder of dumps has more in it than is read here, and what lacks is "not decided" anyway. */
function notKnown({ place, value }: Document): Located {
  const keys = isObject(value) ? Object.keys(value) : [];
  const what = isObject(value)
    ? keys.length === 0
      ? "has nothing in it"
      : `has the keys ${keys.slice(0, 5).join(", ")}`
    : Array.isArray(value)
      ? "is a list"
      : "is mere text";
  const problem = fileProblem(place, `${what}: no format that is read here`, {
    rule: "`migrate check --help` lists what is read",
    repair: "save the output of the command as JSON (-o json, --output json), or leave the file out",
  });
  return { ...problem, code: "FILE-UNKNOWN", severity: "warn" };
}
