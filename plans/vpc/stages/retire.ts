import { stage } from "../stage.ts";
import { deletionVerifiedBy } from "../texts.ts";

export const retire = stage({
  name: "retire",
  deletes: true,
  does: ({ config }) =>
    `Deletes the workers' Auto Scaling groups, launch templates, load balancer, target group and security group in ${config.old.name}.`,
  gate: ({ need }) => [
    need.groupsEmpty("old"),
    need.drained("old"),
    need.volumesDetached("old"),
    need.noTargets("old"),
    need.balancerIdle("old"),
    need.securityGroupUnused("old"),
    need.recordsPointTo("migration"),
    need.etcdHealthy(),
  ],
  conflicts: ({ conflicts }) =>
    conflicts.ingressProtection("old", { deletedAt: "retire", ifProtected: "refuse" }),
  before: (run) => run.snapshot(),
  check: ({ need }) => [
    need.groupsEmpty("old"),
    need.recordsPointTo("migration"),
    need.someTargetHealthy("migration"),
  ],
  sideEffects: [deletionVerifiedBy("retired")],
  back: { impossible: "a new migration can create these resources again; none of them held data" },
});
