/** The label by which applications are pinned: where they are, and where their volumes are. */
import { expect, it } from "vitest";
import { pin } from "../../commands/workloads/pin.ts";
import { FakeCluster, NODES } from "../cluster/fake-cluster.ts";
import { withCertificates } from "../cluster/fake-server.ts";
import { testContext } from "../commands/context.ts";

withCertificates();

const HOST = "kubernetes.io/hostname";
const PIN = { key: "example.com/sites", value: "true" };

/** A claim with its volume on the disk of this machine. */
function volume(cluster: FakeCluster, name: string, node: string): void {
  const terms = [{ matchExpressions: [{ key: HOST, operator: "In", values: [node] }] }];
  cluster.put("/api/v1/persistentvolumeclaims", {
    metadata: { namespace: "shop", name },
    spec: { volumeName: `pv-${name}` },
  });
  cluster.put("/api/v1/persistentvolumes", {
    metadata: { name: `pv-${name}` },
    spec: {
      local: { path: `/var/mnt/data/${name}` },
      claimRef: { namespace: "shop", name },
      nodeAffinity: { required: { nodeSelectorTerms: terms } },
    },
    status: { phase: "Bound" },
  });
}

it("is on each old machine that has a listed volume: its application would fit nowhere else", async () => {
  const cluster = await FakeCluster.start();
  for (const name of ["control", "spare", "worker"]) cluster.node(name);
  volume(cluster, "db", "control");
  volume(cluster, "cache", "spare");
  const nodes = ["control", "spare", "worker"];
  const spec = { ...PIN, on: ["worker"], off: [], holders: { nodes, claims: ["shop/db"] } };
  const outcome = await pin.run(testContext(cluster.server.api), spec);
  expect(outcome.summary).toBe("example.com/sites=true is on worker, control");
  const labelled = cluster
    .all(NODES)
    .filter(({ metadata }) => metadata?.labels?.[PIN.key] === PIN.value)
    .map(({ metadata }) => metadata?.name);
  expect(labelled).toEqual(["control", "worker"]);
});
