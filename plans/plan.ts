/** The interface between a plan and the program that runs it. */
import type * as kubernetes from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { Finding } from "../analysis/finding.ts";
import type { Need, World } from "../analysis/world.ts";
import type { Reads } from "../cluster/world.ts";
import type { CarriedFacts } from "./facts.ts";
import type { FrameArgs } from "./frame.ts";
import type { Stage } from "./stage.ts";

export interface Plan {
  readonly stages: readonly Stage[];
  /** Polling and timeouts of gates and checks. */
  readonly verify: FrameArgs["verify"];
  /** How to reach everything that the requirements read besides the inventory. */
  readonly reads: Reads;
  /** The parts of the world that `declare` needs at every stage. */
  readonly declareNeeds?: readonly Need[];
  /** Only one stage may be undone at a time, because the resource changes are safe only in that order. */
  readonly backOneByOne: boolean;
  /**
   * Declares the plan's resources as they must be at the target stage. Called once.
   * Returns the resources that later commands wait for.
   */
  readonly declare?: (declaration: Declaration) => readonly pulumi.Resource[];
}

export interface Declaration {
  readonly stage: Stage;
  readonly provider: kubernetes.Provider;
  /**
   * Dependencies for resources that need not wait for the stage's `before` commands: only the record. It is the same resource
   * at every stage, so unchanged resources keep their dependencies and the engine does not rewrite its state for each of them.
   */
  readonly afterRecord: readonly pulumi.Resource[];
  /** Dependencies for all other resources: the record and the stage's `before` commands. */
  readonly after: readonly pulumi.Resource[];
  /** The world as this preview read it. */
  readonly world: World;
  /** The outputs of the AWS resources in the stack's state, by Pulumi name. Undefined if the state was not read. */
  readonly recorded?: ReadonlyMap<string, Readonly<Record<string, unknown>>> | undefined;
  /** A later stage was undone. The resources are already in the stack's state, so nothing is imported. */
  readonly returning: boolean;
}

export type PlanResult =
  { readonly ok: true; readonly plan: Plan } | { readonly ok: false; readonly problems: readonly Finding[] };

/** A plan with its config, before the cluster is read. */
export interface PlanDefinition {
  /** This stage records the facts that all later stages are bound to. */
  readonly firstStage: string;
  /** Config problems that do not depend on the cluster. */
  readonly findings: readonly Finding[];
  /** The plan has resources that cannot simply be created again after an interrupted `up`. */
  readonly needsStackState: boolean;
  /** Builds the plan for one cluster, or returns every config problem for that cluster. */
  readonly make: (facts: CarriedFacts) => PlanResult;
}
