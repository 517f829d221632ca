/** The list of emergency copies. */
import { expect, it } from "vitest";
import { listKept } from "../../commands/artefacts/list-kept.ts";
import { FakeServer, ok, withCertificates } from "../cluster/fake-server.ts";
import { testContext } from "../commands/context.ts";

withCertificates();

const HOST = "kubernetes.io/hostname";
const on = (node: string) => ({
  nodeAffinity: {
    required: { nodeSelectorTerms: [{ matchExpressions: [{ key: HOST, operator: "In", values: [node] }] }] },
  },
});
const released = (name: string, spec: object) => ({
  metadata: { name },
  spec,
  status: { phase: "Released" },
});

it("leaves out released volumes on the new machine and in the network", async () => {
  const lists: Record<string, object[]> = {
    "/api/v1/nodes": [{ metadata: { name: "big", labels: { [HOST]: "big" } } }],
    "/api/v1/persistentvolumes": [
      released("old", on("small")),
      released("new", on("big")),
      released("nfs", {}),
    ],
  };
  const { api } = await FakeServer.start(({ path }) => ok({ metadata: {}, items: lists[path] }));
  const machines = [{ node: "small", address: "10.0.0.1" }];
  const { seen } = await listKept.run(testContext(api), { machines, until: "2027-03-31" });
  expect(seen).toEqual({ machines, volumes: ["old"] });
});
