/** The emergency copy on a worker's encrypted disk, from talosctl's answers to the findings of the gates. */
import { expect, it, vi } from "vitest";
import type { World } from "../../analysis/world.ts";
import { Talosctl } from "../../cluster/talos/talosctl.ts";
import { node } from "../analysis/facts.ts";
import { world } from "../conditions/case.ts";
import { talos } from "../conditions/server-cases.ts";
import { atGate, codes, configDocument, example } from "./gates.ts";
import { machineConfigText } from "./samples.ts";

const HOST = "kubernetes.io/hostname";
const LOCKED = "{ slot: 0, tpm: {}, lockToState: true }";
const PASSPHRASE = "{ slot: 1, static: { passphrase: topsecret } }";
const MOUNTS = `NODE   FILESYSTEM   SIZE(GB)   AVAILABLE(GB)   MOUNTED ON
n      /dev/dm-0    1.00       1.00            /var
n      /dev/dm-1    1.00       1.00            /var/mnt/data
n      /dev/dm-1    1.00       1.00            /var/lib/bound
n      /dev/sdc1    1.00       1.00            /var/mnt/data2
`;

const disk = (keys: string, kind = "UserVolumeConfig", name = "data"): string =>
  configDocument(kind, `name: ${name}, encryption: { provider: luks2, keys: [${keys}] }`);
const resource = (id: string, spec: unknown): string =>
  JSON.stringify({ metadata: { id, version: 1 }, spec });

interface Worker {
  readonly path?: string | null;
  readonly status?: object;
}

/** @param documents  null if the worker does not return its config */
async function worker(
  documents: string | null,
  { path = "/var/mnt/data/db", status }: Worker = {},
): Promise<World> {
  const answers: Record<string, string | null> = {
    version: "Server:\n\tTag:         v1.13.9\n",
    mounts: MOUNTS,
    "get machineconfig --output=json":
      documents === null ? null : resource("v1alpha1", machineConfigText({ type: "worker" }) + documents),
    "get volumestatus --output=json": status === undefined ? null : resource("u-data", status),
  };
  const tool = new Talosctl(
    { config: "", controlPlanes: [], workers: [] },
    { signal: new AbortController().signal },
  );
  vi.spyOn(tool, "read").mockImplementation((command) => {
    const answer = answers[command.join(" ")];
    if (answer === undefined) throw new Error(`unexpected: talosctl ${command.join(" ")}`);
    return Promise.resolve(answer);
  });
  return {
    ...world({
      nodes: [node("small-2", { labels: { [HOST]: "small-2" } })],
      volumes: [
        {
          name: "pv-db",
          phase: "Bound",
          reclaimPolicy: "Retain",
          driver: null,
          nodeAffinity: [{ expressions: [{ key: HOST, operator: "In", values: ["small-2"] }], fields: [] }],
          claim: { namespace: "shop", name: "db" },
          path,
        },
      ],
    }),
    talos: talos(await Promise.all(example.machines.workers.map(({ address }) => tool.machine(address)))),
  };
}

const atFirstGate = async (...given: Parameters<typeof worker>): Promise<string[]> =>
  codes(atGate("capacity", "copies-kept", await worker(...given)));

it.each(["capacity", "join", "handover", "workers"] as const)(
  "stage %s refuses a disk that is locked to STATE, unless the copy may be lost",
  async (stage) => {
    const seen = await worker(disk(LOCKED));
    expect(codes(atGate(stage, "copies-kept", seen))).toEqual(["refuse VOLUME-LOCKED"]);
    const keep = { ...example.keep, lose: ["shop/db"] };
    expect(atGate(stage, "copies-kept", seen, { ...example, keep })).toEqual([]);
  },
);

it("refuses a worker's volume on EPHEMERAL before the control plane is reset", async () => {
  const seen = await worker("", { path: "/var/db" });
  expect(atGate("capacity", "copies-kept", seen)).toEqual([]);
  expect(codes(atGate("handover", "copies-kept", seen))).toEqual(["refuse VOLUME-WIPED"]);
});

it.each([
  ["UserVolumeConfig", "data", "/var/lib/bound/db", true],
  ["UserVolumeConfig", "data", "/var/mnt/data2/db", false],
  ["RawVolumeConfig", "data", null, true],
  ["RawVolumeConfig", "data", "/var/mnt/data/db", false],
  ["VolumeConfig", "EPHEMERAL", "/var/mnt/data/db", false],
])("a locked %s %s endangers a volume at %s: %s", async (kind, name, path, endangers) => {
  expect(await atFirstGate(disk(LOCKED, kind, name), { path })).toEqual(
    endangers ? ["refuse VOLUME-LOCKED"] : [],
  );
});

const BOTH = `${LOCKED}, ${PASSPHRASE}`;
const before = { encryptionSlot: 0, encryptionLockedToState: true, configuredEncryptionKeys: ["tpm"] };
const after = { ...before, configuredEncryptionKeys: ["static", "tpm"] };

it.each([
  ["was added without a reboot", BOTH, before, "refuse VOLUME-LOCKED"],
  ["lost its lock without a reboot", "{ slot: 0, tpm: {} }", before, "refuse VOLUME-LOCKED"],
  ["could not be written", BOTH, { ...after, encryptionFailedSyncs: ["slot 1"] }, "refuse VOLUME-LOCKED"],
  ["was written at boot", BOTH, after, "warn VOLUME-ENCRYPTED"],
  ["opened the disk", PASSPHRASE, { encryptionSlot: 1 }, "warn VOLUME-ENCRYPTED"],
  [
    "is reported by Talos 1.11",
    PASSPHRASE,
    { configuredEncryptionKeys: ["static"] },
    "warn VOLUME-ENCRYPTED",
  ],
])("judges an unlocked key that %s", async (_, keys, status, expected) => {
  const seen = await worker(disk(keys), { status });
  expect(codes(atGate("capacity", "copies-kept", seen))).toEqual([expected]);
  expect(JSON.stringify(seen)).not.toContain("topsecret");
});

it("holds if the config or the disk's keys are unknown", async () => {
  expect(await atFirstGate(null)).toEqual(["hold VOLUME-KEYS-UNREAD"]);
  expect(await atFirstGate(disk(BOTH))).toEqual(["hold VOLUME-KEYS-UNREAD"]);
});
