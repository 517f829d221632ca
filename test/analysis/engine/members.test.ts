/** What the engine may do to the groups of the control plane's machines. */
import { expect, test } from "vitest";
import { stepFindings } from "../../../analysis/engine/steps.ts";
import type { EngineStep } from "../../../analysis/engine/step.ts";
import { stageDeletes } from "../../../plans/outline.ts";

const MEMBER = "cluster-migration:aws:ControlPlaneMember$aws:autoscaling/group:Group";
const state = (inputs: Readonly<Record<string, unknown>>) => ({ inputs, retainOnDelete: false });

/** Deleted first, as its options have it. */
const replaced = (member: string): EngineStep[] =>
  (["delete-replaced", "replace", "create-replacement"] as const).map((op) => ({
    urn: `urn:pulumi:prod::p::${MEMBER}::member-${member}-group`,
    type: "aws:autoscaling/group:Group",
    op,
    old: state({ name: `prod-${member}` }),
    new: op === "delete-replaced" ? null : state({ name: `prod-${member}` }),
  }));

const command = (member: string, more: Readonly<Record<string, unknown>> = {}): EngineStep => ({
  urn: `urn:pulumi:prod::p::command:local:Command::release-${member}`,
  type: "command:local:Command",
  op: "create",
  old: null,
  new: state({
    stdin: JSON.stringify({
      command: "release-member",
      history: false,
      spec: { group: `prod-${member}` },
      ...more,
    }),
  }),
});

const codes = (...steps: readonly EngineStep[]): string[] =>
  stepFindings(steps, stageDeletes).map(
    ({ severity, code, subject }) => `${severity} ${code} ${subject.split("::").at(-1) ?? ""}`,
  );

test("one member is replaced once its machine has been ended", () => {
  expect(codes(command("a"), ...replaced("a"))).toEqual([]);
});

test.each([
  ["no command", []],
  ["another member's", [command("b")]],
  ["one of an earlier stage", [command("a", { history: true })]],
  ["one that does something else", [command("a", { command: "settle-member" })]],
])("a group with its machine in it: %s", (_, commands) => {
  expect(codes(...commands, ...replaced("a"))).toEqual([
    "refuse ENGINE-MEMBER-RUNS aws:autoscaling/group:Group 'member-a-group'",
  ]);
});

test("two members at once, whoever has ended their machines", () => {
  expect(codes(command("a"), command("b"), ...replaced("a"), ...replaced("b"))).toEqual([
    "refuse ENGINE-MEMBERS control plane",
  ]);
});

const both = { spec: { group: "prod-etcd-a", apiGroup: "prod-a" } };

test("both machines of one member, once a command has ended them", () => {
  expect(codes(command("a", both), ...replaced("a"), ...replaced("etcd-a"))).toEqual([]);
  expect(codes(command("a"), ...replaced("a"), ...replaced("etcd-a"))).toEqual([
    "refuse ENGINE-MEMBERS control plane",
    "refuse ENGINE-MEMBER-RUNS aws:autoscaling/group:Group 'member-etcd-a-group'",
  ]);
  expect(codes(command("a", both), command("b"), ...replaced("etcd-a"), ...replaced("b"))).toEqual([
    "refuse ENGINE-MEMBERS control plane",
  ]);
});
