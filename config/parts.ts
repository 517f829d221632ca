/** Groups of settings that more than one plan has. */
import { z } from "zod";
import { LONGEST_AGE_MINUTES } from "../analysis/etcd/snapshot.ts";
import { EtcdEndpoint, FilePath, PodRef, ruled, Seconds } from "./scalars.ts";

export const count = (rule: string) =>
  ruled(z.number().int().min(1).max(100_000), rule, "give a whole number, 1 or more");

export const Drain = z.strictObject({
  /** Pods that may be lost for good (no controller) or lose their emptyDir data, one by one; or all pods of an owner. */
  acknowledge: ruled(
    z.array(PodRef),
    "a list of pods, each as namespace/name, or of owners of pods, as namespace/Kind/name",
    'write it as ["shop/debug-shell", "shop/Deployment/cart"]: there is no global force',
  ).default([]),
  timeoutSeconds: Seconds.default(1800),
  /** Nodes drained side by side. */
  maxNodesAtOnce: count("a whole number of nodes").default(1),
  /**
   * What the forecast expects: until a substitute is Ready, where the pod that it replaces does not tell; and from an eviction until the
   * pod is gone.
   */
  readySeconds: Seconds.default(10),
  terminationSeconds: Seconds.default(5),
});

export const Etcd = z.strictObject({
  endpoints: ruled(
    z.array(EtcdEndpoint).min(1),
    "the client URL of every etcd member, at least one",
    'write them as ["https://HOST:2379"]; see `etcdctl member list`',
  ),
  cacert: FilePath.optional(),
  cert: FilePath.optional(),
  key: FilePath.optional(),
  /** A snapshot older than this is not fresh: nothing irreversible goes on with it. */
  maxSnapshotAgeMinutes: ruled(
    z.number().positive().max(LONGEST_AGE_MINUTES),
    `minutes, above 0 and at most ${LONGEST_AGE_MINUTES}: above it nobody knows what the way back would lose`,
    "give a number of minutes",
  ).default(30),
});

/** How a check is believed: true so many times in a row. */
export const Verify = z
  .strictObject({
    /** How long a gate waits for what time alone may mend, before it says what is missing. */
    gateTimeoutSeconds: Seconds.default(30),
    successes: count("a whole number of successes in a row").default(3),
    intervalSeconds: Seconds.default(2),
    timeoutSeconds: Seconds.default(600),
  })
  .refine((verify) => verify.intervalSeconds * (verify.successes - 1) < verify.timeoutSeconds, {
    path: ["timeoutSeconds"],
    error: "so many successes, so far apart, have to fit into the time limit",
    params: { repair: "raise timeoutSeconds, or lower successes or intervalSeconds" },
  });
