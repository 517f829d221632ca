import { stage } from "../stage.ts";

export const ingress = stage({
  name: "ingress",
  does: ({ config }) =>
    `Moves the pods of each ingress to workers in ${config.new.name}. A new pod is Ready before the last old one is removed.`,
  gate: ({ need }) => [
    need.rulesKept(),
    need.groupsHeld(),
    need.tainted("old", true),
    ...need.twinPolicies("Cluster"),
    ...need.serving("new"),
    ...need.balancersIdle("old"),
  ],
  after: (run) => {
    run.moveIngresses("old", "migration");
  },
  check: ({ need }) => [...need.ingressesIn("migration"), ...need.serving("new")],
  sideEffects: [
    "connections to a moved ingress pod are closed after its grace period",
    "an old load balancer whose Service has policy Local has no healthy target from now on",
  ],
  back: { does: "the pods stay where they are, because policy Cluster reaches them on any node" },
});
