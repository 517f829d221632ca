/** The loop that moves the ingress pods: observe, evict the pods that can go now, repeat. */
import { BudgetIndex } from "../../../analysis/budgets/budgets.ts";
import { isServing, servicePods } from "../../../analysis/workloads/service-pods.ts";
import { podKey, type Inventory, type PodFacts, type ServiceFacts } from "../../../analysis/inventory.ts";
import { defineRule, type Finding } from "../../../analysis/finding.ts";
import { evict } from "../../../cluster/actions.ts";
import { pause, throwIfStopped } from "../../../cluster/interrupt.ts";
import { readWorkloads } from "../../../cluster/inventory.ts";
import type { LiveCollection } from "../../../cluster/live.ts";
import { isTransient } from "../../../cluster/retry.ts";
import { Refusal, type Context } from "../../runtime/context.ts";
import type { EvictionEntry, Journal } from "../../runtime/journal.ts";
import { isDaemon } from "./preflight.ts";
import { replicasOf } from "./replicas.ts";
import { sideText, type NodeLocation, type Sides } from "./sides.ts";
import type { MoveSpec } from "./spec.ts";
import type { IngressTargets } from "./targets.ts";

const INGRESS_CAME_BACK = defineRule({
  code: "INGRESS-CAME-BACK",
  severity: "refuse",
  rule: "replacement ingress pods must stay off the old workers, which need a taint that these pods do not tolerate",
  repair: "check the node's taints and the pod's tolerations, then run `pulumi up` again",
});

const INGRESS_STUCK = defineRule({
  code: "INGRESS-STUCK",
  severity: "refuse",
  rule: "every ingress pod must be Ready on a new worker within the time limit",
  repair: "inspect the pod with `kubectl describe pod`, then run `pulumi up` again to resume",
});

const INGRESS_FEW = defineRule({
  code: "INGRESS-FEW",
  severity: "refuse",
  rule: "an ingress pod has moved only when its replacement is Ready",
  repair: "find out why the replacement pods are not created or not Ready",
});

const INGRESS_REFUSED = defineRule({
  code: "INGRESS-REFUSED",
  severity: "refuse",
  rule: "an eviction is not retried if the API server rejects it for a reason that waiting cannot fix",
  repair: "fix what the API server reports, then run `pulumi up` again",
});

export interface MoveTiming {
  /** The loop's interval. A watch keeps the pods up to date. */
  readonly lookMs: number;
  /** The delay before retrying an eviction that a PodDisruptionBudget blocked. */
  readonly retryMs: number;
  /** The minimum time between two look-ups of unknown nodes or of the desired replicas. */
  readonly refreshMs: number;
}

export const MOVE_TIMING: MoveTiming = { lookMs: 250, retryMs: 2_000, refreshMs: 5_000 };

export interface MoveArgs {
  readonly context: Context;
  readonly spec: MoveSpec;
  readonly service: ServiceFacts;
  readonly inventory: Inventory;
  readonly sides: Sides;
  readonly pods: LiveCollection<PodFacts>;
  readonly journal: Journal<EvictionEntry>;
  readonly timing: MoveTiming;
  /** Null if every node forwards traffic to the ingress pods. */
  readonly targets: IngressTargets | null;
}

export interface Moved {
  readonly evicted: number;
  /** Ready pods on the new side. */
  readonly serving: number;
  /** The lowest number of Ready pods that was observed. */
  readonly leastServing: number;
  readonly pods: readonly { readonly pod: string; readonly node: string | null }[];
}

interface PodsBySide {
  readonly old: readonly { readonly pod: PodFacts; readonly location: NodeLocation }[];
  readonly new: readonly PodFacts[];
  readonly elsewhere: readonly PodFacts[];
  /** A pod runs on a node that is not known yet, and may be an old one. */
  readonly unknown: boolean;
  /** The number of Ready pods on all nodes. */
  readonly serving: number;
}

export class Move {
  readonly #args: MoveArgs;
  readonly #budgets: BudgetIndex;
  readonly #deadline: number;
  /** The pods that existed at the start. Any other pod on an old node is a replacement that came back. */
  readonly #initialPods: ReadonlySet<string>;
  /** The number of Ready pods to expect when no move is in progress. */
  #expected: number;
  /** Moves in progress, by pod UID. A move ends when the pod is gone and its replacement is Ready. */
  readonly #moving = new Map<string, { readonly entry: EvictionEntry; readonly zone: string }>();
  /** The zone of each pod, by UID, that is waiting for its node to drain from the target groups. */
  readonly #draining = new Map<string, string>();
  readonly #retryAt = new Map<string, number>();
  #blockedBy = "";
  #evicted = 0;
  #leastServing: number;
  #refreshedAt = 0;
  #countedAt = 0;
  #reported = "";

  constructor(args: MoveArgs) {
    this.#args = args;
    this.#budgets = new BudgetIndex(args.inventory.budgets);
    this.#deadline = args.context.now().getTime() + args.spec.timeoutSeconds * 1_000;
    const pods = this.#servicePods();
    this.#initialPods = new Set(pods.map(({ uid }) => uid));
    this.#expected = pods.filter(isServing).length;
    this.#leastServing = this.#expected;
  }

  async run(): Promise<Moved> {
    const { context, spec } = this.#args;
    this.#resume();
    for (;;) {
      throwIfStopped(context.signal);
      const current = await this.#observe();
      await this.#finishMoves(current);
      const { old, unknown } = current;
      if (old.length === 0 && !unknown && this.#moving.size === 0 && current.new.some(isServing)) {
        return {
          evicted: this.#evicted,
          serving: current.new.filter(isServing).length,
          leastServing: this.#leastServing,
          pods: this.#servicePods().map((pod) => ({ pod: podKey(pod), node: pod.nodeName })),
        };
      }
      this.#refuseIfPodCameBack(current);
      if (context.now().getTime() > this.#deadline)
        throw new Refusal(
          `the ingress pods did not all reach ${sideText(spec, "new")} within ${spec.timeoutSeconds} s`,
          this.#stuckFindings(current),
          { evicted: this.#evicted, leastServing: this.#leastServing },
        );
      await this.#evictNext(current);
      this.#report(current);
      await pause(this.#args.timing.lookMs, context.signal);
    }
  }

  #servicePods(): PodFacts[] {
    return servicePods({ pods: [...this.#args.pods.items.values()] }, this.#args.service);
  }

  async #observe(): Promise<PodsBySide> {
    const { sides } = this.#args;
    const pods = this.#servicePods();
    const isUnknown = ({ nodeName }: PodFacts): boolean =>
      nodeName !== null && sides.of(nodeName) === undefined;
    if (pods.some(isUnknown) && this.#isDue(this.#refreshedAt)) {
      this.#refreshedAt = this.#now();
      await this.#tryTo(() => sides.refresh());
    }
    const located = pods.map((pod) => ({
      pod,
      location: pod.nodeName === null ? undefined : sides.of(pod.nodeName),
    }));
    const on = (side: NodeLocation["side"]): PodFacts[] =>
      located.filter(({ location }) => location?.side === side).map(({ pod }) => pod);
    const serving = pods.filter(isServing).length;
    this.#leastServing = Math.min(this.#leastServing, serving);
    for (const uid of this.#draining.keys())
      if (!pods.some((pod) => pod.uid === uid)) this.#draining.delete(uid);
    return {
      old: located.flatMap(({ pod, location }) => (location?.side === "old" ? [{ pod, location }] : [])),
      new: on("new"),
      elsewhere: located
        .filter(({ location }) => location === undefined || location.side === "other")
        .map(({ pod }) => pod),
      unknown: pods.some(isUnknown),
      serving,
    };
  }

  #now(): number {
    return this.#args.context.now().getTime();
  }

  #isDue(last: number): boolean {
    return this.#now() - last > this.#args.timing.refreshMs;
  }

  /** Ignores a transient error, because the loop will try again. */
  async #tryTo(look: () => Promise<void>): Promise<void> {
    try {
      await look();
    } catch (error) {
      if (!isTransient(error)) throw error;
      this.#blockedBy = error.message;
    }
  }

  /** Resumes the moves that an interrupted run started. */
  #resume(): void {
    const { journal, pods, sides, inventory, service } = this.#args;
    const last = new Map(journal.entries.map((entry) => [entry.uid, entry]));
    for (const [uid, entry] of last) {
      const pod = pods.items.get(uid);
      if (entry.event !== "gone" && (pod === undefined || pod.terminating))
        this.#moving.set(uid, { entry, zone: sides.of(entry.node)?.zone ?? "" });
    }
    // Their replacements may already be Ready, so cap the count at the desired replicas.
    const replicas = replicasOf(service, inventory.workloads);
    if (replicas !== null) this.#expected = Math.min(this.#expected + this.#moving.size, replicas);
  }

  /** Finishes each move whose pod is gone, once the number of Ready pods has recovered by one. */
  async #finishMoves({ serving }: PodsBySide): Promise<void> {
    for (const [uid, { entry }] of [...this.#moving]) {
      if (this.#args.pods.items.has(uid)) continue;
      // A DaemonSet's pod gets no replacement.
      if (entry.owner?.startsWith("DaemonSet/") === true) this.#expected -= 1;
      else if (serving < this.#expected - (this.#moving.size - 1)) {
        await this.#refreshReplicas();
        continue;
      }
      this.#moving.delete(uid);
      await this.#record(entry, "gone");
      this.#args.context.progress(`pod ${entry.pod} moved`);
    }
  }

  /** An autoscaler may have scaled down, and then no replacement pod will come. */
  async #refreshReplicas(): Promise<void> {
    const { context, service } = this.#args;
    if (!this.#isDue(this.#countedAt)) return;
    this.#countedAt = this.#now();
    await this.#tryTo(async () => {
      const replicas = replicasOf(service, await readWorkloads(context.api));
      if (replicas !== null) this.#expected = Math.min(this.#expected, replicas);
    });
  }

  async #record(entry: EvictionEntry, event: EvictionEntry["event"]): Promise<void> {
    await this.#args.journal.write({ ...entry, event, at: this.#args.context.now().toISOString() });
  }

  /** A replacement pod on an old node would cause an endless loop of evictions. */
  #refuseIfPodCameBack({ old }: PodsBySide): void {
    const back = old.filter(({ pod }) => !this.#initialPods.has(pod.uid));
    if (back.length === 0) return;
    throw new Refusal(
      "an ingress pod came back",
      back.map(({ pod }) =>
        INGRESS_CAME_BACK(
          `pod ${podKey(pod)}`,
          `was created during the move and is on node ${pod.nodeName ?? ""} in ${sideText(this.#args.spec, "old")} again`,
          {
            repair: `check the node's taints (kubectl describe node ${pod.nodeName ?? ""}) and the pod's tolerations, then run \`pulumi up\` again`,
          },
        ),
      ),
      { evicted: this.#evicted, leastServing: this.#leastServing },
    );
  }

  async #evictNext(current: PodsBySide): Promise<void> {
    for (const { pod, location } of current.old) {
      if (!this.#mayEvict(pod, location, current)) continue;
      if (await this.#releaseTarget(pod, location)) await this.#evictOne(pod, location.zone);
    }
  }

  #mayEvict(pod: PodFacts, { zone }: NodeLocation, current: PodsBySide): boolean {
    const now = this.#now();
    if (pod.terminating || this.#moving.has(pod.uid) || (this.#retryAt.get(pod.uid) ?? 0) > now) return false;
    // A pod that is not serving can be evicted at any time.
    if (!isServing(pod)) return true;
    // The DaemonSet's pods on the new side take over the load, so they must be Ready first.
    if (isDaemon(pod) && (current.new.length === 0 || !current.new.every(isServing))) return false;
    const leaving = [...this.#draining].flatMap(([uid, one]) => (uid === pod.uid ? [] : [one]));
    const busyZones = [...[...this.#moving.values()].map((one) => one.zone), ...leaving];
    if (busyZones.includes(zone)) return false;
    // Without a budget nothing else protects availability, so only one pod moves at a time across all zones.
    if (this.#budgets.covering(pod).length === 0 && busyZones.length > 0) return false;
    const left = current.old.filter((one) => one.pod.uid !== pod.uid && this.#stays(one.pod)).length;
    return left > 0 || current.new.some(isServing);
  }

  /** Whether the pod is serving and is not about to be evicted. */
  #stays = (pod: PodFacts): boolean =>
    isServing(pod) && !this.#moving.has(pod.uid) && !this.#draining.has(pod.uid);

  /** Requests the deregistration of the pod's node. Returns true once the node gets no more traffic. */
  async #releaseTarget(pod: PodFacts, { instance, zone }: NodeLocation): Promise<boolean> {
    const { targets, sides } = this.#args;
    if (targets === null || !isServing(pod)) return true;
    const staying = this.#servicePods().filter((one) => one.uid !== pod.uid && this.#stays(one));
    const serving = new Set(staying.map(({ nodeName }) => sides.of(nodeName ?? "")?.instance ?? ""));
    let free = false;
    await this.#tryTo(async () => {
      const release = await targets.release(instance, serving);
      free = release === "free";
      if (release === "leaving") this.#draining.set(pod.uid, zone);
      else this.#draining.delete(pod.uid);
      if (release === "needed") this.#blockedBy = `${podKey(pod)}: no other node is a healthy target yet`;
    });
    return free;
  }

  async #evictOne(pod: PodFacts, zone: string): Promise<void> {
    const { context } = this.#args;
    const entry: EvictionEntry = {
      at: context.now().toISOString(),
      event: "asked",
      node: pod.nodeName ?? "",
      pod: podKey(pod),
      uid: pod.uid,
      owner: pod.controller === null ? null : `${pod.controller.kind}/${pod.controller.name}`,
      budgets: this.#budgets.covering(pod).map(({ name }) => name),
    };
    await this.#record(entry, "asked");
    const answer = await evict(context.api, pod);
    if (answer.result === "accepted") {
      this.#moving.set(pod.uid, { entry, zone });
      this.#evicted += 1;
      this.#blockedBy = "";
      await this.#record(entry, "accepted");
      context.progress(`evicting pod ${entry.pod} (${zone})`);
      return;
    }
    if (answer.result === "refused")
      throw new Refusal("an ingress pod cannot be evicted", [
        INGRESS_REFUSED(`pod ${podKey(pod)}`, answer.message),
      ]);
    this.#retryAt.set(pod.uid, this.#now() + this.#args.timing.retryMs);
    if (answer.result === "gone") return;
    if (answer.result === "blocked") await this.#record(entry, "blocked");
    this.#blockedBy = `${podKey(pod)}: ${answer.message}`;
  }

  #report(current: PodsBySide): void {
    const { context } = this.#args;
    const line =
      `${current.new.filter(isServing).length} Ready on new workers, ${current.old.length} left on old ones` +
      (this.#blockedBy === "" ? "" : `; waiting for ${this.#blockedBy}`);
    if (line !== this.#reported) context.progress(line);
    this.#reported = line;
  }

  #stuckFindings(current: PodsBySide): Finding[] {
    const { namespace, service } = this.#args.spec;
    const finding = (pod: PodFacts, message: string): Finding =>
      INGRESS_STUCK(`pod ${podKey(pod)}`, message, {
        repair: `kubectl -n ${pod.namespace} describe pod ${pod.name}; then run \`pulumi up\` again to resume`,
      });
    return [
      ...current.old.map(({ pod }) =>
        finding(
          pod,
          pod.terminating
            ? `is still terminating on node ${pod.nodeName ?? ""}`
            : `is still on node ${pod.nodeName ?? ""}${this.#blockedBy === "" ? "" : `; ${this.#blockedBy}`}`,
        ),
      ),
      ...current.new
        .filter((pod) => !isServing(pod))
        .map((pod) => finding(pod, `is on node ${pod.nodeName ?? ""} and not Ready`)),
      ...current.elsewhere.map((pod) =>
        finding(
          pod,
          pod.nodeName === null
            ? "is not scheduled"
            : `is on node ${pod.nodeName}, which is neither an old nor a new worker`,
        ),
      ),
      ...(current.serving >= this.#expected
        ? []
        : [
            INGRESS_FEW(
              `Service ${namespace}/${service}`,
              `has ${current.serving} Ready pods, but had ${this.#expected} when the move began`,
              { repair: `${INGRESS_FEW.repair}: kubectl -n ${namespace} get pods -o wide` },
            ),
          ]),
    ];
  }
}
