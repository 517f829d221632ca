/**
 * Builds a `World` from the saved output of kubectl, aws, etcdctl and pulumi. It uses the same mappings as the live reader,
 * so a reviewer without access judges the same facts as the program. The caller reads the files and supplies the time.
 */
import path from "node:path";
import type { World } from "../../analysis/world.ts";
import type { SnapshotFacts } from "../../analysis/etcd/facts.ts";
import { defineRule } from "../../analysis/finding.ts";
import { isObject } from "../../analysis/support/json.ts";
import { readVersion } from "../../analysis/versions/versions.ts";
import { apiServers, certificateIn, isCertificate, type Certificate } from "./api-servers.ts";
import { AwsFiles } from "./aws.ts";
import { fileProblem } from "./validate.ts";
import { documentsIn, type Document } from "./documents.ts";
import { EtcdFiles } from "./etcd.ts";
import { isKubernetes, KubernetesObjects } from "./kubernetes.ts";
import { inside, type InputFile, type Located, type FileLocation } from "./location.ts";
import {
  exportedStack,
  locationOfSetting,
  plannedUpdate,
  stackSettings,
  type ExportedStack,
  type StackSettings,
} from "./pulumi.ts";
import { snapshotEvidence } from "./snapshot.ts";

/** Only a warning, because a folder of dumps often has other files, and missing input is reported as not decided. */
const FILE_UNKNOWN = defineRule({
  code: "FILE-UNKNOWN",
  severity: "warn",
  rule: "only the formats that `migrate check --help` lists are read",
  repair: "save the command's output as JSON (-o json, --output json), or leave the file out",
});

export interface ReadFiles {
  readonly world: World;
  /** Errors in the files, and warnings about content that cannot be used. */
  readonly problems: readonly Located[];
  /** From the last `Pulumi.STACK.yaml`. */
  readonly settings: StackSettings | null;
  /** From the last `pulumi stack export`. */
  readonly stack: ExportedStack | null;
  /** Finds a finding's subject in the files; null if it is not found. */
  readonly locationOf: (subject: string) => FileLocation | null;
}

export interface ReadOptions {
  /** Treats a Kubernetes kind that is in no file as absent from the cluster. */
  readonly complete?: boolean;
  /** ISO 8601. */
  readonly now?: string;
  /** The facts from the snapshot file itself. */
  readonly snapshot?: SnapshotFacts;
}

/** Never throws, whatever the files contain. */
export function readFiles(files: readonly InputFile[], options: ReadOptions = {}): ReadFiles {
  const builder = new WorldBuilder();
  for (const file of files) builder.add(file);
  return builder.result(options);
}

class WorldBuilder {
  readonly #problems: Located[] = [];
  readonly #kubernetes = new KubernetesObjects(this.#problems);
  readonly #etcd = new EtcdFiles(this.#problems);
  readonly #aws = new AwsFiles(this.#problems);
  readonly #certificates: Certificate[] = [];
  #serverVersion: string | null = null;
  #kubectl: string | undefined;
  #update: Pick<World, "resources" | "steps"> = {};
  #settings: { readonly settings: StackSettings; readonly location: FileLocation } | null = null;
  #stack: ExportedStack | null = null;
  #snapshot: SnapshotFacts | null = null;

  add(file: InputFile): void {
    if (isCertificate(file)) {
      const certificate = certificateIn(file, this.#problems);
      if (certificate !== null) this.#certificates.push(certificate);
      return;
    }
    const { documents, problems } = documentsIn(file);
    this.#problems.push(...problems);
    for (const document of documents) {
      if (!this.#take(document)) this.#problems.push(unknownFormat(document));
    }
  }

  result({ complete = false, now, snapshot }: ReadOptions): ReadFiles {
    this.#kubernetes.reportMissingPages();
    const { objects } = this.#kubernetes;
    const parts: { readonly [Key in keyof World]: World[Key] | undefined } = {
      inventory: this.#kubernetes.inventory(complete, this.#serverVersion),
      etcd: this.#etcd.endpoints,
      members: this.#etcd.members(),
      aws: this.#aws.facts(),
      interfaces: this.#aws.interfaces,
      objects: objects.length === 0 ? undefined : objects,
      objectsIncomplete: complete ? undefined : true,
      apiServers: apiServers(objects, this.#certificates),
      kubectl: this.#kubectl,
      resources: this.#update.resources,
      steps: this.#update.steps,
      snapshot: this.#snapshotWith(snapshot),
      now,
    };
    return {
      // Parts that were not read are omitted.
      world: Object.fromEntries(
        Object.entries(parts).filter(([, part]) => part !== undefined),
      ) as unknown as World,
      problems: this.#problems,
      settings: this.#settings?.settings ?? null,
      stack: this.#stack,
      locationOf: (subject) =>
        this.#kubernetes.locationOf(subject) ??
        (this.#settings === null
          ? null
          : locationOfSetting(subject, this.#settings.settings, this.#settings.location)),
    };
  }

  /** The evidence has more facts, but the size and hash come from the file, which may have changed since. */
  #snapshotWith(file: SnapshotFacts | undefined): SnapshotFacts | undefined {
    const evidence = this.#snapshot ?? undefined;
    if (file === undefined || evidence === undefined) return file ?? evidence;
    if (path.basename(file.path) !== path.basename(evidence.path)) return file;
    const { bytes, hash } = file;
    return { ...evidence, path: file.path, bytes, hash };
  }

  /** Returns false if the format is unknown. */
  #take(document: Document): boolean {
    const { location, value } = document;
    if (isKubernetes(value)) {
      this.#kubernetes.add({ location, value });
      return true;
    }
    // A bare list of objects, as `jq .items` prints it.
    if (Array.isArray(value) && value.length > 0 && value.every(isKubernetes)) {
      for (const [index, one] of value.entries())
        this.#kubernetes.add({ location: inside(location, index), value: one });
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
      this.#settings = { settings, location };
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

function unknownFormat({ location, value }: Document): Located {
  const keys = isObject(value) ? Object.keys(value) : [];
  const what = isObject(value)
    ? keys.length === 0
      ? "is an empty object"
      : `has the keys ${keys.slice(0, 5).join(", ")}`
    : Array.isArray(value)
      ? "is a list"
      : "is plain text";
  return fileProblem(FILE_UNKNOWN, location, `${what}, which matches no supported format`);
}
