/** The second half of plan `vpc`: the control plane moves, then all that the migration brought along goes. */
import type { ControlPlane } from "../control-plane/index.ts";
import { compareKeys, readKeys, type Keys } from "../control-plane/keys.ts";
import { MAIN } from "../control-plane/member.ts";
import { quorumLost } from "../report/control-plane.ts";
import type { ControlPlaneData } from "../report/data.ts";
import type { Bench } from "./bench.ts";
import {
  growControlPlane,
  WatchedControlPlane,
  type GrownControlPlane,
  type MoveRehearsal,
  type WatchedMove,
} from "./control-plane.ts";
import { leftovers } from "./leftovers.ts";
import type { Report } from "./report.ts";
import { refused } from "./verdicts.ts";
import { Walk } from "./walk.ts";

export async function rehearseMove(bench: Bench, report: Report, move: MoveRehearsal): Promise<void> {
  const { lab, traffic } = move;
  const { progress } = bench.options;
  traffic.mark("three members");
  let grown: GrownControlPlane | undefined;
  await report.step("three members", "the lab's control plane grows to its full size", async () => {
    grown = await growControlPlane(bench.lab, lab, move, progress);
    return `${grown.controlPlane.machines().length} machines with 3 voters of etcd and 3 API servers`;
  });
  if (grown === undefined) return;
  const { controlPlane, config } = grown;
  await bench.configure({ ...bench.config, vpc: { ...(bench.config["vpc"] as object), ...config } });
  await report.step("three members", "make adopt", () => bench.adopt());
  await judgeMove(bench, report, { lab, controlPlane, sparing: move.forwardOnly }, async () => {
    const walk = new Walk(bench, report, traffic, move.forwardOnly);
    await walk.after("retired", "control-plane");
    if (!move.forwardOnly) await refusedMoves(bench, report, controlPlane);
    await walk.after("control-plane");
  });
  await report.step("finished", "nothing of the migration is left, in the state or in AWS", () =>
    leftovers(bench, lab),
  );
}

/** Watches the control plane during `work`, then judges the API calls, the volumes, and each etcd cluster's quorum and keys. */
export async function judgeMove(
  bench: Bench,
  report: Report,
  move: WatchedMove,
  work: () => Promise<void>,
): Promise<void> {
  const { controlPlane, otherEtcd = [] } = move;
  const keysOf = async (cluster: string) =>
    readKeys(controlPlane.etcd, (await controlPlane.voter(cluster)) ?? "");
  const before = new Map<string, Keys>();
  for (const cluster of [MAIN, ...otherEtcd]) before.set(cluster, await keysOf(cluster));
  const watched = await WatchedControlPlane.start(bench.lab, move);
  try {
    await work();
  } finally {
    for (const [cluster, seen] of await watched.end()) {
      const subject = cluster === MAIN ? "etcd" : `etcd ${cluster}`;
      if (cluster === MAIN) report.seenOfControlPlane(seen);
      await report.step(subject, "never without a quorum", () => Promise.resolve(quorumVerdict(seen)));
      if (cluster === MAIN)
        await report.step("API", "calls from outside, none failed, nothing lost", () =>
          Promise.resolve(apiVerdict(seen)),
        );
      await report.step(subject, "every key written before the move still exists", async () =>
        keysVerdict(before.get(cluster), await keysOf(cluster)),
      );
    }
    await report.step("volumes", "never requested by two machines", () => {
      const problems = controlPlane.problems();
      if (problems.length > 0) throw new Error(problems.join("\n"));
      return Promise.resolve("no problem");
    });
  }
}

/** Moves that would cost the quorum or a member, tried on the cluster as it is: none changes anything. */
async function refusedMoves(bench: Bench, report: Report, controlPlane: ControlPlane): Promise<void> {
  const { etcd } = controlPlane;
  const values = bench.config;
  await report.step("member-b", "two members at once: refused", async () =>
    refused(await bench.preview("member-b"), "STAGE-SKIPPED"),
  );
  await report.step("member-a", "while etcd has a learner: refused by the gate", async () => {
    const url = (await controlPlane.voter()) ?? "";
    const before = controlPlane.machine("a").id;
    const learner = await etcd.addLearner(url, LEARNER);
    const vpc = values["vpc"] as Readonly<Record<string, object>>;
    const verify = { ...vpc["verify"], gateTimeoutSeconds: 5 };
    await bench.configure({ ...values, vpc: { ...vpc, verify } });
    try {
      const said = refused(await bench.up("member-a"), "learner");
      if (controlPlane.machine("a").id !== before) throw new Error(`${said}, but the machine was terminated`);
      return said;
    } finally {
      await etcd.remove(url, learner.id);
      await bench.configure(values);
    }
  });
}

/** An address that never answers. */
export const LEARNER = "https://127.0.0.1:1";

function keysVerdict(before: Keys | undefined, after: Keys): string {
  if (before === undefined || before.size === 0) throw new Error("no key was read before the move");
  const { same, changed, replaced, lost, before: all } = compareKeys(before, after);
  if (lost.length > 0) throw new Error(`${lost.length} of ${all} keys are lost:\n${lost.join("\n")}`);
  return `${all} keys: ${same} the same, ${changed.length} with a new value, ${replaced.length} of pods, events and the like gone; none lost`;
}

function quorumVerdict(seen: ControlPlaneData): string {
  const { looks } = seen.voters;
  const low = quorumLost(seen);
  if (low !== null)
    throw new Error(`${low.serving} of ${seen.members} voters served at ${new Date(low.at).toISOString()}`);
  return `${looks} probes, never fewer than 2 of ${seen.members} voters`;
}

function apiVerdict({ api }: ControlPlaneData): string {
  const { writes, reads, lost, failures } = api;
  const said = `${writes.sent} writes and ${reads.sent} reads, ${writes.failed + reads.failed} failed, ${writes.retried + reads.retried} sent again as client-go does`;
  if (writes.failed + reads.failed > 0)
    throw new Error(
      `${said}\n${failures.map((one) => `${new Date(one.at).toISOString()} ${one.call} by ${one.client} client: ${one.reason}`).join("\n")}`,
    );
  if (lost === null || lost.length > 0)
    throw new Error(`${said}; lost: ${lost?.join(", ") ?? "not looked for"}`);
  return said;
}
