/** Rules of plan `server` over many inputs. */
import fc from "fast-check";
import { expect, it } from "vitest";
import { blocks } from "../../analysis/finding.ts";
import { capacityFindings } from "../../analysis/server/capacity.ts";
import { withIssuer } from "../../analysis/server/issuers.ts";
import { joinConfigFindings } from "../../analysis/server/machine-config.ts";
import { checksumList, compareManifests, isSame, readManifest } from "../../analysis/server/manifest.ts";
import { listedChecksum } from "../../analysis/server/checksums.ts";
import { machineConfig } from "../conditions/server-cases.ts";

const hash = fc.stringMatching(/^[0-9a-f]{64}$/);
const name = fc.stringMatching(/^[a-z .é%$'"*]{1,12}$/);
const files = fc.dictionary(
  name,
  fc.record({ hash, rights: fc.constantFrom("644:0:0:1:1", "600:0:0:1:1") }),
  { maxKeys: 8 },
);
type Files = Readonly<Record<string, { readonly hash: string; readonly rights: string }>>;
const listOf = (all: Files): string =>
  Object.entries(all)
    .map(([file, { hash: sum, rights }]) => `h ${sum} ./${file}\nf ${rights} ./${file}\n`)
    .join("");

it("two volumes are the same exactly when every file is, in content and rights, and what differs is named", () => {
  fc.assert(
    fc.property(files, files, (one, other) => {
      const { missing, extra } = compareManifests(readManifest(listOf(one)), readManifest(listOf(other)));
      const same = (file: string): boolean => JSON.stringify(one[file]) === JSON.stringify(other[file]);
      expect([...missing].sort()).toEqual(
        Object.keys(one)
          .filter((file) => !same(file))
          .map((file) => `./${file}`)
          .sort(),
      );
      expect([...extra].sort()).toEqual(
        Object.keys(other)
          .filter((file) => !Object.hasOwn(one, file))
          .map((file) => `./${file}`)
          .sort(),
      );
      expect(isSame({ missing, extra })).toBe(
        listOf(one).split("\n").sort().join() === listOf(other).split("\n").sort().join(),
      );
    }),
  );
});

it("the list of checksums that is kept finds each file again", () => {
  fc.assert(
    fc.property(files, (all) => {
      const list = checksumList(readManifest(listOf(all)));
      for (const [file, { hash: sum }] of Object.entries(all)) {
        if (Object.keys(all).filter((one) => one.split("/").at(-1) === file).length === 1)
          expect(listedChecksum(list, file)).toBe(sum);
      }
    }),
  );
});

it("a machine that takes a load takes every smaller one, and one that has no data takes none", () => {
  const load = fc.record({
    cpuCores: fc.double({ min: 0, max: 64, noNaN: true }),
    memoryBytes: fc.integer({ min: 0, max: 1e12 }),
  });
  fc.assert(
    fc.property(load, load, fc.integer({ min: 0, max: 90 }), (asked, size, reserve) => {
      const known = { hours: 168, hoursWithData: 168 };
      const fits = capacityFindings({ ...asked, ...known }, size, reserve).length === 0;
      expect(fits).toBe(
        asked.cpuCores <= size.cpuCores * (1 - reserve / 100) &&
          asked.memoryBytes <= size.memoryBytes * (1 - reserve / 100),
      );
      const half = { cpuCores: asked.cpuCores / 2, memoryBytes: asked.memoryBytes / 2, ...known };
      if (fits) expect(capacityFindings(half, size, reserve)).toEqual([]);
      expect(capacityFindings({ ...asked, hours: 168, hoursWithData: 0 }, size, reserve)).not.toEqual([]);
    }),
  );
});

it("an issuer comes to its place, and drops none but where it is to be the only one; again it changes nothing", () => {
  const names = fc.array(fc.webUrl(), { minLength: 1 });
  const places = fc.constantFrom("first", "last", "only");
  fc.assert(
    fc.property(names, names, fc.webUrl(), places, (issuers, audiences, issuer, place) => {
      const next = withIssuer({ issuers, audiences }, issuer, place);
      expect(next.issuers.at(place === "last" ? -1 : 0)).toBe(issuer);
      expect(new Set(next.issuers).size).toBe(next.issuers.length);
      expect(next.audiences).toContain(issuer);
      if (place === "only") expect(next.issuers).toEqual([issuer]);
      else {
        expect(next.issuers).toEqual(expect.arrayContaining(issuers));
        expect(next.audiences).toEqual(expect.arrayContaining(audiences));
      }
      expect(withIssuer(next, issuer, place)).toEqual(next);
    }),
  );
});

const IDENTITY = [
  "cluster.id",
  "cluster.secret",
  "cluster.etcd.ca.crt",
  "cluster.etcd.extraArgs.quota",
  "machine.token",
  "machine.ca.key",
];

it("a machine whose config differs in any key of the cluster or in etcd's section never joins", () => {
  const shared = Object.fromEntries(IDENTITY.map((path) => [path, "1"]));
  const old = machineConfig({ shared });
  const question = {
    old,
    node: "big",
    taken: ["old-1"],
    release: "v1.13.9",
    addresses: { old: "10.0.0.1", new: "10.0.0.9" },
  };
  expect(joinConfigFindings({ ...question, candidate: machineConfig({ hostname: "big", shared }) })).toEqual(
    [],
  );
  fc.assert(
    fc.property(
      fc.constantFrom(...IDENTITY),
      fc.option(fc.constant("2"), { nil: undefined }),
      (path, value) => {
        const { [path]: _, ...rest } = shared;
        const other = value === undefined ? rest : { ...rest, [path]: value };
        const found = joinConfigFindings({
          ...question,
          candidate: machineConfig({ hostname: "big", shared: other }),
        });
        expect(found.filter(blocks)).toHaveLength(1);
        expect(found[0]?.message).toContain(path);
      },
    ),
  );
});
