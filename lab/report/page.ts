/** The whole report as one HTML page that needs nothing else: no script, no font, no picture from elsewhere. */
import type { RehearsalData } from "./data.ts";
import { fewest } from "../watch/voters.ts";
import { figuresOf } from "./figures.ts";
import { html, type Html } from "./html.ts";
import type { Figure } from "./scene.ts";
import { STYLE } from "./style.ts";
import { budgetTable, dipTable, failureTable, stageTable, stepTable, trafficTable } from "./tables.ts";
import { count, duration, latency, plural } from "./text.ts";
import { spansOf } from "./timeline.ts";
import { verdictOf } from "./verdict.ts";

export function page(data: RehearsalData): string {
  const { passed } = verdictOf(data);
  return html`<!doctype html>
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <title>${passed ? "✓" : "✗"} ${data.title}</title>
        <style>
          ${STYLE}
        </style>
      </head>
      <body>
        <main>
          <header>
            <h1>${data.title}</h1>
            <div class="muted">
              ${moment(data.startedAt)}, ${duration(data.finishedAt - data.startedAt)}${factor(data)}
            </div>
          </header>
          ${verdict(data)} ${tiles(data)} ${failures(data)} ${figures(data)} ${stages(data)} ${traffic(data)}
          ${budgets(data)} ${steps(data)} ${facts(data)}
        </main>
      </body>
    </html> `.text;
}

/** `2025-12-01 18:27:03 UTC` */
const moment = (at: number): string => `${new Date(at).toISOString().slice(0, 19).replace("T", " ")} UTC`;

const factor = ({ timeFactor }: RehearsalData): string =>
  timeFactor === null || timeFactor === 1
    ? ""
    : `; the cloud's delays (boot, health checks, deregistration) were ${timeFactor} times shorter than configured`;

/** One line that says it all: also the rehearsal's last line in a terminal. */
export function summaryLine({
  traffic,
  stages: all,
  steps: tried,
  startedAt,
  finishedAt,
}: RehearsalData): string {
  return [
    ...(traffic === null ? [] : [`${plural(traffic.sent, "request")}, ${count(traffic.failed)} failed`]),
    ...(all.length === 0 ? [] : [plural(all.length, "stage")]),
    `${plural(tried.length, "step")}, ${count(tried.filter(({ passed }) => !passed).length)} failed`,
    duration(finishedAt - startedAt),
  ].join(" · ");
}

function verdict(data: RehearsalData): Html {
  const { passed, reasons } = verdictOf(data);
  return html`<div class="verdict ${passed ? "passed" : "failed"}">
    <strong class="${passed ? "pass" : "fail"}">${passed ? "✓ Passed" : "✗ Failed"}</strong>
    <div>${summaryLine(data)}</div>
    ${
      reasons.length === 0
        ? null
        : html`<ul>
            ${reasons.map((reason) => html`<li>${reason}</li>`)}
          </ul>`
    }
  </div>`;
}

function tiles({ traffic: sent, world, controlPlane, stages: all }: RehearsalData): Html | null {
  const shown: [name: string, value: string, more: string][] = [];
  if (sent !== null) {
    shown.push(["Requests", count(sent.sent), `${sent.rate} a second`]);
    shown.push(["Failed requests", count(sent.failed), `sent twice: ${count(sent.retried)}`]);
    shown.push([
      "Latency p50 / p99",
      `${latency(sent.p50)} / ${latency(sent.p99)}`,
      `slowest ${latency(sent.max)}`,
    ]);
  }
  if (world !== null) {
    const violations = world.dips.filter(({ cause }) => cause === "eviction").length;
    const accepted = world.evictions.filter(({ code }) => code === 201).length;
    shown.push(["Budget violations", count(violations), plural(world.budgets.length, "budget")]);
    shown.push([
      "Evictions",
      count(accepted),
      `refused: ${count(world.evictions.filter(({ code }) => code === 429).length)}`,
    ]);
  }
  if (controlPlane !== null) {
    const { voters, members, api } = controlPlane;
    const least = fewest(voters)?.serving.length ?? 0;
    shown.push(["Fewest voters", `${least} of ${members}`, `${count(voters.looks)} looks`]);
    const again = count(api.writes.retried + api.reads.retried);
    shown.push(["Failed API calls", count(api.writes.failed + api.reads.failed), `sent again: ${again}`]);
  }
  if (all.length > 0) {
    const changed = all.reduce((sum, { changes }) => sum + changes.resources.length, 0);
    shown.push(["Stages", count(all.length), `${plural(changed, "change")} of resources`]);
  }
  if (shown.length === 0) return null;
  return html`<dl class="tiles">
    ${shown.map(
      ([name, value, more]) =>
        html`<div>
          <dt>${name}</dt>
          <dd>${value}<small>${more}</small></dd>
        </div>`,
    )}
  </dl>`;
}

function failures(data: RehearsalData): Html | null {
  const { traffic: sent, startedAt } = data;
  if (sent === null || sent.failed === 0) return null;
  const kinds = Object.entries(sent.byFailure).map(([kind, number]) => `${kind}: ${count(number)}`);
  return html`<section>
    <h2>Failed requests</h2>
    <p>${kinds.join("; ")}.</p>
    ${failureTable(sent, spansOf(data), startedAt)}
  </section>`;
}

function figures(data: RehearsalData): Html | null {
  const all = figuresOf(data);
  if (all.length === 0) return null;
  return html`<section>
    <h2>Over time</h2>
    <p>
      Minutes and seconds since the start; all charts have the same axis. Shaded and numbered: the stages,
      each from the start of its update; reddish where a request failed or a budget was violated.
    </p>
    ${all.map(figure)}
  </section>`;
}

function figure({ id, title, text, legend, picture }: Figure): Html {
  return html`<figure id="${id}">
    <figcaption>
      <div class="head">
        <h3>${title}</h3>
        <ul class="legend">
          ${legend.map(({ name, color }) => html`<li><i style="background:${color}"></i>${name}</li>`)}
        </ul>
      </div>
      <p>${text}</p>
    </figcaption>
    <div class="scroll">${picture}</div>
  </figure>`;
}

function stages(data: RehearsalData): Html | null {
  if (data.stages.length === 0) return null;
  return html`<section>
    <h2>What each stage changed</h2>
    <p>
      By the engine's own account, with the evidence of its gate, its check and its commands. Checksums are of
      the files' bytes.
    </p>
    ${stageTable(data)}
  </section>`;
}

function traffic({ traffic: sent, startedAt }: RehearsalData): Html | null {
  if (sent === null) return null;
  return html`<section>
    <h2>Traffic by stage</h2>
    <p>
      ${sent.byMode.fresh.sent} requests on new connections, ${sent.byMode.reused.sent} on kept ones that
      follow the name, ${sent.byMode.held.sent} on ones that stay open whatever the name says. A request has
      failed without a 200 within ${sent.limitSeconds} s. Sent twice: on a kept connection that the other side
      closed before the first byte of an answer, and again on a new one, as clients do.
    </p>
    ${trafficTable(sent, startedAt)}
  </section>`;
}

function budgets(data: RehearsalData): Html | null {
  const { world, startedAt } = data;
  if (world === null) return null;
  const spans = spansOf(data);
  const unseen = world.gaps.reduce((sum, { from, to }) => sum + to - from, 0);
  return html`<section>
    <h2>Disruption budgets</h2>
    <p>
      Counted from the API server's own watches, change by change, not from any log of the program's. Healthy:
      Ready, not being deleted, not accepted for eviction.
      ${
        world.gaps.length === 0
          ? "The watches never broke."
          : `The watches broke ${plural(world.gaps.length, "time")}, for ${duration(unseen)} in sum (${[...new Set(world.gaps.map(({ what }) => what))].join(", ")}): only the state after each gap was observed.`
      }
    </p>
    ${world.budgets.length === 0 ? html`<p>There was none.</p>` : budgetTable(world, spans, startedAt)}
    ${dips(data)}
  </section>`;
}

function dips(data: RehearsalData): Html | null {
  const { world, startedAt } = data;
  const found = world === null ? null : dipTable(world, spansOf(data), startedAt);
  if (found === null) return null;
  return html`<h3>Below the required minimum</h3>
    <p>
      Only an eviction is a violation: budgets do not protect a pod that fails or is deleted by other means.
    </p>
    ${found}`;
}

const steps = ({ steps: all }: RehearsalData): Html =>
  html`<section>
    <h2>Steps</h2>
    ${stepTable(all)}
  </section>`;

const facts = ({ facts: all }: RehearsalData): Html | null =>
  all.length === 0
    ? null
    : html`<section>
        <h2>Where it was run</h2>
        <dl class="facts">
          ${all.map(
            ([name, value]) =>
              html`<dt>${name}</dt>
                <dd>${value}</dd>`,
          )}
        </dl>
      </section>`;
