/** One check of `migrate check`: the actions that it judges, and the parts of the world that it needs. */
import type { StageDeletes } from "../engine/step.ts";
import type { Finding } from "../finding.ts";
import { missingParts, sourceOf, type Part } from "../parts.ts";
import type { World, WorldWith } from "../world.ts";
import type { Action, Question, QuestionFor } from "./question.ts";

export interface Outcome {
  readonly findings: readonly Finding[];
  /** The inputs that were not read. If there are any, the findings are valid but may be incomplete. */
  readonly missing: readonly string[];
}

export interface Check {
  /** Stable, kebab-case. */
  readonly name: string;
  readonly actions: readonly Action[];
  /** Takes only questions about one of `actions`. */
  readonly judge: (world: World, question: Question, stageDeletes: StageDeletes) => Outcome;
}

/** @param judge  is called only if all of `needs` were read */
export function check<A extends Action, Needs extends Part = never>(
  name: string,
  actions: readonly A[],
  needs: readonly Needs[],
  judge: (
    world: WorldWith<NoInfer<Needs> & keyof World>,
    question: QuestionFor<A>,
    stageDeletes: StageDeletes,
  ) => Outcome | readonly Finding[],
): Check {
  return {
    name,
    actions,
    judge: (world, question, stageDeletes) => {
      const missing = missingParts(world, needs);
      if (missing.length > 0) return { findings: [], missing };
      const result = judge(world as Parameters<typeof judge>[0], question as QuestionFor<A>, stageDeletes);
      const outcome = "missing" in result ? result : { findings: result, missing: [] };
      // An object of a kind that is in no file could cause a further finding.
      const partial = world.objectsIncomplete === true && needs.some((part) => part === "objects");
      return partial ? { ...outcome, missing: [...outcome.missing, sourceOf("objects")] } : outcome;
    },
  };
}
