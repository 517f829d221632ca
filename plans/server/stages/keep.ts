import { stage } from "../stage.ts";
import { ONLY_READS } from "../texts.ts";

export const keep = stage({
  name: "keep",
  mayBeLast: true,
  does: ({ config }) =>
    `Lists the data that remains on the old machines. It stays untouched until ${config.keep.until}.`,
  gate: ({ need }) => [need.voters(1)],
  after: (run, { config, settings }) =>
    run.command("list-kept", { machines: settings.old, until: config.keep.until }),
  check: ({ need, settings }) => [need.nodesReady, need.nodesGone(settings.old), need.keptUntil()],
  rereads: true,
  back: { does: ONLY_READS },
});
