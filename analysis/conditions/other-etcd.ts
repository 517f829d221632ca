/** The conditions on etcd's members, applied to another etcd cluster on the same machines. */
import { z } from "zod";
import { inCluster } from "../etcd/health.ts";
import { required } from "../unread.ts";
import type { WorldWith } from "../world.ts";
import { condition } from "./condition.ts";
import { etcdMembers, memberMovable } from "./members.ts";

function factsOf({ otherEtcd }: WorldWith<"otherEtcd">, cluster: string) {
  const { etcd, members } = required(otherEtcd[cluster]);
  return { etcd: required(etcd), members: required(members) };
}

export const otherEtcdMembers = condition(
  etcdMembers.params.extend({ cluster: z.string() }),
  (world, { cluster, ...params }) =>
    inCluster(cluster, etcdMembers.judge({ ...world, ...factsOf(world, cluster) }, params)),
  ["otherEtcd"],
);

export const otherMemberMovable = condition(
  memberMovable.params.extend({ cluster: z.string() }),
  (world, { cluster, ...params }) =>
    inCluster(cluster, memberMovable.judge({ ...world, ...factsOf(world, cluster) }, params)),
  ["aws", "otherEtcd"],
);
