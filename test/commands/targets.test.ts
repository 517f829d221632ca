import { describe, expect, it } from "vitest";
import { narrow, widen, type TargetsSpec } from "../../commands/traffic/targets.ts";
import { PODS, SERVICES } from "../cluster/fake-cluster.ts";
import { failure, withCertificates } from "../cluster/fake-server.ts";
import { throttles } from "./aws-behaviours.ts";
import { testContext } from "./context.ts";
import { refusal } from "./drain-kit.ts";
import { ACCESS, refusedBy } from "./fake-aws.ts";
import { world, type World } from "./vpc-kit.ts";

withCertificates();

const spec = (more: Partial<TargetsSpec> = {}): TargetsSpec => ({
  aws: ACCESS,
  targetGroup: "ingress-old",
  namespace: "shop",
  service: "ingress",
  timeoutSeconds: 600,
  ...more,
});

/** Four nodes, all healthy targets, the first two with an ingress pod. */
async function ingress(): Promise<World> {
  const here = await world(4);
  const { fake, aws } = here;
  fake.put(SERVICES, {
    metadata: { namespace: "shop", name: "ingress", uid: "uid-ingress" },
    spec: { selector: { app: "ingress" } },
  });
  fake.workload("ingress", 2, ["old-1", "old-2"], null);
  for (const node of ["old-1", "old-2", "old-3", "old-4"]) aws.target("old", node);
  return here;
}

const healthyOnes = ({ aws }: World): string[] =>
  Object.entries(aws.states("old")).flatMap(([id, state]) => (state === "healthy" ? [id] : []));

/** At every call to AWS a healthy target is there. */
function alwaysServes(here: World): void {
  here.aws.onCall = () => {
    expect(healthyOnes(here)).not.toEqual([]);
  };
}

const run = (work: typeof narrow, { fake, aws }: World, more: Partial<TargetsSpec> = {}) =>
  work(testContext(fake.server.api), spec(more), aws, 5);

describe.concurrent("targets are narrowed", () => {
  it("to those with a Ready pod on their node, and the others are waited for until they have drained", async () => {
    const here = await ingress();
    alwaysServes(here);
    const outcome = await run(narrow, here);
    expect(here.aws.states("old")).toEqual({ "i-old-1": "healthy", "i-old-2": "healthy" });
    expect(here.aws.log).toEqual(["deregister i-old-3", "deregister i-old-4"]);
    expect(outcome.summary).toContain("2 deregistered and drained");
  });

  it("in the target groups of all ports, or in none if one is missing", async () => {
    const here = await ingress();
    for (const node of ["old-1", "old-3"]) here.aws.target("new", node);
    await refusal(run(narrow, here, { moreTargetGroups: ["typo"] }));
    expect(here.aws.log).toEqual([]);
    const more = { moreTargetGroups: ["ingress-new"] };
    await run(narrow, here, more);
    expect(healthyOnes(here)).toEqual(["i-old-1", "i-old-2"]);
    expect(here.aws.states("new")).toEqual({ "i-old-1": "healthy" });
    await run(widen, here, more);
    expect(Object.keys(here.aws.states("new"))).toContain("i-new-1");
  });

  it("not before one that stays is healthy", async () => {
    const here = await ingress();
    const { fake, aws } = here;
    aws.target("old", "old-1", "initial");
    aws.target("old", "old-2", "unhealthy");
    let looks = 0;
    aws.onCall = (call) => {
      if (call === "targets") looks += 1;
      if (looks === 3) aws.target("old", "old-1");
      if (call === "deregister") expect(looks).toBeGreaterThanOrEqual(3);
      expect(healthyOnes(here)).not.toEqual([]);
    };
    await run(narrow, here);
    expect(healthyOnes(here)).toEqual(["i-old-1"]);
    expect(fake.evicted).toEqual([]);
  });

  it("and come back when the last one with a pod fails meanwhile: none is left without a healthy target", async () => {
    const here = await ingress();
    const { fake, aws } = here;
    aws.busy.add("i-old-3");
    aws.busy.add("i-old-4");
    const pods = ["ingress-0", "ingress-1"];
    let failed = false;
    aws.onCall = (call, id) => {
      if (call === "targets" && aws.log.length === 2 && !failed) {
        failed = true;
        for (const [index, pod] of pods.entries())
          fake.pod(pod, `old-${index + 1}`, { app: "ingress", ready: false });
      }
      if (call === "register" && id === "i-old-4") {
        for (const [index, pod] of pods.entries()) fake.pod(pod, `old-${index + 1}`, { app: "ingress" });
        aws.busy.clear();
      }
    };
    await run(narrow, here);
    expect(aws.log).toEqual([
      "deregister i-old-3",
      "deregister i-old-4",
      "register i-old-3",
      "register i-old-4",
      "deregister i-old-3",
      "deregister i-old-4",
    ]);
    expect(healthyOnes(here)).toEqual(["i-old-1", "i-old-2"]);
  });

  it("not at all where no node of them has a pod, which is told at the time limit", async () => {
    const here = await ingress();
    const { fake, aws } = here;
    for (const pod of fake.all(PODS)) fake.remove(PODS, pod);
    const refused = await refusal(run(narrow, here, { timeoutSeconds: 0.1 }));
    expect(refused.findings.map(({ code }) => code)).toEqual(["TARGETS-NO-POD"]);
    expect(aws.log).toEqual([]);
  });

  it("again after an interruption: what drains already is only waited for", async () => {
    const here = await ingress();
    const { fake, aws } = here;
    aws.busy.add("i-old-3");
    const first = testContext(fake.server.api);
    aws.onCall = (call) => {
      if (call === "targets" && aws.log.length === 2) first.stop("killed");
    };
    await expect(narrow(first, spec(), aws, 5)).rejects.toThrow("killed");
    aws.onCall = (call) => {
      if (call === "targets") aws.release("i-old-3");
    };
    await run(narrow, here);
    expect(aws.log).toEqual(["deregister i-old-3", "deregister i-old-4"]);
  });

  it("through a busy AWS and a busy API server", async () => {
    const here = await ingress();
    let left = 2;
    here.aws.onCall = throttles("deregister", 2);
    here.fake.onRequest = ({ path }) =>
      path === "/api/v1/nodes" && left-- > 0 ? failure(429, "TooManyRequests", "later") : undefined;
    await run(narrow, here);
    expect(healthyOnes(here)).toEqual(["i-old-1", "i-old-2"]);
  });

  it("for a Service that is there", async () => {
    const here = await ingress();
    const refused = await refusal(run(narrow, here, { service: "web" }));
    expect(refused.findings[0]?.code).toBe("SERVICE-ABSENT");
    expect(here.aws.log).toEqual([]);
  });
});

describe.concurrent("targets are widened", () => {
  it("to every instance of the groups, and what is registered stays as it is", async () => {
    const here = await ingress();
    await run(narrow, here);
    const outcome = await run(widen, here);
    expect(here.aws.log.slice(2)).toEqual(["register i-old-3", "register i-old-4"]);
    expect(outcome.summary).toContain("2 registered again");
    expect((await run(widen, here)).summary).toContain("0 registered again");
  });

  it("although an instance has ended since the look, for which AWS takes none", async () => {
    const here = await ingress();
    const { aws } = here;
    await run(narrow, here);
    const register = aws.register.bind(aws);
    aws.register = (arn, ids) =>
      ids.includes("i-old-3")
        ? Promise.reject(refusedBy("InvalidTargetException", "not in a running state: 'i-old-3'"))
        : register(arn, ids);
    await run(widen, here);
    expect(Object.keys(aws.states("old")).toSorted()).toEqual(["i-old-1", "i-old-2", "i-old-4"]);
  });

  it("and it is told where somebody takes one out again", async () => {
    const here = await ingress();
    const { aws } = here;
    await run(narrow, here);
    aws.onCall = (call) => {
      if (call === "targets") aws.release("i-old-3");
    };
    const context = testContext(here.fake.server.api);
    const late = (): boolean => aws.log.filter((line) => line === "register i-old-3").length > 2;
    const now = () => new Date(Date.now() + (late() ? 3_600_000 : 0));
    const refused = await refusal(widen({ ...context, now }, spec(), aws, 5));
    expect(refused.findings.map(({ subject }) => subject)).toEqual(["instance i-old-3"]);
  });
});
