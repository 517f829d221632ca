/** Reads the artefacts that stages have written. YAML is parsed here, because `analysis/` has no YAML parser. */
import { readFile } from "node:fs/promises";
import path from "node:path";
import { parse as parseYaml } from "yaml";
import { errorText } from "../analysis/support/text.ts";
import type { Artefact } from "../analysis/world.ts";

/** An artefact is null if its file does not exist. */
export async function readArtefacts(
  out: string,
  names: readonly string[],
): Promise<Record<string, Artefact | null>> {
  const read = names.map(async (name): Promise<[string, Artefact | null]> => {
    const text = await readFile(path.join(out, name), "utf8").catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return null;
      throw error;
    });
    if (text === null) return [name, null];
    return [name, name.endsWith(".yaml") ? { text, yaml: parseDocument(text) } : { text }];
  });
  return Object.fromEntries(await Promise.all(read));
}

function parseDocument(text: string): NonNullable<Artefact["yaml"]> {
  try {
    return { ok: true, value: parseYaml(text) as unknown };
  } catch (error) {
    return { ok: false, why: errorText(error) };
  }
}
