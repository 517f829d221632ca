/** Target groups of load balancers, before instances end that they send to: by instance, by address, or by a pod's own address. */
import type { AwsFacts, TargetFacts, TargetGroupFacts } from "../aws.ts";
import { holdsRoom } from "../placement/capacity.ts";
import { backings } from "../workloads/endpoints.ts";
import { hold, type Finding } from "../finding.ts";
import { plainHost } from "../support/hosts.ts";
import type { Inventory, ServiceFacts } from "../inventory.ts";
import { instanceIdOf } from "../vpc/select.ts";

/** An instance is deregistered first, and ends when its connections have: a drain alone does not take it out. */
export function endingTargetFindings(
  inventory: Inventory,
  { targetGroups }: Pick<AwsFacts, "targetGroups">,
  nodes: readonly string[],
): Finding[] {
  const nodeOf = nodesByTarget(inventory);
  const isEnding = ({ id }: TargetFacts): boolean => nodes.includes(nodeOf.get(plainHost(id)) ?? "");
  return targetGroups.flatMap((group) => {
    const there = group.targets.filter(({ state }) => state !== "unused");
    const registered = there
      .filter(isEnding)
      .map(({ id, state }) =>
        hold(
          "TARGET-REGISTERED",
          `target group ${group.name}`,
          `${id} (node ${nodeOf.get(plainHost(id)) ?? ""}) is still its target, ${state}`,
          "a load balancer sends to a drained node as long as it is a target (kubernetes#79581)",
          `deregister it, wait until it is 'unused' (up to ${group.deregistrationDelaySeconds} s), then end the instance`,
        ),
      );
    const staying = there.filter((target) => !isEnding(target));
    const failing = staying.filter(
      ({ id, state }) => (state === "initial" || state === "unhealthy") && nodeOf.has(plainHost(id)),
    );
    const serving = staying.some(isServing);
    if (serving || isIdle(inventory, group)) return registered;
    if (failing.length === 0) {
      // A group of the new VPC has the same port.
      const elsewhere = targetGroups.some(
        (other) => other.port === group.port && other.targets.some((one) => isServing(one) && !isEnding(one)),
      );
      const last = registered.length > 0 && staying.length === 0 && !elsewhere && isNeeded(inventory, group);
      return last ? [...registered, lastTarget(group)] : registered;
    }
    return [
      ...registered,
      hold(
        "TARGET-NONE-HEALTHY",
        `target group ${group.name}`,
        `none of the targets that stay is healthy: ${failing.map(({ id, state }) => `${id} ${state}`).join(", ")}`,
        "the old instances are the way back until another target is healthy",
        "wait until one is; if none gets healthy, look at the Reason that aws elbv2 describe-target-health tells",
      ),
    ];
  });
}

const isServing = ({ state }: TargetFacts): boolean => state === "healthy" || state === "unavailable";

const lastTarget = ({ name }: TargetGroupFacts): Finding =>
  hold(
    "TARGET-NONE-HEALTHY",
    `target group ${name}`,
    "has no other target, and no other group of its port has a healthy one: nobody would be left to send to",
    "a load balancer sends to healthy targets; one without any answers nobody",
    "register instances that stay first, and wait until one is healthy",
  );

/** By what a target group may call it. */
function nodesByTarget({ nodes, pods }: Inventory): ReadonlyMap<string, string> {
  const known = new Map<string, string>();
  for (const node of nodes)
    for (const id of [instanceIdOf(node), ...(node.addresses ?? [])])
      if (id !== null) known.set(plainHost(id), node.name);
  // The address of a pod that has finished may be another's by now.
  for (const { nodeName, addresses = [] } of pods.filter(holdsRoom))
    if (nodeName !== null) for (const address of addresses) known.set(plainHost(address), nodeName);
  return known;
}

const servicesOf = ({ services = [] }: Inventory, { port }: TargetGroupFacts): readonly ServiceFacts[] =>
  services.filter(({ ports }) => ports.some(({ nodePort }) => nodePort === port));

/** Nobody answers for its Service anywhere, such as one that is scaled to zero: that is no matter of these nodes. */
const isIdle = (inventory: Inventory, group: TargetGroupFacts): boolean =>
  servicesOf(inventory, group).length > 0 && !isNeeded(inventory, group);

/** A Service with pods has its port. */
function isNeeded(inventory: Inventory, group: TargetGroupFacts): boolean {
  const behind = backings(inventory);
  return servicesOf(inventory, group).some(
    ({ namespace, name }) => (behind.get(`${namespace}/${name}`)?.ready.size ?? 0) > 0,
  );
}
