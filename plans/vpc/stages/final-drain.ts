import type { VpcConfig } from "../../../config/vpc.ts";
import { stage } from "../stage.ts";
import { EVICTION_EFFECTS, ingressService } from "../texts.ts";

/** Without `evict`, the workers empty over time and the user follows their progress in the preview. */
const evicts = ({ finish }: VpcConfig): boolean => finish?.evict === true;

export const finalDrain = stage({
  name: "final-drain",
  does: ({ config }) =>
    evicts(config)
      ? `Drains the workers with suffix ${config.suffix}. The pods of Service ${ingressService(config)} move first, each after its node has left both load balancers. All other pods follow as fast as the PodDisruptionBudgets allow. Terminates each instance once it is empty, its volumes are detached and it is deregistered.`
      : `Terminates the workers with suffix ${config.suffix} after they have emptied over time, each once its volumes are detached and it is deregistered. Nothing is evicted: the gate blocks until the workers are empty.`,
  gate: ({ need, config }) => [
    need.canTerminate("migration"),
    need.noForeignTargets("migration"),
    need.groupNodesReady("final", { mayBeEmpty: true }),
    need.tainted("migration", true),
    ...need.serving("final"),
    ...(evicts(config)
      ? [need.drainable("migration"), need.fits("migration", "final")]
      : [need.drained("migration")]),
    need.etcdHealthy(),
  ],
  forecast: ({ config, forecast }, world) =>
    evicts(config) ? forecast.drain(world, "migration", "final") : forecast.remainingPods(world, "migration"),
  after: (run, { config }) => {
    // Ingress pods move first, because the drain does not know that load balancers send traffic to their nodes.
    // The command is declared even without `evict`, because an applied stage keeps its commands if the config changes.
    const ingressMoved = run.moveIngress("migration", "final");
    run.drainAndTerminate("migration", "final", { evict: evicts(config), after: [ingressMoved.resource] });
  },
  check: ({ need }) => [
    need.groupsQuiet("migration"),
    need.drained("migration"),
    need.groupsEmpty("migration"),
    need.volumesDetached("migration"),
    need.someTargetHealthy("final"),
  ],
  sideEffects: ({ config }) =>
    evicts(config)
      ? [
          ...EVICTION_EFFECTS,
          `ingress pods move one at a time in each zone, and each waits for the deregistration delay of ${config.ingress.deregistrationDelaySeconds} s`,
        ]
      : [],
  back: {
    impossible:
      "the instances are gone, and their pods now run on the workers without the suffix. To restore the cluster's data, use this stage's etcd snapshot",
  },
});
