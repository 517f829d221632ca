/** The old clusters that the lab can build, by the tool that owns them. */
import { buildClusterApi } from "./cluster-api.ts";
import { buildKops } from "./kops.ts";
import { buildTerraform } from "./terraform.ts";

export const SHAPES = { kops: buildKops, terraform: buildTerraform, "cluster-api": buildClusterApi } as const;
export type ShapeName = keyof typeof SHAPES;

export const isShape = (name: string): name is ShapeName => Object.hasOwn(SHAPES, name);
