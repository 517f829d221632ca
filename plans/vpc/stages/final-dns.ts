import { stage } from "../stage.ts";
import { restoresDns, staleClients, switchesDns } from "../texts.ts";

export const finalDns = stage({
  name: "final-dns",
  does: ({ config, fleets }) => switchesDns(config.dns.names, `load balancer ${fleets.final.loadBalancer}`),
  gate: ({ need }) => [need.someTargetHealthy("final"), need.recordsPointTo("migration", "final")],
  after: (run) => run.waitForDns("final"),
  check: ({ need }) => [...need.serving("final"), need.someTargetHealthy("migration")],
  sideEffects: ({ config, fleets }) => [staleClients(config.dns.ttlSeconds, fleets.migration.loadBalancer)],
  back: {
    does: ({ fleets }) => restoresDns(fleets.migration.loadBalancer),
    gate: ({ need }) => [need.someTargetHealthy("migration")],
    after: (run) => run.waitForDns("migration"),
  },
});
