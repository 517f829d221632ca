import { z } from "zod";
import { isMemberGroup, RELEASE } from "../../analysis/engine/members.ts";
import { groupsOf, MemberGroups } from "../../analysis/etcd/machines.ts";
import { commandsOf, commandLabel, undecidedDocuments, type DocumentedCommand } from "../documents.ts";
import { readText } from "../reading.ts";
import { violation, type Rule, type Verdict } from "../rule.ts";
import type { StackView } from "../view.ts";

/** In copy mode, `successor` is the group that launches the next machine. */
const Release = MemberGroups.extend({ successor: z.string().optional() });

export const oneMemberAtATime: Rule = {
  name: "one-member-at-a-time",
  description:
    "Control-plane members are released one at a time, and a member's Auto Scaling group changes only after its release.",
  why: "with two of three members down, etcd loses quorum and accepts no writes (etcd, FAQ: failure tolerance); replacing a group with a running machine may terminate the leader or a member needed for quorum",
  repair: "move each member in a separate stage, and add its release command to its group's `dependsOn`",
  limits:
    "which groups the engine replaces; `commands/review` finds that in the preview's steps (docs/ci.md)",
  stack: (stack) => {
    const releases = commandsOf(stack).filter(({ live, document }) => live && document.command === RELEASE);
    const [, second] = releases;
    return [
      ...(second === undefined
        ? []
        : [
            violation(
              second.resource,
              `${releases.map(commandLabel).join(" and ")} release ${releases.length} members in one update`,
            ),
          ]),
      ...releases.flatMap((release) => orderVerdicts(stack, release)),
      ...undecidedDocuments(stack.resources),
    ];
  },
};

function orderVerdicts(stack: StackView, release: DocumentedCommand): Verdict[] {
  const member = Release.safeParse(release.document.spec);
  if (!member.success) return [];
  const groups = groupsOf(member.data);
  return stack.resources
    .filter((one) => {
      if (one.type !== "aws:autoscaling/group:Group") return false;
      const name = readText(one, "name").text ?? "";
      return name === member.data.successor || (isMemberGroup(one) && groups.includes(name));
    })
    .filter((group) => !stack.dependsOn(group, release.resource))
    .map((group) =>
      violation(
        group,
        `group '${group.name}' does not wait for ${commandLabel(release)}, so it may ${isMemberGroup(group) ? "terminate a machine that the other members need" : "launch a second machine for the same volumes"}`,
      ),
    );
}
