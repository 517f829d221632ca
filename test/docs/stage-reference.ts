/**
 * Generates the section "The stages" of each plan's page from the stages of its example stack.
 * `node test/docs/stage-reference.ts [PLAN…]` rewrites the pages of the given plans, or of all plans.
 */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe } from "../../analysis/finding.ts";
import type { Stage } from "../../plans/stage.ts";
import { Settings as ServerSettings } from "../../plans/server/settings.ts";
import { serverStages } from "../../plans/server/index.ts";
import { resolveSettings as settleUpgrade } from "../../plans/upgrade/settings.ts";
import { upgradeStages } from "../../plans/upgrade/index.ts";
import { resolveSettings as settleVpc } from "../../plans/vpc/settings.ts";
import { vpcStages } from "../../plans/vpc/index.ts";
import { copyStages } from "../../plans/vpc/copy/index.ts";
import { copySettings } from "../../plans/vpc/copy/settings.ts";
import { copyExample, exampleFacts, exampleStack, page, PLANS, ROOT } from "./example.ts";

export const STAGE_PAGES = [...PLANS, "vpc-copy-reference"] as const;
type StagePage = (typeof STAGE_PAGES)[number];

export const pageOf = (plan: StagePage): string => `docs/${plan}.md`;

const BEGIN = "<!-- stages: made by `node test/docs/stage-reference.ts`, do not edit -->";
const END = "<!-- end of stages -->";

export const exampleStages: Readonly<Record<StagePage, () => readonly Stage[]>> = {
  server: () => serverStages(new ServerSettings(exampleStack("server").server)),
  upgrade: () => {
    const settled = settleUpgrade(exampleStack("upgrade").upgrade, exampleFacts);
    if (!settled.ok) throw new Error(settled.problems.map(describe).join("\n"));
    return upgradeStages(settled.settings, exampleFacts);
  },
  vpc: () => vpcStages(settleVpc(exampleStack("vpc").vpc)),
  "vpc-copy-reference": () => copyStages(copySettings(copyExample())),
};

/** The plan's page with the section regenerated. */
export function withStages(plan: StagePage): string {
  const text = page(pageOf(plan));
  const begin = text.indexOf(BEGIN);
  const end = text.indexOf(END);
  if (begin === -1 || end < begin)
    throw new Error(`${pageOf(plan)} is missing the markers around its stages`);
  const sections = exampleStages[plan]().map(section).join("\n\n");
  return `${text.slice(0, begin)}${BEGIN}\n\n${sections}\n\n${text.slice(end)}`;
}

function section(stage: Stage, index: number): string {
  const artefacts = stage.check.flatMap((one) => (one.condition === "artefact" ? [one.with.name] : []));
  const check = stage.check.filter((one) => one.condition !== "artefact");
  return [
    `### ${index + 1}. \`${stage.name}\``,
    "",
    stage.does,
    "",
    `- Gate: ${list(stage.gate.map((one) => one.says))}.`,
    ...(check.length === 0 ? [] : [`- Check: ${list(check.map((one) => one.says))}.`]),
    ...(artefacts.length === 0
      ? []
      : [`- Artefacts, each checked: ${artefacts.map((name) => `\`${name}\``).join(", ")}.`]),
    stage.undo.possible
      ? `- Undo: ${stage.undo.how}.`
      : `- **Cannot be undone.** Way back: ${stage.undo.wayBack}.`,
    ...(stage.sideEffects.length === 0
      ? []
      : ["- Side effects that no diff shows:", ...stage.sideEffects.map((effect) => `  - ${effect}`)]),
  ].join("\n");
}

const list = (sentences: readonly string[]): string => sentences.join("; ");

if (import.meta.main) {
  const named = process.argv.slice(2);
  for (const plan of STAGE_PAGES.filter((name) => named.length === 0 || named.includes(name)))
    writeFileSync(path.join(ROOT, pageOf(plan)), withStages(plan));
}
