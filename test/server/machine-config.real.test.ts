/** Configs that the real talosctl generates, patches and validates. The plan must read them as it does. No machine is needed. */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { readNewMachineConfig } from "../../cluster/talos/talosctl.ts";
import { ensure } from "../../toolchain/index.ts";
import { withCleanup } from "../cluster/cleanup.ts";
import { temporaryFolder } from "../commands/context.ts";
import { world } from "../conditions/case.ts";
import { machine, talos } from "../conditions/server-cases.ts";
import { atGate, codes, configDocument, example } from "./gates.ts";

withCleanup();

const talosctl = (...args: string[]): string =>
  execFileSync("talosctl", args, { encoding: "utf8", stdio: "pipe" });
const generate = (type: string): string =>
  talosctl(
    "gen",
    "config",
    "sites",
    "https://api.example.com:6443",
    `--output-types=${type}`,
    "--output=-",
    "--with-docs=false",
    "--with-examples=false",
  );

let generated: string;
beforeAll(async () => {
  const found = await ensure(["talosctl"], { progress: () => undefined });
  const bin = path.dirname(found.get("talosctl")?.path ?? "");
  vi.stubEnv("PATH", `${bin}${path.delimiter}${process.env["PATH"] ?? ""}`);
  generated = generate("controlplane");
});
afterAll(() => {
  vi.unstubAllEnvs();
});

function saved(text: string): string {
  const file = path.join(temporaryFolder(), "config.yaml");
  writeFileSync(file, text);
  return file;
}
const read = (text: string) => readNewMachineConfig(saved(text), new AbortController().signal);

it.each(["controlplane", "worker"])("reads a generated config of a %s", async (type) => {
  const config = await read(generate(type));
  expect(config).toMatchObject({ type, hostname: null, kubePrism: true, takesPods: type === "worker" });
  expect(config.invalidFile).toBeUndefined();
});

it("reads the same facts before and after talosctl has rewritten a config", async () => {
  const text =
    generated
      .replace(
        "    nodeLabels:\n",
        "    nodeAnnotations: &more { d: e }\n$&        a: true\n        b: 1.30\n        c:\n        <<: *more\n",
      )
      .replace("    apiServer:\n", "$&        extraArgs: { audit-log-maxage: 30, profiling: false }\n")
      .replace(
        "    etcd:\n",
        '$&        image: ""\n        listenSubnets: []\n        advertisedSubnets: [10.0.0.0/8, "!10.0.0.3"]\n',
      ) +
    "---\n# empty\n" +
    configDocument("LinkConfig", "name: eth1, addresses: [{ address: 10.0.0.2/24 }]") +
    configDocument(
      "UserVolumeConfig",
      `name: data, provisioning: { diskSelector: { match: "!system_disk" }, minSize: 1GiB },
       encryption: { provider: luks2, keys: [{ nodeID: {}, lockToState: yes }] }`,
    );
  const config = await read(text);
  expect(config.invalidFile).toBeUndefined();
  expect(config).toMatchObject({
    nodeLabels: { a: "true", b: "1.30", c: "", d: "e" },
    addresses: [{ address: "10.0.0.2" }],
    encryptedDisks: [{ id: "u-data", keys: [{ slot: 0, type: "nodeID", lockedToState: true }] }],
  });
  expect(await read(talosctl("machineconfig", "patch", saved(text), '--patch={"debug":false}'))).toEqual(
    config,
  );
});

it.each([
  ["auto: stable", "hostname: big-1", false],
  ["auto: stable", "auto: off\nhostname: big-1", false],
  ["auto: stable", "$&\nhostname: big-1", true],
  ["network: {}", "network: { hostname: big-1 }", true],
  ["    features:\n", "$&        stableHostname: true\n", true],
])("agrees with talosctl on the hostname if %j becomes %j", async (from, to, conflicts) => {
  const { hostnameConflict = [], invalidFile } = await read(generated.replace(from, to));
  expect([hostnameConflict.length > 0, invalidFile !== undefined]).toEqual([conflicts, conflicts]);
});

it("refuses a misspelled key before the machine gets it, without showing its value", async () => {
  const candidate = await read(generated.replace("\nmachine:\n", "$&    tokn: topsecret\n"));
  const machines = talos([machine(example.machines.controlPlane.address, { running: candidate })]);
  const findings = atGate("join", "join-config-fits", { ...world(), talos: machines, candidate });
  expect(codes(findings)).toContain("refuse JOIN-INVALID");
  expect(JSON.stringify(findings)).not.toContain("topsecret");
});
