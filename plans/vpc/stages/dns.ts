import { noPortCloses } from "../fit.ts";
import { stage } from "../stage.ts";
import { restoresDns, staleClients, switchesDns } from "../texts.ts";

export const dns = stage({
  name: "dns",
  does: ({ config, fleets }) =>
    switchesDns(config.dns.names, `load balancer ${fleets.migration.loadBalancer}`),
  gate: ({ need, ...settings }) => [
    need.targetsHealthy("migration"),
    need.trafficPolicy("Cluster"),
    need.recordsPointTo("old", "migration"),
    noPortCloses(settings),
  ],
  conflicts: ({ conflicts }) => conflicts.ingressListeners(),
  after: (run) => run.waitForDns("migration"),
  check: ({ need }) => [
    need.recordsPointTo("migration"),
    need.targetsHealthy("migration"),
    need.targetsHealthy("old"),
  ],
  sideEffects: ({ config, fleets }) => [staleClients(config.dns.ttlSeconds, fleets.old.loadBalancer)],
  back: {
    does: ({ fleets }) => restoresDns(fleets.old.loadBalancer),
    gate: ({ need }) => [need.trafficPolicy("Cluster"), need.targetsHealthy("old")],
    after: (run) => run.waitForDns("old"),
  },
});
