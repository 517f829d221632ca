import { z } from "zod";
import { SteadySpec } from "../../analysis/documents/steady.ts";

export const MoveSpec = z.strictObject({
  volumes: z.array(
    z.strictObject({
      /** `namespace/name` */
      claim: z.string(),
      /** `namespace/Kind/name` */
      application: z.string(),
    }),
  ),
  /** The destination node. */
  to: z.string(),
  image: z.string(),
  /** The time limit for each listing or transfer. */
  timeoutSeconds: z.number().positive(),
  steady: SteadySpec,
});
export type MoveSpec = z.output<typeof MoveSpec>;
