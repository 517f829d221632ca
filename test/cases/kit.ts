/**
 * Faults that people have reported in public, each from files in their native formats to its outcome. A case that proceeds is as
 * important as one that does not: a false alarm teaches people to pass over the next one.
 */
import { expect, it } from "vitest";
import type { z } from "zod";
import { answer, Question, type Answer } from "../../analysis/check/index.ts";
import type { RangeSettings } from "../../analysis/vpc/settings.ts";
import { readFiles } from "../../cluster/files/index.ts";
import { stageDeletes } from "../../plans/outline.ts";
import { list, type Wire } from "../files/samples.ts";

export type Outcome = "PROCEED" | "WARN" | "HOLD" | "REJECT";

type Frozen<Value> = Value extends object ? { readonly [Key in keyof Value]: Frozen<Value[Key]> } : Value;

export interface Case {
  /** What it is, with the public report it comes from. */
  readonly name: string;
  /** By file name; objects as `kubectl get -o json` would list them. */
  readonly files: Readonly<Record<string, string | readonly Wire[]>>;
  readonly ranges?: RangeSettings;
  readonly ask: Frozen<z.input<typeof Question>>;
  readonly expect: Outcome;
  /** Codes of what blocks; where nothing does, of what is told. */
  readonly codes?: readonly string[];
  /** In what is found: names, numbers, repairs. */
  readonly says?: readonly RegExp[];
  readonly saysNot?: RegExp;
}

export const NOW = "2026-03-01T10:05:00Z";

/** Everything that is in no file is not in the cluster. */
export function answerTo({ files, ranges, ask }: Pick<Case, "ask" | "files" | "ranges">): Answer {
  const { world, problems } = readFiles(
    Object.entries(files).map(([name, content]) => ({
      name,
      text: typeof content === "string" ? content : list(...content),
    })),
    { complete: true, now: NOW },
  );
  expect(problems).toEqual([]);
  return answer(ranges === undefined ? world : { ...world, ranges }, Question.parse(ask), stageDeletes);
}

export function outcomeOf({ findings }: Pick<Answer, "findings">): Outcome {
  const worst = (["refuse", "hold", "warn"] as const).find((severity) =>
    findings.some((finding) => finding.severity === severity),
  );
  return worst === undefined ? "PROCEED" : ({ refuse: "REJECT", hold: "HOLD", warn: "WARN" } as const)[worst];
}

export function judged(cases: readonly Case[]): void {
  it.each(cases.map((one) => [one.name, one] as const))("%s", (_, one) => {
    const { findings, undecided } = answerTo(one);
    expect(undecided).toEqual([]);
    const outcome = outcomeOf({ findings });
    expect({ outcome, findings }).toMatchObject({ outcome: one.expect });
    const worst = findings.filter((finding) => outcomeOf({ findings: [finding] }) === outcome);
    if (one.codes !== undefined) expect([...new Set(worst.map(({ code }) => code))]).toEqual(one.codes);
    const text = worst
      .map(({ subject, message, rule, repair }) => [subject, message, rule, repair].join(" "))
      .join("\n");
    for (const said of one.says ?? []) expect.soft(text).toMatch(said);
    if (one.saysNot !== undefined) expect(text).not.toMatch(one.saysNot);
  });
}

export const version = (server: string): string =>
  JSON.stringify({ clientVersion: { gitVersion: server }, serverVersion: { gitVersion: server } });
