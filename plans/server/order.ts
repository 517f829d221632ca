/** The stages of the plan `server`, in order. */
import type { StageOutline } from "../stage.ts";
import { address } from "./stages/address.ts";
import { capacity } from "./stages/capacity.ts";
import { endpoint } from "./stages/endpoint.ts";
import { endpointTry } from "./stages/endpoint-try.ts";
import { handover } from "./stages/handover.ts";
import { image } from "./stages/image.ts";
import { issuer } from "./stages/issuer.ts";
import { join } from "./stages/join.ts";
import { keep } from "./stages/keep.ts";
import { provider } from "./stages/provider.ts";
import { retain } from "./stages/retain.ts";
import { settle } from "./stages/settle.ts";
import { sitesDns } from "./stages/sites-dns.ts";
import { volumes } from "./stages/volumes.ts";
import { workers } from "./stages/workers.ts";
import { workloads } from "./stages/workloads.ts";

export const ORDER = [
  capacity,
  provider,
  retain,
  endpointTry,
  endpoint,
  settle,
  image,
  join,
  volumes,
  workloads,
  sitesDns,
  address,
  handover,
  workers,
  issuer,
  keep,
] as const;

export const OUTLINE: readonly StageOutline[] = ORDER;

export type ServerStage = (typeof ORDER)[number]["name"];
export const SERVER_STAGES: readonly ServerStage[] = ORDER.map(({ name }) => name);

/** Whether `current` is `stage` or a later stage. */
export const reached = (current: string, stage: ServerStage): boolean =>
  SERVER_STAGES.findIndex((name) => name === current) >= SERVER_STAGES.indexOf(stage);
