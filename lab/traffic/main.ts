/**
 * The traffic client's process: started by `startTraffic` with an IPC channel, of no use by itself. It ends when the channel
 * does, which is also what the kernel does to it when its parent is killed.
 */
import { createWriteStream } from "node:fs";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { Client } from "./client.ts";
import type { FromClient, Job, ToClient } from "./protocol.ts";
import { urlOf, type RequestRecord } from "./record.ts";

const BATCH_MS = 200;
const PAUSE_RESOLUTION_MS = 10;

const tell = (message: FromClient, said?: () => void): void => {
  if (process.connected) process.send?.(message, undefined, undefined, said);
};

process.once("disconnect", () => process.exit());
// Ctrl-C reaches every process of the terminal. The parent says when traffic ends: an orderly stop needs it to the last.
for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(name, () => undefined);
process.once("message", (message: ToClient) => {
  if (message.kind === "start") run(message.job);
});
tell({ kind: "ready" });

function run(job: Job): void {
  const file = createWriteStream(job.file);
  const pause = monitorEventLoopDelay({ resolution: PAUSE_RESOLUTION_MS });
  pause.enable();
  let batch: RequestRecord[] = [];
  let sent = 0;
  const flush = (): void => {
    if (batch.length === 0) return;
    file.write(batch.map((record) => `${JSON.stringify(record)}\n`).join(""));
    tell({ kind: "records", records: batch, pauseMs: Math.max(0, pause.max / 1e6 - PAUSE_RESOLUTION_MS) });
    sent += batch.length;
    batch = [];
  };
  const sites = [job, ...job.more];
  const clients = sites.map(({ name, port, ca }, index) => {
    const share = (total: number): number => Math.ceil(Math.max(0, total - index) / sites.length);
    const held = share(job.held);
    const rate = (job.rate - job.held) / sites.length + held;
    const options = { ...job, name, port, ca, held, rate, maxRequests: share(job.maxRequests) };
    return new Client(options, (record) => {
      batch.push({
        ...record,
        n: sent + batch.length + 1,
        ...(sites.length > 1 && { target: urlOf(options) }),
      });
    });
  });
  const flushing = setInterval(flush, BATCH_MS);
  let ending = false;
  const end = async (by: "stop" | "limit"): Promise<void> => {
    if (ending) return;
    ending = true;
    await Promise.all(clients.map((client) => client.stop()));
    clearInterval(flushing);
    flush();
    file.end(() => {
      tell({ kind: "done", sent, by }, () => process.exit());
    });
  };
  file.once("open", () => {
    for (const client of clients) client.start();
    tell({ kind: "started" });
  });
  process.on("message", (message: ToClient) => {
    if (message.kind === "stop") void end("stop");
  });
  void Promise.race(clients.map((client) => client.limit)).then(() => end("limit"));
}
