/** Conditions on the load balancers of other Services. */
import type { V1Service } from "@kubernetes/client-node";
import type { ConditionCall } from "../../analysis/conditions/index.ts";
import { serviceFacts } from "../../cluster/services.ts";
import { account, instance, worker } from "../analysis/vpc/aws.ts";
import { world, type Case } from "./case.ts";

const pinned = (labels = {}): ConditionCall => ({
  condition: "service-balancers-pinned",
  with: { pools: [{ team: "shop", ...labels }] },
});
const moved: ConditionCall = {
  condition: "service-balancers-moved",
  with: { vpc: "old", clusterTag: "prod", labels: {} },
};
const STALLS = ["warn SERVICE-BALANCER-STALLS"];

function given(
  demand: ConditionCall,
  settings: Readonly<Record<string, string>>,
  finds: readonly string[],
  type = "LoadBalancer",
): Case {
  const annotations = Object.fromEntries(
    Object.entries(settings).map(([key, value]) => [
      `service.beta.kubernetes.io/aws-load-balancer-${key}`,
      value,
    ]),
  );
  const service: unknown = { metadata: { namespace: "shop", name: "mqtt", annotations }, spec: { type } };
  const services = [serviceFacts(service as V1Service)];
  return {
    says: `${demand.condition}: ${type} ${JSON.stringify([settings, demand.with])}`,
    demand,
    world: {
      ...world({ services, nodes: [worker("i-1", { labels: { vpc: "old" } })] }),
      aws: account({ instances: [instance("i-1", "old")] }),
    },
    finds,
  };
}

export const serviceBalancerCases: readonly Case[] = [
  { ...given(pinned(), {}, STALLS), names: "shop/mqtt" },
  given(pinned(), {}, [], "NodePort"),
  given(pinned(), { "target-node-labels": "team=shop, vpc=old" }, []),
  given(pinned(), { "target-node-labels": "team" }, STALLS),
  given(pinned(), { "target-node-labels": "kubernetes.io/os=linux" }, STALLS),
  given(pinned(), { type: "external", "nlb-target-type": "ip" }, []),
  given(pinned(), { type: "nlb", "nlb-target-type": "ip" }, STALLS),
  given(pinned({ "node.kubernetes.io/exclude-from-external-load-balancers": "" }), {}, []),
  given(moved, { "target-node-labels": "vpc=old" }, ["warn SERVICE-BALANCER-EMPTIES"]),
  given(moved, { "target-node-labels": "vpc=new" }, []),
  {
    says: "service-balancers-pinned: Services were not read",
    demand: pinned(),
    world: world(),
    finds: ["hold NOT-DECIDED"],
  },
];
