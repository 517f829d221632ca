/**
 * `kill -9` of the real engine at the moment when AWS has done what it was asked for and its answer is under way; then the
 * recovery and the next `up`, again and again, until all stands. Without a cluster, on moto.
 */
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { CreateHostedZoneCommand } from "@aws-sdk/client-route-53";
import { beforeAll, expect, test } from "vitest";
import { parse as parseYaml, stringify as toYaml } from "yaml";
import { readState, type PendingCreate } from "../../analysis/recovery/state.ts";
import { judge } from "../../analysis/recovery/verdict.ts";
import { findCandidates, FINDERS } from "../../cluster/aws/find/index.ts";
import { Engine, ok, operations } from "../../lab/engine/index.ts";
import { ensure } from "../../toolchain/index.ts";
import { afterwards, withCleanup } from "../cluster/cleanup.ts";
import { NAMESPACE, SAMPLE } from "../config/vpc-sample.ts";
import { cancel, recover } from "../engine/killed.ts";
import { onMoto, region } from "../cloud/moto.ts";
import { temporaryFolder } from "./context.ts";
import { HoldingProxy } from "./holding-proxy.ts";

withCleanup();

const ROOT = path.resolve(import.meta.dirname, "../..");

let engine: Engine;
let aws: HoldingProxy;
let zoneId: string;

beforeAll(async () => {
  const { clients, cloud } = await onMoto();
  const moto = await clients.ec2.config.endpoint?.();
  if (moto === undefined) throw new Error("the clients of the test have an endpoint");
  aws = await HoldingProxy.start(moto);
  const zone = await clients.route53.send(
    new CreateHostedZoneCommand({ Name: "apps.example.com.", CallerReference: "1" }),
  );
  zoneId = (zone.HostedZone?.Id ?? "").replace("/hostedzone/", "");

  const dir = temporaryFolder();
  symlinkSync(path.join(ROOT, "node_modules"), path.join(dir, "node_modules"));
  const write = (name: string, text: string): void => {
    writeFileSync(path.join(dir, name), text);
  };
  write(
    "Pulumi.yaml",
    `name: ${NAMESPACE}\nruntime: {name: nodejs, options: {typescript: false}}\nmain: index.ts\n`,
  );
  write("package.json", '{"name":"probe","version":"1.0.0","type":"module"}');
  write("index.ts", `import ${JSON.stringify(path.join(ROOT, "test/commands/recover-program.ts"))};\n`);
  const pulumi = (await ensure(["pulumi"])).get("pulumi")?.path ?? "";
  engine = await Engine.open({
    projectDir: dir,
    pulumiHome: path.join(dir, "home"),
    backendDir: path.join(dir, "state"),
    stack: "dev",
    passphrase: "of the test",
    pulumi,
    userHome: path.join(dir, "nobody"),
    env: {
      ...cloud.env,
      PATH: [path.dirname(pulumi), path.dirname(process.execPath), process.env["PATH"]].join(path.delimiter),
    },
  });
  afterwards(() => engine.close());
  ok(await engine.initStack());
  const stack = parseYaml(readFileSync(path.join(dir, "Pulumi.dev.yaml"), "utf8")) as object;
  const config = {
    plan: "vpc",
    stage: "baseline",
    out: path.join(dir, "out"),
    cluster: { name: "prod", kubeconfig: "x", context: "x" },
    vpc: { ...SAMPLE, aws: { region, endpoint: aws.url }, dns: { ...SAMPLE.dns, zoneId } },
  };
  const named = Object.fromEntries(
    Object.entries(config).map(([key, value]) => [`${NAMESPACE}:${key}`, value]),
  );
  write("Pulumi.dev.yaml", toYaml({ ...stack, config: named }));
});

const pending = async (): Promise<readonly PendingCreate[]> =>
  readState(JSON.stringify(await engine.exportState())).creates;

/** In the order in which the engine comes to them. The second is the first of two calls that make a security group. */
const MOMENTS = ["CreateVpc", "CreateSecurityGroup", "ChangeResourceRecordSets"];

/** Starts an `up`, and kills the engine when AWS has done this and the answer is under way. */
async function killAt(action: string): Promise<void> {
  const held = aws.hold(action);
  const up = engine.startUp();
  const ended = up.result.then(({ stdout }) => {
    throw new Error(`it ended before ${action}:\n${stdout}`);
  });
  await Promise.race([held, ended]);
  up.kill("SIGKILL");
  await up.result;
  await ended.catch(() => undefined);
  aws.release();
  await cancel(engine);
}

test.each(MOMENTS)("killed when AWS has carried out %s: known after the recovery", async (action) => {
  await killAt(action);
  const open = await pending();
  expect(open.length).toBeGreaterThan(0);
  const refused = await engine.preview();
  expect(refused.code).not.toBe(0);
  expect(refused.stdout).toContain("HOLD CREATES-PENDING stack dev");
  expect(await recover(engine)).toMatch(/^there /m);
  expect(await pending()).toEqual([]);
});

test("then one `up` makes the rest: nothing twice, and nothing left to change", async () => {
  const { events } = ok(await engine.up());
  expect([...operations(events).values()].flat().filter((op) => /replace|delete/.test(op))).toEqual([]);
  const again = ok(await engine.preview());
  expect(new Set([...operations(again.events).values()].flat())).toEqual(new Set(["same"]));

  const state = await engine.exportState();
  const access = { region, endpoint: aws.url, clusterTag: "prod", vpcs: [], zoneIds: [] };
  // Looked for as if each had been cut short, with a state that knows nothing: one that fits, never two.
  const made = (state.deployment.resources ?? []).filter(({ type }) => type in FINDERS);
  const creates = made.map(({ urn, type, inputs = {} }): PendingCreate => ({
    urn,
    type,
    name: urn.slice(urn.lastIndexOf("::") + 2),
    custom: true,
    parent: null,
    provider: null,
    inputs,
  }));
  expect(creates.length).toBeGreaterThan(30);
  const found = await findCandidates(access, creates, new AbortController().signal);
  const judged = judge({ resources: [], creates }, found);
  expect(judged.filter(({ verdict }) => verdict.kind !== "there")).toEqual([]);
});

test("killed when a group was deleted and made anew in another subnet: the new one is the one that the state knows", async () => {
  const file = path.join(engine.options.projectDir, "Pulumi.dev.yaml");
  const stack = parseYaml(readFileSync(file, "utf8")) as { readonly config: object };
  writeFileSync(file, toYaml({ ...stack, config: { ...stack.config, ["test:moved"]: "true" } }));
  await killAt("CreateAutoScalingGroup");
  expect(await recover(engine)).toMatch(/^there .*member: recreated/m);
  expect(await pending()).toEqual([]);
  const { events } = ok(await engine.up());
  expect(new Set([...operations(events).values()].flat())).toEqual(new Set(["same"]));
});
