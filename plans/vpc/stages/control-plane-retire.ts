import { stage } from "../control-plane/stage.ts";
import { deletionVerifiedBy } from "../texts.ts";

export const controlPlaneRetire = stage({
  name: "control-plane-retire",
  deletes: true,
  does: ({ config, oldSecurityGroup }) =>
    `Deletes security group ${oldSecurityGroup} of the old machines in ${config.old.name}, and the rules that reference it.`,
  gate: ({ need, members }) => [
    need.member.runIn(members, "new"),
    need.etcdHealthy(),
    need.apiTargets(members.length),
    need.oldSecurityGroupUnused(),
  ],
  check: ({ need, members }) => [need.member.runIn(members, "new"), need.etcdHealthy()],
  sideEffects: [deletionVerifiedBy("control-plane-moved")],
  back: {
    impossible: ({ config }) =>
      `the security group's original rules are lost. To bring members back to ${config.old.name}, run this migration again with the VPCs swapped`,
  },
});
