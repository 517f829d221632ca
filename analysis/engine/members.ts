/**
 * Machines of the control plane, whose groups the engine replaces: under its own name a group cannot stand twice, and two machines
 * must never have one volume. So it goes first, one at a time, and only after its machine was taken off the cluster by a command.
 */
import { z } from "zod";
import { refuse, type Finding } from "../finding.ts";
import { groupsOf, MemberGroups } from "../etcd/machines.ts";
import type { EngineStep } from "./steps.ts";

/** Of the component that a member is. */
export const MEMBER_TYPE = "cluster-migration:aws:ControlPlaneMember";
/** The command that ends a member's machine, once its data is safe and the others are a quorum. */
export const RELEASE = "release-member";

export const isMemberGroup = ({ urn, type }: { readonly urn: string; readonly type: string }): boolean =>
  type === "aws:autoscaling/group:Group" && urn.includes(`${MEMBER_TYPE}$`);

/** What the engine's steps do to groups of members. */
export function memberFindings(steps: readonly EngineStep[]): Finding[] {
  const replaced = steps
    .filter((step) => step.op === "delete-replaced" && isMemberGroup(step))
    .map(({ urn, old }) => ({ urn, group: String(old?.inputs["name"]) }));
  const released = new Map(steps.flatMap(releasedBy));
  const names = replaced.map(({ group }) => group).join(", ");
  const members = new Set(replaced.map(({ group }) => released.get(group) ?? group));
  return [
    ...(members.size < 2
      ? []
      : [
          refuse(
            "ENGINE-MEMBERS",
            "control plane",
            `${members.size} members are replaced at once: ${names}`,
            "one member at a time, the next when all are healthy again: with two of three away etcd has no quorum",
            "move one in each stage; see which settings differ from those of the last stage",
          ),
        ]),
    ...replaced
      .filter(({ group }) => !released.has(group))
      .map(({ urn, group }) =>
        refuse(
          "ENGINE-MEMBER-RUNS",
          `aws:autoscaling/group:Group '${urn.split("::").slice(3).join("::")}'`,
          `group ${group} is deleted with the machine in it`,
          `a member is taken off its machine by the command '${RELEASE}' first: with a snapshot, and the others a quorum`,
          "a member moves in the stage that is there for it; between two stages leave its zone, and the subnets, alone",
        ),
      ),
  ];
}

const Release = z.object({
  command: z.literal(RELEASE),
  history: z.literal(false),
  spec: MemberGroups,
});

/** Each group whose machine a command ends, with the one that stands for its member. */
function releasedBy({ type, op, new: state }: EngineStep): (readonly [string, string])[] {
  const stdin = state?.inputs["stdin"];
  if (type !== "command:local:Command" || !RUNS.has(op) || typeof stdin !== "string") return [];
  try {
    const document = Release.safeParse(JSON.parse(stdin));
    if (!document.success) return [];
    const { spec } = document.data;
    return groupsOf(spec).map((group) => [group, spec.group]);
  } catch {
    return [];
  }
}

const RUNS: ReadonlySet<string> = new Set(["create", "create-replacement", "update"]);
