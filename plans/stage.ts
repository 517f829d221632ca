/** A stage is one object: its texts, its gate and check, and the commands that it runs in both directions. */
import type { Requirement } from "../analysis/conditions/index.ts";
import type { Finding } from "../analysis/finding.ts";
import type { World } from "../analysis/world.ts";
import type { StageFrame } from "./frame.ts";

/** A constant, or a value that depends on the plan's settings. */
type From<Context, Value> = Value | ((context: Context) => Value);

/** The facts about a stage that hold for every config. Policies and the review of a preview read them. */
export interface StageOutline {
  /** The value of the config key `stage`. Unique in its plan. */
  readonly name: string;
  /** The stage deletes resources that the plan has replaced. The review of a preview refuses such deletions in any other stage. */
  readonly deletes?: true;
  /** The plan may end here, depending on its config. */
  readonly mayBeLast?: true;
}

/**
 * One `pulumi up` runs the gate, `before`, the changes to the plan's resources, `after`, and the check.
 * `Context` holds the plan's settings and requirements. `Run` declares the plan's commands.
 */
export interface StageDefinition<Context, Run> extends StageOutline {
  readonly does: From<Context, string>;
  /** Must hold before anything changes. */
  readonly gate: From<Context, readonly Requirement[]>;
  readonly before?: (run: Run, context: Context) => void;
  readonly after?: (run: Run, context: Context) => void;
  /** Must hold before the stage counts as applied. */
  readonly check: From<Context, readonly Requirement[]>;
  /** Effects that no diff shows. */
  readonly sideEffects?: From<Context, readonly string[]>;
  /** The stage only reads, so its commands run again when the stack returns to it. */
  readonly rereads?: true;
  /** Lines for the preview that predict what the commands will do. */
  readonly forecast?: (context: Context, world: World) => readonly string[];
  /** Finds existing resources that are in the stage's way. `known` holds the Pulumi names in the stack's state. */
  readonly conflicts?: (context: Context, known: ReadonlySet<string>) => Promise<readonly Finding[]>;
  readonly back: WayBack<Context, Run> | NoWayBack<Context>;
}

/** Going back over a stage runs this gate, `before`, the reverse changes, and `after`. `target` is the stage where it ends. */
interface WayBack<Context, Run> {
  readonly does: From<Context, string>;
  readonly gate?: (context: Context, target: string) => readonly Requirement[];
  readonly before?: (run: Run, context: Context, target: string) => void;
  readonly after?: (run: Run, context: Context, target: string) => void;
}

interface NoWayBack<Context> {
  /** The program cannot undo the stage. This text says what the user can do instead. */
  readonly impossible: From<Context, string>;
}

export type Undo =
  { readonly possible: true; readonly how: string } | { readonly possible: false; readonly wayBack: string };

/** A stage with the settings of one stack filled in. */
export interface Stage {
  readonly name: string;
  readonly does: string;
  readonly gate: readonly Requirement[];
  readonly check: readonly Requirement[];
  readonly undo: Undo;
  readonly rereads?: boolean;
  readonly sideEffects: readonly string[];
  readonly before?: (frame: StageFrame) => void;
  readonly after?: (frame: StageFrame) => void;
  readonly forecast?: (world: World) => readonly string[];
  readonly conflicts?: (known: ReadonlySet<string>) => Promise<readonly Finding[]>;
  readonly back?: {
    readonly gate: (target: string) => readonly Requirement[];
    readonly before: (frame: StageFrame, target: string) => void;
    readonly after: (frame: StageFrame, target: string) => void;
  };
}

export function resolveStage<Context, Run>(
  stage: StageDefinition<Context, Run>,
  context: Context,
  runIn: (frame: StageFrame) => Run,
): Stage {
  const fill = <Value extends string | readonly unknown[]>(value: From<Context, Value>): Value =>
    typeof value === "function" ? value(context) : value;
  const { back, conflicts } = stage;
  return {
    name: stage.name,
    does: fill(stage.does),
    gate: fill(stage.gate),
    check: fill(stage.check),
    sideEffects: fill(stage.sideEffects ?? []),
    rereads: stage.rereads ?? false,
    before: (frame) => stage.before?.(runIn(frame), context),
    after: (frame) => stage.after?.(runIn(frame), context),
    forecast: (world) => stage.forecast?.(context, world) ?? [],
    ...(conflicts && { conflicts: (known) => conflicts(context, known) }),
    ...("impossible" in back
      ? { undo: { possible: false, wayBack: fill(back.impossible) } }
      : {
          undo: { possible: true, how: fill(back.does) },
          back: {
            gate: (target) => back.gate?.(context, target) ?? [],
            before: (frame, target) => back.before?.(runIn(frame), context, target),
            after: (frame, target) => back.after?.(runIn(frame), context, target),
          },
        }),
  };
}

/** The requirements for going back over the stages `undone` to `target`. */
export const backGate = (undone: readonly Stage[], target: Stage): readonly Requirement[] =>
  undone.flatMap(({ back }) => back?.gate(target.name) ?? []);

/** Where a stack is in its plan. */
export interface Position {
  /** The last stage that was fully applied, from the stack's outputs. Null for a new stack. */
  readonly applied: string | null;
  /** The last stage that was started, from the record in the cluster. Null if there is no record. */
  readonly begun: string | null;
  /** The stages that an unfinished way back to `begun` undoes, in that order. */
  readonly undoing: readonly string[];
}
