import { stage } from "../stage.ts";
import { ingressService } from "../texts.ts";

export const ingress = stage({
  name: "ingress",
  does: ({ config }) =>
    `Moves the pods of Service ${ingressService(config)} to workers in ${config.new.name}. A new pod is Ready before the last old one is removed.`,
  gate: ({ need }) => [
    need.tainted("old", true),
    need.trafficPolicy("Cluster"),
    need.recordsPointTo("migration"),
    need.targetsHealthy("migration"),
  ],
  after: (run) => run.moveIngress("old", "migration"),
  check: ({ need }) => [need.ingressIn("migration"), need.targetsHealthy("migration")],
  sideEffects: ["connections to a moved ingress pod are closed after its grace period"],
  back: { does: "the pods stay where they are, because policy Cluster reaches them on any node" },
});
