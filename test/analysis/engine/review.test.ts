/** The engine's account of a preview, read as a gate in CI reads it. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { reviewEvents } from "../../../analysis/engine/review.ts";
import { annotations, summary } from "../../../commands/review/github.ts";
import { stageDeletes } from "../../../plans/outline.ts";

const URN = "urn:pulumi:prod::p::command:local:Command::legacy";
const END = {
  summaryEvent: { maybeCorrupt: false, durationSeconds: 1, resourceChanges: { create: 2, same: 1 } },
};

const log = (...events: readonly object[]): string => events.map((event) => JSON.stringify(event)).join("\n");

const policy = (more: object) => ({
  policyEvent: {
    resourceUrn: URN,
    color: "raw",
    policyName: "no-reversing-delete",
    policyPackName: "migration",
    enforcementLevel: "mandatory",
    message:
      "<{%fg 1%}>A Command has none.\nit has a `delete` script\n  why:    it runs last\n  repair: leave it out<{%reset%}>\n",
    ...more,
  },
});

test("a preview without a word passes", () => {
  const review = reviewEvents(log(END), stageDeletes);
  expect(review).toEqual({ findings: [], changes: { create: 2, same: 1 } });
  expect(summary(review)).toContain("### Preview: no blocking findings\n\nChanges: 2 create, 1 same.");
});

test("what policies say becomes findings, with the pack's own words", () => {
  const { findings } = reviewEvents(
    log(policy({}), policy({ enforcementLevel: "advisory", message: "so so" }), END),
    stageDeletes,
  );
  expect(findings).toEqual([
    {
      code: "no-reversing-delete",
      severity: "refuse",
      subject: "legacy",
      message: "it has a `delete` script",
      rule: "it runs last",
      repair: "leave it out",
    },
    expect.objectContaining({ severity: "warn", message: "so so" }),
  ]);
});

test("a policy that was skipped for an unknown value is not decided, whatever its level (PUL-12)", () => {
  const message =
    "can't run policy 'pdb-allows-drain' from policy pack 'other@v1.0.0' during preview: spec.minAvailable is unknown";
  const { findings } = reviewEvents(
    log(policy({ enforcementLevel: "advisory", message }), END),
    stageDeletes,
  );
  expect(findings).toMatchObject([{ severity: "refuse", message: `not decided: ${message}` }]);
});

test("an Auto Scaling group ends what its lower maximum leaves no room for, whatever the program once gave as size", () => {
  const state = (maxSize: number) => ({
    inputs: { name: "workers", desiredCapacity: 3, maxSize },
    outputs: { name: "workers", desiredCapacity: 20, maxSize: 30 },
  });
  const type = "aws:autoscaling/group:Group";
  const metadata = { op: "update", urn: URN, type, old: state(30), new: state(10), diffs: ["maxSize"] };
  expect(reviewEvents(log({ resourcePreEvent: { metadata } }, END), stageDeletes).findings).toMatchObject([
    { code: "ENGINE-SHRINKS", message: expect.stringContaining("from 20 to 10 instances") as string },
  ]);
});

test("errors count, and so does an end that never came", () => {
  const error = {
    diagnosticEvent: { severity: "error", message: "<{%reset%}>no route to host\n", color: "raw" },
  };
  const found = reviewEvents(`${log(error)}\n{"summaryEv`, stageDeletes);
  expect(found.findings.map(({ code, message }) => `${code}: ${message}`)).toEqual([
    "ENGINE-ERROR: no route to host",
    expect.stringMatching(/^PREVIEW-UNFINISHED/) as string,
  ]);
  expect(summary(found)).toContain("The preview did not finish.");
  for (const other of ["", '{\n  "steps": []\n}\n'])
    expect(reviewEvents(other, stageDeletes).findings).toMatchObject([
      { code: "PREVIEW-UNFINISHED", repair: expect.stringContaining("--event-log") as string },
    ]);
});

test("annotations put what blocks first, and nothing in them ends a line or a property", () => {
  const odd = policy({ message: "It is right.\n100 % wrong:\n  repair: a, b" });
  const lines = annotations(
    reviewEvents(log(policy({ enforcementLevel: "advisory" }), odd, END), stageDeletes).findings,
  );
  expect(lines).toEqual([
    "::error title=no-reversing-delete%3A legacy::100 %25 wrong:%0Arule: It is right.%0Arepair: a, b",
    expect.stringMatching(/^::warning /) as string,
  ]);
});

test("whatever stands in the file: findings, never an exception", () => {
  const events = fc.array(fc.oneof(fc.json(), fc.string(), fc.constant(log(policy({})))), { maxLength: 5 });
  fc.assert(
    fc.property(events, (lines) => {
      const review = reviewEvents(lines.join("\n"), stageDeletes);
      expect(summary(review)).toContain("### Preview");
      expect(review.findings.length).toBeGreaterThan(0);
    }),
  );
});
