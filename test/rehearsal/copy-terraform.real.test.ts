import { expect, it } from "vitest";
import type { CopyRun } from "../../lab/rehearsal/copy/run.ts";
import { cancel, recover } from "../engine/killed.ts";
import { said } from "../engine/support.ts";
import { shapePassed, stagesOf } from "./copy-pass.ts";

/** Kills the engine as soon as AWS has received the operation, then recovers and repeats the update. */
const killedAt = (stage: string, operation: string) => (run: CopyRun) =>
  run.up(stage, "killed, recovered, up", async () => {
    const { bench } = run;
    const update = await bench.startUp(stage);
    let ended = false;
    const result = update.result.finally(() => (ended = true));
    const reached = (): boolean => ended || bench.awsCalls.some((call) => call.operation === operation);
    await expect.poll(reached, { timeout: 240_000, interval: 5 }).toBe(true);
    update.kill("SIGKILL");
    const killed = await result;
    expect(killed.signal, said(killed)).toBe("SIGKILL");
    await cancel(bench.engine);
    const recovery = await recover(bench.engine);
    if (operation.includes(":Create")) expect(recovery).toMatch(/^there /m);
    run.results.push({ ...killed, stdout: killed.stdout + recovery });
    return bench.up(stage);
  });

it("moves a Terraform cluster despite kill -9 in three stages, and no request fails", async ({ signal }) => {
  const script = {
    shared: killedAt("shared", "elasticloadbalancing:CreateLoadBalancer"),
    workers: killedAt("workers", "autoscaling:CreateAutoScalingGroup"),
    drain: killedAt("drain", "autoscaling:TerminateInstanceInAutoScalingGroup"),
  };
  const report = await shapePassed({
    shape: "terraform",
    script,
    skipCheckpoints: false,
    policyPacks: [],
    signal,
  });
  expect(stagesOf(report, "killed")).toEqual(Object.keys(script));
  expect(stagesOf(report, "preview again")).toEqual(["retired"]);
}, 1_200_000);
