/** The user data files in the config of copy mode. */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { USER_DATA_LIMIT } from "../../analysis/vpc/user-data.ts";
import { sourceFileFindings } from "../../plans/vpc/copy/sources.ts";
import { withCleanup } from "../cluster/cleanup.ts";
import { temporaryFolder } from "../commands/context.ts";
import { copyExample } from "../docs/example.ts";

withCleanup();

const example = copyExample();

it.each<[string, string | Buffer | null, string[]]>([
  ["is missing", null, ["USER-DATA-FILE"]],
  ["is empty", "", ["USER-DATA-FILE"]],
  ["is at the limit", "#".repeat(USER_DATA_LIMIT), []],
  ["is over the limit", "#".repeat(USER_DATA_LIMIT + 1), ["USER-DATA-LENGTH"]],
  ["fits when compressed", gzipSync("#".repeat(USER_DATA_LIMIT + 1)), []],
  ["has an old address", "join hunter2@172.20.1.5", ["USER-DATA-OLD-VPC"]],
  ["has an old id, compressed", gzipSync(`hunter2 ${example.old.id}`), ["USER-DATA-OLD-VPC"]],
  ["has a kept and a foreign address", "172.20.9.9 172.21.1.5", []],
])("judges a file that %s", (_, content, codes) => {
  const userData = path.join(temporaryFolder(), "user-data");
  if (content !== null) writeFileSync(userData, content);
  const findings = sourceFileFindings({
    ...example,
    workers: { ...example.workers, keepInUserData: ["172.20.9.9"] },
    pools: example.pools.flatMap((pool) => [pool, { ...pool, userData }]),
  });
  expect(findings).toMatchObject(
    codes.map((code) => ({ code, subject: "cluster-migration:vpc.pools[1].userData" })),
  );
  expect(JSON.stringify(findings)).not.toContain("hunter2");
});
