import type { Member } from "../control-plane/settings.ts";
import { stage } from "../control-plane/stage.ts";

/** @param moved  how many members move before this one */
export function moveMember(member: Member, moved: number) {
  const separateEtcd = member.groups.length > 1;
  // While the first member moves, the others serve behind the old load balancer. Later, the moved ones serve behind the new one.
  const serving = (members: readonly Member[]): number => (moved === 0 ? members.length - 1 : moved);
  return stage({
    name: member.stage,
    does: ({ config }) =>
      `Moves control plane member ${member.name}: terminates its ${separateEtcd ? "machines" : "machine"} in ${config.old.name}${separateEtcd ? ", the API server's before etcd's, and launches new ones" : " and launches a new one"} in ${config.new.name}, in ${member.zone}. The member keeps its volume, and so its identity in etcd.`,
    gate: ({ need, members }) => [
      need.peeringActive(),
      ...need.member.releasable(member, "old"),
      need.apiTargets(serving(members)),
      need.apiPointsTo("balancer"),
      need.member.canRestart(member),
    ],
    forecast: ({ forecast }, world) => forecast.memberDrain(world, member),
    before: (run) => run.releaseMember(member, "old"),
    after: (run) => run.waitForMember(member, "new"),
    check: ({ need, members }) => [
      need.etcdHealthy(),
      need.member.runIn(members.slice(0, moved + 1), "new"),
      ...(moved + 1 < members.length ? [need.member.runIn(members.slice(moved + 1), "old")] : []),
      ...need.member.volumes(member),
      need.apiTargets(moved === 0 ? serving(members) : moved + 1),
    ],
    sideEffects: ({ move, members, first }) => [
      `only ${members.length - 1} of ${members.length} etcd members vote during the move; if another one fails, etcd accepts no writes until one of them is back`,
      `pods that are not tied to the ${separateEtcd ? "machines" : "machine"} are evicted, within their PodDisruptionBudgets`,
      "a new Auto Scaling group inherits the old group's settings, tags and suspended processes, but not its lifecycle hooks, scaling policies, warm pool, or other target groups and security groups",
      ...(moved === 1
        ? [
            `until this member is back, only member ${first.name} answers requests to ${move.api.names.join(", ")}`,
          ]
        : []),
    ],
    back: {
      does: ({ config }) =>
        `the member moves back, whatever state it is in: ${separateEtcd ? "its machines are terminated, and new ones are" : "its machine is terminated, and a new one is"} launched in ${config.old.name} with the same volume`,
      gate: ({ need, members }) => [
        ...need.member.releasable(member, "new", { mayBeDown: true }),
        need.apiTargets(serving(members)),
        need.member.canRestart(member),
      ],
      // Going back is the remedy for a member that does not come up.
      before: (run) => run.releaseMember(member, "new", { mayBeDown: true }),
      after: (run, { move }) => {
        run.waitForMember(member, "old");
        // An interrupted move may have deregistered a machine that then stayed, and nothing else registers it again.
        run.widenTargets(move.api);
      },
    },
  });
}
