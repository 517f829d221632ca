/** The tables of the report: one function each, nothing where there is nothing to say. */
import type { RequestRecord } from "../traffic/record.ts";
import type { TrafficData } from "../traffic/timeline.ts";
import type { BudgetWatch, WorldData } from "../watch/data.ts";
import type { RehearsalData, StageChanges, StageData, Step } from "./data.ts";
import { html, type Html } from "./html.ts";
import { clock, count, duration, latency, plural } from "./text.ts";
import { placeOf, spansOf, type Span } from "./timeline.ts";

interface Column<T> {
  readonly title: string;
  /** Aligns numbers in a column. */
  readonly number?: boolean;
  readonly cell: (row: T) => Html | string;
}

/** Wide tables scroll individually, also by keyboard. */
function table<T>(label: string, rows: readonly T[], columns: readonly Column<T>[]): Html {
  const kind = (column: Column<T>): string => (column.number === true ? "number" : "text");
  return html`<div class="scroll" role="region" aria-label="${label}" tabindex="0">
    <table>
      <thead>
        <tr>
          ${columns.map((column) => html`<th scope="col" class="${kind(column)}">${column.title}</th>`)}
        </tr>
      </thead>
      <tbody>
        ${rows.map(
          (row) =>
            html`<tr>
              ${columns.map((column) => html`<td class="${kind(column)}">${column.cell(row)}</td>`)}
            </tr>`,
        )}
      </tbody>
    </table>
  </div>`;
}

/** The first rows, and the others folded. */
function folded<T>(label: string, rows: readonly T[], columns: readonly Column<T>[], shown: number): Html {
  if (rows.length <= shown) return table(label, rows, columns);
  const rest = rows.slice(shown);
  return html`${table(label, rows.slice(0, shown), columns)}
    <details>
      <summary>${plural(rest.length, "more row")}</summary>
      ${table(`${label}, continued`, rest, columns)}
    </details>`;
}

export const mark = (passed: boolean): Html =>
  passed ? html`<span class="pass">✓ ok</span>` : html`<span class="fail">✗ failed</span>`;

export function stageTable(data: RehearsalData): Html {
  return html`${spansOf(data).map((span) => stage(span))}`;
}

function stage({ stage: one, number, from, to }: Span): Html {
  const verdicts = one.evidence.map(({ verdict }) => verdict);
  const bad = verdicts.filter((verdict) => verdict !== "done").length;
  return html`<details class="stage">
    <summary>
      <span class="count">${number}</span> <b>${one.name}</b>
      <span class="changes">${changes(one.changes)}</span>
      <span class="muted">${duration(one.to - one.from)} update, ${duration(to - from)} in all</span>
      ${bad === 0 ? null : html`<span class="fail">✗ ${plural(bad, "command")} not done</span>`}
    </summary>
    ${one.does === "" ? null : html`<p>${one.does}</p>`} ${resources(one)} ${evidence(one)}
  </details>`;
}

const SIGNS: readonly (readonly [op: string, sign: string, word: string])[] = [
  ["create", "+", "created"],
  ["update", "~", "updated"],
  ["replace", "±", "replaced"],
  ["delete", "−", "deleted"],
];

/** `+3 created ~1 updated 41 unchanged` */
function changes({ counts }: StageChanges): Html {
  const known = SIGNS.filter(([op]) => (counts[op] ?? 0) > 0);
  const others = Object.entries(counts).filter(
    ([op, number]) => op !== "same" && number > 0 && !SIGNS.some(([sign]) => sign === op),
  );
  return html`${known.map(([op, sign, word]) => html`<span class="${op}">${sign}${counts[op] ?? 0} ${word}</span> `)}
    ${others.map(([op, number]) => html`<span>${number} ${op}</span> `)}
    <span class="muted">${counts["same"] ?? 0} unchanged</span>`;
}

function resources({ name, changes: { resources: rows } }: StageData): Html | null {
  if (rows.length === 0) return null;
  return folded(
    `Resources of stage ${name}`,
    rows,
    [
      { title: "done", cell: ({ op }) => op },
      { title: "resource", cell: (row) => html`<code>${row.name}</code>` },
      { title: "type", cell: ({ type }) => html`<code>${type}</code>` },
    ],
    40,
  );
}

function evidence({ name, evidence: rows }: StageData): Html | null {
  if (rows.length === 0) return null;
  return table(`Evidence of stage ${name}`, rows, [
    { title: "command", cell: ({ command }) => command },
    {
      title: "verdict",
      cell: ({ verdict }) => (verdict === "done" ? verdict : html`<b class="fail">${verdict}</b>`),
    },
    { title: "seen", cell: ({ summary }) => summary },
    { title: "file", cell: ({ file }) => html`<a href="${encodeURI(file)}"><code>${file}</code></a>` },
    { title: "SHA-256", cell: ({ sha256 }) => html`<code class="hash">${sha256}</code>` },
  ]);
}

export function trafficTable(traffic: TrafficData, startedAt: number): Html {
  return table("Traffic by stage", traffic.byStage, [
    { title: "from", number: true, cell: ({ from }) => clock((from - startedAt) / 1000) },
    { title: "under way", cell: ({ label }) => (label === "" ? "before the first stage" : label) },
    { title: "requests", number: true, cell: ({ sent }) => count(sent) },
    { title: "failed", number: true, cell: ({ failed }) => bad(failed) },
    { title: "sent twice", number: true, cell: ({ retried }) => count(retried) },
    { title: "p50", number: true, cell: ({ p50 }) => latency(p50) },
    { title: "p99", number: true, cell: ({ p99 }) => latency(p99) },
    { title: "slowest", number: true, cell: ({ max }) => latency(max) },
  ]);
}

const bad = (value: number): Html | string => (value === 0 ? "0" : html`<b class="fail">${count(value)}</b>`);

export function failureTable(traffic: TrafficData, spans: readonly Span[], startedAt: number): Html {
  return folded<RequestRecord>(
    "Failed requests",
    traffic.failures,
    [
      { title: "at", number: true, cell: ({ at }) => clock((at - startedAt) / 1000) },
      { title: "stage", cell: ({ at }) => placeOf(spans, at) },
      { title: "how", cell: ({ failure }) => (failure === null ? "" : `${failure.phase} ${failure.code}`) },
      { title: "connection", cell: ({ mode, retried }) => (retried ? `${mode}, second try` : mode) },
      { title: "load balancer", cell: ({ balancer }) => balancer ?? "–" },
      { title: "address", cell: ({ address }) => html`<code>${address ?? "–"}</code>` },
      { title: "answered by", cell: ({ pod, node }) => (pod === null ? "–" : `${pod} on ${node ?? "?"}`) },
      { title: "after", number: true, cell: ({ ms }) => latency(ms) },
    ],
    25,
  );
}

export function budgetTable({ budgets }: WorldData, spans: readonly Span[], startedAt: number): Html {
  // The nearest to its limit first; what was never kept cannot be judged.
  const rows = [...budgets].sort(
    (a, b) => (a.lowest?.margin ?? Number.POSITIVE_INFINITY) - (b.lowest?.margin ?? Number.POSITIVE_INFINITY),
  );
  return folded<BudgetWatch>(
    "Budgets at their lowest",
    rows,
    [
      {
        title: "PodDisruptionBudget",
        cell: ({ namespace, name }) => html`<code>${namespace}/${name}</code>`,
      },
      {
        title: "to spare at its lowest",
        number: true,
        cell: ({ lowest }) => (lowest === null ? "–" : signed(lowest.margin)),
      },
      { title: "healthy", number: true, cell: ({ lowest }) => String(lowest?.healthy ?? "–") },
      { title: "wanted", number: true, cell: ({ lowest }) => String(lowest?.desired ?? "–") },
      {
        title: "at",
        number: true,
        cell: ({ lowest }) => (lowest === null ? "–" : clock((lowest.at - startedAt) / 1000)),
      },
      {
        title: "stage",
        cell: ({ lowest }) => (lowest === null ? "never fulfilled" : placeOf(spans, lowest.at)),
      },
      { title: "evicted", number: true, cell: ({ evicted }) => count(evicted) },
    ],
    20,
  );
}

const signed = (margin: number): Html | string =>
  margin < 0 ? html`<b class="fail">−${-margin}</b>` : String(margin);

export function dipTable({ dips }: WorldData, spans: readonly Span[], startedAt: number): Html | null {
  if (dips.length === 0) return null;
  return folded(
    "Budgets below their required minimum",
    [...dips].sort((a, b) => Number(b.cause === "eviction") - Number(a.cause === "eviction") || a.at - b.at),
    [
      { title: "at", number: true, cell: ({ at }) => clock((at - startedAt) / 1000) },
      { title: "stage", cell: ({ at }) => placeOf(spans, at) },
      {
        title: "PodDisruptionBudget",
        cell: ({ namespace, name }) => html`<code>${namespace}/${name}</code>`,
      },
      {
        title: "cause",
        cell: ({ cause }) => (cause === "eviction" ? html`<b class="fail">eviction</b>` : cause),
      },
      { title: "pod", cell: ({ pod }) => html`<code>${pod ?? "–"}</code>` },
      { title: "healthy", number: true, cell: ({ healthy }) => String(healthy) },
      { title: "wanted", number: true, cell: ({ desired }) => String(desired) },
      {
        title: "for",
        number: true,
        cell: ({ at, until }) => (until === null ? "to the end" : duration(until - at)),
      },
    ],
    20,
  );
}

export function stepTable(steps: readonly Step[]): Html {
  return table("Steps", steps, [
    { title: "stage", cell: ({ stage: name }) => name },
    { title: "step", cell: ({ what }) => what },
    { title: "result", cell: ({ passed }) => mark(passed) },
    { title: "seconds", number: true, cell: ({ seconds }) => seconds.toFixed(1) },
    { title: "seen", cell: ({ seen }) => seenOf(seen) },
  ]);
}

/** A step's result may be long, so everything after its first line is folded. */
function seenOf(seen: string): Html | string {
  const [first = "", ...rest] = seen.trimEnd().split("\n");
  if (rest.length === 0) return first;
  return html`<details>
    <summary>${first}</summary>
    <pre>${rest.join("\n")}</pre>
  </details>`;
}
