import { isMemberGroup, RELEASE } from "../../analysis/engine/members.ts";
import { groupsOf, MemberGroups } from "../../analysis/etcd/machines.ts";
import { commandsOf, named, undecidedDocuments, type DocumentedCommand } from "../documents.ts";
import { readText } from "../reading.ts";
import { violation, type Rule, type Verdict } from "../rule.ts";
import type { StackView } from "../view.ts";

export const oneMemberAtATime: Rule = {
  name: "one-member-at-a-time",
  demands:
    "One member of the control plane is taken off its machine at a time, and its group changes only after that.",
  why: "with two of three members away etcd has no quorum and takes no writes (etcd, FAQ: failure tolerance); a group that is replaced with its machine running ends a member that leads, or that the others need",
  repair: "move each member in a stage of its own; give its group the release in `dependsOn`",
  limits: "what the engine replaces is in the preview's steps (`commands/review`, docs/ci.md)",
  stack: (stack) => {
    const releases = commandsOf(stack).filter(({ live, document }) => live && document.command === RELEASE);
    const [, second] = releases;
    return [
      ...(second === undefined
        ? []
        : [
            violation(
              second.resource,
              `${releases.map(named).join(" and ")} take ${releases.length} members off their machines in one update`,
            ),
          ]),
      ...releases.flatMap((release) => changedAfter(stack, release)),
      ...undecidedDocuments(stack.resources),
    ];
  },
};

function changedAfter(stack: StackView, release: DocumentedCommand): Verdict[] {
  const member = MemberGroups.safeParse(release.document.spec);
  if (!member.success) return [];
  const groups = groupsOf(member.data);
  return stack.resources
    .filter((one) => isMemberGroup(one) && groups.includes(readText(one, "name").text ?? ""))
    .filter((group) => !stack.after(group, release.resource))
    .map((group) =>
      violation(
        group,
        `group '${group.name}' does not wait for ${named(release)}: it may end its machine while the others need it`,
      ),
    );
}
