/** What was not read is never passed, whatever the question. */
import { describe, expect, it } from "vitest";
import { answer, CHECKS, Question, type Action } from "../../analysis/check/index.ts";
import type { World } from "../../analysis/world.ts";
import { inventory } from "./facts.ts";

const endpoint = "https://api.k8s.example:6443";

/** One of each. */
const QUESTIONS: Readonly<Record<Action, object>> = {
  "add-members": { members: ["b"] },
  apply: {},
  "connect-vpcs": {},
  "delete-claims": { claims: ["shop/data"] },
  drain: { nodes: ["old-1"] },
  "end-nodes": { nodes: ["old-1"] },
  "join-pools": { pools: [{ name: "fresh", kubelet: "v1.34.4" }] },
  "leave-member": { member: "a" },
  "move-member": { member: "a" },
  "promote-member": { member: "b" },
  "recreate-claims": { claims: ["shop/data"] },
  "rely-on-snapshot": {},
  "replace-endpoint": { from: endpoint, to: endpoint },
  "reset-member": { member: "a" },
  upgrade: { target: "v1.35.0" },
};

const nothing: World = {
  inventory: inventory({ nodes: [], unread: ["cluster", "nodes", "pods", "budgets", "workloads"] }),
};

describe.each(Object.entries(QUESTIONS))("%s", (action, more) => {
  const question = Question.parse({ action, ...more });
  const own = CHECKS.filter(({ actions }) => actions.some((one) => one === action)).map(({ name }) => name);

  it("is judged by checks, each with a name of its own", () => {
    expect(own.length).toBeGreaterThan(0);
    expect(new Set(own).size).toBe(own.length);
  });

  it("is not decided by any of them where nothing was read, and each says what it lacks", () => {
    const { findings, undecided } = answer(nothing, question);
    expect(findings).toEqual([]);
    expect(undecided.map(({ check }) => check)).toEqual(own);
    expect(undecided.every(({ missing }) => missing.length > 0)).toBe(true);
  });
});
