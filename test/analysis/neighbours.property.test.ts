/** Whatever pods demand of their neighbours, no placement that is found goes against it. */
import fc from "fast-check";
import { expect, it } from "vitest";
import type { NodeFacts, PodFacts, PodTerm } from "../../analysis/inventory.ts";
import { placePods } from "../../analysis/placement/placement.ts";
import { inventory, node, pod, select } from "./facts.ts";

const HOST = "kubernetes.io/hostname";
const ZONE = "topology.kubernetes.io/zone";

const nodes: readonly NodeFacts[] = ["a", "b", "a", "b", "c"].map((zone, index) =>
  node(`n${index}`, {
    labels: { [HOST]: `n${index}`, [ZONE]: zone },
    allocatable: { cpuMillis: 1000, memoryBytes: 1000, pods: 3 },
  }),
);

const app = fc.constantFrom("web", "db", "cache");
const topologyKey = fc.constantFrom(HOST, ZONE);
const terms = fc.array(
  fc.record({ topologyKey, app }).map((one): PodTerm => ({
    namespaces: ["shop"],
    selector: select({ app: one.app }),
    topologyKey: one.topologyKey,
  })),
  { maxLength: 1 },
);

const movable = (name: string, nodeName: string | null, more: Partial<PodFacts>): PodFacts =>
  pod(name, {
    nodeName,
    requests: { cpuMillis: 100, memoryBytes: 100 },
    nodeSelector: {},
    requiredAffinity: null,
    claims: [],
    ...more,
  });

const pods = fc
  .array(fc.record({ app, affinity: terms, antiAffinity: terms }), { maxLength: 12 })
  .map((all) =>
    all.map(({ app: name, ...demands }, index) =>
      movable(`p${index}`, null, { labels: { app: name }, ...demands }),
    ),
  );

const domainOf = (name: string, key: string): string | undefined =>
  nodes.find((one) => one.name === name)?.labels[key];

it("puts pods near those that they ask for, and apart from those that they, or the others, keep away", () => {
  fc.assert(
    fc.property(pods, (asking) => {
      const placement = placePods(inventory({ nodes, pods: asking }), { pods: asking, nodes });
      if (!placement.decided) throw new Error("everything was read");
      const beside = (one: PodFacts, on: string, { topologyKey: key, selector }: PodTerm): PodFacts[] =>
        [...placement.placed]
          .filter(([, place]) => domainOf(place, key) === domainOf(on, key))
          .map(([other]) => other)
          .filter((other) => other !== one && other.labels["app"] === selector?.matchLabels["app"]);
      for (const [one, on] of placement.placed) {
        for (const term of one.antiAffinity ?? []) expect(beside(one, on, term)).toEqual([]);
        for (const term of one.affinity ?? []) {
          const itself = one.labels["app"] === term.selector?.matchLabels["app"];
          expect(itself || beside(one, on, term).length > 0).toBe(true);
        }
      }
    }),
  );
});

it("spreads pods no further apart than they allow, and leaves none out that could be placed", () => {
  fc.assert(
    fc.property(
      fc.integer({ min: 0, max: 12 }),
      fc.integer({ min: 1, max: 3 }),
      topologyKey,
      (count, maxSkew, key) => {
        const constraint = {
          topologyKey: key,
          maxSkew,
          minDomains: 1,
          selector: select({ app: "web" }),
          honoursAffinity: true,
          honoursTaints: false,
        };
        const asking = Array.from({ length: count }, (_, index) =>
          movable(`p${index}`, null, { labels: { app: "web" }, spread: [constraint] }),
        );
        const placement = placePods(inventory({ nodes, pods: asking }), { pods: asking, nodes });
        if (!placement.decided) throw new Error("everything was read");
        const domains = [...new Set(nodes.map((one) => one.labels[key]))];
        const counts = domains.map(
          (domain) =>
            [...placement.placed.values()].filter((place) => domainOf(place, key) === domain).length,
        );
        expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(maxSkew);
        // There is room for 9 in three zones of 6, 6 and 3, and for 15 on five nodes of 3.
        expect(placement.unplaced.length).toBe(Math.max(0, count - (key === HOST ? 15 : 9 + 2 * maxSkew)));
      },
    ),
  );
});
