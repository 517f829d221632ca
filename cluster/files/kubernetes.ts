/** Kubernetes objects from files: output of `kubectl get`, of the raw API, and manifests. */
import type { V1EndpointSlice, V1Pod } from "@kubernetes/client-node";
import type { z } from "zod";
import { withBudgetStatus } from "../../analysis/budgets/status.ts";
import { expectedEndpoints } from "../../analysis/workloads/endpoints.ts";
import type { Inventory, PodFacts, ServiceFacts } from "../../analysis/inventory.ts";
import { isObject, type JsonObject } from "../../analysis/support/json.ts";
import { show, wrongType } from "../../analysis/support/show.ts";
import {
  budgetFacts,
  clusterFacts,
  namespaceFacts,
  nodeFacts,
  podFacts,
  workloadFacts,
  type Templated,
} from "../inventory.ts";
import { serviceFacts } from "../services.ts";
import { endpointFacts, serviceOf } from "../endpoints.ts";
import { attachmentFacts, claimFacts, volumeFacts, volumeLimitFacts } from "../storage.ts";
import { webhookFacts } from "../webhooks.ts";
import { FILE_BROKEN } from "./documents.ts";
import { validated, FILE_INCOMPLETE, FILE_VALUE, fileProblem, type Format } from "./validate.ts";
import { SHAPES, type KnownKind } from "./kubernetes-shapes.ts";
import { inside, type Located, type FileLocation } from "./location.ts";

const FORMAT: Format = {
  rule: "an object must match the schema of the Kubernetes API",
  repair: "correct the manifest, or save it again: kubectl get KIND -A -o json",
};

/** Other groups have kinds of the same names, such as Knative's Service. */
const GROUPS = [
  "",
  "admissionregistration.k8s.io",
  "apps",
  "discovery.k8s.io",
  "extensions",
  "policy",
  "storage.k8s.io",
];
const WORKLOADS = ["Deployment", "StatefulSet", "ReplicaSet", "ReplicationController", "DaemonSet"] as const;

type Shaped = z.output<(typeof SHAPES)[KnownKind]>;

export interface RawObject {
  readonly kind: string;
  readonly apiVersion: string;
  readonly metadata?: unknown;
  readonly items?: unknown;
}

export const isKubernetes = (value: unknown): value is RawObject & JsonObject =>
  isObject(value) && typeof value["apiVersion"] === "string" && typeof value["kind"] === "string";

export class KubernetesObjects {
  /** By kind, then by namespace and name. */
  readonly #known = new Map<KnownKind, Map<string, Shaped>>();
  readonly #raw: JsonObject[] = [];
  /** Keyed by a finding's subject in lower case: kind, namespace and name. */
  readonly #locations = new Map<string, FileLocation>();
  /** The `namespace/name` of each budget from a manifest. The cluster has not computed its status. */
  readonly #proposed = new Set<string>();
  /** The first page of each kind's paginated list; null once the last page was seen. */
  readonly #pages = new Map<string, FileLocation | null>();
  readonly #problems: Located[];

  constructor(problems: Located[]) {
    this.#problems = problems;
  }

  add({
    location,
    value,
  }: {
    readonly location: FileLocation;
    readonly value: RawObject & JsonObject;
  }): void {
    const { kind, apiVersion, metadata, items = [] } = value;
    const problem = notAnObject(value);
    if (problem !== null) {
      this.#problems.push(fileProblem(FILE_BROKEN, location, problem, { repair: FORMAT.repair }));
      return;
    }
    // Some kinds end in "List" without being lists. Unlike lists, their objects have names.
    if (!kind.endsWith("List") || (isObject(metadata) && metadata["name"] !== undefined)) {
      this.#addOne(kind, apiVersion, value, location);
      return;
    }
    if (!Array.isArray(items)) {
      const message = `${show(items)} ${wrongType(items, "array")}`;
      this.#problems.push(fileProblem(FILE_VALUE, inside(location, "items"), message, FORMAT));
      return;
    }
    // In a typed list, the API omits the items' kind and version.
    const listed = kind.slice(0, -"List".length);
    const { continue: next } = isObject(metadata) ? metadata : {};
    if (typeof next !== "string" || next === "") this.#pages.set(listed, null);
    else if (!this.#pages.has(listed)) this.#pages.set(listed, location);
    const known = knownKind(listed, apiVersion);
    if (known !== null) this.#of(known);
    for (const [index, item] of (items as readonly unknown[]).entries()) {
      const at = inside(location, "items", index);
      if (isKubernetes(item)) this.add({ location: at, value: item });
      else this.#addOne(listed, apiVersion, item, at);
    }
  }

  /** Reports lists whose last page is in no file. */
  reportMissingPages(): void {
    for (const [kind, location] of this.#pages) {
      if (location === null) continue;
      const message = `is one page of several, and no file has the last page of this ${kind}List`;
      const repair = "save the whole list: kubectl get KIND -A -o json fetches all pages";
      this.#problems.push(fileProblem(FILE_INCOMPLETE, location, message, { repair }));
    }
  }

  locationOf(subject: string): FileLocation | null {
    return this.#locations.get(subject.toLowerCase()) ?? null;
  }

  /** Omits Secrets, and objects whose owner is present, because they would repeat the owner's findings. */
  get objects(): readonly unknown[] {
    const uids = new Set(this.#raw.map((one) => uidOf(one["metadata"])));
    return this.#raw.filter(({ metadata }) => {
      const owners =
        isObject(metadata) && Array.isArray(metadata["ownerReferences"]) ? metadata["ownerReferences"] : [];
      return !owners.some((owner: unknown) => uids.has(uidOf(owner) ?? ""));
    });
  }

  /**
   * @param complete  treats a kind that is in no file as absent from the cluster
   * @param serverVersion  null if unknown
   */
  inventory(complete: boolean, serverVersion: string | null): Inventory {
    const read = (kind: KnownKind): boolean => complete || this.#known.has(kind);
    // The cast is safe because `#addOne` validated the object.
    const facts = <Facts>(kind: KnownKind, toFacts: (wire: never) => Facts): Facts[] =>
      [...(this.#known.get(kind)?.values() ?? [])].map((object) => toFacts(object as never));
    const ifRead = <Key extends keyof Inventory, Facts>(
      key: Key,
      kind: KnownKind,
      toFacts: (wire: never) => Facts,
    ): { readonly [Name in Key]?: Facts[] } =>
      (read(kind) ? { [key]: facts(kind, toFacts) } : {}) as { readonly [Name in Key]?: Facts[] };
    const pods = facts("Pod", podFacts);
    const unread: NonNullable<Inventory["unread"]>[number][] = [];
    if (serverVersion === null) unread.push("cluster");
    if (!read("Node")) unread.push("nodes");
    if (!read("Pod")) unread.push("pods");
    if (!read("PodDisruptionBudget")) unread.push("budgets");
    // Pods would look like orphans if their owner's kind was not read.
    const owners = new Set(pods.flatMap(({ controller }) => controller?.kind ?? []));
    if (!WORKLOADS.some(read) || !WORKLOADS.every((kind) => read(kind) || !owners.has(kind)))
      unread.push("workloads");
    const services = read("Service") ? facts("Service", serviceFacts) : undefined;
    const inventory: Inventory = {
      cluster: clusterFacts(
        this.#known.get("Namespace")?.get("/kube-system")?.metadata.uid ?? "",
        serverVersion ?? "",
        [...(this.#known.get("Pod")?.values() ?? [])] as unknown as V1Pod[],
      ),
      nodes: facts("Node", nodeFacts).sort((a, b) => a.name.localeCompare(b.name)),
      pods,
      budgets: facts("PodDisruptionBudget", budgetFacts),
      workloads: WORKLOADS.flatMap((kind) => facts(kind, (item: Templated) => workloadFacts(kind, item))),
      ...ifRead("namespaces", "Namespace", namespaceFacts),
      ...(services === undefined ? {} : { services }),
      ...(read("ValidatingWebhookConfiguration") && read("MutatingWebhookConfiguration")
        ? {
            webhooks: [
              ...facts("ValidatingWebhookConfiguration", webhookFacts),
              ...facts("MutatingWebhookConfiguration", webhookFacts),
            ].flat(),
          }
        : {}),
      ...this.#endpoints(services, read("Pod") ? pods : undefined),
      ...ifRead("claims", "PersistentVolumeClaim", claimFacts),
      ...ifRead("volumes", "PersistentVolume", volumeFacts),
      ...ifRead("attachments", "VolumeAttachment", attachmentFacts),
      ...(read("CSINode") ? { volumeLimits: facts("CSINode", volumeLimitFacts).flat() } : {}),
      unread,
    };
    if (unread.includes("pods") || unread.includes("workloads")) return inventory;
    return withBudgetStatus(
      inventory,
      new Set(inventory.budgets.filter(({ namespace, name }) => this.#proposed.has(`${namespace}/${name}`))),
    );
  }

  /**
   * Every Service with a selector has an EndpointSlice. If it was not saved or does not exist yet, it is derived from the
   * pods.
   */
  #endpoints(
    services: readonly ServiceFacts[] | undefined,
    pods: readonly PodFacts[] | undefined,
  ): Pick<Inventory, "endpoints"> {
    const slices = [...(this.#known.get("EndpointSlice")?.values() ?? [])] as unknown as V1EndpointSlice[];
    if (services === undefined || pods === undefined)
      return slices.length === 0 ? {} : { endpoints: slices.flatMap(endpointFacts) };
    const withSlice = new Set(slices.map(serviceOf));
    const withoutSlice = services.filter(({ namespace, name }) => !withSlice.has(`${namespace}/${name}`));
    return { endpoints: [...slices.flatMap(endpointFacts), ...expectedEndpoints(withoutSlice, pods)] };
  }

  #of(kind: KnownKind): Map<string, Shaped> {
    const found = this.#known.get(kind) ?? new Map<string, Shaped>();
    this.#known.set(kind, found);
    return found;
  }

  #addOne(kind: string, apiVersion: string, value: unknown, location: FileLocation): void {
    if (kind !== "Secret" && isObject(value)) {
      this.#raw.push({ kind, apiVersion, ...value });
      this.#locations.set(subjectOf(kind, value["metadata"]), location);
    }
    const known = knownKind(kind, apiVersion);
    if (known === null) return;
    const all = this.#of(known);
    const object = validated<z.ZodType<Shaped>>(
      SHAPES[known],
      asPolicyV1(value, apiVersion),
      location,
      FORMAT,
      this.#problems,
    );
    if (object === null) return;
    const { metadata } = object;
    const key = `${"namespace" in metadata ? metadata.namespace : ""}/${metadata.name}`;
    const before = all.get(key);
    if (known === "PodDisruptionBudget" && metadata.uid === undefined && !hasStatus(object))
      this.#proposed.add(key);
    all.set(key, before === undefined ? object : merged(known, before, object));
  }
}

/** Describes a Status or a Table, which an API server may return instead of objects. */
function notAnObject({ kind, apiVersion, ...value }: RawObject & JsonObject): string | null {
  if (kind === "Status" && apiVersion === "v1")
    return `is a status message from the API server: "${typeof value["message"] === "string" ? value["message"] : ""}"`;
  return kind === "Table" && apiVersion.startsWith("meta.k8s.io/")
    ? "is a human-readable table, which omits most fields"
    : null;
}

/** An empty selector selected no pods before policy/v1, and selects all since (Kubernetes, deprecated API migration guide, v1.25). */
function asPolicyV1(value: unknown, apiVersion: string): unknown {
  if (apiVersion !== "policy/v1beta1" || !isObject(value) || !isObject(value["spec"])) return value;
  const { selector, ...spec } = value["spec"];
  const parts = isObject(selector) ? Object.values(selector) : [];
  const selects = parts.some(
    (part) => typeof part === "object" && part !== null && Object.keys(part).length > 0,
  );
  return selects ? value : { ...value, spec };
}

function knownKind(kind: string, apiVersion: string): KnownKind | null {
  const group = apiVersion.includes("/") ? apiVersion.slice(0, apiVersion.indexOf("/")) : "";
  return Object.hasOwn(SHAPES, kind) && GROUPS.includes(group) ? (kind as KnownKind) : null;
}

/** `kubectl create pdb --dry-run=client -o yaml` writes a status of zeros. */
const hasStatus = (object: Shaped): boolean =>
  "status" in object && Object.values(object.status ?? {}).some((value) => value !== 0);

const uidOf = (value: unknown): string | undefined => {
  const uid = isObject(value) ? value["uid"] : undefined;
  return typeof uid === "string" && uid !== "" ? uid : undefined;
};

/**
 * Merges two versions of an object. A manifest, which has no UID, is applied on top of the live object, whose status is
 * kept. Otherwise the later file wins.
 */
function merged(kind: KnownKind, one: Shaped, other: Shaped): Shaped {
  const live = [one, other].filter(({ metadata }) => metadata.uid !== undefined);
  const [current] = live;
  if (current === undefined || live.length === 2) return other;
  const manifest = current === one ? other : one;
  // A budget's spec is replaced, because minAvailable and maxUnavailable exclude each other.
  const kept = kind === "PodDisruptionBudget" ? {} : specOf(current);
  const generation = (current.metadata.generation ?? 0) + 1;
  return {
    ...current,
    metadata: { ...current.metadata, ...manifest.metadata, generation },
    spec: { ...kept, ...specOf(manifest) },
  };
}

const specOf = (object: Shaped): object => ("spec" in object ? (object.spec ?? {}) : {});

function subjectOf(kind: string, metadata: unknown): string {
  const { namespace, name } = isObject(metadata) ? metadata : {};
  const text = (part: unknown): string => (typeof part === "string" ? part : "");
  return `${kind} ${text(namespace) === "" ? "" : `${text(namespace)}/`}${text(name)}`.toLowerCase();
}
