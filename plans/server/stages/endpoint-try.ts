import { stage } from "../stage.ts";
import { apiRestart } from "../texts.ts";

export const endpointTry = stage({
  name: "endpoint-try",
  does: ({ config, settings }) =>
    `Tries ${settings.endpoints.named} as the cluster's endpoint for ${config.endpoint.tryMinutes} minutes. Talos then reverts the change automatically.`,
  gate: ({ need, settings: { api, controlPlane, old } }) => [
    need.talosVersion(old),
    need.voters(1),
    need.certificate(controlPlane),
    need.namesPointTo([api.name], controlPlane),
    need.kubePrism(),
  ],
  after: (run, { settings }) =>
    run.command("try-endpoint", run.endpointSpec(settings.endpoints.named, "first")),
  check: ({ need }) => [need.nodesReady, need.workloadsReady],
  sideEffects: ({ settings: { controlPlane, overlap } }) => [
    `${apiRestart(controlPlane.node)}. It restarts ${overlap ? "three times: to accept the new issuer, and" : "twice:"} at the start and end of the trial`,
    overlap
      ? "the endpoint is also the issuer of service account tokens. From now on the new issuer is accepted in addition to all current ones, which is verified with a token"
      : "the endpoint is also the issuer of service account tokens, so all tokens are rejected until the trial ends (Talos before 1.13 supports only one issuer)",
  ],
  back: {
    does: ({ settings }) =>
      `nothing to undo, because Talos has reverted the change${settings.overlap ? "; the new issuer stays accepted, which is harmless" : ""}`,
  },
});
