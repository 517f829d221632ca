/**
 * Checks target groups before instances are terminated. A target is an instance ID, a node's address or a pod's
 * address.
 */
import type { AwsFacts, TargetFacts, TargetGroupFacts } from "../aws.ts";
import { usesCapacity } from "../placement/capacity.ts";
import { backendsByService } from "../workloads/endpoints.ts";
import { defineRule, type Finding } from "../finding.ts";
import { plainHost } from "../support/hosts.ts";
import type { Inventory, ServiceFacts } from "../inventory.ts";
import { instanceIdOf } from "../vpc/select.ts";

const TARGET_REGISTERED = defineRule({
  code: "TARGET-REGISTERED",
  severity: "hold",
  rule: "a load balancer sends traffic to a drained node as long as it is a target (kubernetes#79581)",
  repair: "deregister the target, wait until it is 'unused', then terminate the instance",
});

const TARGET_NONE_HEALTHY = defineRule({
  code: "TARGET-NONE-HEALTHY",
  severity: "hold",
  rule: "a load balancer needs a healthy target, so the old instances must stay until another target is healthy",
  repair: "register the remaining instances first, and wait until one is healthy",
});

/** A drain does not deregister an instance. It must be deregistered, and its connections closed, before it is terminated. */
export function terminatingTargetFindings(
  inventory: Inventory,
  { targetGroups }: Pick<AwsFacts, "targetGroups">,
  nodes: readonly string[],
): Finding[] {
  const nodeOf = nodesByTarget(inventory);
  const isTerminated = ({ id }: TargetFacts): boolean => nodes.includes(nodeOf.get(plainHost(id)) ?? "");
  return targetGroups.flatMap((group) => {
    const subject = `target group ${group.name}`;
    const inUse = group.targets.filter(({ state }) => state !== "unused");
    const registered = inUse.filter(isTerminated).map(({ id, state }) =>
      TARGET_REGISTERED(
        subject,
        `${id} (node ${nodeOf.get(plainHost(id)) ?? ""}) is still a target, in state ${state}`,
        {
          repair: `deregister it, wait until it is 'unused' (up to ${group.deregistrationDelaySeconds} s), then terminate the instance`,
        },
      ),
    );
    const remaining = inUse.filter((target) => !isTerminated(target));
    const failing = remaining.filter(
      ({ id, state }) => (state === "initial" || state === "unhealthy") && nodeOf.has(plainHost(id)),
    );
    const serving = remaining.some(isServing);
    if (serving || isIdle(inventory, group)) return registered;
    if (failing.length === 0) {
      // The corresponding target group in the new VPC has the same port.
      const elsewhere = targetGroups.some(
        (other) =>
          other.port === group.port && other.targets.some((one) => isServing(one) && !isTerminated(one)),
      );
      const last =
        registered.length > 0 && remaining.length === 0 && !elsewhere && isNeeded(inventory, group);
      if (!last) return registered;
      return [
        ...registered,
        TARGET_NONE_HEALTHY(subject, "has no other target, and no other group on its port has a healthy one"),
      ];
    }
    return [
      ...registered,
      TARGET_NONE_HEALTHY(
        subject,
        `none of the remaining targets is healthy: ${failing.map(({ id, state }) => `${id} ${state}`).join(", ")}`,
        {
          repair:
            "wait until a target is healthy; if none becomes healthy, check the Reason in aws elbv2 describe-target-health",
        },
      ),
    ];
  });
}

const isServing = ({ state }: TargetFacts): boolean => state === "healthy" || state === "unavailable";

/** Maps every possible target ID to its node's name. */
function nodesByTarget({ nodes, pods }: Inventory): ReadonlyMap<string, string> {
  const known = new Map<string, string>();
  for (const node of nodes)
    for (const id of [instanceIdOf(node), ...(node.addresses ?? [])])
      if (id !== null) known.set(plainHost(id), node.name);
  // A finished pod's address may have been reused.
  for (const { nodeName, addresses = [] } of pods.filter(usesCapacity))
    if (nodeName !== null) for (const address of addresses) known.set(plainHost(address), nodeName);
  return known;
}

const servicesOf = ({ services = [] }: Inventory, { port }: TargetGroupFacts): readonly ServiceFacts[] =>
  services.filter(({ ports }) => ports.some(({ nodePort }) => nodePort === port));

/**
 * The group's Service has no ready pod anywhere, for example because it is scaled to zero. These nodes do not affect
 * it.
 */
const isIdle = (inventory: Inventory, group: TargetGroupFacts): boolean =>
  servicesOf(inventory, group).length > 0 && !isNeeded(inventory, group);

/** Whether a Service with ready pods uses the group's port. */
function isNeeded(inventory: Inventory, group: TargetGroupFacts): boolean {
  const byService = backendsByService(inventory);
  return servicesOf(inventory, group).some(
    ({ namespace, name }) => (byService.get(`${namespace}/${name}`)?.ready.size ?? 0) > 0,
  );
}
