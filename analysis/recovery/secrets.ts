/** `pulumi import` does not know which inputs the program marks as secret, so it records them in plain text. */
import { z } from "zod";
import { isObject } from "../support/json.ts";
import type { Judged } from "./verdict.ts";

/** Source: pulumi/pulumi, sdk/go/common/resource/sig. */
const isSecret = (value: unknown): boolean =>
  isObject(value) && value["4dabf18193072939515e22adb298388d"] === "1b47061264138c4ac30d75fd1eb44270";

const Values = z.record(z.string(), z.unknown()).optional();
const Entry = z.looseObject({ urn: z.string(), inputs: Values, outputs: Values });
const Exported = z.looseObject({ deployment: z.looseObject({ resources: z.array(Entry) }) });

/**
 * Gives imported resources the encrypted values of their pending creates. An interrupted recovery may have imported them earlier.
 * @param text  the state, as `pulumi stack export` writes it
 */
export function withSecrets(text: string, judged: readonly Judged[]): string {
  const secrets = new Map(
    judged
      .map(
        ({ create }) =>
          [create.urn, Object.entries(create.inputs).filter(([, value]) => isSecret(value))] as const,
      )
      .filter(([, values]) => values.length > 0),
  );
  if (secrets.size === 0) return text;
  const state = Exported.parse(JSON.parse(text));
  for (const { urn, inputs = {}, outputs = {} } of state.deployment.resources)
    for (const [key, secret] of secrets.get(urn) ?? [])
      for (const values of [inputs, outputs]) if (typeof values[key] === "string") values[key] = secret;
  return JSON.stringify(state);
}
