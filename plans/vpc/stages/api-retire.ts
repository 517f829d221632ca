import { stage } from "../control-plane/stage.ts";
import { deletionVerifiedBy } from "../texts.ts";

export const apiRetire = stage({
  name: "api-retire",
  deletes: true,
  does: ({ config, move }) =>
    `Deregisters the machines from load balancer ${move.api.loadBalancer} in ${config.old.name}, and deletes it with its target group and listener.`,
  gate: ({ need, first }) => [
    need.apiPointsTo("member"),
    need.member.runIn([first], "new"),
    need.etcdHealthy(),
  ],
  conflicts: ({ conflicts }) => conflicts.apiBalancer({ deletedAt: "api-retire", ifProtected: "refuse" }),
  check: ({ need }) => [need.noApiTargets(), need.apiBalancerIdle(), need.apiPointsTo("member")],
  sideEffects: ({ move }) => [
    `connections that are still open through the load balancer are closed after ${move.api.deregistrationDelaySeconds} s, and kubelets and other long-lived clients reconnect by DNS name. A write in flight at that moment fails; with --goaway-chance on the API servers, clients reconnect earlier`,
    deletionVerifiedBy("api-balancer"),
  ],
  back: {
    does: ({ config, oldSecurityGroup }) =>
      `the load balancer, target group and listener are created again in ${config.old.name}, without a security group, and the old machines register. They become healthy only if security group ${oldSecurityGroup} allows ${config.old.cidrs.join(", ")} on port ${config.controlPlane.apiPort}`,
    gate: ({ need, members, first }) => [
      need.apiPointsTo("member"),
      need.member.runIn([first], "new"),
      need.membersCanRegister(members),
    ],
  },
});
