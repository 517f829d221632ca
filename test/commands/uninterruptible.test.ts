/** A stop request does not interrupt the program, and a later run waits for it. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { Interrupted } from "../../cluster/interrupt.ts";
import { ProcessError } from "../../cluster/process.ts";
import {
  waitForOrphan,
  runUninterruptible,
  type UninterruptibleOptions,
} from "../../commands/kubeadm/uninterruptible.ts";

let dir: string;
let lines: string[];
let stop: AbortController;

beforeEach(() => {
  dir = mkdtempSync(path.join(tmpdir(), "whole-"));
  lines = [];
  stop = new AbortController();
});
afterEach(() => {
  rmSync(dir, { recursive: true, force: true });
});

const options = (timeoutSeconds = 20): UninterruptibleOptions => ({
  log: path.join(dir, "evidence", "machine.log"),
  timeoutSeconds,
  signal: stop.signal,
  line: (line) => {
    lines.push(line);
  },
});
const pidFile = (): string => `${options().log}.running.json`;
const sh = (script: string): string[] => ["sh", "-c", script];
const until = (holds: () => boolean) => expect.poll(holds, { timeout: 20_000 }).toBe(true);

/** Runs until shortly after `unblock`, so a caller that does not wait finds no marker. */
function blockedThenWrites(marker: string): string[] {
  writeFileSync(path.join(dir, "block"), "");
  return sh(`echo started; while [ -e ${dir}/block ]; do sleep 0.02; done; sleep 0.2; echo end > ${marker}`);
}
function unblock(): void {
  rmSync(path.join(dir, "block"));
}

describe("runUninterruptible", () => {
  it("gives exit status and output of both streams, tells each line, and keeps them in the log", async () => {
    const result = await runUninterruptible(sh("echo one; echo two >&2; printf three; exit 3"), options());
    expect(result).toEqual({ code: 3, output: "one\ntwo\nthree" });
    expect(lines).toEqual(["one", "two", "three"]);
    expect(readFileSync(options().log, "utf8")).toContain("one\ntwo\nthree");
    expect(existsSync(pidFile())).toBe(false);
  });

  it("asked to stop, lets it end first, then says that it was interrupted", async () => {
    const marker = path.join(dir, "done");
    const running = runUninterruptible(blockedThenWrites(marker), options());
    await until(() => lines.includes("started"));
    stop.abort(new Error("stopped by SIGTERM"));
    unblock();
    await expect(running).rejects.toBeInstanceOf(Interrupted);
    expect(readFileSync(marker, "utf8")).toBe("end\n");
    expect(lines.join()).toContain("to finish first");
  });

  it("ends it with all its children when its time is over", async () => {
    const running = runUninterruptible(sh("sleep 60 & sleep 60"), options(0.3));
    await expect(running).rejects.toBeInstanceOf(ProcessError);
  });

  it("says which program cannot be started", async () => {
    await expect(runUninterruptible(["no-such-program-here"], options())).rejects.toThrow(
      /no-such-program-here/,
    );
  });
});

describe("waitForOrphan", () => {
  it("waits for what an earlier run left at work", async () => {
    const marker = path.join(dir, "done");
    const earlier = runUninterruptible(blockedThenWrites(marker), options()).catch(() => undefined);
    await until(() => existsSync(pidFile()));
    const waiting = waitForOrphan(options());
    await until(() => lines.join().includes("from an earlier run is still running"));
    unblock();
    await waiting;
    expect(readFileSync(marker, "utf8")).toBe("end\n");
    await earlier;
  });

  it("ends it when its own time is over", async () => {
    const earlier = runUninterruptible(sh("sleep 60"), options()).catch(() => "ended");
    await until(() => existsSync(pidFile()));
    await sleep(300);
    await waitForOrphan(options(0.2));
    await expect(earlier).resolves.toMatchObject({ code: 128 });
  });

  it("does not wait for another process that has got the same pid since", async () => {
    mkdirSync(path.dirname(pidFile()), { recursive: true });
    const since = new Date().toISOString();
    writeFileSync(pidFile(), JSON.stringify({ pid: process.pid, started: "1", since, command: "kubeadm" }));
    await waitForOrphan(options());
    expect(lines).toEqual([]);
    expect(existsSync(pidFile())).toBe(false);
  });

  it("has nothing to wait for where nothing was left", async () => {
    await waitForOrphan(options());
    expect(lines).toEqual([]);
  });
});
