import { restoresDns } from "../../texts.ts";
import { stage } from "../stage.ts";

export const dns = stage({
  name: "dns",
  does: "Points the names of each ingress to its new load balancer. Waits until no resolver returns the old answer and its TTL has passed.",
  gate: ({ need, fit }) => [
    need.rulesKept(),
    ...fit.ingresses(),
    ...fit.names(),
    ...need.twinPolicies("Cluster"),
    ...need.allTargetsHealthy(),
    ...need.namesOn("old", "new"),
  ],
  after: (run) => {
    run.switchDns("old", "new");
  },
  check: ({ need }) => need.serving("new"),
  sideEffects: ({ ingresses }) => [
    ...ingresses.flatMap(({ dns: zones, loadBalancer, oldBalancer, name, policy }) => [
      ...zones.map(({ zoneId, names }) =>
        zoneId === undefined
          ? `you point ${names.join(", ")} to ${loadBalancer} at your DNS provider, while \`up\` waits`
          : `the owner's records for ${names.join(", ")} in zone ${zoneId} are changed to ${loadBalancer}`,
      ),
      ...(zones.length === 0
        ? [`ingress '${name}' has no names, so you move its clients from ${oldBalancer} to ${loadBalancer}`]
        : []),
      ...(policy === "Local"
        ? [
            `until 'traffic-local', the pods of ingress '${name}' see a node's address instead of the client's, unless they use the PROXY protocol. Their IP allow-lists do not work during that time`,
          ]
        : []),
    ]),
    "clients that cache an answer beyond its TTL, or keep a connection open, continue to use the old load balancers, which still serve them",
  ],
  back: {
    does: restoresDns("the old load balancers"),
    gate: ({ need }) => need.balancersServing("old"),
    after: (run) => {
      run.switchDns("new", "old");
    },
  },
});
