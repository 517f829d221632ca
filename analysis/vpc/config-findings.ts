/**
 * Everything that is wrong with a config of plan `vpc` whatever the cluster and the account are: all of it at once, before
 * anything is asked or made. Each finding names the setting by its path in the stack's config.
 */

import { eachSound } from "../support/each-sound.ts";
import { refuse, warn, type Finding } from "../finding.ts";
import { CONTROL_PLANE_RULES } from "./config-control-plane.ts";
import { NAME_RULES } from "./config-names.ts";
import { POOL_RULES } from "./config-pools.ts";
import { groupReferenceFindings, recordFindings } from "./network.ts";
import { suffixed } from "./names.ts";
import { RANGE_RULES } from "./range-findings.ts";
import { CONFIG_ROOT, type VpcRule, type VpcSettings } from "./settings.ts";

const SIDES = ["old", "new"] as const;

const regionOf = ({ aws, peering }: VpcSettings, side: (typeof SIDES)[number]): string =>
  side === "new" ? (peering.newRegion ?? aws.region) : aws.region;

/** The shared security groups admit each other by reference, which another region does not know. */
const oneRegion: VpcRule = (settings, root) => {
  const { securityGroup } = settings.workers;
  const region = regionOf(settings, "old");
  return groupReferenceFindings(
    {
      group: securityGroup,
      region,
      source: { group: suffixed(securityGroup, settings.suffix), region: regionOf(settings, "new") },
    },
    `${root}.peering.newRegion`,
  ).map((finding) => ({
    ...finding,
    repair: `make the new VPC in ${region} and leave newRegion out: this plan's security groups always admit each other`,
  }));
};

const zonesOfRegion: VpcRule = (settings, root) =>
  SIDES.flatMap((side) => {
    const region = regionOf(settings, side);
    return Object.keys(settings[side].zones)
      .filter((zone) => !zone.startsWith(region))
      .map((zone) =>
        refuse(
          "ZONE-REGION",
          `${root}.${side}.zones.${zone}`,
          `${zone} is no zone of ${region}`,
          "a VPC is in one region, its subnets in that region's zones",
          `see aws ec2 describe-availability-zones --region ${region}`,
        ),
      );
  });

const zonesKept: VpcRule = (settings, root) =>
  Object.keys(settings.old.zones)
    .filter((zone) => settings.new.zones[zone] === undefined)
    .map((zone) =>
      warn(
        "ZONE-LEFT",
        `${root}.new.zones`,
        `${zone} of the old VPC is not among them`,
        "an EBS volume is bound to its zone: pods with one in a zone that is left find no place (gate of 'network')",
        "give the new VPC a subnet there, unless no volume is in that zone",
      ),
    );

/** A NAT gateway is in a public subnet, and so is an internet-facing load balancer, in every zone where it has targets. */
const publicSubnets: VpcRule = (settings, root) =>
  SIDES.flatMap((side) => {
    const reasons = [
      ...(settings.ingress.internal ? [] : ["ingress.internal is false"]),
      ...(settings[side].natGateways ? [`${side}.natGateways is true`] : []),
    ];
    if (reasons.length === 0) return [];
    return Object.entries(settings[side].zones)
      .filter(([, subnets]) => subnets.public === undefined)
      .map(([zone]) =>
        refuse(
          "SUBNET-MISSING",
          `${root}.${side}.zones.${zone}.public`,
          `is not given, while ${reasons.join(" and ")}`,
          "an internet-facing load balancer needs a public subnet in each zone (Elastic Load Balancing user guide), a NAT gateway is in one (VPC user guide)",
          "give its range, or change the other setting",
        ),
      );
  });

/** Default of `--service-node-port-range` (kube-apiserver). */
const NODE_PORTS = { first: 30_000, last: 32_767 };

const nodePort: VpcRule = ({ ingress }, root) => {
  if (ingress.nodePort >= NODE_PORTS.first && ingress.nodePort <= NODE_PORTS.last) return [];
  return [
    warn(
      "NODEPORT-RANGE",
      `${root}.ingress.nodePort`,
      `${ingress.nodePort} is outside ${NODE_PORTS.first} to ${NODE_PORTS.last}`,
      "NodePorts are in the API server's --service-node-port-range, by default this one",
      "compare it with kubectl get service; nothing, if the API server has another range",
    ),
  ];
};

const healthPort: VpcRule = ({ ingress }, root) => {
  const { port } = ingress.healthCheck;
  if (port === undefined || port === ingress.nodePort) return [];
  return [
    warn(
      "HEALTH-PORT",
      `${root}.ingress.healthCheck.port`,
      `${port} is not the NodePort ${ingress.nodePort}`,
      "a healthCheckNodePort answers with externalTrafficPolicy Local only: with Cluster, as from 'traffic-open' on, every target would become unhealthy at once",
      "leave it out, so that the NodePort itself is checked; keep it only if that port answers with both policies",
    ),
  ];
};

const healthPath: VpcRule = ({ ingress }, root) => {
  const { protocol, path } = ingress.healthCheck;
  if (protocol !== "TCP" || path === undefined) return [];
  return [
    refuse(
      "HEALTH-PATH",
      `${root}.ingress.healthCheck.path`,
      `'${path}' is given for a check over TCP`,
      "only HTTP checks have a path (Elastic Load Balancing API, CreateTargetGroup)",
      "leave it out, or set protocol to HTTP",
    ),
  ];
};

const controlPlaneTold: VpcRule = ({ controlPlane }, root) => {
  if (controlPlane.securityGroup !== undefined || controlPlane.cidrs.length > 0) return [];
  return [
    warn(
      "CONTROL-PLANE-UNTOLD",
      `${root}.controlPlane`,
      "names neither a security group nor ranges",
      "the API server calls kubelets and webhooks on the new workers, whose security group admits nobody by itself",
      "give the id of the control plane's security group, or its ranges; nothing, if you admit them by hand after 'shared'",
    ),
  ];
};

const records: VpcRule = ({ dns }, root) =>
  eachSound(dns.names, (name, index) =>
    recordFindings(dns.zone, [{ name, type: "CNAME" }], `${root}.dns.names[${index}]`),
  );

/** Of two resources with one name the engine takes neither. */
const once =
  (path: string, of: (settings: VpcSettings) => readonly string[], what: string): VpcRule =>
  (settings, root) =>
    of(settings).flatMap((one, index, all): Finding[] => {
      if (all.indexOf(one) === index) return [];
      const subject = `${root}.${path}[${index}]`;
      return [refuse("SETTING-TWICE", subject, `'${one}' is there twice`, what, "take one out")];
    });

const RULES: readonly VpcRule[] = [
  ...RANGE_RULES,
  ...NAME_RULES,
  ...POOL_RULES,
  ...CONTROL_PLANE_RULES,
  oneRegion,
  zonesOfRegion,
  zonesKept,
  publicSubnets,
  nodePort,
  healthPort,
  healthPath,
  controlPlaneTold,
  records,
  once("controlPlane.cidrs", ({ controlPlane }) => controlPlane.cidrs, "one rule for each range"),
  once("dns.names", ({ dns }) => dns.names, "one record for each name"),
  once("workers.managedPolicies", ({ workers }) => workers.managedPolicies, "a role has each policy once"),
];

/** The rules of one config, each to be judged by itself: {@link vpcConfigFindings} is all of them. */
export const vpcConfigRules = (
  root: string = CONFIG_ROOT,
): ((settings: VpcSettings) => readonly Finding[])[] =>
  RULES.map((rule) => (settings) => rule(settings, root));

export const vpcConfigFindings = (settings: VpcSettings): Finding[] =>
  vpcConfigRules().flatMap((rule) => rule(settings));
