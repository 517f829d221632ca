/** The two ways out of a misfit: leave the thing behind, or use copy mode. */
import { z } from "zod";

const Names = z.array(z.string()).default([]);

/** The config group `vpc.leaveBehind`. */
export const LeftBehind = z.strictObject({
  services: Names,
  balancers: Names,
  data: Names,
  nodes: Names,
  zones: z.array(z.string()).optional(),
});
export type LeftBehind = z.output<typeof LeftBehind>;

export const Mode = z.enum(["adopt", "copy"]);
export type Mode = z.output<typeof Mode>;

export const USE_COPY_MODE = "use copy mode (run `make adopt` on a new stack)";

export const leave = (list: keyof LeftBehind, ...names: readonly string[]): string =>
  `add ${names.map((name) => JSON.stringify(name)).join(", ")} to vpc.leaveBehind.${list}`;
