/** Finds the load balancers that depend on the old workers and that the plan does not replace. */
import type { AwsFacts, LoadBalancerFacts } from "../../aws.ts";
import { defineRule, type Finding } from "../../finding.ts";
import { podKey, type Inventory, type ServiceFacts } from "../../inventory.ts";
import { required } from "../../unread.ts";
import { namesBalancer } from "../dns-target.ts";
import { vpcsNamed, type Worker } from "../select.ts";
import { leave, USE_COPY_MODE, type LeftBehind, type Mode } from "./ways-out.ts";

const SERVICE_UNLISTED = defineRule({
  code: "SERVICE-UNLISTED",
  severity: "refuse",
  rule: "every Service of type LoadBalancer must be moved or left behind, because its load balancer stays in the old VPC and cannot register the new workers",
  repair: "list it under vpc.ingresses in copy mode, or in vpc.leaveBehind.services",
});

const BALANCER_UNLISTED = defineRule({
  code: "BALANCER-UNLISTED",
  severity: "refuse",
  rule: "every load balancer that targets the old workers or their pods must be moved or left behind, because the drain removes its targets",
  repair: "list it under vpc.ingresses in copy mode, or in vpc.leaveBehind.balancers",
});

interface Listed {
  readonly vpc: string;
  /** `namespace/name`. */
  readonly services: readonly string[];
  readonly balancers: readonly string[];
  readonly leaveBehind: LeftBehind;
  readonly mode: Mode;
}

const BY_HAND = "move its clients yourself before the drain";

export function unlistedBalancerFindings(
  inventory: Inventory,
  aws: AwsFacts,
  workers: readonly Worker[],
  { vpc, services, balancers, leaveBehind, mode }: Listed,
): Finding[] {
  const move = mode === "copy" ? "add it to vpc.ingresses" : USE_COPY_MODE;
  const oldVpc = vpcsNamed(aws, vpc)[0]?.id;
  const balancersOf = ({ balancerHosts = [] }: ServiceFacts): LoadBalancerFacts[] =>
    aws.loadBalancers.filter((one) => balancerHosts.some((host) => namesBalancer(host, one)));
  const others = required(inventory.services).filter(
    (one) => one.type === "LoadBalancer" && !services.includes(podKey(one)),
  );
  const ofServices = others
    .filter((one) => !leaveBehind.services.includes(podKey(one)))
    .filter(
      (one) =>
        !balancersOf(one).some(({ name, vpcId }) => vpcId !== oldVpc || leaveBehind.balancers.includes(name)),
    )
    .map((one) =>
      SERVICE_UNLISTED(
        `Service ${podKey(one)}`,
        `is of type LoadBalancer (${one.balancerHosts?.join(", ") ?? "no host name"}), and the plan does not move it`,
        { repair: `${move}; or ${leave("services", podKey(one))} and ${BY_HAND}` },
      ),
    );
  const covered = new Set([
    ...balancers,
    ...leaveBehind.balancers,
    ...others.flatMap(balancersOf).map(({ name }) => name),
  ]);
  const ofBalancers = dependents(inventory, aws, workers, mode)
    .filter(({ name }) => !covered.has(name))
    .map(({ name, kind, how, unread = false }) => {
      const byHand = `${leave("balancers", name)} and ${BY_HAND}`;
      return BALANCER_UNLISTED(`load balancer ${name}`, `${how}, and the plan does not move it`, {
        severity: unread ? "warn" : "refuse",
        repair:
          kind === "application"
            ? `${byHand}, because the plan creates no Application Load Balancer`
            : `${move}; or ${byHand}`,
      });
    });
  return [...ofServices, ...ofBalancers];
}

interface Dependent {
  readonly name: string;
  readonly kind?: string | undefined;
  readonly how: string;
  readonly unread?: boolean;
}

/** The API's load balancer is not among them, because it targets no worker. */
function dependents({ pods }: Inventory, aws: AwsFacts, workers: readonly Worker[], mode: Mode): Dependent[] {
  const nodes = new Set(workers.map(({ node }) => node.name));
  const running = pods.filter(({ nodeName, phase }) => nodes.has(nodeName ?? "") && phase === "Running");
  const known = new Map([
    ...running.flatMap((pod) => (pod.addresses ?? []).map((ip) => [ip, `pod ${podKey(pod)}`] as const)),
    ...workers.flatMap(({ node, instance }) =>
      [instance.id, instance.privateIp].map((id) => [id, `worker ${node.name}`] as const),
    ),
  ]);
  const groups = aws.groups.filter(({ name }) => workers.some(({ instance }) => instance.group === name));
  const attached = (group: string): string => `is attached to Auto Scaling group ${group}`;
  // Adopt mode reads neither Classic Load Balancers nor IP targets.
  const classic = groups.flatMap((group) =>
    (group.classicBalancers ?? []).map((name) => ({ name, how: attached(group.name) })),
  );
  const read = aws.loadBalancers.flatMap(({ name, kind, targetGroupArns, targets = [] }): Dependent[] => {
    const targetGroups = aws.targetGroups.filter(({ arn }) => targetGroupArns.includes(arn));
    const [target] = [...targets, ...targetGroups.flatMap((one) => one.targets)].flatMap(
      ({ id }) => known.get(id) ?? [],
    );
    if (target !== undefined) return [{ name, kind, how: `targets ${target}` }];
    const group = groups.find((one) => one.targetGroupArns.some((arn) => targetGroupArns.includes(arn)));
    if (group !== undefined) return [{ name, kind, how: attached(group.name) }];
    const unread =
      mode === "adopt" && targetGroups.some((one) => one.targetType === "ip" && one.targets.length === 0);
    return unread ? [{ name, kind, how: "has IP targets that were not read and may be pods", unread }] : [];
  });
  return [...new Map([...classic, ...read].map((one) => [one.name, one])).values()];
}
