/** A condition is a pure function of the world that a gate or a check requires. */
import type { z } from "zod";
import type { Finding } from "../finding.ts";
import type { Need, World } from "../world.ts";

/** Returned by a condition that was not given what it has to look at. Never the same as "it holds". */
export const NOT_DECIDED = "not decided";

export type Judgement = readonly Finding[] | typeof NOT_DECIDED;

export interface Condition<Params extends z.ZodType = z.ZodType> {
  readonly params: Params;
  /** What it looks at besides the inventory. */
  readonly needs: readonly Need[];
  /** Empty: it holds. */
  readonly judge: (world: World, params: z.output<Params>) => Judgement;
}

export function condition<Params extends z.ZodType>(
  params: Params,
  judge: (world: World, params: z.output<Params>) => Judgement,
  needs: readonly Need[] = [],
): Condition<Params> {
  return { params, needs, judge };
}
