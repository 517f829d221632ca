/** Conditions on the path of ingress traffic: load balancer, targets, NodePort and Service. */
import { z } from "zod";
import type { AwsFacts, TargetFacts, TargetGroupFacts } from "../../aws.ts";
import { servingPods } from "../../workloads/endpoints.ts";
import { defineRule, type Finding } from "../../finding.ts";
import { instanceIdOf, providerIdsKnown } from "../../vpc/select.ts";
import { onService } from "../services.ts";
import { shortList } from "../../support/text.ts";
import { notRead } from "../../unread.ts";
import { condition } from "../condition.ts";

const Service = z.strictObject({ namespace: z.string(), service: z.string() });
const TargetGroup = z.strictObject({ targetGroup: z.string() });

const SERVICE_NODEPORT = defineRule({
  code: "SERVICE-NODEPORT",
  severity: "refuse",
  rule: "the ingress Service must have the configured NodePort, because the load balancers send traffic to that port of the nodes",
  repair: "set ingress.nodePort to the Service's NodePort",
});

export const SERVICE_SELECTOR = defineRule({
  code: "SERVICE-SELECTOR",
  severity: "refuse",
  rule: "the ingress Service needs a selector, by which the plan finds the ingress controller's pods",
  repair: "give it a selector for the ingress controller's pods",
});

/** The Service exists, and has a selector and this NodePort. */
export const servicePresent = condition(
  Service.extend({ nodePort: z.number() }),
  ({ inventory }, { nodePort, ...name }) =>
    onService(inventory, name, ({ type, ports, selector }) => {
      const subject = `Service ${name.namespace}/${name.service}`;
      const nodePorts = ports.flatMap((port) => port.nodePort ?? []);
      const findings: Finding[] = [];
      if (nodePorts.length === 0) {
        const repair = "change its type to NodePort";
        findings.push(SERVICE_NODEPORT(subject, `is of type ${type}, with no NodePort`, { repair }));
      } else if (!nodePorts.includes(nodePort)) {
        findings.push(SERVICE_NODEPORT(subject, `has NodePort ${nodePorts.join(", ")}, not ${nodePort}`));
      }
      if (Object.keys(selector).length === 0) findings.push(SERVICE_SELECTOR(subject, "has no selector"));
      return findings;
    }),
);

const TRAFFIC_POLICY = defineRule({
  code: "TRAFFIC-POLICY",
  severity: "hold",
  rule: "externalTrafficPolicy must be Cluster while some targets have no ingress pod, or they drop connections. It returns to Local once every target has one, which saves a hop and preserves the client's address",
  repair: "run pulumi up, and look for anything that resets the policy, such as a chart's values",
});

/** The Service has this externalTrafficPolicy. */
export const trafficPolicy = condition(
  Service.extend({ policy: z.enum(["Cluster", "Local"]) }),
  ({ inventory }, { policy, ...name }) =>
    onService(inventory, name, ({ externalTrafficPolicy }) => {
      if (externalTrafficPolicy === policy) return [];
      const message = `has externalTrafficPolicy ${externalTrafficPolicy ?? "(none)"}, not ${policy}`;
      return [TRAFFIC_POLICY(`Service ${name.namespace}/${name.service}`, message)];
    }),
);

export const TARGETS_UNHEALTHY = defineRule({
  code: "TARGETS-UNHEALTHY",
  severity: "hold",
  rule: "a target group must have enough healthy targets before traffic depends on them",
  repair:
    "find the reason with aws elbv2 describe-target-health, and check the NodePort, security group and health check",
});

/** There are `atLeast` healthy targets in each of these zones, or in total if `zones` is empty. */
export const targetsHealthy = condition(
  TargetGroup.extend({ atLeast: z.number(), zones: z.array(z.string()) }),
  ({ aws }, { targetGroup, atLeast, zones }) =>
    onTargetGroup(aws, targetGroup, (group) => {
      const zoneOf = new Map(aws.instances.map(({ id, zone }) => [id, zone]));
      const healthy = group.targets.filter(({ state }) => state === "healthy");
      return (zones.length === 0 ? [null] : zones).flatMap((zone): Finding[] => {
        const count = healthy.filter(({ id }) => zone === null || zoneOf.get(id) === zone).length;
        if (count >= atLeast) return [];
        const all = group.targets.filter(({ id }) => zone === null || zoneOf.get(id) === zone);
        return [
          TARGETS_UNHEALTHY(
            `target group ${targetGroup}`,
            `${count} of ${all.length} targets${zone === null ? "" : ` in ${zone}`} are healthy${targetDetail(all.filter(({ state }) => state !== "healthy"))}; expected at least ${atLeast}`,
          ),
        ];
      });
    }),
  ["aws"],
);

const TARGETS_NONE = defineRule({
  code: "TARGETS-NONE",
  severity: "hold",
  rule: "the target group needs at least one target whose node runs a pod of the Service",
  repair: "run pulumi up at the previous stage to register those nodes",
});

const TARGET_NOT_LOCAL = defineRule({
  code: "TARGET-NOT-LOCAL",
  severity: "hold",
  rule: "with externalTrafficPolicy Local, a node without a pod drops connections until its health check fails",
  repair:
    "run pulumi up at the stage that narrows the targets, which deregisters it and waits until it has drained",
});

/**
 * Each target has a Ready pod of the Service on its node, so that externalTrafficPolicy Local drops nothing. Targets
 * that are draining count too, because their open connections may still carry requests.
 */
export const targetsLocal = condition(
  TargetGroup.extend(Service.shape),
  ({ aws, inventory }, { targetGroup, ...name }) =>
    onTargetGroup(aws, targetGroup, (group) => {
      if (!providerIdsKnown(inventory) || inventory.endpoints === undefined) notRead();
      return onService(inventory, name, (service) => {
        const serving = new Set(servingPods(inventory, service).map(({ nodeName }) => nodeName));
        const nodeOf = new Map(inventory.nodes.map((node) => [instanceIdOf(node), node.name]));
        const targets = group.targets.filter(({ state }) => state !== "unused");
        if (targets.length === 0) return [TARGETS_NONE(`target group ${targetGroup}`, "has no target")];
        return targets
          .filter(({ id }) => !serving.has(nodeOf.get(id) ?? ""))
          .map(({ id, state }) =>
            TARGET_NOT_LOCAL(
              `target group ${targetGroup}`,
              `target ${id} (${nodeOf.get(id) ?? "no node"}, ${state}) has no Ready pod of ${name.namespace}/${name.service} on it`,
            ),
          );
      });
    }),
  ["aws"],
);

export const TARGETS_LEFT = defineRule({
  code: "TARGETS-LEFT",
  severity: "hold",
  rule: "a target must be deregistered, and its whole deregistration delay must pass, before it stops serving or is terminated (kubernetes#79581)",
  repair: "wait for draining targets, and deregister the others",
});

/** The target group has no targets, not even draining ones, or no longer exists. */
export const targetsNone = condition(
  TargetGroup,
  ({ aws }, { targetGroup }) => {
    const targets = aws.targetGroups.find(({ name }) => name === targetGroup)?.targets ?? [];
    if (targets.length === 0) return [];
    return [
      TARGETS_LEFT(`target group ${targetGroup}`, `has ${targets.length} targets${targetDetail(targets)}`),
    ];
  },
  ["aws"],
);

const BALANCER_CUTS = defineRule({
  code: "BALANCER-CUTS",
  severity: "warn",
  rule: "the config may allow some open connections to be cut when the old load balancer is retired",
  repair:
    "no action is needed if these are scanners or clients that reconnect. Otherwise look for clients that still use the old address",
});

const BALANCER_BUSY = defineRule({
  code: "BALANCER-BUSY",
  severity: "hold",
  rule: "the old load balancer must keep serving until its last connection has closed (CloudWatch ActiveFlowCount)",
  repair: "wait, since CloudWatch reports once a minute, and look for clients that still use the old address",
});

/**
 * The load balancer is gone, or has at most `maxCutConnections` open connections. Scanners may keep an internet-facing one from
 * ever reaching zero. Missing data does not count as idle.
 */
export const balancerIdle = condition(
  z.strictObject({
    loadBalancer: z.string(),
    maxCutConnections: z.number(),
    /** The config path of `maxCutConnections`. */
    setting: z.string(),
  }),
  ({ aws }, { loadBalancer, maxCutConnections, setting }) => {
    const found = aws.loadBalancers.find(({ name }) => name === loadBalancer);
    if (found === undefined || found.activeFlows === 0) return [];
    const subject = `load balancer ${loadBalancer}`;
    if (found.activeFlows !== null && found.activeFlows <= maxCutConnections) {
      const message = `${found.activeFlows} open connections through it will be cut; ${setting} allows up to ${maxCutConnections}`;
      return [BALANCER_CUTS(subject, message)];
    }
    const message =
      found.activeFlows === null
        ? "its open connections are not known yet"
        : `has ${found.activeFlows} open connections${maxCutConnections === 0 ? "" : `, more than ${maxCutConnections}`}`;
    const rest =
      found.kind === "classic"
        ? "For a Classic Load Balancer this is an estimate that includes connections to its instances. If its RequestCount shows no clients"
        : "If only scanners, or long-lived connections whose clients reconnect, are left";
    const repair = `${BALANCER_BUSY.repair}. ${rest}, set ${setting}`;
    return [BALANCER_BUSY(subject, message, { repair })];
  },
  ["aws"],
);

export const TARGET_GROUP_ABSENT = defineRule({
  code: "TARGET-GROUP-ABSENT",
  severity: "hold",
  rule: "the target group that an earlier stage created must exist",
  repair: "run pulumi up at the stage that creates it, and compare its name with the config",
});

/** Calls `judge` with the target group, or reports that it is missing. */
function onTargetGroup(
  aws: AwsFacts,
  name: string,
  judge: (group: TargetGroupFacts) => readonly Finding[],
): readonly Finding[] {
  const group = aws.targetGroups.find((one) => one.name === name);
  return group === undefined ? [TARGET_GROUP_ABSENT(`target group ${name}`, "does not exist")] : judge(group);
}

export function targetDetail(targets: readonly TargetFacts[]): string {
  if (targets.length === 0) return "";
  return `: ${shortList(targets.map(({ id, state, reason }) => `${id} ${state}${reason === null ? "" : ` (${reason})`}`))}`;
}
