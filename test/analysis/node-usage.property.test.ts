/** No placement that is found gives a port of a machine twice, or a node more volumes than it takes; and none is held back for no reason. */
import fc from "fast-check";
import { expect, it } from "vitest";
import type { HostPort, PodFacts, VolumeFacts } from "../../analysis/inventory.ts";
import { placePods } from "../../analysis/placement/placement.ts";
import { inventory, node, pod } from "./facts.ts";

const NODES = ["n0", "n1", "n2"];
const nodes = NODES.map((name) =>
  node(name, { allocatable: { cpuMillis: 1000, memoryBytes: 1000, pods: 100 } }),
);
const DRIVER = "ebs.csi.aws.com";

const ports = fc.array(
  fc.record({
    port: fc.constantFrom(80, 443),
    protocol: fc.constantFrom("TCP", "UDP"),
    ip: fc.constantFrom("0.0.0.0", "10.0.0.1", "10.0.0.2"),
  }),
  { maxLength: 1 },
);
/** Several pods may share a claim. */
const claims = fc.uniqueArray(fc.constantFrom("a", "b", "c", "d", "e"), { maxLength: 2 });

const volumes = ["a", "b", "c", "d", "e"].map((name): VolumeFacts => ({
  name: `pv-${name}`,
  phase: "Bound",
  reclaimPolicy: "Retain",
  driver: DRIVER,
  nodeAffinity: null,
  claim: { namespace: "shop", name },
}));

const overlap = (one: HostPort, other: HostPort): boolean =>
  one.port === other.port &&
  one.protocol === other.protocol &&
  (one.ip === other.ip || [one.ip, other.ip].includes("0.0.0.0"));

it("keeps to ports and volumes of nodes", () => {
  const asked = fc.array(fc.record({ hostPorts: ports, claims }), { maxLength: 10 });
  fc.assert(
    fc.property(asked, fc.integer({ min: 0, max: 4 }), (all, count) => {
      const asking = all.map((one, index): PodFacts =>
        pod(`p${index}`, {
          nodeName: null,
          requests: { cpuMillis: 0, memoryBytes: 0 },
          nodeSelector: {},
          requiredAffinity: null,
          ...one,
        }),
      );
      const given = inventory({
        nodes,
        pods: asking,
        volumes,
        claims: volumes.map(({ name, claim }) => ({
          namespace: "shop",
          name: claim?.name ?? "",
          volume: name,
        })),
        volumeLimits: NODES.map((name) => ({ node: name, driver: DRIVER, count })),
      });
      const placement = placePods(given, { pods: asking, nodes });
      if (!placement.decided) throw new Error("everything was read");
      for (const name of NODES) {
        const here = [...placement.placed].filter(([, on]) => on === name).map(([one]) => one);
        expect(new Set(here.flatMap((one) => one.claims ?? [])).size).toBeLessThanOrEqual(count);
        const taken = here.flatMap((one) => one.hostPorts ?? []);
        const twice = taken.filter((one, index) =>
          taken.slice(0, index).some((other) => overlap(one, other)),
        );
        expect(twice).toEqual([]);
      }
      const modest = asking.filter((one) => one.claims?.length === 0 && one.hostPorts?.length === 0);
      expect(modest.filter((one) => !placement.placed.has(one))).toEqual([]);
    }),
  );
});

it("is not decided where nobody knows how many volumes a node takes", () => {
  const one = pod("db", {
    requests: { cpuMillis: 0, memoryBytes: 0 },
    nodeSelector: {},
    requiredAffinity: null,
  });
  const known = { nodes, volumes, claims: [{ namespace: "shop", name: "a", volume: "pv-a" }] };
  const place = (claimed: readonly string[]) => {
    const asking = [{ ...one, claims: claimed }];
    return placePods(inventory({ ...known, pods: asking }), { pods: asking, nodes });
  };
  expect(place(["a"])).toEqual({ decided: false, missing: [expect.stringContaining("csinodes") as string] });
  expect(place([]).decided).toBe(true);
});
