/** A member of the control plane leaves its machine: in which order, what holds it, and what a run after a kill does. */
import { describe, expect, it } from "vitest";
import { STEPS } from "../../commands/drain-workers/termination-steps.ts";
import { NODES } from "../cluster/fake-cluster.ts";
import { withCertificates } from "../cluster/fake-server.ts";
import { refusal } from "./drain-kit.ts";
import {
  APART,
  apart,
  controlPlane,
  releaseA,
  releaseContext,
  starts,
  type ControlPlane,
} from "./members-kit.ts";
import { stepsOf } from "./vpc-kit.ts";

withCertificates();

const ended = ({ aws }: ControlPlane): string[] => aws.log.filter((line) => line.startsWith("terminate"));

describe.concurrent("a member that leaves", () => {
  it("hands over, is drained and ended, and its volume is free", async () => {
    const here = await controlPlane();
    const { fake, aws, etcd } = here;
    fake.workload("dns", 2, ["cp-a", "cp-b"], 1);
    aws.target("old", "cp-a");
    aws.onCall = (call) => {
      if (call === "terminate") expect(etcd.leader).toBe("1c");
    };
    const context = releaseContext(here);
    const outcome = await releaseA(context, here);
    expect(stepsOf(context)).toEqual(STEPS);
    // To the furthest of the others, by the leader's own endpoint.
    expect(etcd.log).toContain("move-leader https://10.0.0.1:2379 1c");
    expect(aws.hurt).toEqual([]);
    expect(aws.group("cp-a")).toMatchObject({ desired: 0, instances: [] });
    expect(aws.ebs.get("vol-a")).toMatchObject({ state: "available" });
    expect(fake.all(NODES).map(({ metadata }) => metadata?.name)).toEqual(["cp-b", "cp-c"]);
    expect(outcome.summary).toBe("a is off: instance i-cp-a was terminated, and its volume vol-a is free");
  });

  it("is drained though its machine joins only while it is being released", async () => {
    const here = await controlPlane();
    const { aws, fake } = here;
    const node = fake.find(NODES, "cp-a");
    if (node === undefined) throw new Error("no node");
    fake.remove(NODES, node);
    let joined = false;
    aws.onCall = (call) => {
      if (call !== "targetGroups" || joined) return;
      joined = true;
      fake.put(NODES, node);
    };
    await releaseA(releaseContext(here), here);
    expect(ended(here)).toEqual(["terminate i-cp-a"]);
    expect(fake.find(NODES, "cp-a")).toBeUndefined();
  });

  it("that does not lead moves no leader", async () => {
    const here = await controlPlane();
    here.etcd.leader = "1b";
    await releaseA(releaseContext(here), here);
    expect(here.etcd.log.filter((line) => line.startsWith("move-leader"))).toEqual([]);
  });

  it("and has left already is left alone, wherever it runs now", async () => {
    const here = await controlPlane();
    await releaseA(releaseContext(here), here);
    const again = await releaseA(releaseContext(here), here);
    expect(again.summary).toBe("a has no instance, and its volume vol-a is free");
    starts(here, "new", "10.1.0.1");
    const moved = await releaseA(releaseContext(here), here);
    expect(moved.summary).toBe("a has already left VPC old; its instance is i-cp-a2");
    expect(ended(here)).toEqual(["terminate i-cp-a"]);
  });

  it("goes back though it is down: that is the way out for one that did not come up", async () => {
    const here = await controlPlane();
    here.etcd.of("a").address = null;
    here.etcd.leader = "1b";
    here.aws.attach("vol-a", null);
    await releaseA(releaseContext(here), here, { mayBeDown: true });
    expect(ended(here)).toEqual(["terminate i-cp-a"]);
  });

  it("is waited for until its volume is let go of", async () => {
    const here = await controlPlane();
    const { aws } = here;
    aws.keepsVolumes = true;
    let looks = 0;
    aws.onCall = (call) => {
      if (call === "volumes" && ++looks === 3) aws.attach("vol-a", null);
    };
    const context = releaseContext(here);
    await releaseA(context, here);
    expect(looks).toBeGreaterThanOrEqual(3);
    expect(context.lines).toContain("waiting: volume vol-a is in-use");
  });
});

describe.concurrent("a member on two machines", () => {
  const order = ["terminate i-api-a", "terminate i-cp-a"];

  it("has its API server out of service before its etcd ends", async () => {
    const here = await controlPlane();
    apart(here);
    const { aws, fake } = here;
    fake.workload("dns", 2, ["api-a", "cp-b"], 1);
    aws.onCall = (call, id) => {
      if (call === "terminate" && id === "i-cp-a") expect(aws.states("old")).toEqual({});
    };
    const outcome = await releaseA(releaseContext(here), here, APART);
    expect(ended(here)).toEqual(order);
    expect(aws.hurt).toEqual([]);
    expect([aws.group("api-a").desired, aws.group("cp-a").desired]).toEqual([0, 0]);
    expect(outcome.summary).toBe(
      "a is off: instances i-cp-a, i-api-a were terminated, and its volume vol-a is free",
    );
  });

  it("keeps its etcd when another member goes down in between", async () => {
    const here = await controlPlane();
    apart(here);
    const { aws, etcd } = here;
    aws.onEnd = () => {
      etcd.of("b").address = null;
    };
    const refused = await refusal(releaseA(releaseContext(here), here, APART));
    expect(refused.findings[0]).toMatchObject({ code: "ETCD-UNHEALTHY", subject: "etcd b" });
    expect(ended(here)).toEqual(order.slice(0, 1));
  });

  it("goes on where a kill has left it, wherever its API server is by then", async () => {
    const here = await controlPlane();
    apart(here);
    const { aws } = here;
    const context = releaseContext(here);
    aws.onCall = (call, id) => {
      if (call === "terminate" && id === "i-cp-a") context.stop("killed");
    };
    await expect(releaseA(context, here, APART)).rejects.toThrow();
    aws.onCall = () => undefined;
    await releaseA(releaseContext(here, context.out), here, APART);
    expect(new Set(ended(here))).toEqual(new Set(order));
    apart(here, "new", "10.1.0.11");
    const again = await releaseA(releaseContext(here), here, APART);
    expect(again.summary).toBe("a has no instance, and its volume vol-a is free");
    expect(aws.group("api-a").instances).toHaveLength(1);
  });
});

describe.concurrent("a member is not stopped", () => {
  it.each<[string, string, (here: ControlPlane) => void]>([
    [
      "while another is down",
      "ETCD-UNHEALTHY",
      ({ etcd }) => {
        etcd.of("b").address = null;
      },
    ],
    [
      "while another has an alarm",
      "ETCD-UNHEALTHY",
      ({ etcd }) => {
        etcd.of("b").errors = ["NOSPACE"];
      },
    ],
    [
      "while another has no vote yet",
      "ETCD-VOTERS",
      ({ etcd }) => {
        etcd.of("c").isLearner = true;
      },
    ],
    [
      "while another is far behind",
      "ETCD-BEHIND",
      ({ etcd }) => {
        etcd.of("b").raftIndex = 90_000;
      },
    ],
    [
      "when it is down itself, and nobody said that it may be",
      "ETCD-UNHEALTHY",
      ({ etcd }) => {
        etcd.of("a").address = null;
      },
    ],
    [
      "when its volume is on the machine of another one",
      "MEMBER-VOLUME",
      ({ aws }) => {
        aws.attach("vol-a", "cp-b");
      },
    ],
    [
      "when it runs without the volume",
      "MEMBER-VOLUME",
      ({ aws }) => {
        aws.attach("vol-a", null);
      },
    ],
    [
      "when its volume would be deleted with the machine",
      "MEMBER-VOLUME",
      ({ aws }) => {
        aws.attach("vol-a", "cp-a", { deletedWithInstance: true });
      },
    ],
    [
      "when there is no such volume",
      "MEMBER-VOLUME",
      ({ aws }) => {
        aws.ebs.delete("vol-a");
      },
    ],
    [
      "when its group would start another one at once",
      "GROUP-MINIMUM",
      ({ aws }) => {
        aws.group("cp-a", { min: 1 });
      },
    ],
    [
      "when its group has two instances",
      "MEMBER-PLACE",
      ({ aws }) => {
        aws.worker("cp-a2", "old", { group: "cp-a" });
        aws.attach("vol-a", "cp-a");
      },
    ],
  ])("%s", async (_, code, spoil) => {
    const here = await controlPlane();
    spoil(here);
    const refused = await refusal(releaseA(releaseContext(here), here));
    expect(refused.message).toContain("a was not stopped");
    expect(refused.findings.map((finding) => finding.code)).toContain(code);
    expect([here.fake.cordoned(), here.aws.log]).toEqual([[], []]);
  });

  it("without a snapshot", async () => {
    const here = await controlPlane();
    const refused = await refusal(releaseA({ ...releaseContext(here), input: null }, here));
    expect(refused.message).toContain("no fresh, verified snapshot");
    expect(here.fake.cordoned()).toEqual([]);
  });

  it("when another goes down during the drain", async () => {
    const here = await controlPlane();
    const { aws, etcd } = here;
    aws.onCall = (call) => {
      if (call === "groups") etcd.of("b").address = null;
    };
    const refused = await refusal(releaseA(releaseContext(here), here));
    expect(refused.findings[0]).toMatchObject({ code: "ETCD-UNHEALTHY", subject: "etcd b" });
    expect(ended(here)).toEqual([]);
  });
});

describe.concurrent("a release that was killed goes on", () => {
  it.each(["deregister", "terminate", "volumes"])("at the first `%s`", async (where) => {
    const here = await controlPlane();
    const { aws } = here;
    aws.keepsVolumes = true;
    aws.target("old", "cp-a");
    const context = releaseContext(here);
    let killed = false;
    aws.onCall = (call) => {
      if (call !== where || killed) return;
      killed = true;
      context.stop("killed");
    };
    await expect(releaseA(context, here)).rejects.toThrow();
    expect(killed).toBe(true);
    aws.onCall = (call) => {
      if (call === "volumes") aws.attach("vol-a", null);
    };
    const next = releaseContext(here, context.out);
    await releaseA(next, here);
    expect(ended(here)).toEqual(["terminate i-cp-a"]);
    expect(aws.hurt).toEqual([]);
    expect(aws.ebs.get("vol-a")).toMatchObject({ state: "available" });
  });
});
