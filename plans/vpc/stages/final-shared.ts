import { stage } from "../stage.ts";

export const finalShared = stage({
  name: "final-shared",
  does: ({ config, fleets: { final } }) =>
    `Creates a second set of the workers' shared resources in ${config.new.name}, without the suffix: security group ${final.securityGroup}, load balancer ${final.loadBalancer} and target group ${final.targetGroup}. The workers with suffix ${config.suffix} also register with this target group.`,
  gate: ({ need }) => [
    need.trafficPolicy("Local"),
    need.recordsPointTo("migration"),
    need.someTargetHealthy("migration"),
  ],
  conflicts: ({ conflicts }, known) =>
    conflicts.all(
      conflicts.finalBalancerNames("final-shared", known),
      conflicts.ingressBalancer("migration", { deletedAt: "final-retire", ifProtected: "warn" }),
    ),
  check: ({ need }) => [need.someTargetHealthy("final"), need.someTargetHealthy("migration")],
  back: {
    does: ({ fleets }) =>
      `load balancer ${fleets.final.loadBalancer}, its target group and the security group are deleted`,
    gate: ({ need }) => [need.balancerIdle("final"), need.securityGroupUnused("final", "migration")],
  },
});
