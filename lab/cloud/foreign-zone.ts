/** A zone at another DNS provider: the lab's name servers answer for it, and Route 53 does not list it. */
import { LabError } from "../cluster/errors.ts";
import { recordName } from "./endpoint/names.ts";
import type { World } from "./world.ts";

export interface ForeignZone {
  /** Sets a CNAME. At the apex it is flattened to the target's addresses and TTL. */
  point(name: string, target: string, ttlSeconds: number): void;
}

export function foreignZone(world: World, apex: string): ForeignZone {
  const zone = { id: `foreign/${recordName(apex)}`, name: recordName(apex), foreign: true };
  return {
    point: (given, target, ttlSeconds) => {
      const name = recordName(given);
      if (!`.${name}`.endsWith(`.${zone.name}`))
        throw new LabError(`${name} is not in the zone ${zone.name}`);
      const answer =
        name === zone.name
          ? { type: "A", ttlSeconds: null, values: [], alias: recordName(target) }
          : { type: "CNAME", ttlSeconds, values: [recordName(target)], alias: null };
      world.putForeign(zone, { zoneId: zone.id, name, ...answer });
    },
  };
}
