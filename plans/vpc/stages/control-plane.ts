import { stage } from "../control-plane/stage.ts";

export const controlPlane = stage({
  name: "control-plane",
  does: ({ config, move, members, oldSecurityGroup }) =>
    `Adopts the control plane in ${config.old.name} unchanged: ${members.length} members with their Auto Scaling groups, launch templates and volumes, security group ${oldSecurityGroup}, load balancer ${move.api.loadBalancer}, and ${move.api.names.join(", ")}. Creates security group ${move.securityGroup} in ${config.new.name}. The new, the old and the workers' security groups allow each other.`,
  gate: ({ need, members }) => [
    need.apiStaysReachable(),
    need.apiClientsAllowed(),
    need.peeringActive(),
    ...need.controlPlaneGroup(),
    need.etcdHealthy(),
    ...members.flatMap((member) => [...need.member.movable(member, "old"), ...need.member.volumes(member)]),
    ...members.map((member) => need.member.canRestart(member, member.stage)),
    need.member.runIn(members, "old"),
    need.apiPointsTo("balancer"),
    need.apiTargets(members.length),
  ],
  conflicts: ({ conflicts }, known) =>
    conflicts.all(
      conflicts.unadoptedControlPlane(known),
      conflicts.apiBalancer({ deletedAt: "api-retire", ifProtected: "warn" }),
    ),
  check: ({ need, members }) => [
    need.etcdHealthy(),
    need.member.runIn(members, "old"),
    need.apiPointsTo("balancer"),
    need.apiTargets(members.length),
  ],
  sideEffects: ({ config }) => [
    "control plane machines that launch from now on get their image, instance type and user data from this program's launch template",
    `the control plane's machines become reachable from ${config.new.name} on port ${config.controlPlane.apiPort}, and members in the two VPCs can reach each other`,
  ],
  back: {
    impossible:
      "the control plane has not changed, and the stack can stay at this stage for as long as you like",
  },
});
