/** Faults between two machines of an irreversible stage of plan `vpc`. Each failed call advances the command's clock. */
import { describe, expect, it } from "vitest";
import { NODES } from "../cluster/fake-cluster.ts";
import { failure, withCertificates } from "../cluster/fake-server.ts";
import type { TestContext } from "./context.ts";
import { refusal } from "./drain-kit.ts";
import { refusedBy } from "./fake-aws.ts";
import {
  APART,
  apart,
  controlPlane,
  releaseA,
  releaseContext,
  settleA,
  starts,
  type ControlPlane,
} from "./members-kit.ts";
import { drainContext, drainOld, world, type World } from "./vpc-kit.ts";

withCertificates();

const terminated = ({ aws }: World): string[] =>
  aws.log.filter((line) => line.startsWith("terminate")).map((line) => line.slice("terminate i-".length));

class Outage {
  elapsed = 0;
  readonly #seconds: number;
  readonly #begun: () => boolean;

  constructor(seconds: number, begun: () => boolean) {
    this.#seconds = seconds;
    this.#begun = begun;
  }

  /** Whether this call fails. */
  hits(): boolean {
    if (!this.#begun() || this.elapsed >= this.#seconds) return false;
    this.elapsed += Math.max(5, this.#seconds / 4);
    return true;
  }

  timing(context: TestContext): TestContext {
    return { ...context, now: () => new Date(context.now().getTime() + this.elapsed * 1_000) };
  }
}

type Fault = (here: World, outage: Outage) => void;

const apiAway: Fault = ({ fake }, outage) => {
  Object.defineProperty(fake.server, "away", { get: () => outage.hits() });
};
const apiStarting: Fault = ({ fake }, outage) => {
  fake.onRequest = ({ path }) =>
    outage.hits() ? failure(403, "Forbidden", `User "ops" cannot get path "${path}"`) : undefined;
};
const awsFails =
  (code: string): Fault =>
  ({ aws }, outage) => {
    aws.onCall = () => {
      if (outage.hits()) throw refusedBy(code, "the call failed");
    };
  };

/** Member `a` runs in the new VPC. */
async function moved(): Promise<ControlPlane> {
  const here = await controlPlane();
  here.aws.end("i-cp-a");
  starts(here, "new", "10.1.0.1");
  here.etcd.of("a").address = "10.1.0.1";
  return here;
}

describe.each([
  ["the API server is away", 120, apiAway],
  ["a starting API server answers 403", 10, apiStarting],
  ["AWS is away", 120, awsFails("TimeoutError")],
])("%s for %i s", (_, seconds, fault) => {
  it("drain-workers goes on with the second worker", async () => {
    const here = await world();
    here.fake.workload("web", 2, ["old-1", "old-2"], 1);
    const outage = new Outage(seconds, () => terminated(here).length > 0);
    fault(here, outage);
    await drainOld(outage.timing(drainContext(here)), here);
    expect([outage.elapsed, terminated(here).sort(), here.aws.hurt]).toEqual([
      seconds,
      ["old-1", "old-2"],
      [],
    ]);
  });

  it("release-member goes on with etcd's machine", async () => {
    const here = await controlPlane();
    apart(here);
    const outage = new Outage(seconds, () => terminated(here).length > 0);
    fault(here, outage);
    await releaseA(outage.timing(releaseContext(here)), here, { ...APART, timeoutSeconds: 600 });
    expect([outage.elapsed, terminated(here), here.aws.hurt]).toEqual([seconds, ["api-a", "cp-a"], []]);
  });

  it("settle-member labels the new Node", async () => {
    const here = await moved();
    const outage = new Outage(seconds, () => here.etcd.log.length > 0);
    fault(here, outage);
    await settleA(outage.timing(releaseContext(here)), here, undefined, 600, { isNode: true });
    expect(outage.elapsed).toBe(seconds);
    expect(here.fake.find(NODES, "cp-a2")?.metadata?.labels).toHaveProperty([
      "node-role.kubernetes.io/control-plane",
    ]);
  });
});

describe("the drain", () => {
  it("stops when AWS denies a call, and the next run finishes it", async () => {
    const here = await world();
    awsFails("AccessDenied")(here, new Outage(5, () => terminated(here).length > 0));
    const first = drainContext(here);
    await expect(drainOld(first, here)).rejects.toMatchObject({ finding: { code: "AWS-DENIED" } });
    await drainOld(drainContext(here, first.out), here);
    expect(terminated(here).sort()).toEqual(["old-1", "old-2"]);
  });

  it("does not repeat an unanswered termination that the group shows late", async () => {
    const here = await world(1);
    const { aws } = here;
    let orders = 0;
    let rounds = 0;
    aws.terminate = () => {
      orders += 1;
      return Promise.reject(refusedBy("TimeoutError", "no answer"));
    };
    aws.onCall = (call) => {
      if (call === "instances" && orders > 0 && ++rounds === 4) aws.end("i-old-1");
    };
    const context = drainContext(here);
    const now = new Date();
    await drainOld({ ...context, now: () => now }, here);
    expect(orders).toBe(1);
  });

  it("terminates an instance that one answer of EC2 left out", async () => {
    const here = await world(1);
    const instances = here.aws.instances.bind(here.aws);
    let reads = 0;
    here.aws.instances = () => (++reads === 1 ? Promise.resolve([]) : instances());
    await drainOld(drainContext(here), here, { timeoutSeconds: 15 });
    expect(terminated(here)).toEqual(["old-1"]);
  });
});

describe("a member", () => {
  it("that comes back with a newer etcd is reported", async () => {
    const here = await moved();
    for (const name of ["b", "c"]) here.etcd.of(name).version = "3.5.26";
    const context = releaseContext(here);
    await settleA(context, here);
    expect(context.lines.join()).toContain("WARN ETCD-MIXED");
  });

  it("whose encrypted volume does not attach has the key in its repair", async () => {
    const here = await moved();
    here.aws.ebs.set("vol-a", {
      id: "vol-a",
      zone: "eu-central-1a",
      state: "available",
      attachments: [],
      kmsKey: "key-1",
    });
    const { findings } = await refusal(settleA(releaseContext(here), here, undefined, 0.01));
    expect(findings[0]?.repair).toContain("aws kms describe-key --key-id key-1");
  });
});
