/** Remembers which records had `dualstack.` before their target, so that going back restores them as they were. */
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import type { RecordFacts } from "../../analysis/aws.ts";
import type { Context } from "../runtime/context.ts";
import { writeAtomically } from "../runtime/files.ts";

const PREFIX = "dualstack.";

const lineOf = ({ zoneId, name, type }: RecordFacts, target: string): string =>
  `${zoneId} ${name} ${type} ${target}`;

/** Returns how to spell a record's new target. If the file is lost, the plain name is used, which has the same IPv4 addresses. */
export async function rememberPrefixes(
  context: Context,
  records: readonly RecordFacts[],
): Promise<(record: RecordFacts, dnsName: string) => string> {
  const file = await context.path("evidence", "dualstack-records.txt");
  const earlier = existsSync(file) ? (await readFile(file, "utf8")).trimEnd().split("\n") : [];
  const current = records.flatMap((record) =>
    record.values.filter((value) => value.startsWith(PREFIX)).map((value) => lineOf(record, value)),
  );
  const lines = new Set([...earlier, ...current]);
  if (current.length > 0) await writeAtomically(file, `${[...lines].join("\n")}\n`);
  return (record, dnsName) => (lines.has(lineOf(record, PREFIX + dnsName)) ? PREFIX + dnsName : dnsName);
}
