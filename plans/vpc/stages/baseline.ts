import { clusterFits } from "../fit.ts";
import { stage } from "../stage.ts";

export const baseline = stage({
  name: "baseline",
  does: ({ config, fleets }) =>
    `Adopts the workers' infrastructure in ${config.old.name} unchanged: the network, the shared resources, ${fleets.old.groups.length} Auto Scaling groups, the DNS records and the ingress Service's traffic policy.`,
  gate: ({ need, ...settings }) => [
    need.servicePresent(),
    ...clusterFits(settings),
    need.trafficPolicy("Local"),
    need.etcdHealthy(),
    need.canTerminate("old", "drain"),
    need.noForeignTargets("old", "drain"),
  ],
  conflicts: ({ conflicts }, known) =>
    conflicts.all(
      conflicts.ingressListeners(),
      conflicts.unadoptedWorkers(known),
      conflicts.ingressBalancer("old", { deletedAt: "retire", ifProtected: "warn" }),
    ),
  after: (run) => run.inventory(),
  check: ({ need }) => [
    need.vpcAvailable("old"),
    need.groupNodesReady("old"),
    need.trafficPolicy("Local"),
    need.someTargetHealthy("old"),
    need.recordsPointTo("old"),
  ],
  rereads: true,
  sideEffects: [
    "adopted resources keep their tags in this and every later stage; tags from the config are not added to them",
  ],
  back: { does: "nothing was changed" },
});
