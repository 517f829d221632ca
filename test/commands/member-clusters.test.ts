/** A member with a second etcd cluster and volume, whose next machine is in a different Auto Scaling group. */
import { describe, expect, it } from "vitest";
import { release } from "../../commands/etcd/release-member.ts";
import { rejoin } from "../../commands/etcd/settle-member.ts";
import { withCertificates } from "../cluster/fake-server.ts";
import { ignoringStalls, testContext, untouchable } from "./context.ts";
import { refusal } from "./drain-kit.ts";
import {
  controlPlane,
  FakeEtcd,
  releaseContext,
  released,
  releaseSpec,
  settleSpec,
  starts,
} from "./members-kit.ts";

withCertificates();

const EVENTS = { cluster: "events", member: "x", volume: "vol-x" };
const otherEtcd = [{ ...EVENTS, etcd: { endpoints: ["https://10.0.0.1:4002"] } }];
const eventsCluster = () => new FakeEtcd(["x", "y", "z"], ["10.0.0.1", "10.0.0.2", "10.0.0.3"]);
const subjects = async (work: Promise<unknown>) =>
  (await refusal(work)).findings.map(({ subject }) => subject);

describe.concurrent("releasing it", () => {
  async function setUp() {
    const here = await controlPlane();
    const { aws, etcd } = here;
    const events = eventsCluster();
    aws.attach("vol-x", "cp-a");
    const run = (timeoutSeconds = 20) =>
      release(
        releaseContext(here),
        releaseSpec({ otherEtcd, successor: "copy", timeoutSeconds }),
        aws,
        etcd,
        { pollMs: 5, nodeGraceMs: 20 },
        [{ ...EVENTS, etcd: events }],
      );
    return { aws, etcd, events, run };
  }

  it("transfers both leaderships and frees both volumes", async () => {
    const { etcd, events, run } = await setUp();
    events.leader = "1x";
    expect((await run()).summary).toContain("its volumes vol-a, vol-x are free");
    expect([etcd.leader, events.leader]).toEqual(["1c", "1z"]);
  });

  it("is refused while a peer of the second cluster is down", async () => {
    const { aws, events, run } = await setUp();
    events.of("y").address = null;
    expect(await subjects(run())).toEqual(["etcd y (cluster events)"]);
    expect(aws.group("cp-a").desired).toBe(1);
  });

  it("does not end while the second volume is in use", async () => {
    const { aws, run } = await setUp();
    aws.end("i-cp-a");
    aws.ebs.set("vol-x", { id: "vol-x", zone: "", state: "in-use", attachments: [] });
    expect(await subjects(run(0.1))).toEqual(["volume vol-x"]);
  });

  it("leaves the copy's machine alone when it is resumed", async () => {
    const { aws, run } = await setUp();
    aws.end("i-cp-a");
    aws.worker("next", "new", { group: "copy" });
    for (const volume of ["vol-a", "vol-x"]) aws.attach(volume, "next");
    expect((await run()).summary).toContain("has already left");
  });
});

it("is back only with its second volume and its second member", async () => {
  const here = released();
  const events = eventsCluster();
  starts(here, "new", "10.1.0.1");
  here.etcd.of("a").address = "10.1.0.1";
  events.of("x").address = null;
  const run = () =>
    rejoin(
      ignoringStalls(testContext(untouchable), 20),
      settleSpec({ otherEtcd }),
      here.aws,
      here.etcd,
      () => Promise.resolve(null),
      [{ ...EVENTS, etcd: events }],
    );
  expect(await subjects(run())).toEqual(["volume vol-x", "etcd x (cluster events)", "etcd a"]);
  here.aws.attach("vol-x", "cp-a2");
  events.of("x").address = "10.1.0.1";
  expect((await run()).summary).toContain("a is back");
  expect(events.of("x").peerURLs).toEqual(["https://10.1.0.1:2380"]);
});
