import { expect, test } from "vitest";
import { forecastDrain } from "../../analysis/drain/forecast.ts";
import type { PodFacts } from "../../analysis/inventory.ts";
import { budget, inventory, node, pod, select, status } from "./facts.ts";

test("a primary leaves once its operator has made another pod the primary", () => {
  const controller = { kind: "Cluster", name: "pg", uid: "uid-pg" };
  const member = (name: string, nodeName: string, role: string): PodFacts =>
    pod(name, { nodeName, controller, labels: { role } });
  const given = inventory({
    nodes: [node("a"), node("b")],
    pods: [member("pg-1", "a", "primary"), member("pg-2", "b", "replica")],
    budgets: [
      budget("pg", { minAvailable: 1, selector: select({ role: "primary" }), status: status(1, 1, 1) }),
    ],
  });
  const forecast = forecastDrain(given, ["a"], {
    maxNodesAtOnce: 1,
    readySeconds: 6,
    terminationSeconds: 1,
  });
  expect(forecast).toMatchObject({ stuck: [], evictions: [{ pod: "shop/pg-1" }] });
});
