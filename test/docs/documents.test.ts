/** The documents say what the program does: each of these fails when one of the two changes alone. */
import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { format } from "prettier";
import { expect, test } from "vitest";
import { z } from "zod";
import { exampleStack, page, PLANS, ROOT } from "./example.ts";
import { pageOf, STAGE_PAGES, withStages } from "./stage-reference.ts";

test.each(PLANS)("the example stack of plan %s parses", (plan) => {
  expect(exampleStack(plan).plan).toBe(plan);
});

test.each(STAGE_PAGES)("the page of plan %s has the plan's stages as they are", async (plan) => {
  const now = await format(withStages(plan), { parser: "markdown", printWidth: 110 });
  expect(page(pageOf(plan)), "node test/docs/stage-reference.ts, then make format").toBe(now);
});

test("each package that the program needs has its line in docs/architecture.md", () => {
  const { dependencies } = z
    .object({ dependencies: z.record(z.string(), z.string()) })
    .parse(JSON.parse(page("package.json")));
  const text = page("docs/architecture.md");
  expect(Object.keys(dependencies).filter((name) => !text.includes(`\`${name}\``))).toEqual([]);
});

const PAGES = [
  "README.md",
  "CONTRIBUTING.md",
  "CHANGELOG.md",
  ...readdirSync(path.join(ROOT, "docs"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".md"))
    .map((name) => `docs/${name}`),
];

test.each(PAGES)("the links in %s lead to files and headings that are there", (file) => {
  const broken = [...page(file).matchAll(/\]\((?!https?:)([^)\s]+)\)/gu)].flatMap(([, link = ""]) => {
    const [target = "", heading] = link.split("#");
    const to = target === "" ? file : path.join(path.dirname(file), target);
    if (!existsSync(path.join(ROOT, to))) return [link];
    return heading === undefined || headings(page(to)).includes(heading) ? [] : [link];
  });
  expect(broken).toEqual([]);
});

/** Anchors as code hosts make them. */
function headings(text: string): string[] {
  return [...text.matchAll(/^#+ (.+)$/gmu)].map(([, title = ""]) =>
    title
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-"),
  );
}
