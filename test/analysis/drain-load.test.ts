/** What a drain adds elsewhere, and how it went against its forecast. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { compareDrain } from "../../analysis/drain/comparison.ts";
import { forecastDrain } from "../../analysis/drain/forecast.ts";
import { addedLoad, loadText } from "../../analysis/drain/load.ts";
import { deployment, inventory, node, pod } from "./facts.ts";

const READY = 6;
const settings = { maxNodesAtOnce: 2, readySeconds: READY, terminationSeconds: 1 };
const allocatable = { cpuMillis: 4_000, memoryBytes: 8_000, pods: 110 };
const requests = { cpuMillis: 500, memoryBytes: 2_000 };

describe("the load that a drain adds", () => {
  const web = deployment("web", 4, { nodes: ["old-1", "old-2"] });
  const given = inventory({
    nodes: ["old-1", "old-2", "new-1", "new-2"].map((name) => node(name, { allocatable })),
    workloads: [web.workload],
    pods: [
      ...web.pods.map((one) => ({ ...one, requests })),
      pod("there", { nodeName: "new-1", requests: { cpuMillis: 800, memoryBytes: 1_600 } }),
      pod("done", { nodeName: "new-1", phase: "Succeeded", requests }),
    ],
  });
  const forecast = forecastDrain(given, ["old-1", "old-2"], settings);
  const taking = given.nodes.slice(2);

  test("is told in pods, starts at one time, and parts of what the nodes have to give", () => {
    const load = addedLoad(given, forecast, taking);
    expect(load).toEqual({
      nodes: 2,
      pods: 4,
      startingAtOnce: 2,
      busiestAt: 0,
      requests: { cpu: { before: 0.1, after: 0.35 }, memory: { before: 0.1, after: 0.6 } },
    });
    expect(loadText(load)).toEqual([
      "  added to 2 other nodes: 4 pods, at most 2 starting at the same time (after 0 s)",
      "  requests on those nodes: CPU from 10 % to 35 %, memory from 10 % to 60 %",
    ]);
  });

  test("counts no node that takes no pods", () => {
    const closed = taking.map((one, index) => ({ ...one, unschedulable: index === 0 }));
    const load = addedLoad(given, forecast, closed);
    expect(load.nodes).toBe(1);
    expect(load.requests?.cpu).toEqual({ before: 0, after: 0.5 });
  });

  test("is not told in parts where requests or room were not read", () => {
    const blind = { ...given, pods: web.pods };
    expect(addedLoad(blind, forecast, taking).requests).toBeNull();
    expect(addedLoad(given, forecast, [node("new-1")]).requests).toBeNull();
  });

  test("starts at one time are those whose spans overlap", () => {
    const times = fc.array(fc.integer({ min: 0, max: 50 }), { minLength: 1, maxLength: 30 });
    fc.assert(
      fc.property(times, fc.integer({ min: 1, max: 20 }), (starts, readySeconds) => {
        const evictions = starts.map((at) => ({
          pod: "shop/x",
          node: "old-1",
          at,
          goneAt: at,
          replacementCreatedAt: at,
          replacementReadyAt: at + readySeconds,
          budget: null,
          waitedSeconds: 0,
        }));
        const most = Math.max(
          ...starts.map((at) => starts.filter((other) => other <= at && at < other + readySeconds).length),
        );
        expect(addedLoad(given, { evictions }, []).startingAtOnce).toBe(most);
      }),
    );
  });
});

describe("a drain against its forecast", () => {
  const at = (second: number): string => new Date(Date.UTC(2026, 0, 1) + second * 1_000).toISOString();
  const all = ["old-1", "old-2"].map((name) => deployment(`of-${name}`, 1, { nodes: [name] }));
  const given = inventory({
    workloads: all.map(({ workload }) => workload),
    pods: all.flatMap(({ pods }) => pods),
  });
  const forecast = forecastDrain(given, ["old-1", "old-2"], { ...settings, terminationSeconds: 10 });

  test("names what took longer, latest first", () => {
    const journal = [
      { at: at(5), event: "asked", node: "old-1" },
      { at: at(5), event: "asked", node: "old-2" },
      { at: at(16), event: "gone", node: "old-2" },
      { at: at(17), event: "gone", node: "old-1" },
    ];
    expect(compareDrain(forecast, journal)).toEqual({
      foreseenSeconds: 10,
      tookSeconds: 12,
      ratio: 1.2,
      late: [
        { node: "old-1", foreseenAt: 10, emptyAt: 12 },
        { node: "old-2", foreseenAt: 10, emptyAt: 11 },
      ],
    });
  });

  test("says nothing where no pod had to leave", () => {
    expect(compareDrain(forecast, [])).toBeNull();
  });
});
