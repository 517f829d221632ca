/** Declares the control plane's resources of copy mode at a stage. */
import * as pulumi from "@pulumi/pulumi";
import { targetGroupName } from "../../../../analysis/vpc/copy/names.ts";
import { clientsGroup } from "../../../../analysis/vpc/names.ts";
import { ApiEndpoint } from "../../../../components/api-endpoint.ts";
import { ControlPlaneSecurityGroup } from "../../../../components/control-plane-security-group.ts";
import { GroupAdmission, type AdmittedGroup } from "../../../../components/group-admission.ts";
import type { Network } from "../../../../components/network.ts";
import type { Declaration } from "../../../plan.ts";
import { memberStage } from "../../control-plane/member.ts";
import { API, CONTROL_PLANE, memberName } from "../../control-plane/names.ts";
import { membersToOldMembers, workersToMembers } from "../admission.ts";
import { declareCopy } from "../group.ts";
import type { Reached } from "../order.ts";
import type { ApiSettings, CopyMove } from "./settings.ts";

interface Site {
  readonly reached: Reached;
  readonly declaration: Declaration;
  readonly network: Network;
  readonly peering: readonly pulumi.Resource[];
  readonly workersSecurityGroupId: pulumi.Input<string>;
  readonly options: pulumi.ComponentResourceOptions;
}

export function declareControlPlane(moving: CopyMove, site: Site): readonly pulumi.Resource[] {
  const { settings, move, api, otherEtcd } = moving;
  const { config } = settings;
  const internal = [
    ...config.new.cidrs,
    ...(site.reached("final-network") ? [] : config.old.cidrs),
    ...move.operators,
  ];
  const clients = [...internal, ...move.admits];
  const group = new ControlPlaneSecurityGroup(
    CONTROL_PLANE,
    {
      clusterTag: config.clusterTag,
      groupName: move.securityGroup,
      vpcId: site.network.vpcId,
      api: { port: config.controlPlane.apiPort, cidrs: api === undefined ? clients : internal },
      etcd: {
        ports: [settings.etcd, ...Object.values(otherEtcd)].flatMap(({ members }) => members?.port ?? []),
        cidrs: move.operators,
      },
    },
    site.options,
  );
  const endpoints = api === undefined ? [] : [endpoint(moving, api, clients, site)];
  return [
    group,
    admission(moving, group, site),
    ...endpoints,
    ...copies(moving, group, endpoints, site),
  ].flatMap(({ resources }) => resources);
}

function admission(
  { settings }: CopyMove,
  { securityGroupId }: ControlPlaneSecurityGroup,
  site: Site,
): GroupAdmission {
  const { clusterTag, controlPlane } = settings.config;
  const others: AdmittedGroup[] = [
    {
      name: "workers",
      securityGroupId: site.workersSecurityGroupId,
      sends: workersToMembers(settings.config),
    },
  ];
  if (controlPlane.securityGroup !== undefined && !site.reached("control-plane-retire"))
    others.push({
      name: "old-members",
      securityGroupId: controlPlane.securityGroup,
      accepts: membersToOldMembers(settings.config),
    });
  return new GroupAdmission(
    `${CONTROL_PLANE}-admission`,
    { clusterTag, groups: [{ name: "members", securityGroupId }, ...others] },
    pulumi.mergeOptions(site.options, { dependsOn: [...site.peering] }),
  );
}

function endpoint(
  { settings: { config } }: CopyMove,
  api: ApiSettings,
  cidrs: readonly string[],
  { network, reached, options }: Site,
): ApiEndpoint {
  return new ApiEndpoint(
    API,
    {
      ...api,
      clusterTag: config.clusterTag,
      targetGroup: targetGroupName(api.loadBalancer, api.listenerPort),
      vpcId: network.vpcId,
      subnets: Object.values({ ...network.publicSubnets, ...(api.internal && network.privateSubnets) }),
      targetPort: config.controlPlane.apiPort,
      closesConnections: true,
      // Otherwise the first member could not reach itself through the load balancer.
      preserveClientIp: false,
      clients: { groupName: clientsGroup(api.loadBalancer), cidrs },
      protect: reached("api-name"),
    },
    options,
  );
}

function copies(
  { settings: { config }, move }: CopyMove,
  { securityGroupId }: ControlPlaneSecurityGroup,
  endpoints: readonly ApiEndpoint[],
  { network, reached, declaration, options }: Site,
) {
  const subnets = move.subnets === "public" ? network.publicSubnets : network.privateSubnets;
  return move.members
    .filter(({ name }) => reached(memberStage(name)))
    .map(({ name, from, zone, userData }) => {
      const moves = declaration.stage.name === memberStage(name);
      return declareCopy(
        memberName(name),
        {
          from,
          suffix: config.suffix,
          clusterTag: config.clusterTag,
          size: { min: 1, desired: 1, max: 1 },
          // Going back terminates the machine, and AWS terminates none below the minimum.
          minSize: reached("control-plane-retire") ? 1 : 0,
          subnetIds: [zone].flatMap((one) => subnets[one] ?? []),
          publicAddress: move.subnets === "public",
          securityGroupIds: [securityGroupId],
          targetGroupArns: endpoints.map(({ targetGroupArn }) => targetGroupArn),
          deregistrationDelaySeconds: move.api?.deregistrationDelaySeconds ?? 0,
          userDataFile: userData,
          tags: move.tags,
          migrationTaint: config.taint,
          protect: !moves,
        },
        declaration,
        // The new machine may start only when the old one has freed its volumes.
        moves ? { ...options, dependsOn: [...declaration.after] } : options,
      );
    });
}
