import { stage } from "../stage.ts";
import { deletionVerifiedBy } from "../texts.ts";

export const finalRetire = stage({
  name: "final-retire",
  deletes: true,
  does: ({ config }) =>
    `Deletes the Auto Scaling groups, launch templates, load balancer, target group and security group with suffix ${config.suffix}.`,
  gate: ({ need }) => [
    need.groupsEmpty("migration"),
    need.volumesDetached("migration"),
    need.balancerIdle("migration"),
    need.securityGroupUnused("migration", "final"),
    need.recordsPointTo("final"),
    need.etcdHealthy(),
  ],
  conflicts: ({ conflicts }) =>
    conflicts.ingressProtection("migration", { deletedAt: "final-retire", ifProtected: "refuse" }),
  before: (run) => run.snapshot(),
  check: ({ need }) => [need.groupsEmpty("migration"), ...need.serving("final")],
  sideEffects: ({ config, deletesOldVpc }) => [
    deletionVerifiedBy("final-network"),
    ...(deletesOldVpc ? [`VPC ${config.old.name} is no longer protected against deletion`] : []),
  ],
  back: {
    impossible: "none of these resources held data, and the resources without the suffix have replaced them",
  },
});
