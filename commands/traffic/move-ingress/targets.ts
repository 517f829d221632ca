/**
 * With externalTrafficPolicy `Local`, a node drops traffic as soon as its last ingress pod stops, but load balancers
 * keep using it until enough health checks fail. So the node is deregistered and drained before its pod is evicted.
 * Sources: Kubernetes docs, "Traffic policies"; ELB API reference, DeregisterTargets.
 */
import type { TargetFacts } from "../../../analysis/aws.ts";
import type { AwsSide } from "../../../cluster/aws/side.ts";
import { isRegistered } from "../targets.ts";

/**
 * - `free`: the instance no longer gets traffic.
 * - `leaving`: it was deregistered, and open connections continue for the deregistration delay.
 * - `needed`: no other target would serve.
 */
export type Release = "free" | "leaving" | "needed";

export class IngressTargets {
  readonly #aws: AwsSide;
  readonly #arns: readonly string[];
  readonly #now: () => Date;
  readonly #pollMs: number;
  #targets: ReadonlyMap<string, readonly TargetFacts[]> = new Map();
  #refreshedAt = Number.NEGATIVE_INFINITY;

  /**
   * @param arns  all target groups that may still send traffic to the pods
   * @param pollMs  the minimum time between two reads of the targets
   */
  constructor(aws: AwsSide, arns: readonly string[], now: () => Date, pollMs: number) {
    this.#aws = aws;
    this.#arns = arns;
    this.#now = now;
    this.#pollMs = pollMs;
  }

  /**
   * Deregisters an instance once another one can serve. Call it repeatedly until it returns `free`.
   * @param serving  instances with a Ready ingress pod that stays
   */
  async release(instance: string, serving: ReadonlySet<string>): Promise<Release> {
    await this.#refresh();
    const groups = [...this.#targets].map(([arn, targets]) => ({
      arn,
      own: targets.filter(({ id }) => id === instance),
      others: targets.some(({ id, state }) => id !== instance && state === "healthy" && serving.has(id)),
    }));
    const registered = groups.filter(({ own }) => own.some(isRegistered));
    if (registered.length === 0) {
      const draining = groups.some(({ own }) => own.some(({ state }) => state === "draining"));
      return draining ? "leaving" : "free";
    }
    if (registered.some(({ others }) => !others)) return "needed";
    for (const { arn, own } of registered) await this.#aws.deregister(arn, own.filter(isRegistered));
    // Force a new read before the next instance is deregistered.
    this.#refreshedAt = Number.NEGATIVE_INFINITY;
    return "leaving";
  }

  async #refresh(): Promise<void> {
    const now = this.#now().getTime();
    if (now - this.#refreshedAt < this.#pollMs) return;
    const reads = this.#arns.map(async (arn) => [arn, await this.#aws.targets(arn)] as const);
    this.#targets = new Map(await Promise.all(reads));
    this.#refreshedAt = now;
  }
}
