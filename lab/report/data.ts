/**
 * All that a rehearsal's report is made from: plain data, as `report.json` holds it. Moments are milliseconds since
 * the epoch, durations say their unit in their name.
 */
import type { ApiData } from "../api-probe/data.ts";
import type { TrafficData } from "../traffic/timeline.ts";
import type { WorldData } from "../watch/data.ts";
import type { VotersData } from "../watch/voters.ts";

export interface RehearsalData {
  readonly title: string;
  readonly startedAt: number;
  readonly finishedAt: number;
  /** Versions, sources of binaries, sizes: name and value, in the order in which they are shown. */
  readonly facts: readonly (readonly [name: string, value: string])[];
  /** How many times shorter than configured the lab's delays were; null if no delay was scaled. */
  readonly timeFactor: number | null;
  readonly steps: readonly Step[];
  /** In the order applied. A revisited stage appears again. */
  readonly stages: readonly StageData[];
  /** Null if no traffic was sent. */
  readonly traffic: TrafficData | null;
  /** Null if the API server was not watched. */
  readonly world: WorldData | null;
  /** Null if the control plane stayed as it was. */
  readonly controlPlane: ControlPlaneData | null;
}

/** Observations from the time the control plane had all its members. */
export interface ControlPlaneData {
  /** How many voters there are; more than half of them are a quorum. */
  readonly members: number;
  readonly voters: VotersData;
  /** Calls from outside, by the API's name. */
  readonly api: ApiData;
}

/** One thing that the rehearsal did and judged. */
export interface Step {
  readonly stage: string;
  readonly what: string;
  readonly passed: boolean;
  /** The step's result, or why it failed. */
  readonly seen: string;
  readonly seconds: number;
}

/** One `pulumi up` that brought the stack into a stage. */
export interface StageData {
  readonly name: string;
  /** One sentence; empty when the plan says none. */
  readonly does: string;
  /** Start and end of the update. The stage goes on until the next one's update begins. */
  readonly from: number;
  readonly to: number;
  readonly changes: StageChanges;
  /** What its gate, its check and its commands left in `evidence/`. */
  readonly evidence: readonly EvidenceData[];
}

export interface StageChanges {
  /** Operation to number of resources, e.g. `{ create: 3, same: 41 }`. */
  readonly counts: Readonly<Record<string, number>>;
  /** Changed resources by operation; `failed create` and the like if the operation failed. */
  readonly resources: readonly { readonly name: string; readonly type: string; readonly op: string }[];
}

export interface EvidenceData {
  readonly command: string;
  readonly verdict: string;
  readonly summary: string;
  readonly finishedAt: number;
  /** Relative to the report's folder. */
  readonly file: string;
  /** Checksum of the file at the time the report was written. */
  readonly sha256: string;
}
