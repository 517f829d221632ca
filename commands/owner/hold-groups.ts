/** Keeps the owner's Auto Scaling groups from adding or replacing nodes, or undoes that. */
import { z } from "zod";
import type { GroupFacts } from "../../analysis/aws.ts";
import { GROUP_NOT_HELD, GROUP_STILL_HELD } from "../../analysis/conditions/vpc/owner.ts";
import { counted } from "../../analysis/support/text.ts";
import {
  activeProcesses,
  canRestoreMinimum,
  extendHold,
  HOLD_TAG,
  holdText,
  parseHold,
  unreadableHold,
  type Hold,
  type HoldEntry,
} from "../../analysis/vpc/copy/hold.ts";
import { AwsAccess } from "../../cluster/aws/access.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { pause } from "../../cluster/interrupt.ts";
import { withRetries } from "../../cluster/retry.ts";
import { withAws } from "../runtime/aws.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { Journal } from "../runtime/journal.ts";

const Spec = z.strictObject({
  aws: AwsAccess,
  groups: z.array(z.string()),
  /** `launches` suspends processes, `shrink` also sets the minimum size to 0, and `none` undoes both. */
  hold: z.enum(["launches", "shrink", "none"]),
  /** With `none`, restores the minimum size even if that launches instances. */
  mayLaunch: z.boolean().optional(),
});
export type HoldSpec = z.output<typeof Spec>;

export const holdGroups = defineCommand({
  name: "hold-groups",
  effect: "changes",
  spec: Spec,
  run: (context, spec) => withAws(context, spec.aws, (aws) => setHolds(context, spec, aws)),
});

/** All stages share one journal. */
export const openHoldJournal = async (context: Context): Promise<Journal<HoldEntry>> =>
  await Journal.open<HoldEntry>(await context.path("evidence", "held-groups.jsonl"));

/** AWS's reads can lag behind a change. A group that needs more rounds than this is being changed back. */
const MAX_ROUNDS = 10;

export async function setHolds(
  context: Context,
  spec: HoldSpec,
  aws: AwsSide,
  pollMs = 1_000,
): Promise<Outcome> {
  const journal = await openHoldJournal(context);
  const earlier = journal.entries.length;
  const holds = new Holds(context, aws, journal);
  for (let round = 1; ; round += 1) {
    const { changed, missing } = await withRetries(context, () => holds.apply(spec), pollMs);
    if (changed.length === 0)
      return {
        summary:
          `${counted(spec.groups.length - missing.length, "Auto Scaling group")} ${RESULTS[spec.hold]}` +
          (missing.length === 0 ? "" : `; not found: ${missing.join(", ")}`),
        seen: { changes: journal.entries.slice(earlier), missing, journal: journal.file },
      };
    if (round === MAX_ROUNDS)
      throw new Refusal(
        "something keeps reverting the groups",
        changed.map((name) =>
          (spec.hold === "none" ? GROUP_STILL_HELD : GROUP_NOT_HELD)(
            `Auto Scaling group ${name}`,
            `had to be changed again after ${MAX_ROUNDS - 1} rounds`,
            {
              repair: "pause the tool that owns the group, then run pulumi up again",
            },
          ),
        ),
      );
    await pause(pollMs, context.signal);
  }
}

const RESULTS = {
  launches: "held: no launches",
  shrink: "held: no launches, minimum size 0",
  none: "released",
};

class Holds {
  readonly #context: Context;
  readonly #aws: AwsSide;
  readonly #journal: Journal<HoldEntry>;

  constructor(context: Context, aws: AwsSide, journal: Journal<HoldEntry>) {
    this.#context = context;
    this.#aws = aws;
    this.#journal = journal;
  }

  /** Reads the groups and makes the changes that are still due. */
  async apply(spec: HoldSpec): Promise<{ changed: string[]; missing: string[] }> {
    const groups = (await this.#aws.groups()).filter(({ name }) => spec.groups.includes(name));
    const unreadable = groups.flatMap(unreadableHold);
    if (unreadable.length > 0) throw new Refusal("the groups' original state is unknown", unreadable);
    const changed: string[] = [];
    const missing: string[] = [];
    for (const name of spec.groups) {
      const group = groups.find((one) => one.name === name);
      const hold = this.#recordOf(name, group);
      const before = this.#journal.entries.length;
      if (group === undefined) {
        missing.push(name);
        if (hold !== null) await this.#note(name, "released", hold, "no longer exists");
      } else if (spec.hold !== "none") await this.#hold(group, hold, spec.hold === "shrink");
      else if (hold !== null) await this.#release(group, hold, spec.mayLaunch === true);
      if (this.#journal.entries.length > before) changed.push(name);
    }
    return { changed, missing };
  }

  /** The tag survives a lost journal, and the journal survives a tool that removes unknown tags. */
  #recordOf(name: string, group: GroupFacts | undefined): Hold | null {
    const last = this.#journal.entries.findLast((entry) => entry.group === name);
    return (
      parseHold(group?.tags[HOLD_TAG] ?? "") ??
      (last === undefined || last.event === "released" ? null : last.hold)
    );
  }

  async #hold(group: GroupFacts, earlier: Hold | null, shrink: boolean): Promise<void> {
    const { name } = group;
    const hold = extendHold(group, earlier, shrink, this.#context.now().toISOString());
    if (group.tags[HOLD_TAG] !== holdText(hold)) {
      await this.#note(name, "recorded", hold, `recording its state in the tag ${HOLD_TAG}`);
      await this.#aws.tagGroup(name, HOLD_TAG, holdText(hold));
    }
    const active = activeProcesses(group);
    if (active.length > 0) {
      await this.#aws.suspend(name, active);
      await this.#note(name, "suspended", hold, `suspended ${active.join(", ")}`);
    }
    if (shrink && group.min > 0) {
      await this.#aws.setMinimum(name, 0);
      await this.#note(name, "lowered", hold, `lowered the minimum size from ${group.min} to 0`);
    }
  }

  async #release(group: GroupFacts, hold: Hold, mayLaunch: boolean): Promise<void> {
    const { name } = group;
    if (canRestoreMinimum(group, hold, mayLaunch)) {
      await this.#aws.setMinimum(name, hold.min);
      await this.#note(name, "restored", hold, `restored the minimum size of ${hold.min}`);
    }
    const suspended = hold.resume.filter((process) => group.suspended.includes(process));
    if (suspended.length > 0) {
      await this.#aws.resume(name, suspended);
      await this.#note(name, "resumed", hold, `resumed ${suspended.join(", ")}`);
    }
    if (HOLD_TAG in group.tags) await this.#aws.tagGroup(name, HOLD_TAG, null);
    await this.#note(name, "released", hold, "released");
  }

  async #note(group: string, event: HoldEntry["event"], hold: Hold, text: string): Promise<void> {
    await this.#journal.write({ at: this.#context.now().toISOString(), group, event, hold });
    this.#context.progress(`group ${group}: ${text}`);
  }
}
