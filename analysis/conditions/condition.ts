/** A condition is a pure function of the world that a gate or a check requires. */
import type { z } from "zod";
import type { Finding } from "../finding.ts";
import type { Need, WorldWith } from "../world.ts";

export interface Condition<Params extends z.ZodType = z.ZodType, Needs extends Need = Need> {
  readonly params: Params;
  /** The parts that it uses besides the inventory. The condition never holds if one of them was not read. */
  readonly needs: readonly Needs[];
  /** Returns no findings if the condition holds. For a detail that may be unread, use `required` of `../unread.ts`. */
  readonly judge: (world: WorldWith<Needs>, params: z.output<Params>) => readonly Finding[];
}

export function condition<Params extends z.ZodType, Needs extends Need = never>(
  params: Params,
  judge: (world: WorldWith<NoInfer<Needs>>, params: z.output<Params>) => readonly Finding[],
  needs: readonly Needs[] = [],
): Condition<Params, Needs> {
  return { params, needs, judge };
}
