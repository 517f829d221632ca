import { stage } from "../stage.ts";

export const settle = stage({
  name: "settle",
  does: ({ settings }) =>
    `Waits until every pod has a token issued by ${settings.endpoints.named}, and verifies each token with the API server.`,
  gate: ({ need, settings: { controlPlane, workers, overlap } }) => [
    need.endpointSet([controlPlane], workers, !overlap),
  ],
  after: (run) => run.command("settle-tokens", run.tokensSpec({ restart: false })),
  check: ({ need }) => [need.tokensRenewed(), need.workloadsReady],
  sideEffects: ({ config }) => [
    "the stage may take 48 minutes, because kubelets renew a default token at that age",
    config.endpoint.restartSlowPods
      ? "workloads restart if their tokens would not be renewed in time"
      : "the stage stops at once if a token would not be renewed in time",
  ],
  back: { does: "nothing to undo, because tokens from the old issuers are still accepted" },
});
