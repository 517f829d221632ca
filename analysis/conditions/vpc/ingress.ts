/** Conditions on an ingress that gets a new load balancer and a twin of its Service. */
import { z } from "zod";
import { blocks, defineRule, type Finding } from "../../finding.ts";
import { notRead } from "../../unread.ts";
import { clientFindings } from "../../vpc/copy/clients.ts";
import {
  bypasses,
  equivalentPolicy,
  INGRESS_DIFFERS,
  INGRESS_PROTOCOL,
  INGRESS_SHARED,
  portFindings,
  showsClients,
} from "../../vpc/copy/ingress-ports.ts";
import { settingFindings } from "../../vpc/copy/ingress-settings.ts";
import { IngressParams, listedListeners, serviceKey, type OldIngress } from "../../vpc/copy/ingress.ts";
import { nodePortFindings } from "../../vpc/copy/node-ports.ts";
import { condition } from "../condition.ts";
import { onService } from "../services.ts";
import { servicePods } from "../../workloads/service-pods.ts";
import { shortList } from "../../support/text.ts";
import { SERVICE_SELECTOR, targetDetail, TARGETS_UNHEALTHY } from "./traffic.ts";

const INGRESS_BALANCER = defineRule({
  code: "INGRESS-BALANCER",
  severity: "refuse",
  rule: "oldBalancer must name the one load balancer in the old VPC that serves the ingress Service",
  repair:
    "look up the Service's address with `aws elbv2 describe-load-balancers` or `aws elb describe-load-balancers`",
});

const INGRESS_NAME_TAKEN = defineRule({
  code: "INGRESS-NAME-TAKEN",
  severity: "refuse",
  rule: "the new Service and load balancer need unused names, so that nothing of the owner's is overwritten",
  repair: "choose another suffix for the new VPC, or delete the Service if an earlier attempt left it",
});

const INGRESS_CLIENT_ADDRESS = defineRule({
  code: "INGRESS-CLIENT-ADDRESS",
  severity: "warn",
  rule: "from stage 'dns' until 'traffic-local' the new Service has externalTrafficPolicy Cluster, so the pods see node addresses instead of client addresses",
  repair:
    "check allow-lists and rate limits that use the client's address, or switch to the PROXY protocol first",
});

const INGRESS_TOLERATES = defineRule({
  code: "INGRESS-TOLERATES",
  severity: "warn",
  rule: "stage 'ingress' refuses to evict a pod that could return to the tainted old nodes",
  repair:
    "before that stage, replace the toleration without a key by tolerations for specific taints, or give the pods a node affinity for the new workers",
});

export const INGRESS_ALONE = defineRule({
  code: "INGRESS-ALONE",
  severity: "refuse",
  rule: "the ingress Service must keep a Ready pod throughout the move, so it needs at least two replicas",
  repair: "add a second replica, then run `pulumi up` again",
});

const BALANCER_NOT_SERVING = defineRule({
  code: "BALANCER-NOT-SERVING",
  severity: "hold",
  rule: "a load balancer must be active and have listeners before traffic depends on it",
  repair:
    "wait if it is provisioning. Otherwise compare its name with the config, and find out what changed it",
});

/** The config describes everything that the old Service and load balancer do for clients. */
export const ingressMatches = condition(
  IngressParams,
  ({ inventory, aws, balancers }, config) =>
    onService(inventory, config, (service) => {
      const { setting, oldBalancer, loadBalancer } = config;
      const named = balancers.filter(({ name }) => name === oldBalancer);
      const [balancer] = named;
      const hosts = (service.balancerHosts ?? []).map((host) => host.toLowerCase());
      const actual = balancers.find(({ name, dnsName }) => name !== oldBalancer && hosts.includes(dnsName));
      const wrong = (why: string): Finding[] => [
        INGRESS_BALANCER(`${setting}.oldBalancer`, `is ${oldBalancer}, but ${why}`, {
          repair: actual && `set it to ${actual.name}`,
        }),
      ];
      if (balancer === undefined) return wrong("the old VPC has no such load balancer");
      if (named.length > 1) return wrong("two load balancers have that name");
      if (hosts.length > 0 && !hosts.includes(balancer.dnsName))
        return wrong(`Service ${serviceKey(service)} has the address ${shortList(hosts)}`);
      const subject = `load balancer ${oldBalancer}`;
      if (balancer.kind !== "network" && balancer.kind !== "classic") {
        const repair = `put the ingress behind a Network Load Balancer first. Or move it yourself: remove ${setting}, and add "${oldBalancer}" to vpc.leaveBehind.balancers`;
        return [INGRESS_PROTOCOL(subject, `is of type ${balancer.kind}`, { repair })];
      }
      if (balancer.service !== null && balancer.service !== serviceKey(service))
        return [
          INGRESS_SHARED(subject, `belongs to Service ${balancer.service}, not to ${serviceKey(service)}`, {
            repair: `correct ${setting}.service or ${setting}.oldBalancer`,
          }),
        ];
      const old = { config, inventory, service, balancer };
      const ports = portFindings(old);
      const misrouted = ports.filter(blocks).some(({ code }) => code === INGRESS_DIFFERS.code);
      return [
        ...balancers
          .filter(({ name, vpcId }) => name === loadBalancer && vpcId === balancer.vpcId)
          .map(({ name }) =>
            INGRESS_NAME_TAKEN(`load balancer ${name}`, "already exists", {
              repair: `change ${setting}.loadBalancer`,
            }),
          ),
        ...twinFindings(
          old,
          aws.vpcs.some(({ id }) => id !== balancer.vpcId),
        ),
        ...(loadBalancer === undefined ? [] : nodePortFindings(inventory, aws, { ...config, loadBalancer })),
        ...podFindings(old),
        // The right policy depends on how the listeners reach the pods.
        ...(misrouted ? [] : policyFindings(old)),
        ...ports,
        ...settingFindings(old),
        ...clientFindings(old, aws.vpcs.find(({ id }) => id === balancer.vpcId)?.cidrs ?? notRead()),
      ];
    }),
  ["aws", "balancers"],
);

const text = (labels: object): string => JSON.stringify(labels, Object.keys(labels).sort());

/** The twin is created after the new VPC. From then on, a Service with its name and shape is taken to be the twin. */
function twinFindings({ config, inventory }: OldIngress, newVpcExists: boolean): Finding[] {
  const found = inventory.services?.find(
    ({ namespace, name }) => namespace === config.namespace && name === config.twin,
  );
  if (found === undefined) return [];
  const isTwin = newVpcExists && found.type === "NodePort" && text(found.selector) === text(config.selector);
  return isTwin ? [] : [INGRESS_NAME_TAKEN(`Service ${serviceKey(found)}`, "already exists")];
}

function podFindings({ config, inventory, service }: OldIngress): Finding[] {
  const subject = `Service ${serviceKey(service)}`;
  const findings: Finding[] = [];
  const [configured, actual] = [text(config.selector), text(service.selector)];
  if (actual === "{}") findings.push(SERVICE_SELECTOR(subject, "has no selector"));
  else if (configured !== actual)
    findings.push(
      INGRESS_DIFFERS(`${config.setting}.selector`, `is ${configured}, but ${subject} has ${actual}`, {
        repair: `set it to ${actual}`,
      }),
    );
  const pods = servicePods(inventory, service);
  if (pods.length === 1 && pods[0]?.controller?.kind !== "DaemonSet")
    findings.push(
      INGRESS_ALONE(subject, "has only one pod", {
        severity: "warn",
        repair: "add a second replica before stage 'ingress'",
      }),
    );
  const tolerant = pods.find(({ tolerations }) =>
    tolerations.some(({ key, effect }) => key === "" && ["", "NoSchedule"].includes(effect)),
  );
  if (tolerant !== undefined)
    findings.push(INGRESS_TOLERATES(subject, `its pod ${tolerant.name} tolerates every taint`));
  return findings;
}

function policyFindings(old: OldIngress): Finding[] {
  const { config, service } = old;
  const listeners = listedListeners(old).map(({ listener }) => listener);
  const policy = equivalentPolicy(service, listeners);
  const direct = bypasses(service, listeners);
  const subject = `Service ${serviceKey(service)}`;
  // Pods that are reached directly and do not rely on source addresses work under either policy.
  if (policy !== config.policy && !(direct && policy === "Cluster")) {
    const why = direct
      ? "the pods are reached directly today, and see client addresses"
      : `${subject} has ${policy}`;
    return [
      INGRESS_DIFFERS(`${config.setting}.policy`, `is ${config.policy}, but ${why}`, {
        repair: `set it to ${policy}`,
      }),
    ];
  }
  return policy === "Local" && listeners.some(showsClients)
    ? [INGRESS_CLIENT_ADDRESS(subject, "its pods will not see client addresses during the move")]
    : [];
}

/** The load balancer is active, and each of its target groups has a healthy target. */
export const balancerServing = condition(
  z.strictObject({
    loadBalancer: z.string(),
    /** The Service behind a new load balancer. */
    service: z.strictObject({ namespace: z.string(), twin: z.string() }).optional(),
  }),
  ({ inventory, aws }, { loadBalancer, service }) => {
    const mismatches =
      service === undefined ? [] : nodePortFindings(inventory, aws, { ...service, loadBalancer });
    if (mismatches.length > 0) return mismatches;
    const subject = `load balancer ${loadBalancer}`;
    const found = aws.loadBalancers.find(({ name }) => name === loadBalancer);
    if (found === undefined) return [BALANCER_NOT_SERVING(subject, "does not exist")];
    if (found.state !== "active") return [BALANCER_NOT_SERVING(subject, `is ${found.state}`)];
    const groups = found.targetGroupArns.map((arn) => {
      const { name, targets } = aws.targetGroups.find((one) => one.arn === arn) ?? notRead();
      return { what: `target group ${name}`, targets, repair: TARGETS_UNHEALTHY.repair };
    });
    // Files do not show the health of a Classic Load Balancer's instances.
    if (found.kind === "classic" && aws.unread !== undefined) notRead();
    if (found.targets !== undefined)
      groups.push({
        what: subject,
        targets: found.targets,
        repair: "find the reason with aws elb describe-instance-health",
      });
    if (groups.length === 0) return [BALANCER_NOT_SERVING(subject, "forwards to no target group")];
    return groups
      .filter(({ targets }) => !targets.some(({ state }) => state === "healthy"))
      .map(({ what, targets, repair }) =>
        TARGETS_UNHEALTHY(what, `has no healthy target${targetDetail(targets)}`, { repair }),
      );
  },
  ["aws"],
);
