/** The move itself: looks, evicts what may go now, looks again. */
import { BudgetIndex } from "../../../analysis/budgets/budgets.ts";
import { isServing, servicePods } from "../../../analysis/conditions/services.ts";
import { placeText } from "../../../analysis/conditions/vpc/selection.ts";
import { podKey } from "../../../analysis/drain/filters.ts";
import type { Finding } from "../../../analysis/finding.ts";
import type { Inventory, PodFacts, ServiceFacts } from "../../../analysis/inventory.ts";
import { evict } from "../../../cluster/actions.ts";
import { readWorkloads } from "../../../cluster/inventory.ts";
import type { LiveCollection } from "../../../cluster/live.ts";
import { pause, throwIfStopped } from "../../../cluster/interrupt.ts";
import { Refusal, type Context } from "../../runtime/context.ts";
import type { Entry, Journal } from "../../runtime/journal.ts";
import { passes } from "../../../cluster/patience.ts";
import type { MoveSpec } from "./index.ts";
import { replicasOf } from "./replicas.ts";
import { placeOf, type Place, type Sides } from "./sides.ts";
import type { IngressTargets } from "./targets.ts";

export interface MoveTiming {
  /** Between two looks; the watch keeps what is looked at true. */
  readonly lookMs: number;
  /** A budget that said no is asked again after this. */
  readonly retryMs: number;
  /** Nodes that nobody knows, and how many replicas are wanted, are looked up at most so often. */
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
  readonly journal: Journal<Entry>;
  readonly timing: MoveTiming;
  /** Null: a node without an ingress pod forwards to one. */
  readonly targets: IngressTargets | null;
}

export interface Moved {
  readonly evicted: number;
  /** Ready pods on the new side. */
  readonly serving: number;
  /** Least Ready pods of the Service seen at any look. */
  readonly leastServing: number;
  readonly pods: readonly { readonly pod: string; readonly node: string | null }[];
}

interface Standing {
  readonly old: readonly { readonly pod: PodFacts; readonly place: Place }[];
  readonly new: readonly PodFacts[];
  readonly elsewhere: readonly PodFacts[];
  /** On a node that is not known yet: it may be an old one. */
  readonly unknown: boolean;
  /** Ready ones anywhere. */
  readonly serving: number;
}

export class Move {
  readonly #args: MoveArgs;
  readonly #budgets: BudgetIndex;
  readonly #deadline: number;
  /** Pods that were there when the command began: another one on an old node has come back. */
  readonly #first: ReadonlySet<string>;
  /** Ready pods there are to be when no move is under way. */
  #want: number;
  /** Moves under way, by the pod's UID: until it is gone, and a substitute for it is Ready. */
  readonly #open = new Map<string, { readonly entry: Entry; readonly zone: string }>();
  /** Zones of pods, by UID, that stay until nothing is sent to their nodes any more. */
  readonly #leaving = new Map<string, string>();
  readonly #retryAt = new Map<string, number>();
  #blockedBy = "";
  #evicted = 0;
  #least: number;
  #refreshedAt = 0;
  #countedAt = 0;
  #told = "";

  constructor(args: MoveArgs) {
    this.#args = args;
    this.#budgets = new BudgetIndex(args.inventory.budgets);
    this.#deadline = args.context.now().getTime() + args.spec.timeoutSeconds * 1_000;
    const pods = this.#servicePods();
    this.#first = new Set(pods.map(({ uid }) => uid));
    this.#want = pods.filter(isServing).length;
    this.#least = this.#want;
  }

  async run(): Promise<Moved> {
    const { context, spec } = this.#args;
    this.#takeUp();
    for (;;) {
      throwIfStopped(context.signal);
      const standing = await this.#look();
      await this.#close(standing);
      const { old, unknown } = standing;
      if (old.length === 0 && !unknown && this.#open.size === 0 && standing.new.some(isServing)) {
        return {
          evicted: this.#evicted,
          serving: standing.new.filter(isServing).length,
          leastServing: this.#least,
          pods: this.#servicePods().map((pod) => ({ pod: podKey(pod), node: pod.nodeName })),
        };
      }
      this.#demandNoReturn(standing);
      if (context.now().getTime() > this.#deadline)
        throw new Refusal(
          `the ingress pods did not all reach ${placeText(placeOf(spec, "new"))} within ${spec.timeoutSeconds} s`,
          this.#stuck(standing),
          { evicted: this.#evicted, leastServing: this.#least },
        );
      await this.#evictNext(standing);
      this.#tell(standing);
      await pause(this.#args.timing.lookMs, context.signal);
    }
  }

  #servicePods(): PodFacts[] {
    return servicePods({ pods: [...this.#args.pods.items.values()] }, this.#args.service);
  }

  async #look(): Promise<Standing> {
    const { sides } = this.#args;
    const pods = this.#servicePods();
    const isUnknown = ({ nodeName }: PodFacts): boolean =>
      nodeName !== null && sides.of(nodeName) === undefined;
    if (pods.some(isUnknown) && this.#isDue(this.#refreshedAt)) {
      this.#refreshedAt = this.#now();
      await this.#tryTo(() => sides.refresh());
    }
    const placed = pods.map((pod) => ({
      pod,
      place: pod.nodeName === null ? undefined : sides.of(pod.nodeName),
    }));
    const on = (side: Place["side"]): PodFacts[] =>
      placed.filter(({ place }) => place?.side === side).map(({ pod }) => pod);
    const serving = pods.filter(isServing).length;
    this.#least = Math.min(this.#least, serving);
    for (const uid of this.#leaving.keys())
      if (!pods.some((pod) => pod.uid === uid)) this.#leaving.delete(uid);
    return {
      old: placed.flatMap(({ pod, place }) => (place?.side === "old" ? [{ pod, place }] : [])),
      new: on("new"),
      elsewhere: placed
        .filter(({ place }) => place === undefined || place.side === "other")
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

  /** A look that may as well be taken a little later. */
  async #tryTo(look: () => Promise<void>): Promise<void> {
    try {
      await look();
    } catch (error) {
      if (!passes(error)) throw error;
      this.#blockedBy = error.message;
    }
  }

  /** Moves that an earlier run began, and did not live to see the end of, are still under way. */
  #takeUp(): void {
    const { journal, pods, sides, inventory, service } = this.#args;
    const last = new Map(journal.entries.map((entry) => [entry.uid, entry]));
    for (const [uid, entry] of last) {
      const pod = pods.items.get(uid);
      if (entry.event !== "gone" && (pod === undefined || pod.terminating))
        this.#open.set(uid, { entry, zone: sides.of(entry.node)?.zone ?? "" });
    }
    // Their substitutes may be Ready by now: then none is missing.
    const replicas = replicasOf(service, inventory.workloads);
    if (replicas !== null) this.#want = Math.min(this.#want + this.#open.size, replicas);
  }

  /** A move is over when its pod is gone and one more is Ready than with it still under way. */
  async #close({ serving }: Standing): Promise<void> {
    for (const [uid, { entry }] of [...this.#open]) {
      if (this.#args.pods.items.has(uid)) continue;
      if (serving < this.#want - (this.#open.size - 1)) {
        await this.#countAgain();
        continue;
      }
      this.#open.delete(uid);
      await this.#note(entry, "gone");
      this.#args.context.progress(`pod ${entry.pod} moved`);
    }
  }

  /** An autoscaler may have taken replicas away: nobody waits for a substitute that is not to come. */
  async #countAgain(): Promise<void> {
    const { context, service } = this.#args;
    if (!this.#isDue(this.#countedAt)) return;
    this.#countedAt = this.#now();
    await this.#tryTo(async () => {
      const replicas = replicasOf(service, await readWorkloads(context.api));
      if (replicas !== null) this.#want = Math.min(this.#want, replicas);
    });
  }

  async #note(entry: Entry, event: Entry["event"]): Promise<void> {
    await this.#args.journal.write({ ...entry, event, at: this.#args.context.now().toISOString() });
  }

  /** A substitute that lands on an old node would be evicted again and again. */
  #demandNoReturn({ old }: Standing): void {
    const back = old.filter(({ pod }) => !this.#first.has(pod.uid));
    if (back.length === 0) return;
    throw new Refusal(
      "an ingress pod came back",
      back.map(({ pod }) => ({
        code: "INGRESS-CAME-BACK",
        severity: "refuse",
        subject: `pod ${podKey(pod)}`,
        message: `was made in the meantime and is on node ${pod.nodeName ?? ""} in ${placeText(placeOf(this.#args.spec, "old"))} again`,
        rule: "the old workers carry a taint that the ingress pods do not tolerate",
        repair: `see that the node carries the taint (kubectl describe node ${pod.nodeName ?? ""}) and what the pod tolerates, then \`pulumi up\` again`,
      })),
      { evicted: this.#evicted, leastServing: this.#least },
    );
  }

  async #evictNext(standing: Standing): Promise<void> {
    for (const { pod, place } of standing.old) {
      if (!this.#mayGo(pod, place, standing)) continue;
      if (await this.#isLetGo(pod, place)) await this.#evictOne(pod, place.zone);
    }
  }

  #mayGo(pod: PodFacts, { zone }: Place, standing: Standing): boolean {
    const now = this.#args.context.now().getTime();
    if (pod.terminating || this.#open.has(pod.uid) || (this.#retryAt.get(pod.uid) ?? 0) > now) return false;
    // What does not serve may go at any time.
    if (!isServing(pod)) return true;
    const leaving = [...this.#leaving].flatMap(([uid, one]) => (uid === pod.uid ? [] : [one]));
    const open = [...[...this.#open.values()].map((one) => one.zone), ...leaving];
    if (open.includes(zone)) return false;
    // Without a budget nobody else keeps the number up: then one at a time in all zones.
    if (this.#budgets.covering(pod).length === 0 && open.length > 0) return false;
    const left = standing.old.filter((one) => one.pod.uid !== pod.uid && this.#stays(one.pod)).length;
    return left > 0 || standing.new.some(isServing);
  }

  /** Serves, and is not about to go. */
  #stays = (pod: PodFacts): boolean =>
    isServing(pod) && !this.#open.has(pod.uid) && !this.#leaving.has(pod.uid);

  /** Whether nothing is sent to its node any more; asks for it. */
  async #isLetGo(pod: PodFacts, { instance, zone }: Place): Promise<boolean> {
    const { targets, sides } = this.#args;
    if (targets === null || !isServing(pod)) return true;
    const staying = this.#servicePods().filter((one) => one.uid !== pod.uid && this.#stays(one));
    const serving = new Set(staying.map(({ nodeName }) => sides.of(nodeName ?? "")?.instance ?? ""));
    let free = false;
    await this.#tryTo(async () => {
      const release = await targets.release(instance, serving);
      free = release === "free";
      if (release === "leaving") this.#leaving.set(pod.uid, zone);
      else this.#leaving.delete(pod.uid);
      if (release === "needed") this.#blockedBy = `${podKey(pod)}: no other node is a healthy target yet`;
    });
    return free;
  }

  async #evictOne(pod: PodFacts, zone: string): Promise<void> {
    const { context } = this.#args;
    const entry: Entry = {
      at: context.now().toISOString(),
      event: "asked",
      node: pod.nodeName ?? "",
      pod: podKey(pod),
      uid: pod.uid,
      owner: pod.controller === null ? null : `${pod.controller.kind}/${pod.controller.name}`,
      budgets: this.#budgets.covering(pod).map(({ name }) => name),
    };
    await this.#note(entry, "asked");
    const answer = await evict(context.api, pod);
    if (answer.result === "accepted") {
      this.#open.set(pod.uid, { entry, zone });
      this.#evicted += 1;
      this.#blockedBy = "";
      await this.#note(entry, "accepted");
      context.progress(`evicting pod ${entry.pod} (${zone})`);
      return;
    }
    if (answer.result === "refused")
      throw new Refusal("an ingress pod may not be evicted", [refusedFinding(pod, answer.message)]);
    this.#retryAt.set(pod.uid, this.#now() + this.#args.timing.retryMs);
    if (answer.result === "gone") return;
    if (answer.result === "blocked") await this.#note(entry, "blocked");
    this.#blockedBy = `${podKey(pod)}: ${answer.message}`;
  }

  #tell(standing: Standing): void {
    const { context } = this.#args;
    const line =
      `${standing.new.filter(isServing).length} Ready on new workers, ${standing.old.length} left on old ones` +
      (this.#blockedBy === "" ? "" : `; waiting for ${this.#blockedBy}`);
    if (line !== this.#told) context.progress(line);
    this.#told = line;
  }

  #stuck(standing: Standing): Finding[] {
    const finding = (pod: PodFacts, message: string): Finding => ({
      code: "INGRESS-STUCK",
      severity: "refuse",
      subject: `pod ${podKey(pod)}`,
      message,
      rule: "a move that does not go on stops with its reasons",
      repair: `kubectl -n ${pod.namespace} describe pod ${pod.name}; then \`pulumi up\` again goes on from here`,
    });
    return [
      ...standing.old.map(({ pod }) =>
        finding(
          pod,
          pod.terminating
            ? `is ending on node ${pod.nodeName ?? ""} and not gone`
            : `is still on node ${pod.nodeName ?? ""}${this.#blockedBy === "" ? "" : `; ${this.#blockedBy}`}`,
        ),
      ),
      ...standing.new
        .filter((pod) => !isServing(pod))
        .map((pod) => finding(pod, `is on node ${pod.nodeName ?? ""} and not Ready`)),
      ...standing.elsewhere.map((pod) =>
        finding(
          pod,
          pod.nodeName === null ? "is not scheduled" : `is on node ${pod.nodeName}, on neither side`,
        ),
      ),
      ...(standing.serving >= this.#want
        ? []
        : [
            {
              code: "INGRESS-FEW",
              severity: "refuse" as const,
              subject: `Service ${this.#args.spec.namespace}/${this.#args.spec.service}`,
              message: `${standing.serving} Ready pods, ${this.#want} when the move began`,
              rule: "a move is over when the substitute is Ready",
              repair: `kubectl -n ${this.#args.spec.namespace} get pods -o wide; look for what keeps them from being made or Ready`,
            },
          ]),
    ];
  }
}

const refusedFinding = (pod: PodFacts, message: string): Finding => ({
  code: "INGRESS-REFUSED",
  severity: "refuse",
  subject: `pod ${podKey(pod)}`,
  message,
  rule: "the API server's answer will not get better by waiting",
  repair: "mend what it names, then `pulumi up` again",
});
