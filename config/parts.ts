/** Groups of settings that several plans share. */
import { z } from "zod";
import { LONGEST_AGE_MINUTES } from "../analysis/etcd/snapshot.ts";
import { EtcdEndpoint, FilePath, PodRef, ruled, Seconds } from "./scalars.ts";

export const count = (rule: string) =>
  ruled(z.number().int().min(1).max(100_000), rule, "give a whole number, 1 or more");

export const Drain = z.strictObject({
  /** Pods that may be lost (they have no controller) or may lose their emptyDir data. An owner stands for all its pods. */
  acknowledge: ruled(
    z.array(PodRef),
    "a list of pods, each as namespace/name, or of owners of pods, as namespace/Kind/name",
    'write it as ["shop/debug-shell", "shop/Deployment/cart"]; there is no global force option',
  ).default([]),
  timeoutSeconds: Seconds.default(1800),
  /** How many nodes are drained in parallel. */
  maxNodesAtOnce: count("a whole number of nodes").default(1),
  /** For the forecast: how long a replacement pod takes to become Ready, if the old pod's status does not show it. */
  readySeconds: Seconds.default(10),
  /** For the forecast: how long an evicted pod takes to terminate. */
  terminationSeconds: Seconds.default(5),
});

/** Irreversible commands refuse a snapshot that is older than this. */
export const MaxSnapshotAge = ruled(
  z.number().positive().max(LONGEST_AGE_MINUTES),
  `minutes, above 0 and at most ${LONGEST_AGE_MINUTES}; restoring an older snapshot would lose an unknown amount of data`,
  "give a number of minutes",
).default(30);

export const Etcd = z.strictObject({
  endpoints: ruled(
    z.array(EtcdEndpoint).min(1),
    "the client URL of every etcd member, at least one",
    'write them as ["https://HOST:2379"]; see `etcdctl member list`',
  ),
  cacert: FilePath.optional(),
  cert: FilePath.optional(),
  key: FilePath.optional(),
  maxSnapshotAgeMinutes: MaxSnapshotAge,
});

/** A check passes when its requirements hold `successes` times in a row. */
export const Verify = z
  .strictObject({
    /** How long a gate retries conditions that can resolve on their own. */
    gateTimeoutSeconds: Seconds.default(30),
    successes: count("a whole number of successes in a row").default(3),
    intervalSeconds: Seconds.default(2),
    timeoutSeconds: Seconds.default(600),
  })
  .refine((verify) => verify.intervalSeconds * (verify.successes - 1) < verify.timeoutSeconds, {
    path: ["timeoutSeconds"],
    error: "the timeout must be long enough for this number of successes at this interval",
    params: { repair: "raise timeoutSeconds, or lower successes or intervalSeconds" },
  });
