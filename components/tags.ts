/** Tags by which the resources of a cluster are found. */
import { CLUSTER_TAG } from "../analysis/vpc/select.ts";

export type Tags = Readonly<Record<string, string>>;

/** Source: EC2 user guide, tag restrictions. */
const MAX_VALUE_LENGTH = 256;

/**
 * `Name` may be truncated, because stages look up only VPCs by it, and a VPC name that is too long is refused. Recovery
 * (analysis/recovery/) leaves ambiguous matches to the user.
 */
export const tagsOf = (clusterTag: string, name: string, more: Tags = {}): Record<string, string> => ({
  ...more,
  Name: Array.from(name).slice(0, MAX_VALUE_LENGTH).join(""),
  [CLUSTER_TAG]: clusterTag,
});
