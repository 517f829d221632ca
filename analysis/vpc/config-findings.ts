/**
 * Finds every problem in a config of plan `vpc` that does not depend on the cluster or the account, before anything is
 * read or created. Each finding's subject is the setting's path in the stack's config.
 */

import { flatMapValid } from "../support/valid-settings.ts";
import { defineRule, type Finding } from "../finding.ts";
import { SETTING_TWICE } from "../support/setting-twice.ts";
import { CONTROL_PLANE_RULES, HEALTH_PATH } from "./config-control-plane.ts";
import { NAME_RULES } from "./config-names.ts";
import { POOL_RULES } from "./config-pools.ts";
import { groupReferenceFindings, recordFindings } from "./network.ts";
import { suffixed } from "./names.ts";
import { RANGE_RULES } from "./range-findings.ts";
import { CONFIG_ROOT, type VpcRule, type VpcSettings } from "./settings.ts";

const SIDES = ["old", "new"] as const;

const regionOf = ({ aws, peering }: VpcSettings, side: (typeof SIDES)[number]): string =>
  side === "new" ? (peering.newRegion ?? aws.region) : aws.region;

/** The shared security groups allow each other by reference, which does not work across regions. */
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
    repair: `create the new VPC in ${region} and remove newRegion, because this plan's security groups always reference each other`,
  }));
};

export const ZONE_REGION = defineRule({
  code: "ZONE-REGION",
  severity: "refuse",
  rule: "a VPC's subnets must be in zones of its region",
  repair: "see aws ec2 describe-availability-zones",
});

const zonesOfRegion: VpcRule = (settings, root) =>
  SIDES.flatMap((side) => {
    const region = regionOf(settings, side);
    return Object.keys(settings[side].zones)
      .filter((zone) => !zone.startsWith(region))
      .map((zone) =>
        ZONE_REGION(`${root}.${side}.zones.${zone}`, `${zone} is not a zone of ${region}`, {
          repair: `${ZONE_REGION.repair} --region ${region}`,
        }),
      );
  });

const ZONE_LEFT = defineRule({
  code: "ZONE-LEFT",
  severity: "warn",
  rule: "an EBS volume is bound to its zone, so a pod with a volume in a dropped zone cannot be scheduled (the gate of 'network' checks this)",
  repair: "give the new VPC a subnet in that zone, unless the zone has no volumes",
});

const zonesKept: VpcRule = (settings, root) =>
  Object.keys(settings.old.zones)
    .filter((zone) => settings.new.zones[zone] === undefined)
    .map((zone) => ZONE_LEFT(`${root}.new.zones`, `lacks the old VPC's zone ${zone}`));

export const SUBNET_MISSING = defineRule({
  code: "SUBNET-MISSING",
  severity: "refuse",
  rule: "an internet-facing load balancer (Elastic Load Balancing user guide) and NAT gateways (VPC user guide) need a public subnet in each zone",
  repair: "set the public subnet's CIDR, or change the setting that needs it",
});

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
        SUBNET_MISSING(`${root}.${side}.zones.${zone}.public`, `is not set, but ${reasons.join(" and ")}`),
      );
  });

/** Default of `--service-node-port-range` (kube-apiserver). */
const NODE_PORTS = { first: 30_000, last: 32_767 };

const NODEPORT_RANGE = defineRule({
  code: "NODEPORT-RANGE",
  severity: "warn",
  rule: `a NodePort must be within the API server's --service-node-port-range, by default ${NODE_PORTS.first} to ${NODE_PORTS.last}`,
  repair: "compare it with kubectl get service; ignore this if the API server uses another range",
});

const nodePort: VpcRule = ({ ingress }, root) => {
  if (ingress.nodePort >= NODE_PORTS.first && ingress.nodePort <= NODE_PORTS.last) return [];
  return [
    NODEPORT_RANGE(
      `${root}.ingress.nodePort`,
      `${ingress.nodePort} is outside ${NODE_PORTS.first} to ${NODE_PORTS.last}`,
    ),
  ];
};

const HEALTH_PORT = defineRule({
  code: "HEALTH-PORT",
  severity: "warn",
  rule: "a healthCheckNodePort responds only with externalTrafficPolicy Local; when 'traffic-open' switches to Cluster, every target would become unhealthy at once",
  repair:
    "remove the port, so that the NodePort itself is checked; keep it only if it responds under both policies",
});

const healthPort: VpcRule = ({ ingress }, root) => {
  const { port } = ingress.healthCheck;
  if (port === undefined || port === ingress.nodePort) return [];
  return [HEALTH_PORT(`${root}.ingress.healthCheck.port`, `${port} is not the NodePort ${ingress.nodePort}`)];
};

const healthPath: VpcRule = ({ ingress }, root) => {
  const { protocol, path } = ingress.healthCheck;
  if (protocol !== "TCP" || path === undefined) return [];
  return [HEALTH_PATH(`${root}.ingress.healthCheck.path`, `'${path}' is set for a TCP health check`)];
};

const CONTROL_PLANE_UNTOLD = defineRule({
  code: "CONTROL-PLANE-UNTOLD",
  severity: "warn",
  rule: "the API server calls kubelets and webhooks on the new workers, whose security group blocks it by default",
  repair:
    "set the control plane's security group ID or its CIDRs; ignore this if you allow them manually after 'shared'",
});

export const controlPlaneAllowed: VpcRule<{
  readonly controlPlane: Omit<VpcSettings["controlPlane"], "move">;
}> = ({ controlPlane }, root) => {
  if (controlPlane.securityGroup !== undefined || controlPlane.cidrs.length > 0) return [];
  return [CONTROL_PLANE_UNTOLD(`${root}.controlPlane`, "has neither a security group nor CIDRs")];
};

const records: VpcRule = ({ dns }, root) =>
  flatMapValid(dns.names, (name, index) =>
    recordFindings(dns.zone, [{ name, type: "CNAME" }], `${root}.dns.names[${index}]`),
  );

/** A duplicate would declare two resources with the same name, which the engine rejects. */
const noDuplicates =
  (path: string, of: (settings: VpcSettings) => readonly string[]): VpcRule =>
  (settings, root) =>
    of(settings).flatMap((one, index, all): Finding[] => {
      if (all.indexOf(one) === index) return [];
      const subject = `${root}.${path}[${index}]`;
      return [SETTING_TWICE(subject, `'${one}' is listed twice`)];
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
  controlPlaneAllowed,
  records,
  noDuplicates("controlPlane.cidrs", ({ controlPlane }) => controlPlane.cidrs),
  noDuplicates("dns.names", ({ dns }) => dns.names),
  noDuplicates("workers.managedPolicies", ({ workers }) => workers.managedPolicies),
];

/** The rules as separate functions, so that each can run individually. {@link vpcConfigFindings} runs them all. */
export const vpcConfigRules = (
  root: string = CONFIG_ROOT,
): ((settings: VpcSettings) => readonly Finding[])[] =>
  RULES.map((rule) => (settings) => rule(settings, root));

export const vpcConfigFindings = (settings: VpcSettings): Finding[] =>
  vpcConfigRules().flatMap((rule) => rule(settings));
