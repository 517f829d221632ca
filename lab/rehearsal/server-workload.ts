/** The workload for plan `server`: sites pinned to a machine by a label, one of them with a volume. */
import { mkdir, symlink, writeFile } from "node:fs/promises";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { field, list, text, type Api, type Json } from "../cluster/api.ts";
import { LabError } from "../cluster/errors.ts";
import { WRITES } from "../talos/pods.ts";
import { claimFolder, STORAGE_CLASS } from "../talos/volumes.ts";
import type { TalosLab } from "../talos/index.ts";
import { NAMES } from "./server-config.ts";

const IMAGE = "registry.k8s.io/pause:3.10";
const LIMIT_MS = 300_000;

/** Returns when all of it runs, the volume filled. */
export async function createSites(talos: TalosLab, node: string): Promise<void> {
  const { api } = talos;
  const { key, value } = NAMES.pin;
  await api.patch(`/api/v1/nodes/${node}`, { metadata: { labels: { [key]: value } } });
  for (const name of ["shop", "blog", "tools"]) await api.post("/api/v1/namespaces", { metadata: { name } });
  await api.post("/api/v1/namespaces/shop/persistentvolumeclaims", {
    metadata: { name: "data", labels: { app: "shop" } },
    spec: {
      accessModes: ["ReadWriteOnce"],
      storageClassName: STORAGE_CLASS,
      resources: { requests: { storage: "1Gi" } },
    },
  });
  const selector = { [key]: value };
  await deploy(api, "shop", 1, {
    annotations: { [WRITES]: "true" },
    spec: {
      nodeSelector: selector,
      // As docs/server.md advises: with `issuers: restart` a token would cost this single pod a restart.
      automountServiceAccountToken: false,
      volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
      containers: [{ name: "shop", image: IMAGE, volumeMounts: [{ name: "data", mountPath: "/data" }] }],
    },
  });
  await deploy(api, "blog", 2, {
    spec: { nodeSelector: selector, containers: [{ name: "blog", image: IMAGE }] },
  });
  // A kubelet would renew this token only after 19 hours.
  const sources = [{ serviceAccountToken: { path: "token", expirationSeconds: 86_400 } }];
  await deploy(api, "tools", 1, {
    spec: {
      volumes: [{ name: "day", projected: { sources } }],
      containers: [{ name: "tools", image: IMAGE }],
    },
  });
  await running(api, ["shop", "blog", "tools"]);
  await fill(await volumeOf(talos));
}

async function deploy(
  api: Api,
  name: string,
  replicas: number,
  pod: { readonly annotations?: Json; readonly spec: { readonly [key: string]: Json } },
): Promise<void> {
  const hasVolume = list(pod.spec, "volumes").some(
    (one) => field(one, "persistentVolumeClaim") !== undefined,
  );
  await api.post(`/apis/apps/v1/namespaces/${name}/deployments`, {
    metadata: { name },
    spec: {
      replicas,
      selector: { matchLabels: { app: name } },
      // Two pods on one local volume would write into the same files.
      strategy: { type: hasVolume ? "Recreate" : "RollingUpdate" },
      template: {
        metadata: { labels: { app: name }, annotations: pod.annotations ?? {} },
        spec: { terminationGracePeriodSeconds: 2, ...pod.spec },
      },
    },
  });
}

async function running(api: Api, namespaces: readonly string[]): Promise<void> {
  const deadline = Date.now() + LIMIT_MS;
  for (;;) {
    const all = list(await api.get("/apis/apps/v1/deployments"), "items");
    const waiting = all.filter(
      (one) =>
        namespaces.includes(text(one, "metadata", "namespace") ?? "") &&
        !list(one, "status", "conditions").some(
          (condition) => text(condition, "type") === "Available" && text(condition, "status") === "True",
        ),
    );
    if (all.length >= namespaces.length && waiting.length === 0) return;
    if (Date.now() > deadline)
      throw new LabError(`no pods: ${waiting.map((one) => text(one, "metadata", "name")).join(", ")}`);
    await sleep(300);
  }
}

/** Folder of the shop's volume, wherever its pod runs now. */
export async function volumeOf(talos: TalosLab): Promise<string> {
  const pods = list(await talos.api.get("/api/v1/namespaces/shop/pods?labelSelector=app%3Dshop"), "items");
  for (const pod of pods) {
    const node = text(pod, "spec", "nodeName");
    const machine = talos.machines.find((one) => one.state === "running" && one.name === node);
    const folder = machine === undefined ? undefined : await claimFolder(talos.api, machine, pod);
    if (folder !== undefined) return folder;
  }
  throw new LabError("the shop has no volume");
}

/** Names and kinds of files that copies get wrong. */
async function fill(folder: string): Promise<void> {
  const files: Readonly<Record<string, string>> = {
    "orders/2026/with a blank.txt": "one\n",
    "orders/2026/umläut — ünïcode.txt": "zwei\n",
    "orders/'quoted'.txt": "three\n",
    "orders/-dash": "four\n",
    "orders/.hidden": "",
    "images/large.bin": "0123456789abcdef".repeat(65_536),
  };
  for (const [name, content] of Object.entries(files)) {
    const file = path.join(folder, name);
    await mkdir(path.dirname(file), { recursive: true });
    await writeFile(file, content, { mode: name.startsWith("images") ? 0o640 : 0o600 });
  }
  await mkdir(path.join(folder, "empty"), { mode: 0o750 });
  await symlink("orders/2026", path.join(folder, "latest"));
}
