/** The verdicts of a rehearsal of plan `server`. Each throws on failure. */
import type { TalosLab } from "../talos/index.ts";
import { secondsOf, type Gap } from "../talos/probe.ts";
import { longest, type ServerWatch } from "./server-watch.ts";

/** How often the API may be down in a stage, according to its side effects. */
const ANNOUNCED: Readonly<Record<"overlap" | "restart", Readonly<Record<string, number>>>> = {
  overlap: { "endpoint-try": 3, endpoint: 1, issuer: 1 },
  restart: { "endpoint-try": 2, endpoint: 1 },
};
/** Time to notice that an outage is over: two probes, plus a request on a busy machine. */
const SLACK_SECONDS = 3;

export interface Span {
  readonly stage: string;
  readonly from: number;
  readonly to: number;
}

export function apiVerdict(
  { api }: ServerWatch,
  spans: readonly Span[],
  issuers: keyof typeof ANNOUNCED,
): string {
  const seen = spans.map((span) => ({ ...span, gaps: api.gaps(span.from, span.to) }));
  const said = seen
    .filter(({ gaps }) => gaps.length > 0)
    .map(({ stage, gaps }) => `${stage}: ${gaps.map((gap) => `${secondsOf(gap)} s`).join(", ")}`);
  const text = `${api.count} probes by name; down in ${said.join("; ") || "no stage"}`;
  const wrong = seen.filter(({ stage, gaps }) => gaps.length > (ANNOUNCED[issuers][stage] ?? 0));
  if (wrong.length > 0)
    throw new Error(`${text}\ndown more often than announced: ${wrong.map(({ stage }) => stage).join(", ")}`);
  return text;
}

/** A leader that is connected to an API server without etcd cannot renew its lease. */
export function leasesVerdict({ leases }: ServerWatch, talos: TalosLab, span: Span): string {
  const parted = talos.partings.at(-1);
  if (parted === undefined) throw new Error("no machine has left etcd");
  const between = secondsOf(parted);
  const withoutEtcd = Math.round(parted.withoutEtcdMs / 100) / 10;
  const stalled = longest(leases, span.from, span.to);
  const text = `the old control plane stopped in ${between} s, and its API server ran without etcd for ${withoutEtcd} s; a leader could not renew its lease for ${stalled} s at most`;
  if (stalled > between + SLACK_SECONDS || parted.withoutEtcdMs > 0) throw new Error(text);
  return text;
}

export function sitesVerdict({ sites }: ServerWatch): string {
  const down = Object.entries(sites).flatMap(([name, probe]) =>
    probe.gaps().map((gap: Gap) => `${name} for ${secondsOf(gap)} s at ${new Date(gap.from).toISOString()}`),
  );
  if (down.length > 0) throw new Error(`unannounced downtime: ${down.join("; ")}`);
  const visits = Object.values(sites).reduce((sum, { count }) => sum + count, 0);
  return `${visits} visits, 0 failed outside of an announced stop (${Object.keys(sites).join(", ")})`;
}

/** @param announced  the stages whose side effects say that tokens are refused */
export function tokensVerdict(
  { refused, tokens }: Pick<ServerWatch, "refused" | "tokens">,
  announced: readonly Span[],
): string {
  const wrong = refused.filter(({ at }) => !announced.some(({ from, to }) => from <= at && at <= to));
  const stages = announced.map(({ stage }) => stage).join(" and ");
  const expected =
    announced.length === 0 ? "" : ` outside of ${stages}, ${refused.length - wrong.length} in them`;
  const text = `${tokens} shown, ${wrong.length} refused${expected}`;
  if (wrong.length > 0) throw new Error(`${text}: ${[...new Set(wrong.map(({ pod }) => pod))].join(", ")}`);
  return text;
}
