import type { IssuerPosition } from "../../../analysis/server/issuers.ts";
import type { Run } from "../run.ts";
import { stage, type Context } from "../stage.ts";

/** Changes only the new machine, because no other machine is left. */
const setIssuer =
  (position: IssuerPosition) =>
  (run: Run, { settings }: Context) =>
    run.command("set-endpoint", {
      ...run.endpointSpec(settings.endpoints.named, position),
      controlPlanes: [settings.new.address],
      workers: [],
      keeper: settings.new.node,
    });

export const issuer = stage({
  name: "issuer",
  does: ({ settings }) => `Makes ${settings.endpoints.named} the only accepted token issuer.`,
  gate: ({ need }) => [need.voters(1), need.tokensRenewed()],
  after: setIssuer("only"),
  check: ({ need, settings }) => [need.endpointSet([settings.new], [], true), need.workloadsReady],
  sideEffects: ({ settings }) => [
    `the only remaining API server, on ${settings.new.node}, restarts, so the API is briefly unavailable`,
    "a program that read its token once and never reloads it is rejected from now on; restart it",
  ],
  back: { does: "tokens from the old issuers are accepted again", before: setIssuer("first") },
});
