import { stage } from "../stage.ts";
import { drainForecast, RESTORE_BY_HAND } from "../texts.ts";

export const handover = stage({
  name: "handover",
  does: ({ settings }) =>
    `Drains ${settings.controlPlane.node}, takes a snapshot from ${settings.new.node}, and resets the old machine, which stops its pods, leaves etcd and powers off.`,
  gate: ({ need, settings }) => [
    need.talosVersion([settings.new]),
    need.oldAddressUnused(),
    need.namesPointTo([settings.api.name], settings.new),
    need.volumesListed(),
    need.claimsMoved(),
    need.copiesKept(settings.old),
    need.drainAllowed([settings.controlPlane.node]),
    need.twoVotersReport(),
  ],
  after: (run, { settings }) => run.removeMember({ leaves: settings.controlPlane, stays: settings.new }),
  check: ({ need, settings }) => [
    need.voters(1),
    need.nodesGone([settings.controlPlane]),
    need.workloadsReady,
  ],
  sideEffects: ({ settings }) => [
    "connections to the old API server are closed, and clients reconnect to the new one",
    `the STATE and EPHEMERAL partitions of ${settings.controlPlane.node} are wiped; other disks are untouched`,
  ],
  forecast: ({ config, settings }, world) => drainForecast(config, world, [settings.controlPlane.node]),
  back: { impossible: RESTORE_BY_HAND },
});
