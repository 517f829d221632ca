/** An application while its volumes move: stopped, and started with as many pods as it had. */
import type { V1Pod } from "@kubernetes/client-node";
import { refuse, type Finding } from "../../analysis/finding.ts";
import { COPY_LABEL } from "../../analysis/server/volumes.ts";
import { Refusal, type Context } from "../runtime/context.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import type { SteadySpec } from "../../analysis/documents/steady.ts";
import { workloadPath } from "../workloads/restart.ts";

/** On the workload, while it is stopped: how many pods it had, and since when (ISO 8601). */
const REPLICAS = "cluster-migration/replicas";
const STOPPED = "cluster-migration/stopped-at";
/** Its `metadata.generation` before that write, which adds one at most: more, and somebody else has changed it since. */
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
    if (path === null) throw new Error(`${name} is none of the kinds that can be stopped`);
    this.#context = context;
    this.name = name;
    this.#path = path;
  }

  /** By this run or an earlier one, and by nobody started since, not even for a moment. */
  async isStopped(): Promise<boolean> {
    const { metadata, spec } = await this.#read();
    const before = metadata?.annotations?.[GENERATION];
    if (before === undefined || metadata?.generation === undefined) return false;
    return spec?.replicas === 0 && metadata.generation <= Number(before) + 1;
  }

  /** Throws Refusal where it may have written since it was stopped, or a pod uses these claims: a copy has not all of it then. */
  async demandStopped(claims: readonly string[]): Promise<void> {
    const started = refuse(
      "APPLICATION-STARTED",
      this.name,
      "was started or changed by somebody else while it was stopped for its volumes",
      "what an application writes after its volume was compared would be lost",
      "pause who keeps its number of pods (Argo CD, KEDA, an operator) until this stage is done; then pulumi up again",
    );
    const findings = [...((await this.isStopped()) ? [] : [started]), ...(await this.#users(claims))];
    if (findings.length > 0) throw new Refusal(`${this.name} did not stay stopped`, findings);
  }

  /** By whatever run, and not started again by one since. */
  async wasStopped(): Promise<boolean> {
    return (await this.#read()).metadata?.annotations?.[REPLICAS] !== undefined;
  }

  /** Returns when no pod uses these claims any more but those that copy. */
  async stop(claims: readonly string[], steady: SteadySpec): Promise<void> {
    if (!(await this.isStopped())) {
      const { metadata, spec } = await this.#read();
      // Of one that is down already, what an earlier run has seen.
      const known = spec?.replicas === 0 ? metadata?.annotations?.[REPLICAS] : undefined;
      // Remembered in the same write that stops it.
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
    const { findings } = await holdsSteadily(this.#context, { ...steady, successes: 1 }, () =>
      this.#users(claims),
    );
    if (findings.length > 0) throw new Refusal(`${this.name} did not stop using its volumes`, findings);
  }

  /** @returns for how many seconds it was down; null where it was not stopped */
  async start(steady: SteadySpec): Promise<number | null> {
    const { metadata } = await this.#read();
    const replicas = metadata?.annotations?.[REPLICAS];
    const stopped = metadata?.annotations?.[STOPPED];
    if (replicas !== undefined) {
      await this.#patch({ spec: { replicas: Number(replicas) } });
      this.#context.progress(`${this.name}: started`);
    }
    const { findings } = await holdsSteadily(this.#context, steady, async () => {
      const { spec, status } = await this.#read();
      const wanted = spec?.replicas ?? 1;
      const ready = status?.readyReplicas ?? 0;
      if (ready >= wanted) return [];
      return [
        {
          code: "APPLICATION-DOWN",
          severity: "hold",
          subject: this.name,
          message: `${ready} of ${wanted} pods are Ready`,
          rule: "the next application is stopped when this one serves again",
          repair: "see kubectl describe pod, its events",
        },
      ];
    });
    if (findings.length > 0) throw new Refusal(`${this.name} does not come up`, findings);
    if (replicas === undefined) return null;
    // Only now: a run that is cut short before this starts it again.
    await this.#patch({
      metadata: { annotations: { [REPLICAS]: null, [STOPPED]: null, [GENERATION]: null } },
    });
    return Math.round((this.#context.now().getTime() - Date.parse(stopped ?? "")) / 100) / 10;
  }

  async #users(claims: readonly string[]): Promise<readonly Finding[]> {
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
    return users.map(({ metadata }) => ({
      ...refuse(
        "CLAIM-USED",
        `Pod ${namespace}/${metadata?.name ?? ""}`,
        "still uses the volume",
        "a volume is copied while nobody writes to it",
        "wait for it to end; one of another workload has to be stopped by you",
      ),
      severity: "hold",
    }));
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
