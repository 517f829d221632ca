/** What a plan gives to the frame that all plans share. */
import type * as kubernetes from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { World } from "../analysis/world.ts";
import type { Requirement } from "../analysis/conditions/index.ts";
import type { Finding } from "../analysis/finding.ts";
import type { OutsideAccess } from "../cluster/outside.ts";
import type { ServerReads } from "../cluster/talos/reads.ts";
import type { StackConfig } from "../config/stack.ts";
import type { CarriedFacts } from "./facts.ts";
import type { FrameArgs, StageFrame } from "./frame.ts";
import type { Stage } from "./stage.ts";

export interface Plan {
  readonly stages: readonly Stage[];
  /** How gates and checks are believed. */
  readonly verify: FrameArgs["verify"];
  /** How to read what their requirements need besides the inventory. */
  readonly reads: Reads;
  /** One stage back at a time: what stands changes with each, and the order of these changes is the safety. */
  readonly backOneByOne: boolean;
  /** Commands of a stage that come before anything that stands is changed. */
  readonly prepare?: (frame: StageFrame) => void;
  /**
   * Declares what stands at a stage, all of it: called once, for the stage where the stack is or goes to. Returns what
   * later commands wait for.
   */
  readonly stand?: (standing: Standing) => readonly pulumi.Resource[];
  /** Declares what a stage adds for good, and the commands that run in it. */
  readonly compose: (frame: StageFrame) => void;
  /**
   * Declares the commands that undo a stage on the way back to `target`, before what stands changes. Resources need
   * none: they go when the program no longer declares them.
   */
  readonly undo: (frame: StageFrame, target: Stage) => void;
  /** The same, after what stands has changed back. */
  readonly undone?: (frame: StageFrame, target: Stage) => void;
  /** What must be true before those commands run. */
  readonly undoDemands: (undone: Stage, target: Stage) => readonly Requirement[];
  /**
   * Reports existing resources whose names or settings conflict with a stage. Called before the stage is entered.
   * @param known  Pulumi names of what the stack has in its state
   */
  readonly strangers?: (stage: Stage, known: ReadonlySet<string>) => Promise<readonly Finding[]>;
  /** What the commands of a stage will do, for preview: lines for people. */
  readonly foresee: (stage: Stage, world: World) => readonly string[];
}

/** Where what stands is declared. */
export interface Standing {
  readonly stage: Stage;
  /** Of the cluster. */
  readonly provider: kubernetes.Provider;
  /**
   * The record of the stage: for all that a prepared command does not concern. It is the same at every stage, so that what stays
   * as it is depends on the same things as before, and the engine need not write its whole state for it.
   */
  readonly begun: readonly pulumi.Resource[];
  /** The record, and the commands that prepare the stage: for what may change only after them. */
  readonly after: readonly pulumi.Resource[];
  /** As this preview sees it. */
  readonly world: World;
  /** The outputs of the AWS resources in the stack's state, by Pulumi name. Undefined if the state was not read. */
  readonly recorded?: ReadonlyMap<string, Readonly<Record<string, unknown>>> | undefined;
  /** A later stage was undone: whatever stands here is in the stack's state, and nothing is taken over for the first time. */
  readonly returning: boolean;
}

export interface Reads extends OutsideAccess, ServerReads {
  readonly etcd?: Readonly<Record<string, unknown>> | undefined;
}

export type PlanResult =
  { readonly ok: true; readonly plan: Plan } | { readonly ok: false; readonly problems: readonly Finding[] };

/** One plan, for one config. */
export interface PlanDefinition {
  /** Takes the facts that all later stages are bound to. */
  readonly firstStage: string;
  /** What is wrong with the config whatever the cluster is. */
  readonly findings: readonly Finding[];
  /** It declares what cannot simply be made again after an `up` that was cut short. */
  readonly makesOnce: boolean;
  /** Makes the plan for one cluster, or says everything that is wrong with its config there. */
  readonly make: (facts: CarriedFacts) => PlanResult;
}

export type PlanDefiner<Config extends StackConfig> = (config: Config) => PlanDefinition;
