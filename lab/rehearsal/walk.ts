/** Goes through stages of plan `vpc` one by one, each under traffic, some gone back over. */
import { VpcConfig } from "../../config/vpc.ts";
import { CopyConfig } from "../../config/vpc-copy.ts";
import { meansCopy } from "../../config/vpc-mode.ts";
import { copyPlan } from "../../plans/vpc/copy/index.ts";
import { vpcPlan } from "../../plans/vpc/index.ts";
import type { Bench, StackConfigValues } from "./bench.ts";
import type { Report } from "./report.ts";
import { movesOnly, passed, unchanged } from "./verdicts.ts";
import type { Watched } from "./watched.ts";

/** Stages whose previews must create nothing. */
const HANDOVERS: readonly string[] = ["handover", "final-handover"];
/** Stages whose previews are checked: those above, and the one that forecasts the drain. */
const PREVIEWED: readonly string[] = ["drain", ...HANDOVERS];
/** Stages at which a full preview verifies that a stack at rest changes nothing. */
const RESTS: readonly string[] = ["baseline", "drain", "retired", "control-plane", "finished"];
/** After this stage the rehearsal goes back one stage and forward again, under traffic. */
const BACK_AFTER: readonly string[] = ["dns", "traffic-local", "member-a", "api-address"];

export class Walk {
  readonly #bench: Bench;
  readonly #report: Report;
  /** All stages of the plan, by what they do, in its own words and order. */
  readonly #does: ReadonlyMap<string, string>;
  /** Null before anything is watched. */
  readonly #traffic: Watched["traffic"] | null;
  readonly #forwardOnly: boolean;

  constructor(bench: Bench, report: Report, traffic: Watched["traffic"] | null, forwardOnly: boolean) {
    this.#forwardOnly = forwardOnly;
    this.#bench = bench;
    this.#report = report;
    this.#does = sentences(bench.config);
    this.#traffic = traffic;
  }

  /** Through all stages after `first`, to `last` or to the plan's end. */
  async after(first: string, last?: string): Promise<void> {
    const names = [...this.#does.keys()];
    const end = last === undefined ? names.length - 1 : names.indexOf(last);
    for (const [index, name] of names.entries()) {
      if (index <= names.indexOf(first) || index > end) continue;
      await this.enter(name);
      const before = names[index - 1];
      if (!this.#forwardOnly && BACK_AFTER.includes(name) && before !== undefined)
        await this.#andBack(name, before);
    }
  }

  async enter(stage: string): Promise<void> {
    const [bench, report] = [this.#bench, this.#report];
    this.#traffic?.mark(stage);
    if (!this.#forwardOnly && PREVIEWED.includes(stage))
      await report.step(stage, "preview", async () => {
        const result = await bench.preview(stage);
        return HANDOVERS.includes(stage) ? movesOnly(result) : passed(result);
      });
    await this.#up(stage, "up");
    if (this.#forwardOnly ? stage === RESTS.at(-1) : RESTS.includes(stage))
      await report.step(stage, "preview again: no change", async () => unchanged(await bench.preview(stage)));
  }

  async #andBack(stage: string, before: string): Promise<void> {
    this.#traffic?.mark(`back to ${before}`);
    await this.#up(before, `back from ${stage}`, `Back from ${stage}.`);
    this.#traffic?.mark(stage);
    await this.#up(stage, "up again");
  }

  #up(stage: string, step: string, does = this.#does.get(stage) ?? ""): Promise<void> {
    return this.#report.update(stage, { step, does }, () => this.#bench.up(stage), passed);
  }
}

/** What each stage does, in the plan's own words and order. */
export function sentences(values: StackConfigValues): ReadonlyMap<string, string> {
  const { vpc } = values;
  const plan = meansCopy(vpc) ? copyPlan(CopyConfig.parse(vpc)) : vpcPlan({ vpc: VpcConfig.parse(vpc) });
  // Whatever the cluster is: this plan's stages follow from the config alone.
  const made = plan.make({ clusterUid: "", serverVersion: "", nodes: [] });
  if (!made.ok) throw new Error("the rehearsal's own config makes no plan");
  return new Map(made.plan.stages.map(({ name, does }) => [name, does]));
}
