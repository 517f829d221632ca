/** The record of the last stage that was started. Each cluster has one, as a ConfigMap in kube-system. */
import { z } from "zod";

export const RECORD = { namespace: "kube-system", name: "cluster-migration", key: "record" } as const;

export const StageRecord = z.strictObject({
  /** `organization/project/stack` that works on this cluster. */
  stack: z.string(),
  plan: z.string(),
  /** The last stage that was started. */
  stage: z.string(),
  came: z.enum(["forward", "back"]),
  /** When going back, the stages that are undone, in that order. */
  undone: z.array(z.string()),
  /** Counts every `up` that started work. The stage's commands run again when it changes. */
  attempt: z.number().int(),
  /** The first attempt at this stage. It links the work done before and after an interruption. */
  since: z.number().int(),
});
export type StageRecord = z.output<typeof StageRecord>;
