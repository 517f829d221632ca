import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import { LongestFirst } from "./test/longest-first.ts";

/** The lab's own parts, which are sockets and processes. */
const PARTS = [
  "api-probe",
  "bench",
  "cloud",
  "control-plane",
  "dataplane",
  "lab",
  "plugins",
  "toolchain",
  "traffic",
  "watch",
].map((folder) => `test/${folder}/**/*.test.ts`);
/** It looks at what a process loads, and so needs one of its own. */
const ALONE = "test/cluster/kube-config.test.ts";

/**
 * `fast` tests the program and `parts` the lab's parts; both need only the packages. `plans` takes each plan through a lab
 * once. `real` (faults, kill -9) and `scale` run only in `make test-all`. No test measures how long anything takes.
 */
export default defineConfig({
  test: {
    reporters: ["default", "./test/closing-line.ts"],
    setupFiles: ["./test/seed.ts"],
    // The plans start first and wait for much of their time. The quick tests take over from the two shorter ones.
    maxWorkers: Math.max(3, availableParallelism()),
    sequence: { sequencer: LongestFirst },
    // Commands are started as processes of their own, hundreds of times: as in a lab, they load what was compiled once.
    env: {
      NODE_COMPILE_CACHE: fileURLToPath(new URL("node_modules/.cache/compiled", import.meta.url)),
      // `make` installs the programs first. A test never contacts a release site.
      CLUSTER_MIGRATION_DOWNLOADS: "off",
      // Nor does it ask the machine's metadata service for AWS credentials.
      AWS_EC2_METADATA_DISABLED: "true",
    },
    projects: [
      {
        test: {
          name: "fast",
          include: ["test/**/*.test.ts"],
          exclude: ["test/**/*.{real,plan,scale}.test.ts", ...PARTS, ALONE],
          // Sharing loaded modules halves the work. A test that changes a global must restore it.
          isolate: false,
          // A process may take seconds to start while labs are running.
          testTimeout: 60_000,
          hookTimeout: 30_000,
        },
      },
      {
        test: {
          name: "parts",
          include: [...PARTS, ALONE],
          exclude: ["test/**/*.real.test.ts"],
          testTimeout: 60_000,
          hookTimeout: 30_000,
        },
      },
      {
        test: {
          name: "plans",
          include: ["test/**/*.plan.test.ts"],
          testTimeout: 2_400_000,
          hookTimeout: 300_000,
        },
      },
      {
        test: {
          name: "real",
          include: ["test/**/*.real.test.ts"],
          maxWorkers: 3,
          sequence: { groupOrder: 1 },
          testTimeout: 300_000,
          hookTimeout: 120_000,
        },
      },
      {
        test: {
          name: "scale",
          include: ["test/**/*.scale.test.ts"],
          // Alone, because it fills two cores.
          sequence: { groupOrder: 2 },
          testTimeout: 3_600_000,
        },
      },
    ],
  },
});
