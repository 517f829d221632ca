import { stage } from "../stage.ts";
import { ONLY_READS } from "../texts.ts";

export const image = stage({
  name: "image",
  does: ({ settings }) =>
    `Verifies the boot image of ${settings.new.node} against the release's checksum list, and that list's signature with cosign.`,
  gate: ({ need, settings }) => [need.talosVersion([settings.controlPlane])],
  after: (run, { config, settings }) => {
    const { file, checksums, bundle } = config.image;
    run.command("verify-image", { file, checksums, bundle, signer: settings.signer });
  },
  check: ({ need }) => [need.nodesReady],
  rereads: true,
  back: { does: ONLY_READS },
});
