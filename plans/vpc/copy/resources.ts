/** Declares the resources of copy mode at a stage. The owner's resources appear only as ids. */
import * as pulumi from "@pulumi/pulumi";
import { zonesOfPool } from "../../../analysis/vpc/copy/config-findings.ts";
import { pinnedNodePorts } from "../../../analysis/vpc/copy/node-ports.ts";
import { Provider } from "../../../components/aws.ts";
import { GroupAdmission } from "../../../components/group-admission.ts";
import { IngressBalancer } from "../../../components/ingress-balancer.ts";
import { Network } from "../../../components/network.ts";
import { Peering } from "../../../components/peering.ts";
import { WorkerSecurityGroup } from "../../../components/worker-security-group.ts";
import type { CopyPoolConfig } from "../../../config/vpc-copy.ts";
import type { Declaration } from "../../plan.ts";
import { providerArgs } from "../provider.ts";
import { oldGroupsAt } from "./admission.ts";
import { declareControlPlane } from "./control-plane/resources.ts";
import { copyMoveOf } from "./control-plane/settings.ts";
import { declareCopy } from "./group.ts";
import { reachedAt, type Reached } from "./order.ts";
import type { CopySettings, IngressSettings } from "./settings.ts";

interface Site extends CopySettings {
  readonly reached: Reached;
  readonly declaration: Declaration;
  readonly network: Network;
  readonly options: pulumi.ComponentResourceOptions;
}

/** A resource is protected from a later stage than the one that creates it, so that its creation can be undone. */
export function declareResources(
  settings: CopySettings,
  declaration: Declaration,
): readonly pulumi.Resource[] {
  const { config } = settings;
  const { clusterTag, controlPlane } = config;
  const reached = reachedAt(declaration.stage.name, config);
  const options = {
    providers: { aws: new Provider("aws", providerArgs(config)), kubernetes: declaration.provider },
    dependsOn: [...declaration.afterRecord],
  };
  if (!reached("network")) return [];

  const { name, cidrs, zones, natGateways: nat } = config.new;
  const network = new Network(
    `network-${name}`,
    { name, clusterTag, cidrs, zones, nat, protect: reached("shared") },
    options,
  );
  const site = { ...settings, reached, declaration, network, options };
  const peering = reached("final-network") ? [] : peer(site).resources;
  if (!reached("shared")) return [...network.resources, ...peering];

  const workers = new WorkerSecurityGroup(
    "workers",
    {
      clusterTag,
      groupName: config.workers.securityGroup,
      vpcId: network.vpcId,
      trustedCidrs: controlPlane.cidrs,
    },
    options,
  );
  const admission = allowOldVpc(site, workers, peering);
  const balancers = settings.ingresses.map((ingress) => balancer(site, ingress, workers));
  const copies = reached("workers") ? config.pools.map((pool) => copy(site, pool, workers, balancers)) : [];
  const moving = reached("control-plane") ? copyMoveOf(settings) : undefined;
  return [
    ...peering,
    ...[network, workers, admission, ...balancers, ...copies].flatMap(({ resources }) => resources),
    ...(moving === undefined
      ? []
      : declareControlPlane(moving, { ...site, peering, workersSecurityGroupId: workers.securityGroupId })),
  ];
}

function peer({ config: { old, new: vpc, clusterTag }, network, options }: Site): Peering {
  const routeTables = Object.fromEntries(old.routeTables.map((id) => [id, id]));
  return new Peering(
    "peering",
    {
      name: `${old.name}-${vpc.name}`,
      clusterTag,
      requester: { vpcId: old.id, cidrs: old.cidrs, routeTables },
      accepter: network,
    },
    options,
  );
}

function allowOldVpc(
  { config, reached, options }: Site,
  { securityGroupId }: WorkerSecurityGroup,
  peering: readonly pulumi.Resource[],
): Pick<GroupAdmission, "resources"> {
  const old = oldGroupsAt(config, reached);
  if (old.length === 0) return { resources: [] };
  return new GroupAdmission(
    "workers-admission",
    { clusterTag: config.clusterTag, groups: [{ name: "workers", securityGroupId }, ...old] },
    pulumi.mergeOptions(options, { dependsOn: [...peering] }),
  );
}

function balancer(site: Site, ingress: IngressSettings, workers: WorkerSecurityGroup): IngressBalancer {
  const { config, network, reached } = site;
  return new IngressBalancer(
    `ingress-${ingress.name}`,
    {
      ...ingress,
      clusterTag: config.clusterTag,
      policy: reached("traffic-local") ? ingress.policy : "Cluster",
      // During the move, a zone can lose all its targets while clients still use its address.
      crossZone: reached("retire") ? ingress.crossZone : true,
      nodePorts: pinnedNodePorts(site.declaration.world, ingress),
      policyAfter: [...site.declaration.after],
      vpcId: network.vpcId,
      vpcCidrs: config.new.cidrs,
      peerCidrs: config.old.cidrs,
      subnets: Object.values({ ...network.publicSubnets, ...(ingress.internal && network.privateSubnets) }),
      workersSecurityGroupId: workers.securityGroupId,
      protect: reached("dns"),
    },
    site.options,
  );
}

function copy(
  site: Site,
  pool: CopyPoolConfig,
  workers: WorkerSecurityGroup,
  balancers: readonly IngressBalancer[],
) {
  const { config, network, reached } = site;
  const subnets = pool.subnets === "public" ? network.publicSubnets : network.privateSubnets;
  return declareCopy(
    `pool-${pool.name}`,
    {
      from: pool.from,
      suffix: config.suffix,
      clusterTag: config.clusterTag,
      size: pool.size,
      // An autoscaler would terminate workers that are still waiting for their pods.
      minSize: reached("retire") ? pool.size.min : pool.size.desired,
      subnetIds: zonesOfPool(pool, config).flatMap((zone) => subnets[zone] ?? []),
      publicAddress: pool.subnets === "public",
      securityGroupIds: [workers.securityGroupId],
      targetGroupArns: pool.ingress ? balancers.flatMap(({ targetGroupArns }) => targetGroupArns) : [],
      deregistrationDelaySeconds: Math.max(
        0,
        ...config.ingresses.map((one) => one.deregistrationDelaySeconds),
      ),
      userDataFile: pool.userData,
      tags: pool.tags,
      migrationTaint: config.taint,
      protect: reached("dns"),
    },
    site.declaration,
    site.options,
  );
}
