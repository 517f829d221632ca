/**
 * Each surprise of plan `server`, made on purpose by hand: the proof must fail then, or it proves nothing. What the program does instead is
 * in its stages.
 */
import { readdir } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { list, text } from "../cluster/api.ts";
import { write } from "../talos/config.ts";
import type { TalosLab } from "../talos/index.ts";
import { JOURNAL } from "../talos/pods.ts";
import { PORTS } from "../talos/site.ts";
import type { Report } from "./report.ts";
import { machinesOf, NAMES } from "./server-config.ts";
import type { ServerLab } from "./server-lab.ts";
import { compareProofs, proofOf } from "./server-proof.ts";
import { leasesVerdict, tokensVerdict } from "./server-verdicts.ts";
import { ServerWatch } from "./server-watch.ts";
import { volumeOf } from "./server-workload.ts";

interface Mistake {
  readonly does: string;
  /** Ends with the verdict that has to fail. */
  readonly make: (lab: ServerLab, watch: ServerWatch) => Promise<string>;
}

/** A leader that cannot renew for 10 s steps down (client-go, leaderelection, RenewDeadline of the controllers). */
const POSTPONED_MS = 20_000;
const LIMIT_MS = 120_000;

export const SERVER_MISTAKES = {
  "one-issuer": {
    does: "the endpoint changes, and the former issuer is not accepted any more",
    make: async (lab, watch) => {
      const machine = controlPlane(lab);
      const patch = { cluster: { controlPlane: { endpoint: `https://${NAMES.api}:${PORTS.api}` } } };
      await lab.run(machine, ["patch", "machineconfig", `--patch=${write(patch)}`, "--mode=no-reboot"]);
      await lab.talos.machine(machine).settled();
      // A busy machine needs a while to start an API server.
      await until(() => Promise.resolve(watch.refused.length > 0)).catch(() => undefined);
      return tokensVerdict(watch, []);
    },
  },
  "delete-left": {
    does: "a claim is recreated while its volume still has the reclaim policy Delete",
    make: async (lab) => {
      const { api } = lab.talos;
      const before = await proofOf(lab.talos);
      const claims = "/api/v1/namespaces/shop/persistentvolumeclaims";
      const { metadata: _, ...claim } = (await api.get(`${claims}/data`)) as {
        metadata: object;
        spec: object;
      };
      const { volumeName: __, ...spec } = claim.spec as Record<string, never>;
      await scale(lab.talos, 0);
      await api.remove(`${claims}/data`);
      await until(async () => list(await api.get("/api/v1/persistentvolumes"), "items").length === 0);
      await api.post(claims, { metadata: { name: "data" }, spec });
      await scale(lab.talos, 1);
      // The application starts writing from scratch.
      await until(async () => (await readdir(await volumeOf(lab.talos))).includes(JOURNAL));
      return compareProofs(before, await proofOf(lab.talos));
    },
  },
  "reset-postponed": {
    does: "the old control plane has left etcd, and is not reset at once",
    make: async (lab, watch) => {
      const old = controlPlane(lab);
      const { new: fresh } = machinesOf(lab.place.octets);
      const from = Date.now();
      await lab.startNew();
      await lab.writeNewConfig();
      await lab.run(fresh.address, ["apply-config", "--insecure", `--file=${lab.place.newConfig}`]);
      await lab.talos.machine(fresh.address).settled();
      await lab.run(old, ["etcd", "leave"]);
      await sleep(POSTPONED_MS);
      const wipe = ["STATE", "EPHEMERAL"].map((label) => `--system-labels-to-wipe=${label}`);
      await lab.run(old, ["reset", "--graceful=false", "--reboot=false", "--wait=false", ...wipe]);
      await lab.talos.machine(old).settled();
      await sleep(1_000);
      return leasesVerdict(watch, lab.talos, { stage: "", from, to: Date.now() });
    },
  },
} as const satisfies Readonly<Record<string, Mistake>>;
export type ServerMistake = keyof typeof SERVER_MISTAKES;
export const isServerMistake = (name: string): name is ServerMistake => name in SERVER_MISTAKES;

const controlPlane = (lab: ServerLab): string => machinesOf(lab.place.octets).controlPlane.address;

async function scale(talos: TalosLab, replicas: number): Promise<void> {
  const path = "/apis/apps/v1/namespaces/shop/deployments/shop";
  await talos.api.patch(path, { spec: { replicas } });
  await until(async () => {
    const pods = list(await talos.api.get("/api/v1/namespaces/shop/pods"), "items");
    return pods.length === replicas && pods.every((pod) => text(pod, "status", "phase") === "Running");
  });
}

async function until(holds: () => Promise<boolean>): Promise<void> {
  const deadline = Date.now() + LIMIT_MS;
  while (!(await holds())) {
    if (Date.now() > deadline) throw new Error("timed out waiting for the lab");
    await sleep(300);
  }
}

/** Makes the mistakes in order and ends the rehearsal. @throws Error if any verdict failed, as each must */
export async function rehearseMistakes(
  report: Report,
  lab: ServerLab,
  names: readonly ServerMistake[],
): Promise<void> {
  const watch = await ServerWatch.start(lab.talos, (one) => lab.addressOf(one));
  const failed: unknown[] = [];
  try {
    for (const name of names) {
      const { does, make }: Mistake = SERVER_MISTAKES[name];
      await report
        .step(name, `out of order, on purpose: ${does}`, () => make(lab, watch))
        .catch((error: unknown) => failed.push(error));
    }
  } finally {
    await watch.stop();
  }
  if (failed.length > 0)
    throw new Error(`${failed.length} of ${names.length} mistakes have shown their damage`);
}
