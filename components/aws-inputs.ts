/** Turns the settings that AWS's API reports into the provider's inputs, guided by the provider's schema. */
import { isObject, type JsonObject } from "../analysis/support/json.ts";
import { schemaOf } from "./aws-schema.ts";

/** All other names differ only in case. */
const RENAMED: Readonly<Record<string, string>> = {
  LifecycleHookName: "name",
  NewInstancesProtectedFromScaleIn: "protectFromScaleIn",
  SecondaryPrivateIpAddressCount: "ipv4AddressCount",
};

/**
 * @param type  a resource type or a block, as for `schemaOf`
 * @throws Error if the provider has no input for a setting
 */
export function inputsOf(type: string, settings: JsonObject): Record<string, unknown> {
  const properties = [...schemaOf(type)];
  return Object.fromEntries(
    Object.entries(settings).map(([field, value]) => {
      const wanted = (RENAMED[field] ?? field).toLowerCase();
      const found = properties.find(([name]) => name.toLowerCase() === wanted);
      if (found === undefined) throw new Error(`@pulumi/aws has no input for ${field} in ${type}`);
      const [name, { block, isString }] = found;
      const convert = (one: unknown): unknown => {
        if (block !== undefined && isObject(one)) return inputsOf(block, one);
        return isString ? String(one) : one;
      };
      return [name, Array.isArray(value) ? value.map(convert) : convert(value)];
    }),
  );
}
