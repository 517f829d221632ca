import { firstMemberHost } from "../control-plane/names.ts";
import { stage } from "../control-plane/stage.ts";
import { restoresDns, switchesDns } from "../texts.ts";

export const apiAddress = stage({
  name: "api-address",
  does: ({ move: { api }, first }) =>
    switchesDns(
      api.names,
      `the address of member ${first.name} instead of load balancer ${api.loadBalancer}`,
    ),
  gate: ({ need, first }) => [
    need.member.runIn([first], "new"),
    need.etcdHealthy(),
    need.apiClientsAllowed(),
    need.apiPointsTo("balancer", "member"),
  ],
  after: (run) => run.waitForDns("member"),
  check: ({ need, first }) => [need.apiPointsTo("member"), need.member.runIn([first], "new")],
  sideEffects: ({ config, move: { api }, members, first }) => [
    `until '${members[1]?.stage ?? ""}' is done, only the API server of member ${first.name} answers requests to ${api.names.join(", ")}. If it fails, external clients lose the API; pods still reach it through Service kubernetes.default`,
    `until 'api-name' is done, the names point to a temporary A record, ${firstMemberHost(api.names)}`,
    `external clients must be able to reach addresses in ${config.new.name}, where port ${config.controlPlane.apiPort} is open to both VPCs and ${api.admits.length === 0 ? "no other CIDR (api.admits)" : api.admits.join(", ")}`,
  ],
  back: {
    does: ({ move }) => restoresDns(move.api.loadBalancer),
    gate: ({ need, members }) => [need.apiTargets(members.length - 1)],
    after: (run) => run.waitForDns("balancer"),
  },
});
