/** Which of the control plane's resources are adopted, and when. */
import type { Settings } from "../settings.ts";
import { adoptedNames, API, machinesOf } from "./names.ts";
import { moveSettingsOf, type MoveSettings } from "./settings.ts";
import type { ControlPlaneShape } from "./shape.ts";

/** Returns `vpc.adopt` without the control plane's resources, which are declared later. */
export function adoptedAtBaseline(settings: Settings): Readonly<Record<string, string>> {
  const moving = moveSettingsOf(settings);
  const later = new Set((moving === null ? [] : adoptedNames(moving)).map(({ urn }) => urn));
  return Object.fromEntries(Object.entries(settings.config.adopt).filter(([name]) => !later.has(name)));
}

/**
 * Returns the Pulumi names of resources that were recreated in the new VPC. They are no longer adopted, so they get the
 * config's tags.
 */
export const recreatedNames = ({ members }: MoveSettings, shape: ControlPlaneShape): ReadonlySet<string> =>
  new Set([
    ...members
      .filter(({ name }) => shape.members[name] === "new")
      .flatMap(machinesOf)
      .map(({ urn }) => `${urn}-group`),
    ...(shape.balancer === "new"
      ? ["load-balancer", "target-group", "listener"].map((part) => `${API}-${part}`)
      : []),
  ]);
