/** The steps that an operator takes in a rehearsal of copy mode. */
import { existsSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { parse as parseYaml } from "yaml";
import type { z } from "zod";
import type { CopyConfig } from "../../../config/vpc-copy.ts";
import type { EngineResult } from "../../engine/index.ts";
import type { Account, OldCluster } from "../../shapes/shape.ts";
import type { Traffic } from "../../traffic/index.ts";
import type { Bench, StackConfigValues } from "../bench.ts";
import type { Report } from "../report.ts";
import { passed, refusedNaming, unchanged } from "../verdicts.ts";
import type { VpcLab } from "../vpc-lab.ts";
import { FACTOR } from "../vpc.ts";
import { sentences } from "../walk.ts";
import { Ledger } from "./ledger.ts";
import { openShape, type OpenShape, type ShapeOptions } from "./open.ts";
import { snapshot } from "./snapshot.ts";

export type CopySettings = z.input<typeof CopyConfig>;

/** Close it with `run.bench.close()`. */
export async function openCopyRun(options: ShapeOptions, report: Report): Promise<CopyRun> {
  return new CopyRun(await openShape(options, report), report);
}

export class CopyRun {
  readonly bench: Bench;
  readonly report: Report;
  readonly lab: VpcLab;
  readonly aws: Account["aws"];
  readonly api: Account["api"];
  readonly old: OldCluster;
  readonly ledger: Ledger;
  /** Every preview and update so far. */
  readonly results: EngineResult[] = [];
  /** The latest `make adopt`: its messages, and the config file with its comments. */
  adopted = { printed: "", file: "" };
  traffic: Traffic | undefined;
  readonly #account: Account;

  constructor({ bench, lab, account, old, original }: OpenShape, report: Report) {
    this.bench = bench;
    this.report = report;
    this.lab = lab;
    this.aws = account.aws;
    this.api = account.api;
    this.old = old;
    this.ledger = new Ledger(original);
    this.#account = account;
  }

  /**
   * Runs `make adopt` without a config, adds the settings that it cannot know, and runs it again.
   * @param obstacles  everything that it must report as blocking the move
   */
  async adopt(obstacles: readonly string[] = []): Promise<void> {
    const { bench } = this;
    const { place, octets, dataPlane } = this.lab;
    await this.report.step("old cluster", "make adopt, without a config", async () => {
      await rm(bench.configFile, { force: true });
      const { printed } = await bench.makeAdopt([
        `CONTEXT=${place.context}`,
        `KUBECONFIG=${place.kubeconfig}`,
        `NEW_CIDR=10.${octets.new}.0.0/16`,
        `RESOLVER=${dataPlane.dns.resolver}`,
      ]);
      if (!existsSync(bench.configFile)) throw new Error(printed);
      const file = await readFile(bench.configFile, "utf8");
      this.adopted = { printed, file };
      const { config } = parseYaml(file) as { config: StackConfigValues };
      const values = Object.entries(config).map(
        ([key, value]) => [key.replace("cluster-migration:", ""), value] as const,
      );
      await bench.configure({ ...Object.fromEntries(values), out: bench.options.out });
      return `${this.vpc.pools.length} pools, ${this.vpc.ingresses.length} ingresses, owner ${this.vpc.old.owner}`;
    });
    await this.edit((vpc) => {
      const { endpoints, ca, cert, key } = place.etcd;
      vpc.etcd = { endpoints: [...endpoints], cacert: ca, cert, key };
      for (const ingress of vpc.ingresses) ingress.maxCutConnections = HELD_CONNECTIONS;
      shortenTimes(vpc);
    });
    await this.report.step("old cluster", "make adopt, with access to etcd", async () => {
      const { code, printed } = await bench.makeAdopt([]);
      this.adopted.printed += `\n${printed}`;
      const expected = `obstacles: ${obstacles.join(", ") || "none"}`;
      if ((code === 0) !== (obstacles.length === 0) || obstacles.some((one) => !printed.includes(one)))
        throw new Error(`expected ${expected}\n${printed}`);
      return expected;
    });
  }

  get vpc(): CopySettings {
    return this.bench.config["vpc"] as CopySettings;
  }

  /** Changes the config, and returns a function that undoes the change. */
  async edit(change: (vpc: CopySettings) => void): Promise<() => Promise<void>> {
    const set = (vpc: CopySettings) => this.bench.configure({ ...this.bench.config, vpc });
    const [before, after] = [this.vpc, structuredClone(this.vpc)];
    change(after);
    await set(after);
    return () => set(before);
  }

  mark(label: string): void {
    this.traffic?.mark(label);
  }

  async up(stage: string, step = "up", apply = () => this.bench.up(stage)): Promise<void> {
    const since = Date.now();
    this.mark(stage);
    const does = sentences(this.bench.config).get(stage) ?? "";
    await this.report.update(stage, { step, does }, () => this.#keep(apply()), passed);
    await this.#record(stage, since);
  }

  async rests(stage: string): Promise<void> {
    await this.report.step(stage, "preview again: no change", async () =>
      unchanged(await this.#keep(this.bench.preview(stage))),
    );
  }

  async previews(stage: string): Promise<void> {
    await this.report.step(stage, "preview", async () =>
      passed(await this.#keep(this.bench.preview(stage, true))),
    );
  }

  /** The stage must fail with an error that contains all the words. */
  async refused(
    stage: string,
    what: string,
    words: readonly string[],
    how: "preview" | "up" = "preview",
  ): Promise<void> {
    const since = Date.now();
    const undo = await this.edit((vpc) => {
      vpc.verify = { ...vpc.verify, gateTimeoutSeconds: 2 };
    });
    await this.report.step(stage, `is refused: ${what}`, async () =>
      refusedNaming(await this.#keep(this.bench[how](stage)), words),
    );
    await undo();
    await this.#record(stage, since);
  }

  /** The ledger does not count these changes against the program. */
  async asOwner(what: string, work: () => Promise<void>): Promise<void> {
    await this.report.step("owner", what, async () => {
      const before = await snapshot(this.#account);
      await work();
      this.ledger.accept(before, await snapshot(this.#account), Date.now());
      return "done";
    });
  }

  async #keep(running: Promise<EngineResult>): Promise<EngineResult> {
    const result = await running;
    this.results.push(result);
    return result;
  }

  /** A change dates from the update's first AWS call that names the resource, or else from the update's end. */
  async #record(by: string, since: number): Promise<void> {
    const ended = Date.now();
    const calls = this.bench.awsCalls.filter(({ at }) => at >= since);
    this.ledger.record(await snapshot(this.#account), (id) => ({
      by,
      at: calls.find((call) => names(call, id))?.at ?? ended,
    }));
  }
}

/** Whether a call changes something and has this id among its parameters, other than as a tag's value. */
export const names = ({ params }: Bench["awsCalls"][number], id: string): boolean =>
  JSON.stringify(params ?? {}, (key, value: unknown) => (key === "Value" ? undefined : value)).includes(
    JSON.stringify(id),
  );

/** The traffic client keeps up to this many connections open until their pod closes them, whatever DNS says. */
const HELD_CONNECTIONS = 6;
const ALIAS_TTL_SECONDS = 60 / FACTOR;

function shortenTimes(vpc: CopySettings): void {
  vpc.drain = { ...vpc.drain, readySeconds: 2, terminationSeconds: 1, timeoutSeconds: 300 };
  vpc.verify = { successes: 3, intervalSeconds: 0.2, timeoutSeconds: 120, gateTimeoutSeconds: 90 };
  for (const ingress of vpc.ingresses) {
    ingress.deregistrationDelaySeconds = 30;
    for (const zone of ingress.dns)
      zone.ttlSeconds = Math.min(zone.ttlSeconds ?? Infinity, ALIAS_TTL_SECONDS);
  }
}
