/** What a check is: a judgement on one kind of question, and what it has to know for that. */
import type { Finding } from "../finding.ts";
import type { World } from "../world.ts";
import { ALL_OBJECTS, missingParts, type Part } from "./parts.ts";
import type { Action, Asking, Question } from "./question.ts";

/** What is missing was not read, for people: never the same as "nothing found". Some may have been found all the same. */
export interface Half {
  readonly findings: readonly Finding[];
  readonly missing: readonly string[];
}

export type Outcome = readonly Finding[] | Half;

export interface Check {
  /** Stable, kebab-case. */
  readonly name: string;
  readonly actions: readonly Action[];
  /** Without one of these it is not decided. */
  readonly needs: readonly Part[];
  readonly judge: (world: World, question: Question) => Outcome;
}

/** @param judge is called only where all of `needs` was read */
export function check<A extends Action>(
  name: string,
  actions: readonly A[],
  needs: readonly Part[],
  judge: (world: World, question: Asking<A>) => Outcome,
): Check {
  const isMine = (question: Question): question is Asking<A> =>
    (actions as readonly Action[]).includes(question.action);
  return {
    name,
    actions,
    needs,
    judge: (world, question) => {
      if (!isMine(question)) return [];
      const missing = missingParts(world, needs);
      if (missing.length > 0) return { findings: [], missing };
      const outcome = judge(world, question);
      if (world.objectsInPart !== true || !needs.includes("objects")) return outcome;
      const half = "missing" in outcome ? outcome : { findings: outcome, missing: [] };
      return { ...half, missing: [...half.missing, ALL_OBJECTS] };
    },
  };
}
