/** Plan `server` once from its first stage to its last, with the real talosctl and cosign. */
import path from "node:path";
import { expect, it } from "vitest";
import { Report } from "../../lab/rehearsal/report.ts";
import { runServer } from "../../lab/rehearsal/server.ts";
import { SERVER_STAGES } from "../../plans/server/order.ts";
import { PROJECT } from "../engine/support.ts";
import { expectNoSurplus } from "./permissions.ts";

it("moves the cluster to the new machine with no failed request and no lost data", async ({ signal }) => {
  const dir = path.join(".lab", `test-server-plan-${process.pid}`);
  const progress = (): void => undefined;
  const report = new Report("Plan server", progress);
  const options = { project: PROJECT, dir, out: path.join(dir, "out"), keep: false, progress, signal };

  // The first step or verdict that fails makes this throw.
  await runServer({ ...options, forwardOnly: true, policyPacks: [] }, report);

  const seen = Object.fromEntries(report.steps.map((step) => [step.stage, step.seen]));
  expect(report.steps.filter(({ what }) => what === "up").map(({ stage }) => stage)).toEqual(SERVER_STAGES);
  expect(seen["sites"]).toMatch(/^[1-9]\d* visits, 0 failed/);
  expect(seen["tokens"]).toMatch(/^[1-9]\d* shown, 0 refused/);
  expect(seen["cluster"]).toContain("none lost");
  expectNoSurplus(report, ["server-up.yaml", "server-aws-up.json"]);
});
