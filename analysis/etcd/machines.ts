/** On which machines a member of the control plane runs: its API server and its etcd are on one, or on one each. */
import { z } from "zod";

/** Auto Scaling groups of one machine each, as the member's commands are given them. */
export const MemberGroups = z.object({
  /** Of the machine with etcd and the volume. */
  group: z.string(),
  /** Of the API server's machine, where that is another one. */
  apiGroup: z.string().optional(),
});
export type MemberGroups = z.output<typeof MemberGroups>;

/** In the order in which their machines are ended: an API server may know no other member of etcd than its own. */
export const groupsOf = ({ group, apiGroup }: MemberGroups): readonly string[] =>
  apiGroup === undefined ? [group] : [apiGroup, group];
