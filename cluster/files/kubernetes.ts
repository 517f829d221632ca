/** Kubernetes objects from files: output of `kubectl get`, of the raw API, and manifests. */
import type { V1EndpointSlice, V1Pod } from "@kubernetes/client-node";
import type { z } from "zod";
import { withBudgetStatus } from "../../analysis/budgets/status.ts";
import { expectedEndpoints } from "../../analysis/workloads/endpoints.ts";
import type { Inventory, PodFacts, ServiceFacts } from "../../analysis/inventory.ts";
import { show, wrongType } from "../../analysis/support/show.ts";
import {
  budgetFacts,
  clusterFacts,
  namespaceFacts,
  nodeFacts,
  podFacts,
  serviceFacts,
  workloadFacts,
  type Templated,
} from "../inventory.ts";
import { endpointFacts, serviceOf } from "../endpoints.ts";
import { attachmentFacts, claimFacts, volumeFacts, volumeLimitFacts } from "../storage.ts";
import { webhookFacts } from "../webhooks.ts";
import { checked, fileProblem, isObject, type Json, type Source } from "./check.ts";
import { SHAPES, type KnownKind } from "./kubernetes-shapes.ts";
import { inside, type Located, type Place } from "./place.ts";

const SOURCE: Source = {
  rule: "an object as the Kubernetes API has it",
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

export const isKubernetes = (value: unknown): value is RawObject & Json =>
  isObject(value) && typeof value["apiVersion"] === "string" && typeof value["kind"] === "string";

export class KubernetesObjects {
  /** By kind, then by namespace and name. */
  readonly #known = new Map<KnownKind, Map<string, Shaped>>();
  readonly #raw: Json[] = [];
  /** By kind, namespace and name, as findings name them; in lower case. */
  readonly #places = new Map<string, Place>();
  /** Budgets of manifests, by namespace and name: the cluster has not seen them like this. */
  readonly #proposed = new Set<string>();
  /** By kind: where a list begins that goes on elsewhere. Null: its last page is here. */
  readonly #pages = new Map<string, Place | null>();
  readonly #problems: Located[];

  constructor(problems: Located[]) {
    this.#problems = problems;
  }

  add({ place, value }: { readonly place: Place; readonly value: RawObject & Json }): void {
    const { kind, apiVersion, metadata, items = [] } = value;
    const instead = notAnObject(value);
    if (instead !== null) {
      this.#problems.push({ ...fileProblem(place, instead, SOURCE), code: "FILE-BROKEN" });
      return;
    }
    // Some kinds are called so and are none: these have names.
    if (!kind.endsWith("List") || (isObject(metadata) && metadata["name"] !== undefined)) {
      this.#addOne(kind, apiVersion, value, place);
      return;
    }
    if (!Array.isArray(items)) {
      const message = `${show(items)} ${wrongType(items, "array")}`;
      this.#problems.push(fileProblem(inside(place, "items"), message, SOURCE));
      return;
    }
    // The API leaves kind and version of the items out where the list has them.
    const listed = kind.slice(0, -"List".length);
    const { continue: next } = isObject(metadata) ? metadata : {};
    if (typeof next !== "string" || next === "") this.#pages.set(listed, null);
    else if (!this.#pages.has(listed)) this.#pages.set(listed, place);
    const known = knownKind(listed, apiVersion);
    if (known !== null) this.#of(known);
    for (const [index, item] of (items as readonly unknown[]).entries()) {
      const at = inside(place, "items", index);
      if (isKubernetes(item)) this.add({ place: at, value: item });
      else this.#addOne(listed, apiVersion, item, at);
    }
  }

  /** Lists of which the last page is in no file. */
  tellPages(): void {
    for (const [kind, place] of this.#pages) {
      if (place === null) continue;
      this.#problems.push({
        ...fileProblem(place, `is one page of several, and the last one of this ${kind}List is in no file`, {
          rule: "what is on the other pages would count as not there",
          repair: "save it whole: kubectl get KIND -A -o json asks for all pages by itself",
        }),
        code: "FILE-INCOMPLETE",
      });
    }
  }

  placeOf(subject: string): Place | null {
    return this.#places.get(subject.toLowerCase()) ?? null;
  }

  /** Secrets left out; and what is made by an object that is here, since it would say the same once more. */
  get objects(): readonly unknown[] {
    const uids = new Set(this.#raw.map((one) => uidOf(one["metadata"])));
    return this.#raw.filter(({ metadata }) => {
      const owners =
        isObject(metadata) && Array.isArray(metadata["ownerReferences"]) ? metadata["ownerReferences"] : [];
      return !owners.some((owner: unknown) => uids.has(uidOf(owner) ?? ""));
    });
  }

  /**
   * @param complete  a kind that is in no file is not in the cluster either
   * @param serverVersion  null: not known
   */
  inventory(complete: boolean, serverVersion: string | null): Inventory {
    const read = (kind: KnownKind): boolean => complete || this.#known.has(kind);
    // Its shape was checked when it came in.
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
    // Pods of a kind that nobody has read would look like orphans.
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

  /** Every Service with a selector has a slice, be it an empty one: where none is here, it was not saved, or is yet to be made. */
  #endpoints(
    services: readonly ServiceFacts[] | undefined,
    pods: readonly PodFacts[] | undefined,
  ): Pick<Inventory, "endpoints"> {
    const slices = [...(this.#known.get("EndpointSlice")?.values() ?? [])] as unknown as V1EndpointSlice[];
    if (services === undefined || pods === undefined)
      return slices.length === 0 ? {} : { endpoints: slices.flatMap(endpointFacts) };
    const told = new Set(slices.map(serviceOf));
    const silent = services.filter(({ namespace, name }) => !told.has(`${namespace}/${name}`));
    return { endpoints: [...slices.flatMap(endpointFacts), ...expectedEndpoints(silent, pods)] };
  }

  #of(kind: KnownKind): Map<string, Shaped> {
    const found = this.#known.get(kind) ?? new Map<string, Shaped>();
    this.#known.set(kind, found);
    return found;
  }

  #addOne(kind: string, apiVersion: string, value: unknown, place: Place): void {
    if (kind !== "Secret" && isObject(value)) {
      this.#raw.push({ kind, apiVersion, ...value });
      this.#places.set(subjectOf(kind, value["metadata"]), place);
    }
    const known = knownKind(kind, apiVersion);
    if (known === null) return;
    const all = this.#of(known);
    const object = checked<z.ZodType<Shaped>>(
      SHAPES[known],
      asToday(value, apiVersion),
      place,
      SOURCE,
      this.#problems,
    );
    if (object === null) return;
    const { metadata } = object;
    const key = `${"namespace" in metadata ? metadata.namespace : ""}/${metadata.name}`;
    const before = all.get(key);
    if (known === "PodDisruptionBudget" && metadata.uid === undefined && !isCounted(object))
      this.#proposed.add(key);
    all.set(key, before === undefined ? object : joined(known, before, object));
  }
}

/** What an API server answers in the place of objects. */
function notAnObject({ kind, apiVersion, ...value }: RawObject & Json): string | null {
  if (kind === "Status" && apiVersion === "v1")
    return `is no object but an answer: "${typeof value["message"] === "string" ? value["message"] : ""}"`;
  return kind === "Table" && apiVersion.startsWith("meta.k8s.io/")
    ? "is a table for people, which leaves most out"
    : null;
}

/** An empty selector selected no pods before policy/v1, and selects all since (Kubernetes, deprecated API migration guide, v1.25). */
function asToday(value: unknown, apiVersion: string): unknown {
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
const isCounted = (object: Shaped): boolean =>
  "status" in object && Object.values(object.status ?? {}).some((value) => value !== 0);

const uidOf = (value: unknown): string | undefined => {
  const uid = isObject(value) ? value["uid"] : undefined;
  return typeof uid === "string" && uid !== "" ? uid : undefined;
};

/**
 * The same object twice. What the cluster gave has a UID, a manifest has none: the manifest is what it shall become, and the
 * cluster's status is of the time before. Else the later file counts.
 */
function joined(kind: KnownKind, one: Shaped, other: Shaped): Shaped {
  const live = [one, other].filter(({ metadata }) => metadata.uid !== undefined);
  const [was] = live;
  if (was === undefined || live.length === 2) return other;
  const becomes = was === one ? other : one;
  // Of a budget nothing stays that the manifest does not have: its rule is one of two fields.
  const kept = kind === "PodDisruptionBudget" ? {} : specOf(was);
  const generation = (was.metadata.generation ?? 0) + 1;
  return {
    ...was,
    metadata: { ...was.metadata, ...becomes.metadata, generation },
    spec: { ...kept, ...specOf(becomes) },
  };
}

const specOf = (object: Shaped): object => ("spec" in object ? (object.spec ?? {}) : {});

function subjectOf(kind: string, metadata: unknown): string {
  const { namespace, name } = isObject(metadata) ? metadata : {};
  const text = (part: unknown): string => (typeof part === "string" ? part : "");
  return `${kind} ${text(namespace) === "" ? "" : `${text(namespace)}/`}${text(name)}`.toLowerCase();
}
