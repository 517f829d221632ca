/** The requirements that decide whether the control plane can move. They are part of the gates of `baseline` and `control-plane`. */
import type { Requirement } from "../../../../analysis/conditions/index.ts";
import { CONFIG_ROOT } from "../../../../analysis/vpc/settings.ts";
import { MoveRequirements } from "./requirements.ts";
import { groupsIn, type CopyMove } from "./settings.ts";

const MOVE = `${CONFIG_ROOT}.controlPlane.move`;

export function controlPlaneFit(moving: CopyMove): Requirement[] {
  const { settings, move, members, api } = moving;
  const { clusterTag, controlPlane } = settings.config;
  const need = new MoveRequirements(moving);
  const url = `https://${api?.names[0] ?? `api.${clusterTag}`}:${api?.listenerPort ?? controlPlane.apiPort}`;
  return [
    copyable(moving),
    need.volumesListed(),
    balancerMatches(moving, url),
    need.apiStaysReachable(url),
    need.apiClientsAllowed([...move.admits, ...move.operators], `${MOVE}.admits`),
    ...need.namesSwitchable("api-name"),
    ...need.namesOn("old"),
    ...need.settled(0),
    ...members.flatMap(({ old }) => [
      ...need.movable(old, "old"),
      ...need.volumes(old),
      need.canRestart(old),
    ]),
  ];
}

function copyable({ settings: { config }, move }: CopyMove): Requirement {
  const copied = [...move.members, ...config.pools].filter(({ userData }) => userData === undefined);
  return {
    condition: "members-copyable",
    with: {
      members: move.members.map(({ from }, index) => ({ setting: `${MOVE}.members[${index}]`, from })),
      copiedUserData: copied.map(({ from }) => from),
      oldId: config.old.id,
      oldCidrs: config.old.cidrs,
      oldBalancer: move.api?.oldBalancer,
      securityGroup: config.controlPlane.securityGroup ?? "",
      keepInUserData: config.workers.keepInUserData,
      suffix: config.suffix,
    },
    says: `each member's Auto Scaling group and launch template can be copied to ${config.new.name}`,
  };
}

const balancerMatches = ({ members, api, apiServer }: CopyMove, url: string): Requirement => ({
  condition: "api-balancer-matches",
  with: {
    groups: groupsIn(members, "old"),
    api: api && {
      oldBalancer: api.oldBalancer,
      internal: api.internal,
      listenerPort: api.listenerPort,
      apiPort: apiServer.port,
      url,
    },
  },
  says:
    api === undefined
      ? "the control plane is behind no load balancer"
      : `the config matches load balancer ${api.oldBalancer}, and the kubeconfig does not use its address`,
});
