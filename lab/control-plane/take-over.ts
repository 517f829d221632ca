/** How a lab's first etcd member and API server leave once others are there. */
import { rm } from "node:fs/promises";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Api, ApiError, list, text } from "../cluster/api.ts";
import { apiserverUrl, etcdUrl } from "../cluster/components.ts";
import { LabError } from "../cluster/errors.ts";
import { probe } from "../cluster/health.ts";
import type { Layout } from "../cluster/layout.ts";
import { pkiOf } from "../cluster/pki.ts";
import { start, stop } from "../cluster/process.ts";
import { writeState, type LabState } from "../cluster/state.ts";
import type { Etcd } from "./etcd.ts";
import type { Machine } from "./machine.ts";

export const ROUTER = "api-router";
const ETCD_ROUTER = "etcd-router";
const LIMIT_MS = 30_000;
/** An API server gives its open watches 2 s, and requests under way their time. */
const GRACE_MS = 10_000;

export interface TakeOver {
  readonly layout: Layout;
  readonly state: LabState;
  readonly etcd: Etcd;
  /** With a vote. */
  readonly others: readonly Machine[];
  /** File that lists the API servers that are ready. */
  readonly apiServers: string;
  /** File that lists the members of etcd, where API servers on other machines look for them at the first one's address. */
  readonly members: string | null;
  readonly progress: (line: string) => void;
}

export async function leaveFirst(options: TakeOver): Promise<void> {
  const { layout, state, etcd, others, apiServers, members, progress } = options;
  const [heir] = others;
  if (heir === undefined) throw new LabError("there is no other machine to take over");
  // It waits for the port, so that the address is without a listener for some milliseconds only.
  const route = (name: string, port: number, backends: string) =>
    start(layout, {
      name,
      file: process.execPath,
      args: [resolve(import.meta.dirname, "router/main.ts"), String(port), backends],
    });
  await route(ROUTER, state.ports.apiserver, apiServers);
  await stop(layout, "kube-apiserver", GRACE_MS);
  await untilRouted(layout, state);
  progress("clients inside reach the API servers of all machines at the old address");

  const first = await etcd.status(etcdUrl(state));
  if (first.leader === first.id) await etcd.moveLeader(etcdUrl(state), (await etcd.status(heir.etcdUrl)).id);
  if (members !== null) await route(ETCD_ROUTER, state.ports.etcdClient, members);
  await etcd.remove(heir.etcdUrl, first.id);
  await stop(layout, "etcd", GRACE_MS);
  if (members !== null) await untilRouted(layout, state);
  await rm(layout.etcd, { recursive: true, force: true });
  await writeState(layout, { ...state, machines: true });
  await removeNodes(layout, state);
  progress(`the first member left; etcd has ${(await etcd.members(heir.etcdUrl)).length} members`);
}

async function untilRouted(layout: Layout, state: LabState): Promise<void> {
  const deadline = Date.now() + LIMIT_MS;
  for (;;) {
    const { healthy, answer } = await probe("kube-apiserver", layout, state);
    if (healthy) return;
    if (Date.now() > deadline) throw new LabError(`the API's old address does not answer: ${answer}`);
    await sleep(20);
  }
}

/** Of machines that were there before the cloud: all that the lab's configuration has. */
async function removeNodes(layout: Layout, state: LabState): Promise<void> {
  const pki = pkiOf(layout);
  const api = await Api.connect(apiserverUrl(state), pki.ca.cert, pki.admin);
  try {
    const nodes = list(await api.get("/api/v1/nodes"), "items");
    for (const node of nodes) {
      const name = text(node, "metadata", "name") ?? "";
      // A shape gives this Node an instance, but no kubelet stops when that is terminated.
      if (text(node, "spec", "providerID") !== undefined && name !== "control-plane") continue;
      await api.remove(`/api/v1/nodes/${name}`).catch((error: unknown) => {
        if (!(error instanceof ApiError && error.status === 404)) throw error;
      });
    }
  } finally {
    api.close();
  }
}
