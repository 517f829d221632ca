import type { AwsAccess } from "./access.ts";
import type { AwsSide } from "./side.ts";

/** Loads the SDK on first use, because loading it would add a third of a second to every command. */
export async function openAws(access: AwsAccess, signal: AbortSignal): Promise<AwsSide> {
  const { SdkSide } = await import("./sdk-side.ts");
  return new SdkSide(access, signal);
}
