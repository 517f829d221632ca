/** Keeps the NodePorts of a twin Service equal to the ports of its target groups, which cannot change. */
import type { AwsFacts } from "../../aws.ts";
import { defineRule, type Finding } from "../../finding.ts";
import type { Inventory } from "../../inventory.ts";
import type { World } from "../../world.ts";
import { targetGroupName } from "./names.ts";

const INGRESS_NODE_PORT = defineRule({
  code: "INGRESS-NODE-PORT",
  severity: "refuse",
  rule: "the Service behind a new load balancer must have the NodePorts that its target groups send traffic to",
  repair: "set the Service's NodePort to the target group's port",
});

interface Twin {
  readonly namespace: string;
  readonly twin: string;
  readonly loadBalancer: string;
}

const serviceOf = ({ services }: Inventory, { namespace, twin }: Twin) =>
  services?.find((one) => one.namespace === namespace && one.name === twin);

const groupOf = ({ targetGroups }: AwsFacts, { loadBalancer }: Twin, listener: number) =>
  targetGroups.find(({ name }) => name === targetGroupName(loadBalancer, listener));

/**
 * The NodePorts to ask for, by listener. The first twin asks for none. One that is created again asks for the target groups'
 * ports, and keeps asking so that it has no diff. `ignoreChanges` would match ports by index, and mix them up if one is added.
 */
export function pinnedNodePorts(
  { inventory, aws }: World,
  ingress: Twin & { readonly ports: readonly { readonly listener: number }[] },
): ReadonlyMap<number, number> {
  const service = serviceOf(inventory, ingress);
  const isAbsent = inventory.services !== undefined && service === undefined;
  if (aws === undefined || !(isAbsent || service?.pinnedNodePorts === true)) return new Map();
  return new Map(
    ingress.ports.flatMap(({ listener }) => {
      const group = groupOf(aws, ingress, listener);
      return group === undefined ? [] : [[listener, group.port] as const];
    }),
  );
}

export function nodePortFindings(inventory: Inventory, aws: AwsFacts, ingress: Twin): Finding[] {
  const { namespace, twin } = ingress;
  return (serviceOf(inventory, ingress)?.ports ?? []).flatMap(({ port, nodePort }) => {
    const group = groupOf(aws, ingress, port);
    if (group === undefined || group.port === nodePort) return [];
    const patch = JSON.stringify({ spec: { ports: [{ port, nodePort: group.port }] } });
    return INGRESS_NODE_PORT(
      `Service ${namespace}/${twin}`,
      `port ${port} has NodePort ${nodePort ?? "none"}, but target group ${group.name} uses ${group.port}`,
      { repair: `kubectl -n ${namespace} patch service ${twin} -p '${patch}'` },
    );
  });
}
