import { stage } from "../control-plane/stage.ts";

export const controlPlaneMoved = stage({
  name: "control-plane-moved",
  mayBeLast: true,
  does: ({ config }) =>
    `Verifies that the control plane runs in ${config.new.name}, and that none of its resources are left in ${config.old.name}.`,
  gate: ({ need }) => [need.oldSecurityGroupGone()],
  check: ({ need, members }) => [
    need.oldSecurityGroupGone(),
    need.member.runIn(members, "new"),
    need.etcdHealthy(),
    need.apiTargets(members.length),
    need.apiPointsTo("balancer"),
  ],
  back: { impossible: "nothing was changed in this stage" },
});
