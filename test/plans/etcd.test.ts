/** The etcd identity to which a preview binds irreversible commands. */
import { expect, it } from "vitest";
import { etcdIdentity } from "../../plans/etcd.ts";

const answer = (memberId: string, clusterId = "c") => ({
  endpoint: `https://${memberId}:2379`,
  ...{ memberId, clusterId, version: "3.6.5", dbSize: 1, revision: 1, raftIndex: 1 },
  ...{ isLeader: false, isLearner: false, errors: [] },
});
const member = (id: string) => ({ id, name: id, learner: false, started: true, healthy: true });

it("members that are silent now belong to etcd too", () => {
  const etcd = [answer("2"), answer("3")];
  expect(etcdIdentity({ etcd, members: ["1", "2", "3"].map(member) })).toEqual({
    clusterId: "c",
    members: ["1", "2", "3"],
  });
  expect(etcdIdentity({ etcd })?.members).toEqual(["2", "3"]);
  expect(etcdIdentity({ etcd: [...etcd, answer("9", "other")] })?.members).toEqual(["2", "3"]);
  expect(etcdIdentity({})).toBeUndefined();
});
