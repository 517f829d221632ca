/** The part of a command's spec that says how often a condition must hold, and how long to wait for that. */
import { z } from "zod";

export const SteadySpec = z.strictObject({
  /** Successes in a row. */
  successes: z.number().int().min(1),
  intervalSeconds: z.number().nonnegative(),
  timeoutSeconds: z.number().positive(),
});
export type SteadySpec = z.output<typeof SteadySpec>;
