/** Stops an application while its volumes move, and starts it again with the same number of replicas. */
import type { V1Pod } from "@kubernetes/client-node";
import { CLAIM_USED } from "../../analysis/conditions/server/volumes.ts";
import type { SteadySpec } from "../../analysis/documents/steady.ts";
import { defineRule, type Finding } from "../../analysis/finding.ts";
import { COPY_LABEL } from "../../analysis/server/volumes.ts";
import { Refusal, type Context } from "../runtime/context.ts";
import { waitOrRefuse } from "../runtime/steady.ts";
import { workloadPath } from "../workloads/restart.ts";

const APPLICATION_STARTED = defineRule({
  code: "APPLICATION-STARTED",
  severity: "refuse",
  rule: "an application must stay stopped while its volumes move, because anything written after the comparison would be lost",
  repair:
    "pause whatever manages its replicas (Argo CD, KEDA, an operator) until this stage is done, then run `pulumi up` again",
});

const APPLICATION_DOWN = defineRule({
  code: "APPLICATION-DOWN",
  severity: "hold",
  rule: "an application must be serving again before the next one is stopped",
  repair: "check the events in `kubectl describe pod`",
});

/** These annotations on a stopped workload hold its replica count and the time it was stopped (ISO 8601). */
const REPLICAS = "cluster-migration/replicas";
const STOPPED = "cluster-migration/stopped-at";
/** Holds `metadata.generation` from before the stop, which adds at most one. A higher value means an outside change. */
const GENERATION = "cluster-migration/generation";

interface Workload {
  readonly metadata?: {
    readonly annotations?: Readonly<Record<string, string>>;
    readonly generation?: number;
  };
  readonly spec?: { readonly replicas?: number };
  readonly status?: { readonly readyReplicas?: number; readonly replicas?: number };
}

export class Application {
  readonly #context: Context;
  /** `namespace/Kind/name` */
  readonly name: string;
  readonly #path: string;

  constructor(context: Context, name: string) {
    const path = workloadPath(name);
    if (path === null) throw new Error(`${name} is not a kind of workload that can be stopped`);
    this.#context = context;
    this.name = name;
    this.#path = path;
  }

  /** Whether this run or an earlier one stopped it, and nothing has started it since, even briefly. */
  async isStopped(): Promise<boolean> {
    const { metadata, spec } = await this.#read();
    const before = metadata?.annotations?.[GENERATION];
    if (before === undefined || metadata?.generation === undefined) return false;
    return spec?.replicas === 0 && metadata.generation <= Number(before) + 1;
  }

  /**
   * Throws Refusal if it may have written since the stop, or if a pod uses these claims. The copy could then be
   * incomplete.
   */
  async requireStopped(claims: readonly string[]): Promise<void> {
    const started = APPLICATION_STARTED(
      this.name,
      "was started or changed by something else while its volumes were moving",
    );
    const findings = [
      ...((await this.isStopped()) ? [] : [started]),
      ...(await this.#claimUseFindings(claims)),
    ];
    if (findings.length > 0) throw new Refusal(`${this.name} did not stay stopped`, findings);
  }

  /** Whether a run stopped it and no run has started it again. */
  async wasStopped(): Promise<boolean> {
    return (await this.#read()).metadata?.annotations?.[REPLICAS] !== undefined;
  }

  /** Scales to zero, and waits until only the copy pods use these claims. */
  async stop(claims: readonly string[], steady: SteadySpec): Promise<void> {
    if (!(await this.isStopped())) {
      const { metadata, spec } = await this.#read();
      // If it is already scaled to zero, keep the count that an earlier run recorded.
      const known = spec?.replicas === 0 ? metadata?.annotations?.[REPLICAS] : undefined;
      // One write both records the count and stops the application.
      await this.#patch({
        metadata: {
          annotations: {
            [REPLICAS]: known ?? String(spec?.replicas ?? 1),
            [STOPPED]: this.#context.now().toISOString(),
            [GENERATION]: String(metadata?.generation ?? 0),
          },
        },
        spec: { replicas: 0 },
      });
      this.#context.progress(`${this.name}: stopped`);
    }
    const failure = `${this.name} did not stop using its volumes`;
    await waitOrRefuse(this.#context, { ...steady, successes: 1 }, failure, () =>
      this.#claimUseFindings(claims),
    );
  }

  /** @returns the downtime in seconds, or null if it was not stopped */
  async start(steady: SteadySpec): Promise<number | null> {
    const { metadata } = await this.#read();
    const replicas = metadata?.annotations?.[REPLICAS];
    const stopped = metadata?.annotations?.[STOPPED];
    if (replicas !== undefined) {
      await this.#patch({ spec: { replicas: Number(replicas) } });
      this.#context.progress(`${this.name}: started`);
    }
    await waitOrRefuse(this.#context, steady, `${this.name} did not become Ready`, async () => {
      const { spec, status } = await this.#read();
      const wanted = spec?.replicas ?? 1;
      const ready = status?.readyReplicas ?? 0;
      return ready >= wanted ? [] : [APPLICATION_DOWN(this.name, `${ready} of ${wanted} pods are Ready`)];
    });
    if (replicas === undefined) return null;
    // The annotations are removed last, so that a resumed run still starts the application.
    await this.#patch({
      metadata: { annotations: { [REPLICAS]: null, [STOPPED]: null, [GENERATION]: null } },
    });
    return Math.round((this.#context.now().getTime() - Date.parse(stopped ?? "")) / 100) / 10;
  }

  async #claimUseFindings(claims: readonly string[]): Promise<readonly Finding[]> {
    const [namespace = ""] = this.name.split("/");
    const { items } = await this.#context.api.list<V1Pod>(`/api/v1/namespaces/${namespace}/pods`);
    const users = items.filter(
      ({ metadata, spec, status }) =>
        metadata?.labels?.[COPY_LABEL.key] !== COPY_LABEL.value &&
        status?.phase !== "Succeeded" &&
        status?.phase !== "Failed" &&
        (spec?.volumes ?? []).some((volume) =>
          claims.includes(`${namespace}/${volume.persistentVolumeClaim?.claimName ?? ""}`),
        ),
    );
    return users.map(({ metadata }) =>
      CLAIM_USED(`Pod ${namespace}/${metadata?.name ?? ""}`, "still uses the volume", {
        severity: "hold",
        repair: "wait for the pod to terminate; if it belongs to another workload, stop it yourself",
      }),
    );
  }

  async #read(): Promise<Workload> {
    return await this.#context.api.get<Workload>(this.#path);
  }

  async #patch(body: unknown): Promise<void> {
    await this.#context.api.request(this.#path, {
      method: "PATCH",
      contentType: "application/merge-patch+json",
      body,
    });
  }
}
