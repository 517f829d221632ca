/** Observes the cluster from outside while a rehearsal goes on: the requests of its clients, and the API server's watch. */
import path from "node:path";
import { logOf, layoutOf } from "../cluster/layout.ts";
import type { BuiltShape } from "../shapes/shape.ts";
import { startTraffic, type Traffic, type TrafficData } from "../traffic/index.ts";
import { blindGaps } from "../watch/evictions.ts";
import { startWatch, type Watch, type WorldData } from "../watch/index.ts";
import type { Bench } from "./bench.ts";
import { NAMES } from "./vpc-config.ts";
import type { VpcLab } from "./vpc-lab.ts";

const LEAST_REQUESTS = 10_000;
/** At a low rate the requests of this many seconds are enough. */
const LEAST_SECONDS = 180;
/** As long as impatient clients wait. Less would count a busy machine's slow answers as dropped requests. */
const REQUEST_LIMIT_SECONDS = 10;

interface WatchedOptions {
  readonly lab: VpcLab;
  readonly rate: number;
  readonly targets?: BuiltShape["targets"];
}

export class Watched {
  readonly traffic: Traffic;
  readonly watch: Watch;
  readonly #least: number;

  private constructor(traffic: Traffic, watch: Watch, rate: number) {
    this.#least = Math.min(LEAST_REQUESTS, rate * LEAST_SECONDS);
    this.traffic = traffic;
    this.watch = watch;
  }

  static async start(
    bench: Bench,
    { lab, rate, targets = [{ name: NAMES.host, port: NAMES.listenerPort }] }: WatchedOptions,
  ): Promise<Watched> {
    const { signal } = bench.options;
    const stop = signal === undefined ? {} : { signal };
    const watch = await startWatch({
      cluster: { kubeconfig: bench.lab.kubeconfig, context: bench.lab.context },
      sideOf: ({ name }) => sideOf(lab, name),
      auditLog: logOf(layoutOf(bench.lab.dir), "audit"),
      ...stop,
    });
    const traffic = await startTraffic({
      ...targets[0],
      more: targets.slice(1),
      balancerAt: (host) => lab.dataPlane.balancerAt(host),
      dns: lab.dataPlane.dns.resolver,
      rate,
      limitSeconds: REQUEST_LIMIT_SECONDS,
      file: path.resolve(bench.options.project, bench.options.out, "requests.jsonl"),
      ...stop,
    });
    traffic.mark("baseline");
    return new Watched(traffic, watch, rate);
  }

  /** The proof needs a minimum number of requests, even on a fast machine. */
  async enough(): Promise<void> {
    const deadline = Date.now() + 300_000;
    while (this.traffic.summary().sent < this.#least && Date.now() < deadline)
      await new Promise((resolve) => setTimeout(resolve, 500));
  }

  /** Stops both observers. A missing result is null, and its verdict says why. */
  async end(): Promise<{ traffic: TrafficData | null; world: WorldData | null }> {
    const [traffic, world] = await Promise.allSettled([this.traffic.stop(), this.watch.stop()]);
    return {
      traffic: traffic.status === "fulfilled" ? traffic.value : null,
      world: world.status === "fulfilled" ? world.value : null,
    };
  }

  async trafficVerdict(): Promise<string> {
    const { sent, failed, retried, max } = await this.traffic.stop();
    const slowest = max === null ? "" : `, the slowest answered in ${(max / 1_000).toFixed(1)} s`;
    const seen = `${sent} requests, ${failed} failed, ${retried} sent again as HTTP clients do${slowest}`;
    if (failed > 0 || sent < this.#least) throw new Error(seen);
    return seen;
  }

  /** Only an eviction is a violation, because budgets do not protect pods that stop for other reasons. */
  async budgetVerdict(): Promise<string> {
    const world = await this.watch.stop();
    const { budgets, dips, evictions, gaps } = world;
    const violations = dips.filter(({ cause }) => cause === "eviction");
    const accepted = evictions.filter(({ code }) => code === 201);
    const seen = `${budgets.length} budgets, ${accepted.length} evictions, ${violations.length} violations, ${dips.length - violations.length} dips below budget from other causes`;
    const blind = blindGaps(world);
    if (violations.length > 0 || blind.length > 0)
      throw new Error(`${seen}, ${blind.length} gaps in the watch while pods were evicted`);
    return gaps.length === 0
      ? seen
      : `${seen}; ${gaps.length} gaps in the watch, none while pods were evicted`;
  }
}

function sideOf(lab: VpcLab, node: string): string {
  const instance = lab.cloud.view.instances().find((one) => one.node === node);
  const octet = Number(instance?.privateIp.split(".")[1]);
  if (octet === lab.octets.old) return NAMES.old;
  return octet === lab.octets.new ? NAMES.new : "control plane";
}
