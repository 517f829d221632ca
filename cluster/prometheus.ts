/** Reads last week's peak load from the Prometheus HTTP API. */
import { readFile } from "node:fs/promises";
import { z } from "zod";
import { defineRule } from "../analysis/finding.ts";
import type { LoadFacts } from "../analysis/server/facts.ts";
import { errorText } from "../analysis/support/text.ts";
import { ConnectError, expandHome } from "./connect.ts";

const LOAD_UNREAD = defineRule({
  code: "LOAD-UNREAD",
  severity: "refuse",
  rule: "last week's peak load must be known before several machines are merged into one",
  repair: "correct the settings in server.prometheus",
});

const CONFIG_KEY = "cluster-migration:server.prometheus";

export const LoadAccess = z.strictObject({
  url: z.string(),
  /** File with a bearer token. */
  tokenFile: z.string().optional(),
  /** PromQL expressions that each return one value. */
  memory: z.string(),
  cpu: z.string(),
});
export type LoadAccess = z.output<typeof LoadAccess>;

const HOURS = 7 * 24;
const TIMEOUT_MS = 60_000;

/** Subqueries give the peak of the sum, not the sum of peaks from different times (Prometheus docs, "Querying basics"). */
const QUERIES = {
  memoryBytes: ({ memory }: LoadAccess) => `max_over_time((${memory})[${HOURS}h:5m])`,
  cpuCores: ({ cpu }: LoadAccess) => `max_over_time((${cpu})[${HOURS}h:5m])`,
  hoursWithData: ({ memory, cpu }: LoadAccess) => `count_over_time(((${memory}) and (${cpu}))[${HOURS}h:1h])`,
} as const;

/** Throws ConnectError if a query fails. A query without data counts as 0. */
export async function readLoad(access: LoadAccess, signal: AbortSignal): Promise<LoadFacts> {
  const ask = (query: keyof typeof QUERIES): Promise<number> =>
    queryOne(access, QUERIES[query](access), signal);
  const [memoryBytes, cpuCores, hoursWithData] = await Promise.all([
    ask("memoryBytes"),
    ask("cpuCores"),
    ask("hoursWithData"),
  ]);
  return { memoryBytes, cpuCores, hours: HOURS, hoursWithData };
}

const Answer = z.union([
  z.object({
    status: z.literal("success"),
    data: z.object({
      resultType: z.literal("vector"),
      result: z.array(z.object({ value: z.tuple([z.number(), z.string()]) })),
    }),
  }),
  z.object({ status: z.literal("error"), error: z.string() }),
]);

async function queryOne(access: LoadAccess, query: string, signal: AbortSignal): Promise<number> {
  const url = `${access.url.replace(/\/$/, "")}/api/v1/query`;
  let text: string;
  try {
    const token =
      access.tokenFile === undefined ? null : await readFile(expandHome(access.tokenFile), "utf8");
    const response = await fetch(url, {
      method: "POST",
      headers: token === null ? {} : { authorization: `Bearer ${token.trim()}` },
      body: new URLSearchParams({ query }),
      signal: AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]),
    });
    text = await response.text();
    if (!response.ok && response.status !== 400 && response.status !== 422)
      throw new Error(`HTTP status ${response.status}`);
  } catch (error) {
    signal.throwIfAborted();
    const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
    throw new ConnectError(
      LOAD_UNREAD(CONFIG_KEY, `Prometheus at ${access.url} cannot be queried: ${errorText(cause)}`, {
        severity: "hold",
        repair: "restore access to it, or correct server.prometheus.url",
      }),
    );
  }
  const answer = parse(text);
  if (answer === null)
    throw new ConnectError(
      LOAD_UNREAD(CONFIG_KEY, `the server at ${access.url} is not Prometheus`, {
        repair: "correct server.prometheus.url",
      }),
    );
  if (answer.status === "error")
    throw new ConnectError(
      LOAD_UNREAD(CONFIG_KEY, `Prometheus rejects the expression: ${answer.error}`, {
        repair: "correct server.prometheus.memory or .cpu; try them in Prometheus first",
      }),
    );
  const [first, second] = answer.data.result;
  if (second !== undefined)
    throw new ConnectError(
      LOAD_UNREAD(CONFIG_KEY, `the expression has ${answer.data.result.length} values: ${query}`, {
        repair: "wrap it in sum(…)",
      }),
    );
  return first === undefined ? 0 : Number(first.value[1]);
}

function parse(text: string): z.output<typeof Answer> | null {
  try {
    return Answer.parse(JSON.parse(text));
  } catch {
    return null;
  }
}
