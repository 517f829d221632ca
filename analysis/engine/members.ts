/**
 * The engine replaces the Auto Scaling groups of control-plane members. Two groups cannot share a name and two
 * machines must never share a volume, so the old group is deleted first. That is safe only for one member at a time,
 * and only after a command has released its machine.
 */
import { z } from "zod";
import { defineRule, type Finding } from "../finding.ts";
import { groupsOf, MemberGroups } from "../etcd/machines.ts";
import { parseJsonAs } from "../support/json.ts";
import { stepSubject, type EngineStep } from "./step.ts";

/** The Pulumi type of a member's component. */
export const MEMBER_TYPE = "cluster-migration:aws:ControlPlaneMember";
/** The command that terminates a member's instance once its data is safe and the other members have quorum. */
export const RELEASE = "release-member";

export const isMemberGroup = ({ urn, type }: { readonly urn: string; readonly type: string }): boolean =>
  type === "aws:autoscaling/group:Group" && urn.includes(`${MEMBER_TYPE}$`);

const ENGINE_MEMBERS = defineRule({
  code: "ENGINE-MEMBERS",
  severity: "refuse",
  rule: "members are replaced one at a time, and only while all are healthy: etcd loses quorum if two of three are down",
  repair: "move one member per stage; check which settings changed since the last stage",
});

const ENGINE_MEMBER_RUNS = defineRule({
  code: "ENGINE-MEMBER-RUNS",
  severity: "refuse",
  rule: `the command '${RELEASE}' must release a member's machine first, with a snapshot and while the other members have quorum`,
  repair: "move a member only in its own stage; do not change its zone or the subnets between stages",
});

export function memberFindings(steps: readonly EngineStep[]): Finding[] {
  const replaced = steps
    .filter((step) => step.op === "delete-replaced" && isMemberGroup(step))
    .map((step) => ({ subject: stepSubject(step), group: String(step.old?.inputs["name"]) }));
  const released = new Map(steps.flatMap(releasedBy));
  const names = replaced.map(({ group }) => group).join(", ");
  const members = new Set(replaced.map(({ group }) => released.get(group) ?? group));
  return [
    ...(members.size < 2
      ? []
      : [ENGINE_MEMBERS("control plane", `${members.size} members are replaced at once: ${names}`)]),
    ...replaced
      .filter(({ group }) => !released.has(group))
      .map(({ subject, group }) =>
        ENGINE_MEMBER_RUNS(subject, `group ${group} is deleted while its machine is running`),
      ),
  ];
}

const Release = z.object({
  command: z.literal(RELEASE),
  history: z.literal(false),
  spec: MemberGroups,
});

/** Pairs each group that the step releases with the group that identifies its member. */
function releasedBy({ type, op, new: state }: EngineStep): (readonly [string, string])[] {
  if (type !== "command:local:Command" || !RUNS.has(op)) return [];
  const spec = parseJsonAs(Release, state?.inputs["stdin"])?.spec;
  return spec === undefined ? [] : groupsOf(spec).map((group) => [group, spec.group]);
}

const RUNS: ReadonlySet<string> = new Set(["create", "create-replacement", "update"]);
