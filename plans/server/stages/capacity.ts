import { stage } from "../stage.ts";
import { ONLY_READS } from "../texts.ts";

export const capacity = stage({
  name: "capacity",
  does: ({ settings }) =>
    `Compares last week's combined peak load of ${settings.oldNodes.join(" and ")} with the size of ${settings.new.node}, and takes the inventory that later stages are bound to.`,
  gate: ({ need, settings }) => [
    need.nodesExist(),
    need.talosVersion(settings.old),
    need.voters(1),
    need.tokensShortLived(),
    need.loadFits(),
    need.volumesListed(),
    need.volumesFit(),
    need.copiesReadable(),
  ],
  after: (run) => run.command("inventory", {}),
  check: ({ need }) => [need.nodesReady],
  rereads: true,
  back: { does: ONLY_READS },
});
