/**
 * With externalTrafficPolicy `Local` a node drops what arrives from the moment on that its last ingress pod ends, while load balancers
 * send to it until their health checks have failed often enough. So it leaves the target group first, and its pod stays until it has.
 * Sources: Kubernetes docs, "Traffic policies"; ELB API reference, DeregisterTargets.
 */
import type { TargetFacts } from "../../../analysis/aws.ts";
import type { AwsSide } from "../../../cluster/aws/side.ts";
import { isRegistered } from "../targets.ts";

/**
 * - `free`: nothing is sent to it any more.
 * - `leaving`: it was deregistered, and open connections go on for the deregistration delay.
 * - `needed`: no other target would serve.
 */
export type Release = "free" | "leaving" | "needed";

export class IngressTargets {
  readonly #aws: AwsSide;
  readonly #arns: readonly string[];
  readonly #now: () => Date;
  readonly #lookMs: number;
  #targets: ReadonlyMap<string, readonly TargetFacts[]> = new Map();
  #lookedAt = Number.NEGATIVE_INFINITY;

  /**
   * @param arns  of all target groups of load balancers that may still send to the pods
   * @param lookMs  between two looks at the targets
   */
  constructor(aws: AwsSide, arns: readonly string[], now: () => Date, lookMs: number) {
    this.#aws = aws;
    this.#arns = arns;
    this.#now = now;
    this.#lookMs = lookMs;
  }

  /**
   * Asks for an instance to be let go of, once there is another one to serve. To be called again until it is free.
   * @param serving  instances with a Ready ingress pod that stays
   */
  async release(instance: string, serving: ReadonlySet<string>): Promise<Release> {
    await this.#look();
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
    // Looked at anew before the next one is let go of.
    this.#lookedAt = Number.NEGATIVE_INFINITY;
    return "leaving";
  }

  async #look(): Promise<void> {
    const now = this.#now().getTime();
    if (now - this.#lookedAt < this.#lookMs) return;
    const looks = this.#arns.map(async (arn) => [arn, await this.#aws.targets(arn)] as const);
    this.#targets = new Map(await Promise.all(looks));
    this.#lookedAt = now;
  }
}
