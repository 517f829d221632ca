import { stage } from "../stage.ts";
import { ingressService } from "../texts.ts";

export const trafficLocal = stage({
  name: "traffic-local",
  does: ({ config }) =>
    `Sets externalTrafficPolicy of Service ${ingressService(config)} back to Local. Targets without an ingress pod are deregistered and drained first, and registered again afterwards.`,
  gate: ({ need }) => [
    need.ingressIn("migration"),
    need.recordsPointTo("migration"),
    need.balancerIdle("old"),
    // A zone may lack a target, because an interrupted run has already deregistered the nodes without an ingress pod.
    need.someTargetHealthy("migration"),
  ],
  before: (run) => run.narrowTargets("migration"),
  after: (run) => run.widenTargets("migration"),
  check: ({ need }) => [need.trafficPolicy("Local"), need.someTargetHealthy("migration")],
  sideEffects: ({ config: { ingress }, fleets }) => [
    `load balancer ${fleets.old.loadBalancer} has no healthy target from now on`,
    ...(ingress.maxCutConnections === 0
      ? []
      : [
          `connections that are still open through it are cut, up to ${ingress.maxCutConnections}: the preview shows how many there are`,
        ]),
    `fewer targets serve traffic during the deregistration delay of ${ingress.deregistrationDelaySeconds} s`,
  ],
  back: {
    does: "the policy is set to Cluster again",
    // An interrupted run may have left targets deregistered, and nothing else registers them again.
    after: (run) => run.widenTargets("migration"),
  },
});
