import { stage } from "../stage.ts";
import { apiRestart } from "../texts.ts";

export const endpoint = stage({
  name: "endpoint",
  does: ({ settings }) =>
    `Changes the cluster's endpoint to ${settings.endpoints.named}: first in try mode, then permanently once the API works, and finally on the workers.`,
  gate: ({ need, settings: { api, controlPlane, old } }) => [
    need.talosVersion(old),
    need.voters(1),
    need.certificate(controlPlane),
    need.namesPointTo([api.name], controlPlane),
    need.tokensShortLived(),
  ],
  after: (run, { settings: { endpoints, overlap } }) => {
    const set = run.command("set-endpoint", run.endpointSpec(endpoints.named, "first"));
    // Without an overlap every token is rejected now, so the restart cannot wait for the next stage.
    if (!overlap) run.command("settle-tokens", run.tokensSpec({ restart: true }), { after: [set.resource] });
  },
  check: ({ need, settings: { controlPlane, workers, overlap } }) => [
    need.endpointSet([controlPlane], workers, !overlap),
    need.nodesReady,
  ],
  sideEffects: ({ settings: { controlPlane, overlap } }) => [
    apiRestart(controlPlane.node),
    overlap
      ? "new tokens have a different issuer; systems that verify them outside the cluster (a cloud's workload identity, Vault) must trust it first"
      : "ALL TOKENS ARE REJECTED until their pods restart. The stage restarts them immediately, but operators and network agents stop working for minutes",
  ],
  back: {
    does: ({ settings: { endpoints, overlap } }) =>
      `the endpoint is ${endpoints.former} again; ${overlap ? "the old issuer signs new tokens, and all issuers stay accepted" : "all pods with a token restart"}`,
    // The restart is not a separate command, because a stack that has already gone back must not gain a resource.
    before: (run, { settings: { endpoints, overlap } }) =>
      run.command("set-endpoint", {
        ...run.endpointSpec(endpoints.former, "last"),
        ...(overlap ? {} : { tokens: { ...run.tokensSpec({ restart: true }), issuer: endpoints.former } }),
      }),
  },
});
