/** One lab for a walk through plan `server`: `pulumi up` with kills and cues, and gates without the engine, which are much cheaper. */
import path from "node:path";
import { expect } from "vitest";
import type { Requirement } from "../../analysis/conditions/index.ts";
import type { Api } from "../../cluster/api.ts";
import { openCluster } from "../../cluster/connect.ts";
import { Refusal, type CommandDefinition } from "../../commands/runtime/context.ts";
import { gate } from "../../commands/gates/judge.ts";
import { ServerConfig } from "../../config/server.ts";
import type { EngineRun } from "../../lab/engine/index.ts";
import { Bench } from "../../lab/rehearsal/bench.ts";
import { NAMES, serverConfig } from "../../lab/rehearsal/server-config.ts";
import { ServerLab, smallMachines } from "../../lab/rehearsal/server-lab.ts";
import { Settings } from "../../plans/server/settings.ts";
import { serverStages } from "../../plans/server/index.ts";
import type { ServerStage } from "../../plans/server/order.ts";
import { testContext } from "../commands/context.ts";
import { cancel } from "./killed.ts";
import { PROJECT, record, said } from "./support.ts";

export const ONCE = { successes: 1, intervalSeconds: 0, timeoutSeconds: 0.001 };

/** Something that happens as soon as `up` has printed a line. */
interface Cue {
  readonly on: RegExp;
  readonly act: () => Promise<void>;
}

export class ServerWalk {
  readonly bench: Bench;
  readonly lab: ServerLab;
  readonly settings: Settings;

  private constructor(bench: Bench, lab: ServerLab) {
    this.bench = bench;
    this.lab = lab;
    this.settings = new Settings(ServerConfig.parse(serverConfig(lab.place, bench.options.out)["server"]));
  }

  static async open(name: string): Promise<ServerWalk> {
    const dir = path.join(".lab", `${name}-${process.pid}`);
    const progress = (): void => undefined;
    let lab: ServerLab | undefined;
    const bench = await Bench.open({
      project: PROJECT,
      dir,
      out: path.join(dir, "out"),
      stack: "lab",
      lab: smallMachines(name),
      // The rehearsal runs the policies. Here they would take a fifth of the time.
      policyPacks: [],
      progress,
      surround: async (cluster, at) =>
        (lab = await ServerLab.start(cluster, at, { project: PROJECT, progress })),
    });
    if (lab === undefined) throw new Error("the lab's machines were not started");
    return new ServerWalk(bench, lab);
  }

  /** The API as the stack's user sees it. */
  get api(): Api {
    return openCluster({ kubeconfig: this.lab.place.kubeconfig, context: NAMES.cluster });
  }

  async configure(changes: Partial<ServerConfig> = {}): Promise<void> {
    const server = { ...this.settings.config, ...changes };
    await this.bench.configure({ ...serverConfig(this.lab.place, this.bench.options.out), server });
  }

  /** Runs a command in this process. @returns the codes that it refuses with */
  async refusals(command: CommandDefinition, spec: object): Promise<string[]> {
    try {
      await command.run(testContext(this.api), command.spec.parse(spec));
      return [];
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      return [...new Set(error.findings.map(({ code }) => code))];
    }
  }

  judge(requirements: readonly Requirement[]): Promise<string[]> {
    return this.refusals(gate, { requirements, steady: ONCE, reads: this.settings.reads });
  }

  gate(stage: ServerStage): Promise<string[]> {
    return this.judge(serverStages(this.settings).find(({ name }) => name === stage)?.gate ?? []);
  }

  /** One `up`, which must pass. @returns what it printed */
  async up(stage: ServerStage, cue?: Cue): Promise<string> {
    const result = await (await this.#start(stage, cue)).result;
    expect(result.code, said(result)).toBe(0);
    expect(await record(this.bench)).toMatchObject({ stage });
    return said(result);
  }

  async kill(stage: ServerStage, moment: RegExp, cue?: Cue): Promise<void> {
    const run = await this.#start(stage, cue);
    await printed(run, moment);
    run.kill("SIGKILL");
    const killed = await run.result;
    expect(killed.signal, said(killed)).toBe("SIGKILL");
    await cancel(this.bench.engine);
  }

  async #start(stage: ServerStage, cue: Cue | undefined): Promise<EngineRun> {
    const run = await this.bench.startUp(stage);
    if (cue !== undefined) await printed(run, cue.on).finally(cue.act);
    return run;
  }
}

async function printed(run: EngineRun, line: RegExp): Promise<void> {
  let ended = false;
  void run.result.then(() => {
    ended = true;
  });
  await expect.poll(() => ended || line.test(run.output()), { timeout: 240_000, interval: 20 }).toBe(true);
  expect(line.test(run.output()), `${String(line)} is not in:\n${run.output()}`).toBe(true);
}
