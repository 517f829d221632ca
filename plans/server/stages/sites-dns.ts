import { stage } from "../stage.ts";

export const sitesDns = stage({
  name: "sites-dns",
  does: ({ config, settings }) =>
    `Points ${config.sites.join(", ") || "no site"} to ${settings.new.address}.${settings.manualDns ? " You change the records when the stage asks you to." : ""}`,
  gate: ({ config, need, settings }) => [
    need.voters(2),
    need.podsMoved(),
    need.workloadsReady,
    ...(config.sites.length === 0 ? [] : [need.sitesServed(settings.new)]),
    need.twoVotersReport(),
  ],
  after: (run, { config, settings }) => {
    if (config.sites.length > 0) run.waitForDns(config.sites, settings.new);
  },
  check: ({ config, need, settings }) => [
    ...(config.sites.length === 0 ? [] : [need.namesPointTo(config.sites, settings.new)]),
    need.twoVotersReport(),
  ],
  sideEffects: ({ config }) => [
    `resolvers cache the old address for ${config.dns.ttlSeconds} s, so both machines get requests`,
  ],
  back: {
    does: ({ config }) =>
      `the names point to the old address again; all caches follow within ${config.dns.ttlSeconds} s`,
    after: (run, { config, settings }) => {
      if (config.sites.length > 0) run.waitForDns(config.sites, settings.oldSiteMachine);
    },
  },
});
