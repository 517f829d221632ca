/** Whoever goes without a place has no room that somebody less important holds; and nobody goes for an equal. */
import fc from "fast-check";
import { expect, it } from "vitest";
import type { PodFacts } from "../../analysis/inventory.ts";
import { placePods } from "../../analysis/placement/placement.ts";
import { inventory, node, pod } from "./facts.ts";

const SIZE = 10;
const NODES = ["n0", "n1", "n2"];
const nodes = NODES.map((name) =>
  node(name, { allocatable: { cpuMillis: SIZE, memoryBytes: SIZE, pods: 5 } }),
);

const asked = fc.record({
  cpuMillis: fc.integer({ min: 1, max: SIZE }),
  priority: fc.constantFrom(0, 0, 10, 20),
  neverPreempts: fc.boolean(),
  port: fc.constantFrom(0, 0, 0, 80),
});
type Asked = (typeof asked)["generate"] extends (...args: never[]) => { readonly value: infer One }
  ? One
  : never;

const made = (name: string, nodeName: string | null, { cpuMillis, port, ...more }: Asked): PodFacts =>
  pod(name, {
    nodeName,
    controller: { kind: "ReplicaSet", name, uid: name },
    requests: { cpuMillis, memoryBytes: 0 },
    nodeSelector: {},
    requiredAffinity: null,
    claims: [],
    hostPorts: port === 0 ? [] : [{ port, protocol: "TCP", ip: "0.0.0.0" }],
    ...more,
  });

/** As many of them as there is room for. */
function standing(all: readonly Asked[]): PodFacts[] {
  const free = new Map(NODES.map((name) => [name, SIZE]));
  const listening = new Set<string>();
  return all.flatMap((one, index) => {
    const name = NODES[index % NODES.length] ?? "";
    const left = (free.get(name) ?? 0) - one.cpuMillis;
    if (left < 0 || (one.port !== 0 && listening.has(name))) return [];
    free.set(name, left);
    if (one.port !== 0) listening.add(name);
    return [made(`there-${index}`, name, one)];
  });
}

const worlds = fc
  .tuple(fc.array(asked, { maxLength: 9 }), fc.array(asked, { minLength: 1, maxLength: 6 }))
  .map(([there, coming]) => ({
    there: standing(there),
    coming: coming.map((one, index) => made(`moved-${index}`, "old-1", one)),
  }));

const cpu = (pods: readonly PodFacts[]): number =>
  pods.reduce((sum, { requests }) => sum + (requests?.cpuMillis ?? 0), 0);

it("gives places by priority, and takes none away that is not needed", () => {
  fc.assert(
    fc.property(worlds, ({ there, coming }) => {
      const placement = placePods(inventory({ nodes, pods: [...there, ...coming] }), { pods: coming, nodes });
      if (!placement.decided) throw new Error("everything was read");
      const { placed, preemptions, unplaced } = placement;
      const gone = new Set(preemptions.flatMap(({ victims }) => victims.map((one) => one.pod)));
      const onto = (name: string): PodFacts[] => [
        ...there.filter((one) => one.nodeName === name && !gone.has(one)),
        ...[...placed].filter(([, on]) => on === name).map(([one]) => one),
      ];
      for (const name of NODES) {
        expect(cpu(onto(name))).toBeLessThanOrEqual(SIZE);
        expect(onto(name).length).toBeLessThanOrEqual(5);
        expect(onto(name).flatMap(({ hostPorts = [] }) => hostPorts).length).toBeLessThanOrEqual(1);
      }
      for (const { pod: winner, victims } of preemptions) {
        expect(winner.neverPreempts).toBe(false);
        expect(victims.length).toBeGreaterThan(0);
        for (const { pod: victim } of victims) expect(victim.priority).toBeLessThan(winner.priority ?? 0);
      }
      // Everybody is placed, or told; also those that had to go.
      const without = [...there, ...coming].filter(
        (one) => !placed.has(one) && (coming.includes(one) || gone.has(one)),
      );
      expect(unplaced.map((one) => one.pod).sort()).toEqual(without.map(({ name }) => `shop/${name}`).sort());
      for (const one of without.filter(
        ({ neverPreempts, hostPorts }) => !neverPreempts && hostPorts?.length === 0,
      ))
        for (const name of NODES) {
          const others = onto(name).filter(({ priority = 0 }) => priority >= (one.priority ?? 0));
          expect(cpu(others) + cpu([one]) > SIZE || others.length >= 5).toBe(true);
        }
    }),
    { numRuns: 2_000 },
  );
});
