/**
 * Reads YAML as Talos does. Its Go library converts a scalar by the type of the field: a string field takes `true` or `1.30` as written,
 * and a boolean field takes `yes` and `on` (go.yaml.in/yaml, decoding of scalars). So scalars stay strings until a schema gives the type.
 */
import { parseAllDocuments } from "yaml";
import { z } from "zod";

export const GoBoolean = z.stringbool({
  truthy: ["true", "y", "yes", "on"],
  falsy: ["false", "n", "no", "off"],
});

/**
 * Skips empty documents (siderolabs/talos, pkg/machinery/config/configloader/internal/decoder/decoder.go).
 * @throws Error whose message contains none of the content
 */
export function readTalosYaml(text: string): unknown[] {
  return parseAllDocuments(text, { schema: "failsafe", customTags: ["null"], merge: true, logLevel: "error" })
    .map((document, index): unknown => {
      const [broken] = document.errors;
      if (broken !== undefined)
        throw new Error(`is not valid YAML: ${broken.code} in line ${broken.linePos?.[0].line ?? "?"}`);
      try {
        return document.toJS() as unknown;
      } catch {
        // The library's message names the alias, which may be an unquoted passphrase that begins with `*`.
        throw new Error(`is not valid YAML: an alias in document ${index + 1} cannot be resolved`);
      }
    })
    .filter((value) => value !== null);
}
