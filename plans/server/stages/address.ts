import { stage } from "../stage.ts";

export const address = stage({
  name: "address",
  does: ({ settings }) =>
    `Points ${settings.api.name} to ${settings.new.address}.${settings.manualDns ? " You change the record when the stage asks you to." : ""}`,
  gate: ({ need, settings }) => [need.voters(2), need.certificate(settings.new), need.twoVotersReport()],
  after: (run, { settings }) => run.waitForDns([settings.api.name], settings.new),
  check: ({ need, settings }) => [
    need.namesPointTo([settings.api.name], settings.new),
    need.nodesReady,
    need.twoVotersReport(),
  ],
  sideEffects: ({ config }) => [
    `both API servers get requests under this name for ${config.dns.ttlSeconds} s`,
  ],
  back: {
    does: ({ settings }) => `${settings.api.name} points to ${settings.controlPlane.address} again`,
    after: (run, { settings }) => run.waitForDns([settings.api.name], settings.controlPlane),
  },
});
