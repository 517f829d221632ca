/** Data on nodes' disks, from the pod as the API returns it. */
import { expect, it } from "vitest";
import type { PodFacts } from "../../analysis/inventory.ts";
import { dataOnNodes } from "../../analysis/workloads/node-data.ts";
import { podFacts } from "../../cluster/inventory.ts";
import { volumeFacts } from "../../cluster/storage.ts";
import { inventory } from "./facts.ts";

/** A path that ends in `:ro` is mounted read-only. */
function mounting(kind: string, app: string, mounts: string): PodFacts {
  const names = mounts.split(" ");
  const volumeMounts = names.map((name) => ({ name, mountPath: "/m", readOnly: name.endsWith(":ro") }));
  const owner = { apiVersion: "apps/v1", kind, name: app, uid: "u", controller: true };
  return podFacts({
    metadata: { namespace: "x", name: app, labels: { app }, ownerReferences: [owner] },
    spec: {
      nodeName: "n",
      containers: [{ name: app, image: `registry:5000/${app}:1`, volumeMounts }],
      volumes: names.map((name) => ({ name, hostPath: { path: name.replace(":ro", "") } })),
    },
  });
}

const volumes = [
  volumeFacts({
    metadata: { name: "pv" },
    spec: { hostPath: { path: "/pv" }, claimRef: { namespace: "x", name: "local" } },
  }),
];
const verdict = (...pods: PodFacts[]): string =>
  dataOnNodes(inventory({ pods, volumes }), new Set(["n"]), [])
    .map(({ certain }) => (certain ? "data" : "maybe"))
    .join();

it.each([
  ["ReplicaSet", "rook-ceph-osd", "/dev /var/lib/rook", "data"],
  ["DaemonSet", "longhorn-manager", "/var/lib/longhorn/", "data"],
  ["DaemonSet", "io-engine", "/dev", "data"],
  ["DaemonSet", "minio", "/opt/minio", "data"],
  ["DaemonSet", "cache", "/mnt/cache", "data"],
  ["StatefulSet", "postgres", "/tmp/pg", "data"],
  ["StatefulSet", "ledger", "/dev/nvme1n1", "data"],
  ["ReplicaSet", "shop", "/var/logistics", "data"],
  ["DaemonSet", "scanner", "/var/lib/scanner", "maybe"],
  ["StatefulSet", "postgres", "/data:ro /etc/localtime /usr/share/zoneinfo/UTC", ""],
  ["ReplicaSet", "rook-ceph-mgr", "/var/lib/rook/rook-ceph/log", ""],
  ["ReplicaSet", "runner", "/var/run/docker.sock", ""],
  ["DaemonSet", "node", "/var/lib/calico /opt/cni/bin /sys/fs/ /var/log/calico/cni", ""],
  ["Node", "kube-proxy", "/run/xtables.lock /lib/modules /var/lib/kube-proxy/kubeconfig", ""],
  ["DaemonSet", "aws-efs-csi-driver", "/var/lib/kubelet /dev /var/amazon/efs", ""],
  ["DaemonSet", "fluentd-elasticsearch", "/mnt/containers", ""],
  ["DaemonSet", "filebeat", "/var/lib/filebeat-data", ""],
  ["DaemonSet", "metrics", "/ /proc /sys", ""],
])("%s %s with %s: '%s'", (kind, app, mounts, expected) => {
  const pod = mounting(kind, app, mounts);
  expect(verdict(pod, { ...pod, name: "second" })).toBe(expected);
});

it("accepts an OSD on a network volume, but not a hostPath volume that any node can mount", () => {
  expect(verdict({ ...mounting("ReplicaSet", "rook-ceph-osd", "/dev"), claims: ["ebs"] })).toBe("");
  expect(verdict({ ...mounting("ReplicaSet", "shop", "/etc"), claims: ["local"] })).toBe("data");
});
