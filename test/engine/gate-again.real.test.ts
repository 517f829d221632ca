/** A gate's result counts only for the `up` that ran it. */
import { afterAll, beforeAll, expect, it } from "vitest";
import { cordon } from "../../cluster/actions.ts";
import { openCluster } from "../../cluster/connect.ts";
import type { Bench } from "../../lab/rehearsal/bench.ts";
import { upgradeConfig } from "../../lab/rehearsal/upgrade-config.ts";
import { openBench, record, said } from "./support.ts";

const ADMISSION = "/apis/admissionregistration.k8s.io/v1";

let bench: Bench;
beforeAll(async () => {
  bench = await openBench("gate-again");
});
afterAll(async () => {
  await bench.close();
});

it("runs the gate again if the last `up` ended between the gate and the record", async () => {
  const api = openCluster(bench.lab);
  const verify = { successes: 1, intervalSeconds: 1, timeoutSeconds: 10, gateTimeoutSeconds: 2 };
  await bench.configure(upgradeConfig(bench, { verify }));
  const create = (resource: string, spec: object) =>
    api.request(`${ADMISSION}/${resource}`, { method: "POST", body: { metadata: { name: "deny" }, spec } });
  // A dry run passes, so that only the write itself fails.
  await create("validatingadmissionpolicies", {
    matchConstraints: {
      resourceRules: [
        { apiGroups: [""], apiVersions: ["v1"], operations: ["UPDATE"], resources: ["configmaps"] },
      ],
    },
    validations: [{ expression: "request.dryRun" }],
  });
  await create("validatingadmissionpolicybindings", { policyName: "deny", validationActions: ["Deny"] });
  expect((await bench.up("inventory")).code).toBe(0);

  const interrupted = await bench.up("budget");
  expect(interrupted.stdout, said(interrupted)).toContain("budget-gate created");
  expect((await record(bench))?.stage).toBe("inventory");
  await api.request(`${ADMISSION}/validatingadmissionpolicybindings/deny`, { method: "DELETE" });

  await cordon(api, "lab-node-2", "test");
  const again = await bench.up("budget");
  expect((await record(bench))?.stage, said(again)).toBe("inventory");
  expect(again.stdout).toMatch(/budget-gate.*failed/u);
  expect(again.stdout).toContain("NODE-CORDONED");
});
