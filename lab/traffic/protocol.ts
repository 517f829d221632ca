/** What the rehearsal and its traffic client say to each other. */
import type { ClientOptions } from "./client.ts";
import type { RequestRecord, Site } from "./record.ts";

export interface Job extends ClientOptions {
  /** Further sites. All sites share the rate, the held connections and the limit of requests. */
  readonly more: readonly Site[];
  /** Every record as a line of JSON. */
  readonly file: string;
}

export type ToClient = { readonly kind: "start"; readonly job: Job } | { readonly kind: "stop" };

export type FromClient =
  | { readonly kind: "ready" }
  | { readonly kind: "started" }
  | {
      readonly kind: "records";
      readonly records: readonly RequestRecord[];
      /** The longest pause of the client's event loop so far. */
      readonly pauseMs: number;
    }
  /** No more comes: `sent` records were sent in all. */
  | { readonly kind: "done"; readonly sent: number; readonly by: "stop" | "limit" };
