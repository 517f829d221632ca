/** The time span of each stage, used to shade charts and group table rows. */
import type { Band } from "./chart.ts";
import type { RehearsalData, StageData } from "./data.ts";

export interface Span {
  readonly stage: StageData;
  /** Counts from 1. */
  readonly number: number;
  readonly from: number;
  /** Start of the next stage's update, or the end of the rehearsal. */
  readonly to: number;
}

export function spansOf({ stages, finishedAt }: Pick<RehearsalData, "stages" | "finishedAt">): Span[] {
  return stages.map((stage, index) => ({
    stage,
    number: index + 1,
    from: stage.from,
    to: stages[index + 1]?.from ?? finishedAt,
  }));
}

export const spanAt = (spans: readonly Span[], at: number): Span | null =>
  spans.findLast(({ from }) => from <= at) ?? null;

/** `3 shared`, or when in the rehearsal where no stage was under way. */
export function placeOf(spans: readonly Span[], at: number): string {
  const span = spanAt(spans, at);
  return span === null ? "before the first stage" : `${span.number} ${span.stage.name}`;
}

/** A band is bad if a request failed or an eviction violated a budget. */
export function bandsOf(data: RehearsalData): Band[] {
  const { traffic, world, controlPlane, startedAt } = data;
  const seconds = (at: number): number => (at - startedAt) / 1000;
  return spansOf(data).map(({ number, from, to }) => {
    const within = (at: number): boolean => at >= from && at < to;
    const failed = traffic?.seconds.some((one) => one.failed > 0 && within(one.at)) ?? false;
    const violated = world?.dips.some((dip) => dip.cause === "eviction" && within(dip.at)) ?? false;
    const refused = controlPlane?.api.seconds.some((one) => one.failed > 0 && within(one.at)) ?? false;
    const bad = failed || violated || refused;
    return { label: String(number), from: seconds(from), to: seconds(to), bad };
  });
}
