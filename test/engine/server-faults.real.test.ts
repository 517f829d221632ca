/**
 * One walk through plan `server` with the real talosctl. It meets the faults of real Talos clusters, and `pulumi up` is killed in each stage
 * that changes machines or volumes. The plan must reach the same end and lose nothing. The tests depend on their order.
 */
import { globSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, beforeEach, expect, it, vi } from "vitest";
import { verifyImage } from "../../commands/machines/verify-image.ts";
import { settleTokens } from "../../commands/endpoint/settle-tokens.ts";
import { DnsServer } from "../../lab/dataplane/dns/server.ts";
import { NAMES } from "../../lab/rehearsal/server-config.ts";
import type { ServerLab } from "../../lab/rehearsal/server-lab.ts";
import { compareProofs, proofOf, type Proof } from "../../lab/rehearsal/server-proof.ts";
import { write } from "../../lab/talos/config.ts";
import { createKubeProxy, restartKubeProxy, syncKubeProxy } from "../../lab/talos/kube-proxy.ts";
import { denyApi, stopApi } from "../../lab/talos/outages.ts";
import { Requirements } from "../../plans/server/requirements.ts";
import type { Settings } from "../../plans/server/settings.ts";
import { temporaryFolder } from "../commands/context.ts";
import { ONCE, ServerWalk } from "./server-walk.ts";
import { changes, outFile, said } from "./support.ts";

vi.setConfig({ testTimeout: 900_000 });

const PATH = process.env["PATH"] ?? "";
const STILL_ON = /still answers on port 50000/;

let walk: ServerWalk;
let lab: ServerLab;
let settings: Settings;
let before: Proof;

beforeAll(async () => {
  walk = await ServerWalk.open("test-server-faults");
  ({ lab, settings } = walk);
  await createKubeProxy(lab.talos.api, settings.endpoints.former);
  before = await proofOf(lab.talos);
}, 300_000);
beforeEach(async () => {
  vi.stubEnv("PATH", `${path.dirname(lab.tools.talosctl)}${path.delimiter}${PATH}`);
  await walk.configure();
});
afterAll(async () => {
  await walk.bench.close();
});

const document = (kind: string, fields: object): string =>
  `---\n${write({ apiVersion: "v1alpha1", kind, ...fields })}`;

/** Makes the machine's next reset pause with its pods stopped. @returns a function that lets it go on */
function pauseReset(node: string): () => void {
  let resume: () => void;
  const paused = new Promise<void>((resolve) => {
    resume = resolve;
  });
  lab.talos.machine(node).faults = { duringReset: () => paused };
  return () => {
    resume();
  };
}

it.each([
  [
    "a data disk whose only key needs STATE",
    "VOLUME-LOCKED",
    document("UserVolumeConfig", {
      name: "data",
      provisioning: { diskSelector: { match: "!system_disk" }, minSize: "1GiB" },
      encryption: { provider: "luks2", keys: [{ slot: 0, nodeID: {}, lockToState: true }] },
    }),
  ],
  [
    "a config in the form of Talos 1.14",
    "CONFIG-FORM",
    document("KubeClusterConfig", { clusterName: "lab", endpoint: "https://api.lab.example:6443" }),
  ],
])("capacity refuses %s", async (_, code, added) => {
  const worker = lab.talos.machine("small-2");
  const config = String(await worker.read("/system/state/config.yaml"));
  await worker.install(config + added);
  const codes = await walk.gate("capacity").finally(() => worker.install(config));
  expect(codes).toEqual([code]);
});

it("capacity warns of a 24-hour token, and settle would stop for it at once", async () => {
  expect(await walk.up("capacity")).toMatch(/Pod tools\/\S+ gets a new token only every 19.2 hours/);
  const { talos, addresses: machines, endpoints, tokenWaitSeconds: timeoutSeconds } = settings;
  const spec = {
    talos,
    machines,
    issuer: endpoints.named,
    restart: false,
    since: 1,
    steady: { ...ONCE, timeoutSeconds },
  };
  expect(await walk.refusals(settleTokens, spec)).toEqual(["TOKEN-SLOW"]);
});

it("provider passes, and retain resumes after a kill", async () => {
  await lab.callBy(NAMES.api);
  await walk.up("provider");
  await walk.kill("retain", /: Delete -> Retain/);
  await walk.up("retain");
});

it("endpoint resumes after a kill, on machines that booted from their disks", async () => {
  expect(lab.talos.machine("small-1").configResources).toHaveLength(1);
  await walk.up("endpoint-try");
  await walk.kill("endpoint", /trying the change for/);
  await walk.up("endpoint");
});

it("the way back from endpoint leaves no pod with a refused token", async () => {
  await walk.up("endpoint-try");
  const renewed = {
    condition: "tokens-renewed",
    with: { issuer: settings.endpoints.former },
    says: "",
  } as const;
  await expect.poll(() => walk.judge([renewed]), { timeout: 60_000, interval: 3_000 }).toEqual([]);
  await walk.up("endpoint");
  await walk.up("settle");
});

it("image refuses cosign 2", async () => {
  await lab.download();
  await walk.up("image");
  const bin = temporaryFolder();
  writeFileSync(
    path.join(bin, "cosign"),
    `#!/bin/sh\n[ "$1" = version ] && echo '{"gitVersion":"v2.4.1"}'\n`,
    { mode: 0o755 },
  );
  vi.stubEnv("PATH", bin);
  const { key, ...files } = lab.place.image;
  expect(await walk.refusals(verifyImage, { ...files, signer: { key } })).toEqual(["IMAGE-COSIGN"]);
});

it("join refuses until kube-proxy has the new endpoint and has restarted", async () => {
  const look = () => walk.judge([new Requirements(settings).oldAddressUnused()]);
  await lab.writeNewConfig();
  expect(await walk.gate("join")).toEqual(["ENDPOINT-IN-POD"]);
  await syncKubeProxy(lab.talos.api, settings.endpoints.named);
  expect(await look()).toEqual(["ENDPOINT-IN-POD"]);
  await restartKubeProxy(lab.talos.api);
  await expect.poll(look, { timeout: 120_000, interval: 2_000 }).toEqual([]);
});

it.each([
  [
    "the old machine's etcd subnet",
    "JOIN-SUBNET",
    (text: string) => text.replace(`${settings.new.address}/32`, `${settings.controlPlane.address}/32`),
  ],
  ["two hostnames", "JOIN-HOSTNAME", (text: string) => text + document("HostnameConfig", { auto: "stable" })],
  [
    "another release before the digest",
    "JOIN-VERSION",
    (text: string) => text.replace(`${lab.place.release}@`, "v1.11.0@"),
  ],
])("join refuses a config with %s", async (_, code, spoil) => {
  const config = readFileSync(lab.place.newConfig, "utf8");
  writeFileSync(lab.place.newConfig, spoil(config));
  const codes = await walk.judge([new Requirements(settings).joinConfig()]);
  writeFileSync(lab.place.newConfig, config);
  expect(codes).toContain(code);
});

it("join waits for a machine that is still off, and resumes after a kill", async () => {
  await walk.kill("join", /config applied; installing and joining/, {
    on: /answers neither in maintenance mode/,
    act: () => lab.startNew(),
  });
  await walk.up("join");
});

it.each([
  ["volumes", /shop\/Deployment\/shop: stopped/],
  ["workloads", /restarted: /],
] as const)("%s resumes after a kill", async (stage, moment) => {
  await walk.kill(stage, moment);
  await walk.up(stage);
});

it("sites-dns counts the TTL again after a resolver has given the old address", async () => {
  const marks = () => globSync("*.mark", { cwd: outFile(walk.bench, "evidence/sites-dns") });
  let relapsed = false;
  const resolver = await DnsServer.start({
    what: "a resolver that relapses once while the TTL runs",
    authoritative: false,
    answer: (name) => {
      const stale = !relapsed && marks().length > 0;
      relapsed ||= stale;
      const data = stale ? lab.talos.machine("small-2").address : settings.new.address;
      return { rcode: "NOERROR", answers: [{ name, type: "A", ttl: 3, data }], authority: [] };
    },
  });
  await walk.configure({ dns: { ...settings.config.dns, resolvers: [resolver.address] } });
  const output = await walk.up("sites-dns").finally(() => resolver.stop());
  expect(new Set(output.match(/may be cached until \S+Z/g)).size).toBe(2);
});

it("handover refuses a new member in another release", async () => {
  await walk.up("address");
  const machine = lab.talos.machine("big-1");
  machine.faults = { version: "v1.11.0" };
  const codes = await walk.gate("handover");
  machine.faults = {};
  expect(codes).toEqual(["TALOS-VERSION"]);
});

it("handover reports a reset that was accepted and never ran, and etcd keeps both members", async () => {
  lab.talos.machine("small-1").faults = { resetLocked: true };
  await walk.configure({ verify: { ...settings.config.verify, timeoutSeconds: 5 } });
  expect(said(await walk.bench.up("handover"))).toContain("RESET-UNFINISHED");
  expect(await walk.api.find("/api/v1/nodes/small-1")).not.toBeNull();
  expect(await walk.judge([new Requirements(settings).voters(2)])).toEqual([]);
});

it("handover resumes after a kill, waits for port 50000, and outlasts ten seconds of 403", async () => {
  const resume = pauseReset("small-1");
  await walk.kill("handover", /stopping its pods, leaving etcd/);
  await walk.up("handover", {
    on: STILL_ON,
    act: async () => {
      const { over } = await denyApi(lab.talos.api, 10).finally(resume);
      // The program's client waits out such a denial, so a slow answer shows that the fault reaches the stack's user.
      await sleep(1_000);
      const asked = Date.now();
      await walk.api.request("/api/v1/nodes");
      const waited = Date.now() - asked;
      await over;
      expect(waited).toBeGreaterThan(5_000);
    },
  });
  expect(lab.talos.partings).toMatchObject([{ withoutEtcdMs: 0 }]);
});

it("workers resumes after a kill, and outlasts an API that is away for two minutes", async () => {
  const resume = pauseReset("small-2");
  await walk.kill("workers", /reset; its data disks are kept/);
  await walk.up("workers", {
    on: STILL_ON,
    act: async () => {
      const { over } = await stopApi(lab.talos.machine("big-1"), 120).finally(resume);
      await over;
    },
  });
});

it("ends like an undisturbed plan: one machine, the same cluster, all data, nothing left to do", async () => {
  // Without an overlap there is no former issuer to drop.
  if (settings.overlap) await walk.kill("issuer", /trying the change for/);
  await walk.up("issuer");
  await walk.up("keep");
  const preview = await walk.bench.preview("keep");
  expect(preview.code, said(preview)).toBe(0);
  expect(changes(preview)).toEqual([]);
  expect(lab.talos.machines.filter(({ state }) => state === "running").map(({ name }) => name)).toEqual([
    "big-1",
  ]);
  expect(compareProofs(before, await proofOf(lab.talos))).toContain("none lost");
  expect(lab.talos.problems()).toEqual([]);
});
