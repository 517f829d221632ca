import { stage } from "../control-plane/stage.ts";

export const apiBalancer = stage({
  name: "api-balancer",
  does: ({ config, move }) =>
    `Creates load balancer ${move.api.loadBalancer} in ${config.new.name}, with a target group, a listener and a separate security group. The machines that have moved register with it.`,
  gate: ({ need, first }) => [
    need.apiBalancerGone(),
    need.member.runIn([first], "new"),
    need.apiPointsTo("member"),
    need.membersCanRegister([first]),
  ],
  check: ({ need }) => [need.apiTargets(1), need.apiPointsTo("member")],
  back: {
    does: ({ config }) =>
      `the load balancer in ${config.new.name} is deleted, with its target group, listener and security group`,
    gate: ({ need, first }) => [need.apiPointsTo("member"), need.member.runIn([first], "new")],
  },
});
