/** A member of the control plane comes up elsewhere: who is told, what it is waited for, and what is refused. */
import { describe, expect, it } from "vitest";
import { cordon } from "../../cluster/actions.ts";
import { NODES } from "../cluster/fake-cluster.ts";
import { withCertificates } from "../cluster/fake-server.ts";
import type { WireNode } from "../cluster/wire.ts";
import { throttles } from "./aws-behaviours.ts";
import { testContext, untouchable } from "./context.ts";
import { refusal } from "./drain-kit.ts";
import { APART, apart, controlPlane, released, settleA, starts, type ControlPlane } from "./members-kit.ts";

withCertificates();

const ADDRESS = "10.1.0.1";

/** Etcd on the new machine runs with the data of the volume. */
const comesUp = ({ etcd }: ControlPlane): void => {
  etcd.of("a").address = ADDRESS;
};

describe.concurrent("a member that was moved", () => {
  it("is announced to the others before its etcd runs, and waited for until it is in sync", async () => {
    const here = released();
    const { etcd } = here;
    starts(here, "new", ADDRESS);
    etcd.of("a").raftIndex = 0;
    for (const name of ["b", "c"]) etcd.of(name).raftIndex = 9_000;
    let looks = 0;
    etcd.onStatus = () => {
      looks += 1;
      if (looks === 3) {
        expect(etcd.of("a").peerURLs).toEqual([`https://${ADDRESS}:2380`]);
        comesUp(here);
      }
      if (looks === 5) etcd.of("a").raftIndex = 8_990;
    };
    const context = testContext(untouchable);
    const outcome = await settleA(context, here);
    expect(looks).toBe(6);
    expect(etcd.log.filter((line) => line.startsWith("update"))).toEqual([
      `update 1a https://${ADDRESS}:2380 by https://10.0.0.2:2379,https://10.0.0.3:2379`,
    ]);
    expect(outcome.facts).toEqual({
      member: { name: "a", id: "1a", clusterId: "c", address: ADDRESS, instance: "i-cp-a2" },
    });
    expect(outcome.summary).toContain("a is back in VPC new as member 1a, at 10.1.0.1 on i-cp-a2");
  });

  it("and is known by a name is not announced: the name follows it", async () => {
    const here = released();
    here.etcd.of("a").peerURLs = ["https://etcd-a.internal.example:2380"];
    starts(here, "new", ADDRESS);
    comesUp(here);
    await settleA(testContext(untouchable), here);
    expect(here.etcd.log.filter((line) => line.startsWith("update"))).toEqual([]);
  });

  it("is back only when its API server is ready", async () => {
    const here = released();
    starts(here, "new", ADDRESS);
    comesUp(here);
    const asked: string[] = [];
    const ready = (address: string): Promise<string | null> => {
      asked.push(address);
      return Promise.resolve(asked.length < 3 ? "[-]etcd failed" : null);
    };
    await settleA(testContext(untouchable), here, ready);
    expect(asked).toEqual([ADDRESS, ADDRESS, ADDRESS, ADDRESS]);
  });

  it("to two machines is back when both run, and its API server is asked on its own", async () => {
    const here = released();
    apart(here);
    here.aws.end("i-api-a");
    here.aws.group("api-a", { desired: 0 });
    starts(here, "new", ADDRESS);
    comesUp(here);
    let looks = 0;
    here.aws.onCall = (call) => {
      if (call === "instances" && ++looks === 3) apart(here, "new", "10.1.0.11");
    };
    const asked: string[] = [];
    const ready = (address: string): Promise<string | null> => {
      asked.push(address);
      return Promise.resolve(null);
    };
    const outcome = await settleA(testContext(untouchable), here, ready, 20, APART);
    expect(here.aws.log.filter((line) => line.startsWith("resize"))).toEqual(["resize api-a 1"]);
    expect(asked).toEqual(["10.1.0.11", "10.1.0.11"]);
    expect(outcome.facts).toMatchObject({ member: { address: ADDRESS, instance: "i-cp-a2" } });
  });

  it("back to where it was, after a move that went no further, has its group asked for a machine once", async () => {
    const here = released();
    expect(here.aws.group("cp-a").desired).toBe(0);
    let looks = 0;
    here.aws.onCall = (call) => {
      if (call !== "instances") return;
      looks += 1;
      if (looks === 3) {
        starts(here, "new", ADDRESS);
        comesUp(here);
      }
    };
    await settleA(testContext(untouchable), here);
    expect(here.aws.log.filter((line) => line.startsWith("resize"))).toEqual(["resize cp-a 1"]);
  });

  it("gets the label that its kubelet may not give it, and is open again where it never left", async () => {
    const here = await controlPlane();
    const { api } = here.fake.server;
    await cordon(api, "cp-a", "prod@member-a");
    await settleA(testContext(api), here, undefined, 20, { vpc: "old", isNode: true });
    const node = here.fake.find<WireNode>(NODES, "cp-a");
    expect(node?.metadata?.labels).toMatchObject({ "node-role.kubernetes.io/control-plane": "" });
    expect(here.fake.cordoned()).toEqual([]);
  });

  it("is waited for until it is a Node", async () => {
    const here = await controlPlane();
    here.fake.remove(NODES, here.fake.find(NODES, "cp-a") ?? {});
    const settled = settleA(testContext(here.fake.server.api), here, undefined, 0.2, {
      vpc: "old",
      isNode: true,
    });
    const { findings } = await refusal(settled);
    expect(findings[0]).toMatchObject({ code: "MEMBER-NODE", subject: "Node of i-cp-a" });
  });

  it("is waited for through an AWS that has too much to do", async () => {
    const here = released();
    starts(here, "new", ADDRESS);
    comesUp(here);
    here.aws.onCall = throttles("instances");
    expect((await settleA(testContext(untouchable), here)).summary).toContain("is back");
  });
});

describe.concurrent("a member that is not back", () => {
  it.each<[string, string, (here: ControlPlane) => void]>([
    ["has no instance", "MEMBER-PLACE", () => undefined],
    [
      "runs in the VPC that it should have left",
      "MEMBER-PLACE",
      (here) => {
        starts(here, "old", "10.0.0.9");
        comesUp(here);
      },
    ],
    [
      "runs without its volume",
      "MEMBER-VOLUME",
      (here) => {
        starts(here, "new", ADDRESS);
        here.aws.attach("vol-a", null);
        comesUp(here);
      },
    ],
    [
      "does not answer",
      "MEMBER-SILENT",
      (here) => {
        starts(here, "new", ADDRESS);
      },
    ],
    [
      "has nobody left to vote with",
      "MEMBER-SILENT",
      (here) => {
        starts(here, "new", ADDRESS);
        here.etcd.of("b").address = null;
      },
    ],
    [
      "was removed meanwhile",
      "ETCD-UNKNOWN",
      (here) => {
        starts(here, "new", ADDRESS);
        here.etcd.all.shift();
      },
    ],
    [
      "has founded a cluster of its own",
      "ETCD-OTHER",
      (here) => {
        starts(here, "new", ADDRESS);
        comesUp(here);
        here.etcd.of("a").clusterId = "d";
      },
    ],
    [
      "has the data of another one",
      "ETCD-OTHER",
      (here) => {
        starts(here, "new", ADDRESS);
        comesUp(here);
        here.etcd.of("a").answersAs = "1d";
      },
    ],
  ])("%s: told with the ways out", async (_, code, spoil) => {
    const here = released();
    spoil(here);
    const refused = await refusal(settleA(testContext(untouchable), here, undefined, 0.1));
    expect(refused.message).toBe("a is not back");
    expect(refused.findings.map((finding) => finding.code)).toContain(code);
    const last = refused.findings.at(-1);
    expect(last?.code).toBe("MEMBER-NOT-BACK");
    expect(last?.repair).toMatch(/previous stage.*replace the member.*restore the snapshot/u);
  });
});
