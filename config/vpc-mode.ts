/** Plan `vpc` either adopts the old resources or copies them. The settings say which. */
import { isObject } from "../analysis/support/json.ts";
import type { CopyConfig } from "./vpc-copy.ts";
import type { VpcConfig } from "./vpc.ts";

export const isCopy = (config: VpcConfig | CopyConfig): config is CopyConfig => "ingresses" in config;

/** Either key selects copy mode, so that the other one is reported as missing. */
export const meansCopy = (input: unknown): boolean =>
  isObject(input) && ("ingresses" in input || (isObject(input["old"]) && "owner" in input["old"]));
