/**
 * Load balancers that a controller manages for Services of type LoadBalancer. The plan does not move them. The cloud controller
 * registers all selected nodes in batches, whatever their VPC, and stops at the first error. AWS rejects an instance of another VPC.
 * Sources: cloud-provider-aws, pkg/providers/v1/aws_loadbalancer.go (ensureTargetGroupTargets, ensureLoadBalancerInstances);
 * ELB API reference, error InvalidTarget.
 */
import { z } from "zod";
import { defineRule } from "../../finding.ts";
import type { ServiceFacts } from "../../inventory.ts";
import { onWorkers, Selected } from "./selection.ts";
import { required } from "../../unread.ts";
import { condition } from "../condition.ts";

type Labels = Readonly<Record<string, string>>;

const EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers";
const ANNOTATION = "service.beta.kubernetes.io/aws-load-balancer-target-node-labels";
/** Kubernetes sets labels of these domains itself, so a future node may have any of them. */
const AUTOMATIC = /(^|\.)(kubernetes\.io|k8s\.io|k8s\.aws)\//u;

function selects({ targetNodeLabels }: ServiceFacts, labels: Labels, planned: boolean): boolean {
  if (targetNodeLabels === undefined || EXCLUDED in labels) return false;
  return Object.entries(targetNodeLabels).every(([key, value]) =>
    key in labels ? value === "" || labels[key] === value : planned && AUTOMATIC.test(key),
  );
}

const SERVICE_BALANCER_STALLS = defineRule({
  code: "SERVICE-BALANCER-STALLS",
  severity: "warn",
  rule: "the cloud controller registers all selected nodes and stops at the first error, and AWS rejects an instance of another VPC",
  repair: `give the old workers a label that the new ones lack, and select it with the annotation ${ANNOTATION}`,
});

/** Warns of each Service that would select workers of the new pools, which are given by their labels. */
export const serviceBalancersPinned = condition(
  z.strictObject({ pools: z.array(z.record(z.string(), z.string())) }),
  ({ inventory }, { pools }) =>
    required(inventory.services)
      .filter((service) => pools.some((labels) => selects(service, labels, true)))
      .map(({ namespace, name }) =>
        SERVICE_BALANCER_STALLS(
          `Service ${namespace}/${name}`,
          "its load balancer gets no more targets once the first new worker has joined",
          {
            repair: `give the old workers a label that the new ones lack, then: kubectl -n ${namespace} annotate service ${name} --overwrite ${ANNOTATION}=KEY=VALUE`,
          },
        ),
      ),
);

const SERVICE_BALANCER_EMPTIES = defineRule({
  code: "SERVICE-BALANCER-EMPTIES",
  severity: "warn",
  rule: "a load balancer's instance targets must be in its own VPC, and the plan moves only the ingress",
  repair: "move its clients to the ingress or to a load balancer in the new VPC before the drain",
});

/** Warns of each Service that still selects workers to be drained. */
export const serviceBalancersMoved = condition(
  Selected,
  (world, selection) =>
    onWorkers(world, selection, ({ workers }) =>
      required(world.inventory.services)
        .filter((service) => workers.some(({ node }) => selects(service, node.labels, false)))
        .map(({ namespace, name }) =>
          SERVICE_BALANCER_EMPTIES(
            `Service ${namespace}/${name}`,
            "selects old workers: if its load balancer is in the old VPC, the drain removes its last target",
          ),
        ),
    ),
  ["aws"],
);
