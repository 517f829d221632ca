/** Two control planes, for as short as can be: one joins as a learner, the other leaves and is off at once. */
import { renameSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { TWO_VOTERS_SINCE } from "../../analysis/conditions/server/volumes.ts";
import { Refusal } from "../../commands/runtime/context.ts";
import { joinMember } from "../../commands/etcd/join-member.ts";
import { leaveMember } from "../../commands/etcd/leave-member.ts";
import { FakeCluster, NODES } from "../cluster/fake-cluster.ts";
import { withCertificates } from "../cluster/fake-server.ts";
import type { WireNode } from "../cluster/wire.ts";
import { ignoringStalls, snapshotIn, temporaryFolder, testContext } from "../commands/context.ts";
import { FakeTalosctl } from "./fake-talosctl.ts";
import { machineConfigText } from "./samples.ts";

withCertificates();

const OLD = { node: "old", address: "127.0.0.1" };
const BIG = { node: "big", address: "127.0.0.2" };
const ADDRESSES = { old: OLD.address, big: BIG.address };
const BOTH = [
  { id: "a1", name: "old" },
  { id: "b2", name: "big" },
];
const talos = { config: "talosconfig", controlPlanes: [OLD.address, BIG.address], workers: [] };
const etcd = { endpoints: [OLD.address, BIG.address], talos };
const steady = { successes: 1, intervalSeconds: 0.05, timeoutSeconds: 0.1 };

let fake: FakeTalosctl;
let cluster: FakeCluster;
let before: string | undefined;
beforeEach(async () => {
  fake = new FakeTalosctl(temporaryFolder());
  before = process.env["PATH"];
  process.env["PATH"] = `${fake.bin}:${before ?? ""}`;
  for (const { node, address } of [OLD, BIG]) fake.machine(address, machineConfigText({ hostname: node }));
  fake.script("kubectl", "#!/bin/sh\necho ok\n");
  cluster = await FakeCluster.start();
  for (const { node } of [OLD, BIG]) cluster.node(node);
});
afterEach(() => {
  process.env["PATH"] = before;
});

const annotation = (node: string): string | undefined =>
  cluster.find<WireNode>(NODES, node)?.metadata?.annotations?.[TWO_VOTERS_SINCE];

describe("a member that joins", () => {
  const run = (timeoutSeconds = steady.timeoutSeconds) =>
    joinMember.run(ignoringStalls(testContext(cluster.server.api), 60), {
      talos,
      etcd,
      machine: BIG,
      config: "big.yaml",
      api: { name: "api.lab.example", port: 6443 },
      steady: { ...steady, timeoutSeconds },
    });

  /** Switches the new machine off; the script answers `apply-config`. */
  const onApply = (script: string): void => {
    renameSync(path.join(fake.folder, BIG.address), path.join(fake.folder, "booting"));
    writeFileSync(path.join(fake.folder, "on-apply"), `echo apply >> log\n${script}`);
  };
  const fails = (code: string, reason: string): string =>
    `echo "rpc error: code = ${code} desc = ${reason}" >&2; exit 1`;

  it("gets its config as soon as it has started", async () => {
    fake.members(BOTH, ADDRESSES);
    onApply(`case $(grep -c . log) in
1) ${fails("Unavailable", "connect: connection refused")};;
2) ${fails("Unavailable", "write: broken pipe")};;
*) mv booting $node;;
esac`);
    expect((await run(20)).summary).toContain("big is an in-sync voter");
    expect(fake.calls).toHaveLength(3);
  });

  it("is waited for while etcd has no leader", async () => {
    fake.members(BOTH, ADDRESSES);
    for (const { address } of [OLD, BIG]) writeFileSync(path.join(fake.folder, address, "leaderless"), "");
    expect((await run(20)).summary).toContain("big is an in-sync voter");
  });

  it("is reported if it stays off", async () => {
    onApply(fails("Unavailable", "connect: connection refused"));
    await expect(run(0.1)).rejects.toMatchObject({ findings: [{ code: "JOIN-ABSENT" }] });
  });

  it("is not waited for if it rejects its config, even over a certificate", async () => {
    onApply(fails("InvalidArgument", "issuing CA certificate is missing"));
    await expect(run()).rejects.toThrow("rejected its config");
    expect(fake.calls).toHaveLength(1);
  });

  it("counts from the moment at which it has a vote, also when asked again", async () => {
    fake.members(BOTH, ADDRESSES);
    const first = await run();
    const since = annotation("big");
    expect(first.summary).toContain(`QUORUM NEEDS BOTH VOTERS since ${since ?? "?"}`);
    await run();
    expect(annotation("big")).toBe(since);
  });

  it("that stays a learner is told, with the way to give up; nobody depends on it", async () => {
    fake.members(
      [
        { id: "a1", name: "old" },
        { id: "b2", name: "big", learner: true },
      ],
      ADDRESSES,
    );
    const refused = await run().then(
      () => null,
      (error: unknown) => error as Refusal,
    );
    expect(refused).toBeInstanceOf(Refusal);
    expect(refused?.findings).toMatchObject([{ code: "JOIN-LEARNER" }]);
    expect(refused?.findings[0]?.repair).toContain("etcd remove-member b2");
    expect(annotation("big")).toBeUndefined();
    expect(fake.calls).toEqual([]);
  });
});

describe("a member that leaves", () => {
  function run() {
    const out = temporaryFolder();
    const context = testContext(cluster.server.api, { out, input: snapshotIn(out) });
    return leaveMember.run(ignoringStalls(context, 60), {
      talos,
      etcd,
      leaves: OLD,
      stays: BIG,
      api: { name: "api.lab.example", port: 6443 },
      fresh: { maxAgeMinutes: 10, etcd: { ...etcd, endpoints: [BIG.address] } },
      steady,
    });
  }

  const RESET =
    "127.0.0.1 reset --graceful=false --reboot=false --wait=false --system-labels-to-wipe=STATE --system-labels-to-wipe=EPHEMERAL";
  const UNFINISHED = { findings: [{ code: "RESET-UNFINISHED" }] };

  it("hands over its leadership and gets one graceful reset that names no data disk", async () => {
    fake.members(BOTH, ADDRESSES);
    writeFileSync(path.join(fake.folder, "on-reset"), "sed -i '/old/d' ../members\n");
    await run();
    expect(fake.calls).toEqual([
      "127.0.0.1 etcd forfeit-leadership",
      RESET.replace("graceful=false", "graceful=true"),
    ]);
    expect(cluster.find(NODES, "old")).toBeUndefined();
    expect(cluster.find(NODES, "big")).toBeDefined();
  });

  it("keeps its Node while its Talos API answers", async () => {
    fake.members([{ id: "b2", name: "big" }], ADDRESSES);
    for (const flag of ["left", "locked"]) writeFileSync(path.join(fake.folder, OLD.address, flag), "");
    await expect(run()).rejects.toMatchObject(UNFINISHED);
    expect(cluster.find(NODES, "old")).toBeDefined();
  });

  it("keeps its Node if it reboots without having left etcd", async () => {
    fake.members(BOTH, ADDRESSES);
    await expect(run()).rejects.toMatchObject(UNFINISHED);
    expect(cluster.find(NODES, "old")).toBeDefined();
  });

  it("is not reset if etcd lists it under another name", async () => {
    fake.members(
      [
        { id: "a1", name: "renamed" },
        { id: "b2", name: "big" },
      ],
      { ...ADDRESSES, renamed: OLD.address },
    );
    await expect(run()).rejects.toThrow("old was not reset");
    expect(fake.calls).toEqual([]);
  });

  it("is only reset where an earlier run was cut short after it had left", async () => {
    fake.members([{ id: "b2", name: "big" }], ADDRESSES);
    writeFileSync(path.join(fake.folder, OLD.address, "left"), "");
    await run();
    expect(fake.calls).toEqual([RESET]);
    expect(cluster.find(NODES, "old")).toBeUndefined();
  });

  it("is off already where what the earlier run had started was quicker", async () => {
    fake.members([{ id: "b2", name: "big" }], ADDRESSES);
    writeFileSync(path.join(fake.folder, OLD.address, "left"), "");
    // From the second question on nobody is there.
    writeFileSync(path.join(fake.folder, "on-reset"), "echo connection refused >&2\nexit 1\n");
    await run();
    expect(fake.calls).toEqual([RESET]);
    expect(cluster.find(NODES, "old")).toBeUndefined();
  });

  it("stays where it is the only voter: a learner keeps nothing", async () => {
    fake.members(
      [
        { id: "a1", name: "old" },
        { id: "b2", name: "big", learner: true },
      ],
      ADDRESSES,
    );
    const refused = await run().then(
      () => null,
      (error: unknown) => error as Refusal,
    );
    expect(refused?.findings.map(({ code }) => code)).toContain("QUORUM-LAST");
    expect(fake.calls).toEqual([]);
    expect(cluster.find(NODES, "old")).toBeDefined();
  });
});
