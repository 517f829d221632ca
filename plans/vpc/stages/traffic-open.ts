import { stage } from "../stage.ts";
import { ingressService } from "../texts.ts";

export const trafficOpen = stage({
  name: "traffic-open",
  does: ({ config }) =>
    `Sets externalTrafficPolicy of Service ${ingressService(config)} to Cluster, so that every node forwards to ingress pods wherever they run.`,
  gate: ({ need }) => [need.servicePresent(), need.someTargetHealthy("old"), need.ingressIn("old")],
  check: ({ need }) => [need.trafficPolicy("Cluster"), need.targetsHealthy("old")],
  sideEffects: [
    "until 'traffic-local', requests may take an extra hop from the node that the load balancer chose to a node with an ingress pod, which adds a little latency",
    "ingress pods see a node's address instead of the client's, so IP allow-lists and logs by client address do not work during that time",
  ],
  back: {
    does: "the policy goes back to Local; nodes without an ingress pod are deregistered first and registered again afterwards",
    gate: ({ need }) => [need.recordsPointTo("old"), need.ingressIn("old")],
    before: (run) => run.narrowTargets("old"),
    after: (run) => run.widenTargets("old"),
  },
});
