/** The endpoint changes: first on trial, for good only when the API has proven itself. */
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { Refusal } from "../../commands/runtime/context.ts";
import { setEndpoint, tryEndpoint } from "../../commands/endpoint/endpoint.ts";
import { issuerOf } from "../../cluster/talos/tokens.ts";
import { parseMachineConfig } from "../../cluster/talos/machine-config.ts";
import { FakeCluster } from "../cluster/fake-cluster.ts";
import { ok, withCertificates, type Answer, type Asked } from "../cluster/fake-server.ts";
import { ignoringStalls, temporaryFolder, testContext, type TestContext } from "../commands/context.ts";
import { FakeTalosctl } from "./fake-talosctl.ts";
import { machineConfigText } from "./samples.ts";

withCertificates();

const CP = "10.0.0.1";
const WORKER = "10.0.0.2";
const FORMER = "https://10.0.0.1:6443";
const NAMED = "https://api.lab.example:6443";

let fake: FakeTalosctl;
let cluster: FakeCluster;
let before: string | undefined;
/** Whether API servers go on accepting tokens of the former issuer. */
let overlaps: boolean;
/** API servers take longer to restart than a trial lasts. */
let slow: boolean;
beforeEach(async () => {
  overlaps = true;
  slow = false;
  fake = new FakeTalosctl(temporaryFolder());
  before = process.env["PATH"];
  process.env["PATH"] = `${fake.bin}:${before ?? ""}`;
  fake.machine(WORKER, machineConfigText({ type: "worker", hostname: "web" }));
  after(WORKER, "next", machineConfigText({ type: "worker", hostname: "web", endpoint: NAMED }));
  fake.machine(CP, machineConfigText());
  becomes([FORMER], [FORMER]);
  // In try mode only what runs changes, and is taken back after a while; else it goes to disk, and nothing is taken back.
  writeFileSync(
    path.join(fake.folder, "on-patch"),
    `case "$*" in *--dry-run*) printf 'Dry run summary:\\n-    secret: topsecret\\n+    endpoint: ${NAMED}\\n' >&2; exit;; esac
# Whole at any moment: API servers look at it as well.
put() { cp "$1" "$2.$$" && mv "$2.$$" "$2"; }
echo $(($(cat version) + 1)) > count; put count version
case $patch in *unchanged*) [ -e ../deaf ] || put v1alpha1 persistent; exit;; esac
case $patch in *issuers*) put "../$node.both" v1alpha1; put "../$node.both" persistent; exit;; esac
case $mode in
try) put v1alpha1 before; put "../$node.next" v1alpha1; echo 0 > trial;;
no-reboot) rm -f trial; put "../$node.next" v1alpha1; put "../$node.next" persistent; echo 'Apply was skipped: no changes detected.' >&2;;
esac
`,
  );
  // A trial lasts for three reads of the config, so its length does not depend on the machine's speed.
  writeFileSync(
    path.join(fake.folder, "on-get"),
    `if [ -e trial ]; then
  reads=$(cat trial)
  if [ $reads -lt 3 ]; then echo $((reads + 1)) > trial; else mv before v1alpha1; rm trial; fi
fi
`,
  );
  cluster = await FakeCluster.start();
  cluster.onRequest = answer;
});
afterEach(() => {
  process.env["PATH"] = before;
});

/** What a machine has when it was patched. */
const after = (address: string, step: "both" | "next", config: string): void => {
  writeFileSync(path.join(fake.folder, `${address}.${step}`), JSON.stringify(config));
};

const args = (issuers: readonly string[], audiences: readonly string[]) => ({
  "service-account-issuer": issuers,
  "api-audiences": audiences,
});

/** Patches are right when they make this of the control plane's issuers and audiences. */
function becomes(issuers: readonly string[], audiences: readonly string[]): void {
  const too = args([...issuers, NAMED], [...audiences, NAMED]);
  after(CP, "both", machineConfigText({ extraArgs: too }));
  const first = args([NAMED, ...issuers], [NAMED, ...audiences]);
  after(CP, "next", machineConfigText({ endpoint: NAMED, extraArgs: first }));
}

const patchOf = (out: string, name: string): unknown => {
  const patch = parse(readFileSync(path.join(out, name), "utf8")) as {
    cluster: { apiServer: { extraArgs: unknown } };
  };
  return patch.cluster.apiServer.extraArgs;
};

const runs = (address: string, id: "v1alpha1" | "persistent" = "v1alpha1") =>
  parseMachineConfig(fake.running(address, id));

/** An API server with the issuers of its machine's config. */
function answer({ method, path: asked, body }: Asked): Answer | undefined {
  const { issuers, audiences } = slow ? parseMachineConfig(machineConfigText()) : runs(CP);
  if (asked === "/.well-known/openid-configuration") return ok({ issuer: issuers[0] });
  if (asked.endsWith("/serviceaccounts/default/token"))
    return ok({ status: { token: tokenOf(issuers[0] ?? "", audiences) } });
  if (method === "POST" && asked.endsWith("/tokenreviews")) {
    const { token } = (body as { spec: { token: string } }).spec;
    const accepted = overlaps ? issuers : issuers.slice(0, 1);
    return ok({ status: { authenticated: accepted.includes(issuerOf(token) ?? "") } });
  }
  return undefined;
}

const tokenOf = (iss: string, aud: readonly string[]): string =>
  `h.${Buffer.from(JSON.stringify({ iss, aud })).toString("base64url")}.s`;

const spec = {
  talos: { config: "talosconfig", controlPlanes: [CP], workers: [WORKER] },
  controlPlanes: [CP],
  workers: [WORKER],
  endpoint: NAMED,
  issuer: NAMED,
  place: "first",
  overlap: true,
  tryMinutes: 0.02,
  steady: { successes: 1, intervalSeconds: 0.1, timeoutSeconds: 5 },
};
const inContext = async (run: (context: TestContext) => Promise<unknown>): Promise<TestContext> => {
  const context = ignoringStalls(testContext(cluster.server.api), 150);
  await run(context);
  return context;
};

describe("an endpoint that is tried", () => {
  it("is gone afterwards; what the dry run shows has no key in it", async () => {
    const { lines, out } = await inContext((context) => tryEndpoint.run(context, spec));
    expect(runs(CP).endpoint).toBe(FORMER);
    // A token that a pod gets during the trial is accepted after it.
    expect(runs(CP, "persistent").issuers).toEqual([FORMER, NAMED]);
    expect(fake.calls.map((line) => line.replace(/ --timeout=\S+/, ""))).toEqual([
      `${CP} patch machineconfig --patch --mode=no-reboot`,
      `${CP} patch machineconfig --patch --mode=try --dry-run`,
      `${CP} patch machineconfig --patch --mode=try`,
    ]);
    expect(lines.join("\n")).toContain(`+    endpoint: ${NAMED}`);
    expect(lines.join("\n")).not.toContain("topsecret");
    const patch = readFileSync(path.join(out, "endpoint.patch.yaml"), "utf8");
    expect(patch).toContain(`endpoint: ${NAMED}`);
    expect(patch).not.toMatch(/[&*]a1/);
  });

  it("takes nobody's place: issuers and audiences that no setting names stay accepted", async () => {
    const [issuers, audiences] = [["https://issuer.example", "https://older.example"], ["kubernetes"]];
    fake.machine(CP, machineConfigText({ extraArgs: args(issuers, audiences) }));
    becomes(issuers, audiences);
    const { out } = await inContext((context) => tryEndpoint.run(context, spec));
    expect(patchOf(out, "issuers.patch.yaml")).toEqual(args([...issuers, NAMED], [...audiences, NAMED]));
    expect(patchOf(out, "endpoint.patch.yaml")).toEqual(args([NAMED, ...issuers], [NAMED, ...audiences]));
  });

  it("is not, where the API server signs as somebody whom its config does not name", async () => {
    const signs = "https://issuer.example";
    cluster.onRequest = (asked) =>
      asked.path.endsWith("/serviceaccounts/default/token")
        ? ok({ status: { token: tokenOf(signs, [signs]) } })
        : answer(asked);
    const impatient = { ...spec, steady: { ...spec.steady, timeoutSeconds: 0.3 } };
    const refused = (await inContext((context) => tryEndpoint.run(context, impatient)).catch(
      (error: unknown) => error,
    )) as Refusal;
    expect(refused).toBeInstanceOf(Refusal);
    expect(refused.findings[0]?.message).toContain(`signs tokens as ${signs}`);
    expect(refused.findings[0]?.repair).toContain("service-account-issuer");
    expect(fake.calls).toEqual([]);
  });
});

it("an issuer that the config gives is named before anything is tried, where API servers know one only", async () => {
  fake.machine(CP, machineConfigText({ extraArgs: { "service-account-issuer": "https://issuer.example" } }));
  const refused = (await inContext((context) => tryEndpoint.run(context, { ...spec, overlap: false })).catch(
    (error: unknown) => error,
  )) as Refusal;
  expect(refused.findings).toMatchObject([{ code: "ISSUER-GIVEN" }]);
  expect(refused.findings[0]?.message).toContain("https://issuer.example");
  expect(fake.calls).toEqual([]);
});

describe("an endpoint that is kept", () => {
  it("was proven first, then written to disk, on workers at once; again it does nothing", async () => {
    await inContext((context) => setEndpoint.run(context, spec));
    expect([runs(CP, "persistent").endpoint, runs(WORKER, "persistent").endpoint]).toEqual([NAMED, NAMED]);
    const { length } = fake.calls;
    await inContext((context) => setEndpoint.run(context, spec));
    expect(fake.calls).toHaveLength(length);
  });

  it.each([true, false])(
    "is not if the trial ends before the API server runs with it (overlap: %s)",
    async (overlap) => {
      slow = true;
      if (!overlap) after(CP, "next", machineConfigText({ endpoint: NAMED }));
      const failed = await inContext((context) => setEndpoint.run(context, { ...spec, overlap })).then(
        () => null,
        (error: unknown) => error as Refusal,
      );
      expect((failed as unknown as Refusal).findings).toMatchObject([{ code: "TRIAL-SHORT" }]);
      expect(
        fake.calls.filter((line) => line.includes("--mode=try --timeout") && !line.includes("dry")),
      ).toHaveLength(3);
      expect(runs(CP, "persistent").endpoint).toBe(FORMER);
    },
  );

  it("is not, where tokens of the former issuer are refused: Talos takes it back", async () => {
    overlaps = false;
    const refused = await inContext((context) => setEndpoint.run(context, spec)).then(
      () => null,
      (error: unknown) => error as Refusal,
    );
    expect(refused).toBeInstanceOf(Refusal);
    expect((refused as unknown as Refusal).findings).toMatchObject([{ code: "ISSUER-NOT-ACCEPTED" }]);
    expect(runs(CP, "persistent").endpoint).toBe(FORMER);
    expect(runs(WORKER).endpoint).toBe(FORMER);
  });
});

describe("an issuer that is left alone", () => {
  it("leaves the others at the Node, and the way back has them accepted again", async () => {
    cluster.node("big");
    const both = args([NAMED, FORMER], [NAMED, FORMER, "kubernetes"]);
    const alone = args([NAMED], [NAMED, "kubernetes"]);
    const config = (extraArgs: typeof both): string => machineConfigText({ endpoint: NAMED, extraArgs });
    const last = { ...spec, workers: [], keeper: "big" };
    fake.machine(CP, config(both));
    after(CP, "next", config(alone));
    const gone = await inContext((context) => setEndpoint.run(context, { ...last, place: "only" }));
    expect(patchOf(gone.out, "endpoint.patch.yaml")).toEqual(alone);
    expect(runs(CP, "persistent").issuers).toEqual([NAMED]);
    after(CP, "next", config(args([NAMED, FORMER], [NAMED, "kubernetes", FORMER])));
    const back = await inContext((context) => setEndpoint.run(context, last));
    expect(patchOf(back.out, "endpoint.patch.yaml")).toMatchObject({
      "service-account-issuer": [NAMED, FORMER],
    });
    expect(runs(CP, "persistent").issuers).toEqual([NAMED, FORMER]);
  });
});

describe("a machine that has booted from its disk", () => {
  const single = { ...spec, overlap: false };
  beforeEach(() => {
    after(CP, "next", machineConfigText({ endpoint: NAMED }));
  });

  it("gets through a trial and then the change, although a trial writes nothing to disk", async () => {
    await inContext((context) => tryEndpoint.run(context, single));
    expect(runs(CP).endpoint).toBe(FORMER);
    await inContext((context) => setEndpoint.run(context, single));
    expect(runs(CP, "persistent").endpoint).toBe(NAMED);
  });

  it("is left alone if it booted with the new endpoint", async () => {
    fake.machine(CP, machineConfigText({ endpoint: NAMED }));
    fake.machine(WORKER, machineConfigText({ type: "worker", endpoint: NAMED }));
    await inContext((context) => setEndpoint.run(context, single));
    expect(fake.calls).toEqual([]);
  });

  it.each([2, 3])("is refused if someone else has tried a config on it (version %i)", async (version) => {
    fake.machine(CP, machineConfigText({ endpoint: NAMED }));
    fake.version(CP, version);
    await expect(inContext((context) => setEndpoint.run(context, single))).rejects.toMatchObject({
      findings: [{ code: "CONFIG-DISK-UNKNOWN" }],
    });
    expect(fake.calls).toEqual([]);
  });

  it("gets no trial if talosctl reports success and nothing was saved", async () => {
    writeFileSync(path.join(fake.folder, "deaf"), "");
    await expect(inContext((context) => tryEndpoint.run(context, single))).rejects.toThrow("did not save");
    expect(fake.calls.join()).not.toContain("--mode=try");
  });

  it("has finished its trial only when the API server signs as before", async () => {
    // The API server follows the rollback three requests late.
    let late = 0;
    cluster.onRequest = (asked) => {
      if (asked.path !== "/.well-known/openid-configuration") return answer(asked);
      late = runs(CP).endpoint === NAMED ? 3 : late - 1;
      return ok({ issuer: late > 0 ? NAMED : FORMER });
    };
    await inContext((context) => tryEndpoint.run(context, single));
    expect(late).toBe(0);
  });
});
