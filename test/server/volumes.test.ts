/** Volumes on their way to another machine: what an application wrote is there afterwards, wherever the work was cut short. */
import { chmodSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { Refusal } from "../../commands/runtime/context.ts";
import { moveVolumes } from "../../commands/volumes/index.ts";
import { withCleanup } from "../cluster/cleanup.ts";
import { ignoringStalls, temporaryFolder, testContext, type TestContext } from "../commands/context.ts";
import { CLAIMS, MemoryCluster, PODS, VOLUMES } from "./memory-cluster.ts";

withCleanup();

const WEB = "/apis/apps/v1/namespaces/shop/deployments/web";
const SPEC = {
  volumes: [{ claim: "shop/data", application: "shop/Deployment/web" }],
  to: "big",
  image: "busybox@sha256:0",
  timeoutSeconds: 20,
  steady: { successes: 1, intervalSeconds: 0.01, timeoutSeconds: 20 },
};

let before: string | undefined;
beforeEach(() => {
  before = process.env["PATH"];
});
afterEach(() => {
  process.env["PATH"] = before;
});

function cluster(policy?: string): MemoryCluster {
  const made = new MemoryCluster(temporaryFolder());
  process.env["PATH"] = `${path.join(made.root, "bin")}:${before ?? ""}`;
  made.application("web", "data", policy);
  const old = made.folder(volumeOf(made));
  mkdirSync(path.join(old, "uploads", "empty"), { recursive: true });
  writeFileSync(path.join(old, "uploads", "a picture.png"), "PNG");
  writeFileSync(path.join(old, "secret"), "s");
  chmodSync(path.join(old, "secret"), 0o600);
  symlinkSync("uploads/a picture.png", path.join(old, "latest"));
  return made;
}

const volumeOf = (made: MemoryCluster): string => String(made.find(`${CLAIMS}/data`)?.spec["volumeName"]);
const run = (context: TestContext) => moveVolumes.run(context, SPEC);

/** The application runs on the new machine, with all that it wrote until it was stopped; the old volume is still there. */
function expectMoved(made: MemoryCluster, old: string, wrote: number): void {
  const volume = volumeOf(made);
  expect(volume).not.toBe(old);
  const folder = made.folder(volume);
  expect(readFileSync(path.join(folder, "latest"), "utf8")).toBe("PNG");
  expect(Number(readFileSync(path.join(folder, "orders"), "utf8"))).toBeGreaterThanOrEqual(wrote);
  expect(made.exists(old)).toBe(true);
  expect(made.find(`${VOLUMES}/${old}`)?.status["phase"]).toBe("Released");
  expect(made.find(`${VOLUMES}/${volume}`)?.spec["persistentVolumeReclaimPolicy"]).toBe("Retain");
  expect(made.all(PODS).map(({ metadata }) => metadata.name)).toEqual(["web-pod"]);
  expect(made.all(CLAIMS).map(({ metadata }) => metadata.name)).toEqual(["data"]);
  const web = made.find(WEB);
  expect(web?.spec["replicas"]).toBe(1);
  expect(web?.metadata.annotations).toEqual({});
}

describe("a volume that moves", () => {
  it("has every file, link, right and empty folder on the other side, and a list with their SHA-256", async () => {
    const made = cluster();
    const old = volumeOf(made);
    const context = testContext(made.api);
    mkdirSync(path.join(context.out, "volumes"));
    const outcome = await run(context);
    expectMoved(made, old, 1);
    expect(outcome.summary).toMatch(
      /^shop\/Deployment\/web: 3 files equal on both sides, down for [\d.]+ s$/,
    );
    const list = readFileSync(path.join(context.out, "volumes", "shop-data.sha256"), "utf8");
    expect(list.split("\n").map((line) => line.slice(66))).toEqual([
      "./orders",
      "./secret",
      "./uploads/a picture.png",
      "",
    ]);
    // Once more: nothing is left to do.
    expect((await run(context)).summary).toBe("shop/Deployment/web was already on big");
  });

  it("ends the same, wherever it was killed", async () => {
    const calls = await count();
    expect(calls).toBeGreaterThan(40);
    // Each of them takes a minute; these are spread over all of it.
    for (let at = 3; at <= calls; at += 9) {
      const made = cluster();
      const old = volumeOf(made);
      const context = testContext(made.api);
      mkdirSync(path.join(context.out, "volumes"));
      let seen = 0;
      made.onCall = () => {
        seen += 1;
        if (seen >= at) throw new Error("killed");
      };
      await expect(run(context), `killed at call ${at}`).rejects.toThrow("killed");
      made.onCall = () => undefined;
      made.settle();
      const wrote = Number(readFileSync(path.join(made.folder(old), "orders"), "utf8"));
      await run(context);
      expectMoved(made, old, wrote);
    }
  }, 120_000);

  it("leaves nothing on the new machine when it was broken off and given up", async () => {
    const made = cluster();
    const old = volumeOf(made);
    const context = testContext(made.api);
    made.onCall = (what) => {
      if (what.startsWith("PATCH /apis/apps")) throw new Error("killed");
    };
    await expect(run(context)).rejects.toThrow("killed");
    made.onCall = () => undefined;
    expect(made.all(CLAIMS)).toHaveLength(2);
    await moveVolumes.run(context, { ...SPEC, to: "old" });
    expect(volumeOf(made)).toBe(old);
    expect(made.all(CLAIMS).map(({ metadata }) => metadata.name)).toEqual(["data"]);
    expect(made.all(PODS).map(({ metadata }) => metadata.name)).toEqual(["web-pod"]);
  });

  it("stays where it is when its reclaim policy is Delete: the application was never stopped", async () => {
    const made = cluster("Delete");
    const old = volumeOf(made);
    await expect(run(testContext(made.api))).rejects.toThrow(Refusal);
    expect(volumeOf(made)).toBe(old);
    expect(made.find(WEB)?.spec["replicas"]).toBe(1);
  });

  it("stays where it is when the new disk is too small: nothing was stopped, nothing is left there", async () => {
    const made = cluster();
    const old = volumeOf(made);
    const df = path.join(made.root, "bin", "df");
    writeFileSync(df, "#!/bin/sh\necho 'Filesystem 1024-blocks Used Available'\necho '/dev/sdb1 9 9 0'\n");
    chmodSync(df, 0o755);
    const stops: string[] = [];
    made.onCall = (what) => {
      if (what.startsWith("PATCH /apis/apps")) stops.push(what);
    };
    const failed = await run(testContext(made.api)).then(
      () => null,
      (error: unknown) => error as Refusal,
    );
    expect(failed?.findings).toMatchObject([{ code: "MACHINE-DISK", severity: "refuse" }]);
    expect(stops).toEqual([]);
    expect(volumeOf(made)).toBe(old);
    expect(made.all(VOLUMES).map(({ metadata }) => metadata.name)).toEqual([old]);
    expect(made.all(PODS).map(({ metadata }) => metadata.name)).toEqual(["web-pod"]);
  });

  it("stays in use when a file cannot be made equal", async () => {
    const made = cluster();
    const old = volumeOf(made);
    // A disk that gives back something else than was written.
    inPods(made, 'case "$pod$*" in *copy-to*sha256sum*) printf x > secret;; esac');
    const failed = await run(testContext(made.api)).then(
      () => null,
      (error: unknown) => error as Refusal,
    );
    expect(failed?.findings).toMatchObject([{ code: "VOLUME-NOT-MOVED", severity: "refuse" }]);
    expect(failed?.findings[0]?.message).toContain("./secret");
    expectBack(made, old);
  });
});

describe("an application that was stopped", () => {
  it("runs again on its old volume when a program in a pod fails, and the error is told as it was", async () => {
    const made = cluster();
    const old = volumeOf(made);
    inPods(made, '[ ! -e "$root/broken" ] || { echo "connection lost" >&2; exit 1; }');
    made.onCall = (what) => {
      if (what.startsWith("PATCH /apis/apps")) writeFileSync(path.join(made.root, "broken"), "");
    };
    await expect(run(testContext(made.api))).rejects.toThrow("connection lost");
    expectBack(made, old);
  });

  it("is left as it is when the command is told to stop: the next one goes on from there", async () => {
    const made = cluster();
    const old = volumeOf(made);
    const context = testContext(made.api);
    mkdirSync(path.join(context.out, "volumes"));
    made.onCall = (what) => {
      if (what.startsWith("PATCH /apis/apps")) context.stop("Ctrl-C");
    };
    await expect(run(context)).rejects.toThrow("Ctrl-C");
    made.onCall = () => undefined;
    expect(made.find(WEB)?.spec["replicas"]).toBe(0);
    await run({ ...testContext(made.api), artefact: context.artefact });
    expectMoved(made, old, 1);
  });
});

describe("an application that somebody else starts", () => {
  it.each([
    ["while its volume is copied", /^DELETE .*copy-from$/],
    ["when the copy is about to get its claim", /^PATCH .*persistentvolumes/],
  ])("%s keeps its old volume, and all that it writes", async (_, moment) => {
    const made = cluster();
    const old = volumeOf(made);
    const context = testContext(made.api);
    mkdirSync(path.join(context.out, "volumes"));
    let next = false;
    made.onCall = (what) => {
      if (next) {
        made.onCall = () => undefined;
        made.scale(WEB, 1);
      }
      next = moment.test(what);
    };
    const failed = await run(context).then(
      () => null,
      (error: unknown) => error as Refusal,
    );
    expect(failed?.findings[0]).toMatchObject({ code: "APPLICATION-STARTED" });
    expectBack(made, old);
  });

  it("after a run that was killed, and stops again: what was copied before does not count", async () => {
    const made = cluster();
    const old = volumeOf(made);
    const context = testContext(made.api);
    mkdirSync(path.join(context.out, "volumes"));
    let killed = false;
    made.onCall = (what) => {
      killed ||= /^DELETE .*persistentvolumeclaims\/data$/.test(what);
      if (killed) throw new Error("killed");
    };
    await expect(run(context)).rejects.toThrow("killed");
    made.onCall = () => undefined;
    made.scale(WEB, 1);
    writeFileSync(path.join(made.folder(old), "late"), "an order");
    made.scale(WEB, 0);
    await run(context);
    expectMoved(made, old, 1);
    expect(readFileSync(path.join(made.folder(volumeOf(made)), "late"), "utf8")).toBe("an order");
  });
});

it("waits for a claim that somebody holds until its time is over, and goes on from there", async () => {
  const made = cluster();
  const old = volumeOf(made);
  const context = testContext(made.api);
  mkdirSync(path.join(context.out, "volumes"));
  const claim = made.find(`${CLAIMS}/data`);
  if (claim === undefined) throw new Error("no claim");
  claim.metadata.finalizers = ["backup.example.com/keeps"];
  const hasty = { ...SPEC, steady: { ...SPEC.steady, timeoutSeconds: 0.5 } };
  const failed = await moveVolumes.run(ignoringStalls(context, 300), hasty).then(
    () => null,
    (error: unknown) => error as Refusal,
  );
  expect(failed?.findings[0]?.message).toContain("held by backup.example.com/keeps");
  claim.metadata.finalizers = [];
  made.settle();
  await run(context);
  expectMoved(made, old, 1);
});

/** Has each program in a pod do this first; `$pod` is its name, `$root` the folder of the cluster. */
function inPods(made: MemoryCluster, script: string): void {
  const kubectl = path.join(made.root, "bin", "kubectl");
  writeFileSync(kubectl, readFileSync(kubectl, "utf8").replace('exec "$@"', `${script}\nexec "$@"`));
}

/** As if nothing had been tried: the application runs on its old volume, and no copy counts. */
function expectBack(made: MemoryCluster, old: string): void {
  expect(volumeOf(made)).toBe(old);
  expect(made.find(WEB)).toMatchObject({
    spec: { replicas: 1 },
    status: { readyReplicas: 1 },
    metadata: { annotations: {} },
  });
  for (const { metadata } of made.all(VOLUMES)) expect(metadata.annotations).toEqual({});
}

/** Calls of a run that nothing disturbs. */
async function count(): Promise<number> {
  const made = cluster();
  const context = testContext(made.api);
  mkdirSync(path.join(context.out, "volumes"));
  let calls = 0;
  made.onCall = () => {
    calls += 1;
  };
  await run(context);
  return calls;
}
