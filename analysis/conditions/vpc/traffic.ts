/** Conditions on the way of a request from the ingress Service outwards: NodePort, targets, load balancer. */
import { z } from "zod";
import type { AwsFacts, TargetFacts, TargetGroupFacts } from "../../aws.ts";
import { servingPods } from "../../workloads/endpoints.ts";
import type { Finding } from "../../finding.ts";
import { instanceIdOf, placesKnown } from "../../vpc/select.ts";
import { onService } from "../services.ts";
import { someOf } from "./selection.ts";
import { condition, NOT_DECIDED, type Judgement } from "../condition.ts";

const Service = z.strictObject({ namespace: z.string(), service: z.string() });
const TargetGroup = z.strictObject({ targetGroup: z.string() });

/** The Service is there, selects pods, and has this NodePort. */
export const servicePresent = condition(
  Service.extend({ nodePort: z.number() }),
  ({ inventory }, { nodePort, ...name }) =>
    onService(inventory, name, ({ type, ports, selector }) => {
      const refuse = (code: string, message: string, rule: string, repair: string): Finding => ({
        code,
        severity: "refuse",
        subject: `Service ${name.namespace}/${name.service}`,
        message,
        rule,
        repair,
      });
      const own = ports.flatMap((port) => port.nodePort ?? []);
      return [
        ...(own.includes(nodePort)
          ? []
          : [
              refuse(
                "SERVICE-NODEPORT",
                own.length === 0
                  ? `is of type ${type}, with no NodePort`
                  : `has NodePort ${own.join(", ")}, not ${nodePort}`,
                "targets of the load balancers are nodes, at the Service's NodePort",
                own.length === 0 ? "make it of type NodePort" : "set ingress.nodePort to the one meant",
              ),
            ]),
        ...(Object.keys(selector).length > 0
          ? []
          : [
              refuse(
                "SERVICE-SELECTOR",
                "has no selector",
                "the ingress controller's pods are found by the Service's selector",
                "give it the selector of the ingress controller's pods",
              ),
            ]),
      ];
    }),
);

/** The Service has this externalTrafficPolicy. */
export const trafficPolicy = condition(
  Service.extend({ policy: z.enum(["Cluster", "Local"]) }),
  ({ inventory }, { policy, ...name }) =>
    onService(inventory, name, ({ externalTrafficPolicy }) => {
      if (externalTrafficPolicy === policy) return [];
      return [
        {
          code: "TRAFFIC-POLICY",
          severity: "hold",
          subject: `Service ${name.namespace}/${name.service}`,
          message: `has externalTrafficPolicy ${externalTrafficPolicy ?? "(none)"}`,
          rule:
            policy === "Cluster"
              ? "Cluster while ingress pods are not where the load balancer's targets are: a node without one would drop connections"
              : "Local again once every target has an ingress pod: one hop less, and the client's address",
          repair: "pulumi up; look for what sets it back, such as a chart's values",
        },
      ];
    }),
);

/** So many healthy targets, in each of these zones; without zones, in all. */
export const targetsHealthy = condition(
  TargetGroup.extend({ atLeast: z.number(), zones: z.array(z.string()) }),
  ({ aws }, { targetGroup, atLeast, zones }) =>
    onTargetGroup(aws, targetGroup, (group, facts) => {
      const zoneOf = new Map(facts.instances.map(({ id, zone }) => [id, zone]));
      const healthy = group.targets.filter(({ state }) => state === "healthy");
      const asked = zones.length === 0 ? [null] : zones;
      return asked.flatMap((zone): Finding[] => {
        const count = healthy.filter(({ id }) => zone === null || zoneOf.get(id) === zone).length;
        if (count >= atLeast) return [];
        const all = group.targets.filter(({ id }) => zone === null || zoneOf.get(id) === zone);
        return [
          hold(
            "TARGETS-UNHEALTHY",
            targetGroup,
            `${count} of ${all.length} targets${zone === null ? "" : ` in ${zone}`} are healthy${detail(all.filter(({ state }) => state !== "healthy"))}`,
            `at least ${atLeast} healthy${zone === null ? "" : " in each zone"} before requests are sent there`,
            "aws elbv2 describe-target-health says why; compare NodePort, security group and health check",
          ),
        ];
      });
    }),
  ["aws"],
);

/**
 * Each target has a Ready pod of the Service on its node, so that externalTrafficPolicy Local drops nothing. Targets
 * that are draining count: their open connections may still send.
 */
export const targetsLocal = condition(
  TargetGroup.extend(Service.shape),
  ({ aws, inventory }, { targetGroup, ...name }) =>
    onTargetGroup(aws, targetGroup, (group) => {
      if (!placesKnown(inventory) || inventory.endpoints === undefined) return NOT_DECIDED;
      return onService(inventory, name, (service) => {
        const serving = new Set(servingPods(inventory, service).map(({ nodeName }) => nodeName));
        const nodeOf = new Map(inventory.nodes.map((node) => [instanceIdOf(node), node.name]));
        const targets = group.targets.filter(({ state }) => state !== "unused");
        if (targets.length === 0) {
          return [
            hold(
              "TARGETS-NONE",
              targetGroup,
              "has no target",
              "at least one target with a pod of the Service on its node",
              "register the nodes that run one: pulumi up at the stage before",
            ),
          ];
        }
        return targets
          .filter(({ id }) => !serving.has(nodeOf.get(id) ?? ""))
          .map(({ id, state }) =>
            hold(
              "TARGET-NOT-LOCAL",
              targetGroup,
              `target ${id} (${nodeOf.get(id) ?? "no node"}, ${state}) has no Ready pod of ${name.namespace}/${name.service} on it`,
              "with externalTrafficPolicy Local a node without a pod drops what arrives, until health checks have noticed",
              "deregister it and wait until it has drained: pulumi up at the stage that narrows the targets",
            ),
          );
      });
    }),
  ["aws"],
);

/** No target is left, not even one that is draining. A target group that is gone has none. */
export const targetsNone = condition(
  TargetGroup,
  ({ aws }, { targetGroup }) => {
    if (aws === undefined) return NOT_DECIDED;
    const targets = aws.targetGroups.find(({ name }) => name === targetGroup)?.targets ?? [];
    if (targets.length === 0) return [];
    return [
      hold(
        "TARGETS-LEFT",
        targetGroup,
        `has ${targets.length} targets${detail(targets)}`,
        "an instance is deregistered, and drained for the whole deregistration delay, before it ends (kubernetes#79581)",
        "wait for those that are draining; deregister the others",
      ),
    ];
  },
  ["aws"],
);

/**
 * No more open connections go through the load balancer than may be cut. One that is gone has none; no data is no answer. One that
 * faces the internet is found by scanners, and may never be without any.
 */
export const balancerIdle = condition(
  z.strictObject({
    loadBalancer: z.string(),
    maxCutConnections: z.number(),
    /** Where in the config `maxCutConnections` is. */
    setting: z.string(),
  }),
  ({ aws }, { loadBalancer, maxCutConnections, setting }) => {
    if (aws === undefined) return NOT_DECIDED;
    const found = aws.loadBalancers.find(({ name }) => name === loadBalancer);
    if (found === undefined || found.activeFlows === 0) return [];
    const subject = `load balancer ${loadBalancer}`;
    if (found.activeFlows !== null && found.activeFlows <= maxCutConnections) {
      return [
        {
          code: "BALANCER-CUTS",
          severity: "warn",
          subject,
          message: `${found.activeFlows} open connections through it will be cut`,
          rule: `the config lets up to ${maxCutConnections} be cut (${setting})`,
          repair: "nothing, if these are scanners; else look for clients that keep the old address",
        },
      ];
    }
    return [
      {
        code: "BALANCER-BUSY",
        severity: "hold",
        subject,
        message:
          found.activeFlows === null
            ? "its open connections are not known yet"
            : `has ${found.activeFlows} open connections${maxCutConnections === 0 ? "" : `, more than ${maxCutConnections}`}`,
        rule: "the old load balancer serves until the last connection through it has ended (CloudWatch ActiveFlowCount)",
        repair: `wait: CloudWatch tells it by the minute; look for clients that keep the old address. If only scanners are left, set ${setting}`,
      },
    ];
  },
  ["aws"],
);

/** Judges a target group that is there. */
function onTargetGroup(
  aws: AwsFacts | undefined,
  name: string,
  judge: (group: TargetGroupFacts, aws: AwsFacts) => Judgement,
): Judgement {
  if (aws === undefined) return NOT_DECIDED;
  const group = aws.targetGroups.find((one) => one.name === name);
  if (group !== undefined) return judge(group, aws);
  return [
    hold("TARGET-GROUP-ABSENT", name, "is not there", "it stands from an earlier stage on", "pulumi up"),
  ];
}

function detail(targets: readonly TargetFacts[]): string {
  if (targets.length === 0) return "";
  return `: ${someOf(targets.map(({ id, state, reason }) => `${id} ${state}${reason === null ? "" : ` (${reason})`}`))}`;
}

const hold = (code: string, targetGroup: string, message: string, rule: string, repair: string): Finding => ({
  code,
  severity: "hold",
  subject: `target group ${targetGroup}`,
  message,
  rule,
  repair,
});
