/** The folder of a rehearsal's artefacts, evidence and report. */
import { existsSync } from "node:fs";
import { mkdir, readdir, rm, writeFile } from "node:fs/promises";
import path from "node:path";

/** Marks a folder as created by a rehearsal. Only marked folders are emptied. */
const MARK = ".made-by-a-rehearsal";

/**
 * Returns the absolute path of a folder that a rehearsal may empty.
 * @throws Error when it holds anything that no rehearsal has put there, such as the evidence of a real migration
 */
export async function ownFolder(project: string, out: string): Promise<string> {
  const folder = path.resolve(project, out);
  const there = existsSync(folder) ? await readdir(folder) : [];
  if (there.length > 0 && !there.includes(MARK))
    throw new Error(
      `'${out}' holds files that no rehearsal has made (${there.slice(0, 3).join(", ")}): nothing was deleted. Name a folder of its own: make rehearse OUT=out/rehearsal`,
    );
  return folder;
}

/** Creates or empties the folder, because the artefacts of an earlier rehearsal describe a cluster that is gone. */
export async function freshFolder(project: string, out: string): Promise<string> {
  const folder = await ownFolder(project, out);
  await mkdir(folder, { recursive: true });
  for (const entry of await readdir(folder))
    await rm(path.join(folder, entry), { recursive: true, force: true });
  await writeFile(path.join(folder, MARK), "A rehearsal empties this folder before it begins.\n");
  return folder;
}
