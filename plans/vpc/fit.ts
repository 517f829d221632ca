/** The requirements under which adopt mode fits a cluster. It imports only types, because the policies load every stage. */
import type { Requirement } from "../../analysis/conditions/index.ts";
import type { Settings } from "./settings.ts";

export function clusterFits(settings: Settings): Requirement[] {
  const { config, fleets } = settings;
  const { ingress, dns, old, pods } = config;
  const groups = fleets.old.groups.map(({ name }) => name);
  return [
    {
      condition: "ingress-adoptable",
      with: { ...ingressOf(settings), imports: { zoneId: dns.zoneId, names: dns.names, groups } },
      says: "the ingress has one port, CNAME records and a load balancer that no controller manages, and each Auto Scaling group has one zone",
    },
    {
      condition: "balancers-listed",
      with: {
        ...oldWorkers(settings),
        services: [`${ingress.namespace}/${ingress.service}`],
        balancers: [fleets.old.loadBalancer, fleets.migration.loadBalancer],
        mode: "adopt",
      },
      says: `every other load balancer that depends on the workers in ${old.name} is listed in vpc.leaveBehind`,
    },
    {
      condition: "workers-grouped",
      with: { ...oldWorkers(settings), groups, mode: "adopt" },
      says: "every worker belongs to the Auto Scaling group of a pool",
    },
    dataMovable(settings),
    {
      condition: "old-vpc-matches",
      with: { vpc: old.name, cidrs: old.cidrs, newCidrs: config.new.cidrs, pods },
      says: `VPC ${old.name} has the configured CIDRs, and its routes allow a peering with ${config.new.name}`,
    },
    ...(config.podsAreVpcAddresses ? [podsReachable(config, "adopt")] : []),
  ];
}

type PodNetwork = Record<"old" | "new", { readonly cidrs: readonly string[] }> & {
  readonly podsAreVpcAddresses: boolean;
};

export const podsReachable = (config: PodNetwork, mode: "adopt" | "copy"): Requirement => ({
  condition: "pods-reachable",
  with: {
    cidrs: [...config.old.cidrs, ...config.new.cidrs],
    podsAreVpcAddresses: config.podsAreVpcAddresses,
    mode,
  },
  says: "the AWS VPC CNI applies no SNAT between the VPCs; with another CNI, pod traffic across the peering is not checked",
});

export const noPortCloses = (settings: Settings): Requirement => ({
  condition: "ingress-adoptable",
  with: ingressOf(settings),
  says: `load balancer ${settings.fleets.migration.loadBalancer} serves every port of the ingress Service`,
});

export const dataMovable = (settings: Settings): Requirement => ({
  condition: "data-movable",
  with: oldWorkers(settings),
  says: `no pod keeps data on the disks of the workers in ${settings.config.old.name}`,
});

const oldWorkers = ({ config: { old, clusterTag, leaveBehind } }: Settings) => ({
  vpc: old.name,
  clusterTag,
  leaveBehind,
});

function ingressOf({ config: { ingress, leaveBehind }, fleets }: Settings) {
  const { namespace, service, nodePort } = ingress;
  return { namespace, service, nodePort, newBalancer: fleets.migration.loadBalancer, leaveBehind };
}
