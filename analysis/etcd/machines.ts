/** The machines of a control-plane member. Its API server and etcd share one machine, or have one each. */
import { z } from "zod";

/** A member's Auto Scaling groups, each with one instance. */
export const MemberGroups = z.object({
  /** The group of the machine with etcd and its volume. */
  group: z.string(),
  /** The group of the API server's machine, if it has a separate one. */
  apiGroup: z.string().optional(),
});
export type MemberGroups = z.output<typeof MemberGroups>;

/** The groups in termination order. The API server goes first, because it may know only its own etcd member. */
export const groupsOf = ({ group, apiGroup }: MemberGroups): readonly string[] =>
  apiGroup === undefined ? [group] : [apiGroup, group];
