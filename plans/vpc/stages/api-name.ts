import { stage } from "../control-plane/stage.ts";
import { restoresDns, staleClients, switchesDns } from "../texts.ts";

export const apiName = stage({
  name: "api-name",
  // It deletes the temporary A record of the first member.
  deletes: true,
  does: ({ config, move: { api } }) =>
    switchesDns(api.names, `load balancer ${api.loadBalancer} in ${config.new.name}`),
  gate: ({ need }) => [need.apiTargets(1), need.apiPointsTo("member", "balancer")],
  after: (run) => run.waitForDns("balancer"),
  check: ({ need }) => [need.apiPointsTo("balancer"), need.apiTargets(1)],
  sideEffects: ({ move: { api }, first }) => [
    staleClients(api.ttlSeconds, `member ${first.name}`),
    `API servers and their audit logs see the address of ${api.loadBalancer} instead of the client's; the load balancer's security group allows the same CIDRs as the machines' group`,
  ],
  back: {
    does: ({ first }) => restoresDns(`the address of member ${first.name}`),
    gate: ({ need, first }) => [need.member.runIn([first], "new")],
    after: (run) => run.waitForDns("member"),
  },
});
