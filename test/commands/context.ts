/** Contexts for commands under test: a folder of their own, progress that is kept, a signal that can be fired. */
import { mkdtempSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Api } from "../../cluster/api.ts";
import type { Context } from "../../commands/runtime/context.ts";
import type { CommandDocument } from "../../analysis/documents/command.ts";
import { sha256 } from "../../commands/runtime/files.ts";
import { afterwards } from "../cluster/cleanup.ts";

export interface TestContext extends Context {
  readonly out: string;
  readonly lines: string[];
  readonly stop: (reason: string) => void;
}

export function temporaryFolder(): string {
  const folder = mkdtempSync(path.join(tmpdir(), "command-"));
  afterwards(() => {
    rmSync(folder, { recursive: true, force: true });
  });
  return folder;
}

export const document = (more: Partial<CommandDocument> = {}): CommandDocument => ({
  command: "drain",
  stack: "o/p/s",
  plan: "upgrade",
  stage: "drain",
  irreversible: false,
  history: false,
  cluster: { kubeconfig: "kubeconfig", context: "fake" },
  bound: { clusterUid: "cluster-uid", nodes: {} },
  out: "out",
  spec: {},
  ...more,
});

export function testContext(
  api: Api,
  more: {
    readonly document?: Partial<CommandDocument>;
    readonly input?: unknown;
    readonly out?: string;
  } = {},
): TestContext {
  const out = more.out ?? temporaryFolder();
  const stop = new AbortController();
  const lines: string[] = [];
  return {
    document: document({ ...more.document, out }),
    input: more.input ?? null,
    api,
    signal: stop.signal,
    progress: (line) => lines.push(line),
    now: () => new Date(),
    artefact: (name, text) => {
      writeFileSync(path.join(out, name), text);
      return Promise.resolve(path.join(out, name));
    },
    path: (...parts) => {
      const file = path.join(out, ...parts);
      mkdirSync(path.dirname(file), { recursive: true });
      return Promise.resolve(file);
    },
    out,
    lines,
    stop: (reason) => {
      stop.abort(new Error(reason));
    },
  };
}

/**
 * Gives the context a clock that advances by at most `maxStepMs` per reading. A short time limit then allows a minimum
 * number of polls, however busy the machine is.
 */
export function ignoringStalls(context: TestContext, maxStepMs: number): TestContext {
  let lastReading = context.now().getTime();
  let time = lastReading;
  const now = (): Date => {
    const reading = context.now().getTime();
    time += Math.min(reading - lastReading, maxStepMs);
    lastReading = reading;
    return new Date(time);
  };
  return { ...context, now };
}

/** The input of an irreversible command: an intact, fresh snapshot. */
export function snapshotIn(out: string): unknown {
  const file = path.join(out, "snapshot.db");
  writeFileSync(file, "snapshot");
  const snapshot = {
    file,
    sha256: sha256("snapshot"),
    bytes: 8,
    hash: "1",
    revision: 5,
    liveRevision: 5,
    totalKeys: 1,
    takenAt: new Date().toISOString(),
    etcdClusterId: "c",
    clusterUid: "cluster-uid",
    restored: true,
  };
  return { facts: { snapshot } };
}

/** For commands that must not speak to the cluster. */
export const untouchable: Api = new Proxy<Api>(Object.create(null) as Api, {
  get: (_, name) => {
    throw new Error(`the cluster was asked: ${String(name)}`);
  },
});
