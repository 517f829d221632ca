/** One member of the control plane at a time, and its group only after its machine has ended. */
import { expect, test } from "vitest";
import type { CommandDocument } from "../../analysis/documents/command.ts";
import type { ResourceView } from "../../policies/view.ts";
import { reportsOf, ruleNamed } from "./judge.ts";
import { resource, urn } from "./program.ts";

const MEMBER = "cluster-migration:aws:ControlPlaneMember$aws:autoscaling/group:Group";

const released = (member: string, more: Partial<CommandDocument> = {}): ResourceView => {
  const document: CommandDocument = {
    command: "release-member",
    stack: "o/p/s",
    plan: "vpc",
    stage: `member-${member}`,
    irreversible: true,
    history: false,
    cluster: { kubeconfig: "x", context: "x" },
    bound: { clusterUid: "c", nodes: {} },
    out: "out",
    spec: { group: `prod-${member}` },
    ...more,
  };
  return resource({
    urn: urn("command:local:Command", `release-${member}`),
    props: { stdin: JSON.stringify(document), triggers: [1] },
  });
};

const group = (member: string, ...after: readonly ResourceView[]): ResourceView =>
  resource({
    urn: urn(MEMBER, `member-${member}-group`),
    props: { name: `prod-${member}` },
    dependencies: after.map((one) => one.urn),
    opts: { protect: false, ignoreChanges: [], deleteBeforeReplace: true, additionalSecretOutputs: [] },
  });

const judge = (...views: readonly ResourceView[]) =>
  reportsOf(ruleNamed("one-member-at-a-time"), views).map(({ at, message }) => [at, message.split("\n")[0]]);

const [a, b] = [released("a"), released("b")];

test("a member that moves, and others that stay", () => {
  expect(judge(a, group("a", a), group("b"))).toEqual([]);
});

test("one that moved in an earlier stage is history", () => {
  expect(judge(released("a", { history: true }), b, group("a"), group("b", b))).toEqual([]);
});

test("two in one update", () => {
  expect(judge(a, b, group("a", a), group("b", b))).toEqual([
    ["release-b", "command 'release-a' and command 'release-b' release 2 members in one update"],
  ]);
});

test("a group that does not wait", () => {
  expect(judge(a, group("a"))).toEqual([
    [
      "member-a-group",
      "group 'member-a-group' does not wait for command 'release-a', so it may terminate a machine that the other members need",
    ],
  ]);
});

test("either group of a member with two machines waits", () => {
  const both = released("a", { spec: { group: "prod-etcd-a", apiGroup: "prod-a" } });
  expect(judge(both, group("a", both), group("etcd-a", both))).toEqual([]);
  expect(judge(both, group("a"), group("etcd-a")).map(([at]) => at)).toEqual([
    "member-a-group",
    "member-etcd-a-group",
  ]);
});

test("only a member's group may go before its replacement is there", () => {
  const rule = ruleNamed("no-delete-before-replace");
  const workers = resource({ ...group("a"), urn: urn("aws:autoscaling/group:Group", "workers") });
  expect(reportsOf(rule, [group("a"), workers]).map(({ at }) => at)).toEqual(["workers"]);
});

test("the copy of a member's group must wait for its release", () => {
  const release = released("a", { spec: { group: "prod-a", successor: "copy" } });
  const copy = (...dependencies: string[]) =>
    resource({ urn: urn("aws:autoscaling/group:Group", "copy"), props: { name: "copy" }, dependencies });
  expect(judge(release, copy(release.urn))).toEqual([]);
  expect(judge(release, copy()).join()).toContain("a second machine for the same volumes");
});
