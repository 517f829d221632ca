import { gibibytes } from "../../../analysis/server/capacity.ts";
import { volumeOf } from "../../../analysis/server/volumes.ts";
import { counted } from "../../../analysis/support/text.ts";
import type { Settings } from "../settings.ts";
import { stage } from "../stage.ts";

function moveSpec({ config, steady }: Settings, to: string) {
  const { image, timeoutSeconds } = config.copy;
  return { volumes: config.volumes, to, image, timeoutSeconds, steady };
}

export const volumes = stage({
  name: "volumes",
  does: ({ settings }) =>
    `Moves ${counted(settings.claims.length, "volume")} to ${settings.new.node}, one application at a time.`,
  gate: ({ need }) => [
    need.voters(2),
    need.volumesListed(true),
    need.retained(),
    need.pinned(),
    need.claimsFree(),
    need.twoVotersReport(),
  ],
  after: (run, { settings }) => {
    const pin = run.pin({ on: [...settings.pinnedNodes, settings.new.node], off: [] });
    run.command("move-volumes", moveSpec(settings, settings.new.node), { after: [pin.resource] });
  },
  check: ({ need }) => [need.claimsMoved(), need.retained(), need.workloadsReady, need.twoVotersReport()],
  sideEffects: ({ settings }) => [
    `each application (${settings.applications.join(", ") || "none"}) is stopped while its last changes are copied and compared, then started on ${settings.new.node}`,
    "extended attributes and ACLs of files are not copied",
  ],
  forecast: ({ config, settings }, { inventory }) =>
    config.volumes.map(({ claim, application }) => {
      const volume = volumeOf(inventory, claim);
      const size = volume?.bytes === undefined ? "unknown size" : gibibytes(volume.bytes);
      return `${application} is stopped to move ${claim} (${size}) from ${volume?.name ?? "no volume"} to ${settings.new.node}`;
    }),
  back: {
    does: "the volumes are copied back the same way, including data written since the move",
    before: (run, { settings }) => {
      const { pinnedNodes, controlPlane } = settings;
      const move = run.command("move-volumes", moveSpec(settings, pinnedNodes[0] ?? controlPlane.node));
      run.pin({ on: pinnedNodes, off: [settings.new.node] }, { after: [move.resource] });
    },
  },
});
