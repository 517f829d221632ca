/** Declares the resources of plan `vpc` for a stage's shape. */
import type * as pulumi from "@pulumi/pulumi";
import type { VpcSide } from "../../analysis/vpc/groups.ts";
import { Provider } from "../../components/aws.ts";
import { DnsRecords } from "../../components/dns-records.ts";
import { Network } from "../../components/network.ts";
import { Peering } from "../../components/peering.ts";
import type { SharedWorkers } from "../../components/shared-workers.ts";
import { TrafficPolicy } from "../../components/traffic-policy.ts";
import type { Declaration } from "../plan.ts";
import { Adoption } from "./adoption.ts";
import { adoptedAtBaseline } from "./control-plane/adoption.ts";
import { declareControlPlane, resolveControlPlane } from "./control-plane/resources.ts";
import { DEFAULT_TEMPLATES, type MemberTemplates } from "./control-plane/user-data.ts";
import { Fleets } from "./fleets.ts";
import { StageOrder } from "./order.ts";
import { providerArgs } from "./provider.ts";
import type { Settings } from "./settings.ts";
import { adoptsWorkers, shapeAt, type Shape } from "./shape.ts";

/**
 * @param userData  the workers' template; null for the default
 * @param memberUserData  the templates of the control plane's machines, if they move
 */
export function declareResources(
  settings: Settings,
  userData: string | null,
  declaration: Declaration,
  memberUserData: MemberTemplates = DEFAULT_TEMPLATES,
): readonly pulumi.Resource[] {
  const { stage, provider, afterRecord: begun, after } = declaration;
  const order = new StageOrder(settings.config);
  const shape = shapeAt(stage.name, order, settings.config.finish?.oldNetwork);
  // This may refuse, so it comes before the first AWS resource.
  const controlPlane = resolveControlPlane(settings, order, declaration, memberUserData);
  const adoption = new Adoption(adoptedAtBaseline(settings), declaration);
  const options = {
    providers: { aws: new Provider("aws", providerArgs(settings.config)), kubernetes: provider },
    transformations: [adoption.transformation],
    dependsOn: [...begun],
  };
  const vpcs = new Vpcs(settings, shape, options);
  const { networks, peering } = vpcs;
  const fleets = new Fleets({ settings, shape, userData, adoption, options, networks, peering });
  const resources = [
    ...vpcs.resources,
    ...fleets.resources,
    ...traffic(settings, shape, { ...options, dependsOn: [...after] }),
    ...records(settings, fleets.shared(shape.serving), options),
    ...(controlPlane === null
      ? []
      : declareControlPlane(controlPlane, { networks, peering, workers: fleets.groupsIn("new"), options })),
  ];
  if (adoptsWorkers(stage.name)) adoption.refuseUnknown();
  return resources;
}

/** The VPCs and their peering. */
class Vpcs {
  readonly networks: Readonly<Partial<Record<VpcSide, Network>>>;
  readonly peering: Peering | null;
  readonly #settings: Settings;

  constructor(settings: Settings, shape: Shape, options: pulumi.ComponentResourceOptions) {
    this.#settings = settings;
    this.networks = Object.fromEntries(
      shape.networks.map((side) => [side, this.#network(side, shape, options)]),
    );
    const { old: requester, new: accepter } = this.networks;
    this.peering =
      requester === undefined || accepter === undefined ? null : this.#peering(requester, accepter, options);
  }

  /** For `dependsOn`. */
  get resources(): readonly pulumi.Resource[] {
    const parts = [this.networks.old, this.networks.new, this.peering];
    return parts.flatMap((part) => part?.resources ?? []);
  }

  #network(side: VpcSide, { protects }: Shape, options: pulumi.ComponentResourceOptions): Network {
    const { config } = this.#settings;
    const { name, cidrs, zones, natGateways: nat } = config[side];
    return new Network(
      `network-${name}`,
      { name, clusterTag: config.clusterTag, cidrs, zones, nat, protect: protects.networks.includes(side) },
      options,
    );
  }

  #peering(requester: Network, accepter: Network, options: pulumi.ComponentResourceOptions): Peering {
    const { config } = this.#settings;
    return new Peering(
      "peering",
      {
        name: `${config.old.name}-${config.new.name}`,
        clusterTag: config.clusterTag,
        requester: { vpcId: requester.vpcId, cidrs: config.old.cidrs, routeTables: requester.routeTables },
        accepter: { vpcId: accepter.vpcId, cidrs: config.new.cidrs, routeTables: accepter.routeTables },
        ...(config.peering.newRegion === undefined ? {} : { accepterRegion: config.peering.newRegion }),
      },
      options,
    );
  }
}

/** @param options  must depend on the stage's `before` commands, which deregister targets before the policy changes */
function traffic(
  { config: { ingress } }: Settings,
  { trafficPolicy: policy }: Shape,
  options: pulumi.ComponentResourceOptions,
): readonly pulumi.Resource[] {
  const { namespace, service } = ingress;
  return [new TrafficPolicy("ingress-traffic", { namespace, service, policy }, options).resource];
}

function records(
  { config: { dns } }: Settings,
  serving: SharedWorkers,
  options: pulumi.ComponentResourceOptions,
): readonly pulumi.Resource[] {
  const { zoneId, names, ttlSeconds } = dns;
  const target = serving.loadBalancerDnsName;
  return new DnsRecords("ingress-dns", { zoneId, names, ttlSeconds, target, protect: true }, options)
    .resources;
}
