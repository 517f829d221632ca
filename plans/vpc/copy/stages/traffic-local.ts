import { stage } from "../stage.ts";

export const trafficLocal = stage({
  name: "traffic-local",
  does: "Sets externalTrafficPolicy to Local on the new Service of each ingress with that policy. Targets without an ingress pod are deregistered and drained first, and registered again afterwards.",
  gate: ({ need }) => [...need.ingressesIn("migration"), ...need.serving("new")],
  before: (run) => {
    run.localTargets("narrow-targets");
  },
  after: (run) => {
    run.localTargets("widen-targets");
  },
  check: ({ need }) => [...need.twinPolicies(), ...need.serving("new")],
  sideEffects: ["fewer targets serve traffic during the deregistration delay"],
  back: {
    does: "the policy is set to Cluster again",
    // An interrupted run may have left targets deregistered.
    after: (run) => {
      run.localTargets("widen-targets");
    },
  },
});
