/** The real talosctl against the lab's machines: the cases that a rehearsal does not reach. */
import { execFile } from "node:child_process";
import { readFile, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { parse, parseDocument, stringify } from "yaml";
import { issuerArgs, withIssuer, type IssuerPosition } from "../../analysis/server/issuers.ts";
import { issuerOf } from "../../cluster/talos/tokens.ts";
import { Talosctl } from "../../cluster/talos/talosctl.ts";
import { field, text } from "../../lab/cluster/api.ts";
import { startLab, type Lab } from "../../lab/cluster/index.ts";
import { pkiOf } from "../../lab/cluster/pki.ts";
import { machinesOf } from "../../lab/rehearsal/server-config.ts";
import { ServerLab, smallMachines } from "../../lab/rehearsal/server-lab.ts";
import { PROJECT } from "../engine/support.ts";

const run = promisify(execFile);
const dir = path.join(PROJECT, ".lab", `test-talos-api-${process.pid}`);
const NAMED = "https://api.lab.example:6443";
const PATIENT = { timeout: 120_000, interval: 500 };

let cluster: Lab;
let lab: ServerLab;
let talos: Talosctl;
let [controlPlane, worker, fresh] = ["", "", ""];

beforeAll(async () => {
  const progress = (): void => undefined;
  cluster = await startLab(smallMachines("test-talos-api"), { dir: path.join(dir, "cluster"), progress });
  lab = await ServerLab.start(cluster, dir, { project: PROJECT, progress });
  const machines = machinesOf(lab.place.octets);
  [controlPlane, worker, fresh] = [
    machines.controlPlane.address,
    machines.worker.address,
    machines.new.address,
  ];
  vi.stubEnv("PATH", `${path.dirname(lab.tools.talosctl)}${path.delimiter}${process.env["PATH"] ?? ""}`);
  const access = { config: lab.place.talosconfig, controlPlanes: [controlPlane], workers: [worker] };
  talos = new Talosctl(access, { signal: new AbortController().signal });
}, 300_000);
afterAll(async () => {
  try {
    await lab.stop();
  } finally {
    await cluster.stop();
    await rm(dir, { recursive: true, force: true });
  }
});

it("shows the config on disk only after one was saved in this boot", async () => {
  await expect(talos.run(["get", "machineconfig", "persistent"], worker)).rejects.toThrow("NotFound");
  const former = { endpoint: `https://${controlPlane}:6443` };
  expect(await talos.configs(worker)).toMatchObject({ persistent: former, savedSinceBoot: false });
  const patch = (to: object, ...flags: string[]): Promise<string> =>
    talos.run(
      ["patch", "mc", `--patch=${JSON.stringify({ cluster: { controlPlane: to } })}`, ...flags],
      worker,
    );
  await patch({ endpoint: NAMED }, "--mode=try", "--timeout=500ms");
  await expect
    .poll(() => talos.configs(worker), PATIENT)
    .toMatchObject({ running: former, persistent: null });
  await patch(former, "--mode=no-reboot");
  expect(await talos.configs(worker)).toMatchObject({ persistent: former, savedSinceBoot: true });
});

it("refuses a client certificate from another authority", async () => {
  const config = parse(await readFile(lab.place.talosconfig, "utf8")) as { contexts: { lab: object } };
  const { cert, key } = pkiOf(lab.talos.layout).admin;
  Object.assign(config.contexts.lab, {
    crt: await readFile(cert, "base64"),
    key: await readFile(key, "base64"),
  });
  const file = path.join(dir, "other-talosconfig");
  await writeFile(file, stringify(config));
  await expect(
    run("talosctl", ["mounts", `--talosconfig=${file}`, `--nodes=${controlPlane}`]),
  ).rejects.toThrow("code = Unavailable");
});

it("takes a config without a certificate only in maintenance mode", async () => {
  await lab.writeNewConfig();
  for (const address of [controlPlane, fresh])
    expect((await talos.firstConfig(address, lab.place.newConfig)).stderr).toContain("code = Unavailable");
  await lab.startNew();
  await expect(talos.run(["version"], fresh)).rejects.toThrow("unknown authority");
  await lab.run(fresh, ["apply-config", "--insecure", "--dry-run", `--file=${lab.place.newConfig}`]);
});

it("forwards through control planes only, and passes errors on", async () => {
  const through = (endpoint: string, node: string) =>
    run("talosctl", talos.argv(["version"], node, endpoint).slice(1));
  await expect(through(worker, controlPlane)).rejects.toThrow("no request forwarding");
  await expect(through(controlPlane, fresh)).rejects.toThrow("connection refused");
  await expect(talos.run(["read", "/var/missing"], worker)).rejects.toThrow("no such file");
  await expect(talos.run(["etcd", "leave"], worker)).rejects.toThrow("only available on control plane");
});

it("accepts a token of the former issuer during an overlap, and refuses it afterwards", async () => {
  const { api } = lab.talos;
  const machine = lab.talos.machine(controlPlane);
  const newToken = async (): Promise<string> =>
    text(
      await api.post("/api/v1/namespaces/blog/serviceaccounts/default/token", { spec: {} }),
      "status",
      "token",
    ) ?? "";
  const token = await newToken();
  const acceptedWith = async (place: IssuerPosition): Promise<boolean> => {
    // talosctl before 1.13 cannot parse lists of arguments, but `apply-config` sends a file unparsed.
    const config = parseDocument(
      await talos.run(["get", "mc", "v1alpha1", "--output=jsonpath={.spec}"], controlPlane),
    );
    config.setIn(["cluster", "apiServer", "extraArgs"], issuerArgs(withIssuer(machine.config, NAMED, place)));
    const file = path.join(dir, "issuers.yaml");
    await writeFile(file, String(config));
    await talos.run(["apply-config", `--file=${file}`, "--mode=no-reboot"], controlPlane);
    await machine.settled();
    await expect.poll(async () => issuerOf(await newToken()), PATIENT).toBe(NAMED);
    const review = await api.post("/apis/authentication.k8s.io/v1/tokenreviews", { spec: { token } });
    return field(review, "status", "authenticated") === true;
  };
  expect(await acceptedWith("first")).toBe(true);
  expect(await acceptedWith("only")).toBe(false);
});
