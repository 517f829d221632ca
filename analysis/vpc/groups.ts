/** The workers' Auto Scaling groups: one for each pool, zone and purchase option. */

import { suffixed } from "./names.ts";

export type VpcSide = "old" | "new";

/**
 * There are up to three fleets: the old workers, their suffixed replacements in the new VPC, and the final workers,
 * which replace those in the same VPC so that no name keeps the suffix.
 */
export const FLEETS = ["old", "migration", "final"] as const;
export type Fleet = (typeof FLEETS)[number];

export const sideOfFleet = (fleet: Fleet): VpcSide => (fleet === "old" ? "old" : "new");

/** The fleets that a config uses. */
export const fleetsOf = ({ finish }: { readonly finish?: unknown }): readonly Fleet[] =>
  FLEETS.filter((fleet) => fleet !== "final" || finish !== undefined);

/** The final workers reuse the names of the old ones, which are deleted by then. */
export const suffixOf = (fleet: Fleet, { suffix }: { readonly suffix: string }): string =>
  fleet === "migration" ? suffix : "";

/** The EC2 purchase option. */
export type Purchase = "on-demand" | "spot";

export interface GroupParts {
  /** Value of the tag `KubernetesCluster`. */
  readonly cluster: string;
  readonly pool: string;
  readonly zone: string;
  readonly purchase: Purchase;
}

export interface PlannedGroup {
  readonly pool: string;
  readonly zone: string;
  readonly purchase: Purchase;
  /** Name of the Auto Scaling group and its launch template. */
  readonly name: string;
}

/** The part of `VpcConfig` that determines the groups. */
export interface GroupSettings {
  readonly clusterTag: string;
  readonly suffix: string;
  readonly workers: { readonly groupName: string };
  readonly pools: readonly {
    readonly name: string;
    readonly purchase: readonly Purchase[];
    /** Defaults to every zone of the VPC. */
    readonly zones?: readonly string[] | undefined;
  }[];
  readonly old: { readonly zones: Readonly<Record<string, unknown>> };
  readonly new: { readonly zones: Readonly<Record<string, unknown>> };
}

/** Fills in a pattern such as `{cluster}-{pool}-{zone}-{purchase}` and appends the suffix. Unknown placeholders stay. */
export function groupName(pattern: string, parts: GroupParts, suffix: string): string {
  const values: Readonly<Record<string, string>> = { ...parts };
  const filled = pattern.replaceAll(/\{(\w+)\}/g, (whole, name: string) =>
    Object.hasOwn(values, name) ? (values[name] ?? whole) : whole,
  );
  return suffixed(filled, suffix);
}

/**
 * A fleet's groups in a stable order: pools and purchase options in config order, zones by name. A zone that the VPC
 * lacks gets no group; `vpcConfigFindings` refuses it.
 */
export function plannedGroups(settings: GroupSettings, fleet: Fleet): PlannedGroup[] {
  const available = Object.keys(settings[sideOfFleet(fleet)].zones).sort();
  return settings.pools.flatMap((pool) => {
    const zones = available.filter((zone) => pool.zones?.includes(zone) ?? true);
    return zones.flatMap((zone) =>
      pool.purchase.map((purchase) => ({
        pool: pool.name,
        zone,
        purchase,
        name: groupName(
          settings.workers.groupName,
          { cluster: settings.clusterTag, pool: pool.name, zone, purchase },
          suffixOf(fleet, settings),
        ),
      })),
    );
  });
}
