/** What was reviewed is read again: nodes with the machines behind them, and the members of etcd. */
import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { Refusal } from "../../commands/runtime/context.ts";
import { FreshSnapshot } from "../../commands/snapshot/fresh.ts";
import { etcdFindings, identityFindings } from "../../commands/runtime/identity.ts";
import { FakeCluster } from "../cluster/fake-cluster.ts";
import { withCertificates } from "../cluster/fake-server.ts";
import { snapshotIn, temporaryFolder, testContext, untouchable } from "./context.ts";

withCertificates();

const codes = (findings: readonly { readonly code: string }[]): string[] => findings.map(({ code }) => code);

describe("a node", () => {
  const OLD = "aws:///eu-central-1a/i-old";

  it.each([
    ["the same machine", OLD, []],
    ["another machine that took over name and Node", "aws:///eu-central-1a/i-new", ["BOUND-INSTANCE"]],
    ["a machine that no cloud names any more", undefined, ["BOUND-INSTANCE"]],
  ])("with %s", async (_, providerID, wanted) => {
    const fake = await FakeCluster.start();
    fake.node("a", providerID === undefined ? {} : { spec: { providerID } });
    const bound = { clusterUid: null, nodes: { a: "uid-a" }, instances: { a: OLD } };
    expect(codes(await identityFindings(fake.server.api, bound))).toEqual(wanted);
  });

  it("of which no instance was reviewed may have any", async () => {
    const fake = await FakeCluster.start();
    fake.node("a", { spec: { providerID: OLD } });
    const bound = { clusterUid: null, nodes: { a: "uid-a" } };
    expect(await identityFindings(fake.server.api, bound)).toEqual([]);
  });
});

describe("etcd", () => {
  const reviewed = { clusterId: "c", members: ["1", "2"] };
  const member = (memberId: string, clusterId = "c") => ({
    endpoint: `https://${memberId}`,
    memberId,
    clusterId,
  });

  it.each([
    ["the members reviewed", [member("1"), member("2")], []],
    ["one of them silent, which the gate judges", [member("2")], []],
    ["a member that was not there", [member("1"), member("3")], ["BOUND-ETCD"]],
    ["another cluster with the same member ids", [member("1", "d")], ["BOUND-ETCD"]],
  ])("with %s", (_, live, wanted) => {
    expect(codes(etcdFindings(reviewed, live))).toEqual(wanted);
  });

  describe("before what cannot be undone", () => {
    const before = process.env["PATH"];
    afterEach(() => {
      process.env["PATH"] = before;
    });

    /** @param member  id that the one endpoint answers with */
    async function demand(member: number): Promise<void> {
      const bin = path.join(temporaryFolder(), "bin");
      mkdirSync(bin);
      const status = [
        {
          Endpoint: "https://m",
          Status: { header: { cluster_id: 12, member_id: member }, version: "3.6.5", dbSize: 1 },
        },
      ];
      writeFileSync(path.join(bin, "etcdctl"), `#!/bin/sh\necho '${JSON.stringify(status)}'\n`);
      chmodSync(path.join(bin, "etcdctl"), 0o755);
      process.env["PATH"] = `${bin}:${before ?? ""}`;
      const out = temporaryFolder();
      const bound = { clusterUid: "cluster-uid", nodes: {}, etcd: { clusterId: "c", members: ["a"] } };
      const context = testContext(untouchable, { out, input: snapshotIn(out), document: { bound } });
      await new FreshSnapshot(context, { maxAgeMinutes: 30, etcd: { endpoints: ["https://m"] } }).ensure();
    }

    it("is read again, and refused where it is another", async () => {
      await demand(10);
      const error: unknown = await demand(11).catch((reason: unknown) => reason);
      if (!(error instanceof Refusal)) throw new Error(`no refusal: ${String(error)}`);
      expect(codes(error.findings)).toEqual(["BOUND-ETCD"]);
    });
  });
});
