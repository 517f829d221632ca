import { stage } from "../stage.ts";
import { drainForecast, RESTORE_BY_HAND } from "../texts.ts";

export const workers = stage({
  name: "workers",
  does: ({ settings }) =>
    `Drains and resets the old workers (${settings.workerNodes.join(", ") || "none"}). Their data disks are untouched.`,
  gate: ({ need, settings }) => [
    need.voters(1),
    need.podsMoved(),
    ...(settings.workers.length === 0
      ? []
      : [
          need.volumesListed(),
          need.claimsMoved(),
          need.copiesKept(settings.workers),
          need.drainAllowed(settings.workerNodes),
        ]),
  ],
  after: (run, { settings: { workers: machines, workerNodes: nodes, new: stays } }) => {
    if (machines.length > 0) run.drainAndReset(nodes, stays, "retire-machines", { machines, nodes, stays });
  },
  check: ({ need, settings }) => [
    ...(settings.workers.length === 0 ? [] : [need.nodesGone(settings.workers)]),
    need.nodesReady,
    need.workloadsReady,
  ],
  sideEffects: ["data that pods stored on these machines outside of volumes is lost"],
  forecast: ({ config, settings }, world) => drainForecast(config, world, settings.workerNodes),
  back: { impossible: RESTORE_BY_HAND },
});
