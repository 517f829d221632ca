import { describe, expect, it } from "vitest";
import { readFiles } from "../../cluster/files/index.ts";

const read = (...texts: readonly string[]) =>
  readFiles(texts.map((text, index) => ({ name: `file-${index + 1}`, text })));

const header = '"header":{"cluster_id":14841639068965178418,"member_id":10276657743932975437,"raft_term":2}';
const OLD =
  '{"ID":10276657743932975437,"name":"srv-old","peerURLs":["https://10.0.0.1:2380"],"clientURLs":["https://10.0.0.1:2379"]}';
const NEW =
  '{"ID":9372538179322589801,"name":"srv-new","peerURLs":["https://10.0.0.2:2380"],"clientURLs":["https://10.0.0.2:2379"],"isLearner":true}';
const UNSTARTED = '{"ID":7,"peerURLs":["https://10.0.0.3:2380"],"isLearner":true}';
const members = (...all: readonly string[]): string => `{${header},"members":[${all.join(",")}]}`;
const status = (id: string, more = ""): string =>
  `{"Endpoint":"https://x${id.length}:2379","Status":{"header":{"cluster_id":14841639068965178418,"member_id":${id},"revision":9},"version":"3.6.1","dbSize":20480,"leader":10276657743932975437,"raftIndex":8,"raftTerm":2${more}}}`;
const HEALTH =
  '[{"endpoint":"https://10.0.0.1:2379","health":true,"took":"2ms"},{"endpoint":"https://10.0.0.2:2379","health":false,"took":"5s","error":"context deadline exceeded"}]';

describe("etcd's members", () => {
  it("are the list, joined with what each says of itself", () => {
    const { world, problems } = read(
      members(OLD, NEW),
      `[${status("10276657743932975437")},${status("9372538179322589801", ',"isLearner":true')}]`,
    );
    expect(problems).toEqual([]);
    expect(world.members).toEqual([
      { id: "8e9e05c52164694d", name: "srv-old", learner: false, started: true, healthy: true },
      { id: "8211f1d0f64f3269", name: "srv-new", learner: true, started: true, healthy: true },
    ]);
    expect(world.etcd?.map(({ clusterId, isLearner }) => [clusterId, isLearner])).toEqual([
      ["cdf818194e3a8c32", false],
      ["cdf818194e3a8c32", true],
    ]);
  });

  it("are unhealthy where they are silent, and nameless until they start", () => {
    expect(read(members(OLD, NEW, UNSTARTED), HEALTH).world.members).toEqual([
      { id: "8e9e05c52164694d", name: "srv-old", learner: false, started: true, healthy: true },
      { id: "8211f1d0f64f3269", name: "srv-new", learner: true, started: true, healthy: false },
      { id: "7", name: "10.0.0.3", learner: true, started: false, healthy: false },
    ]);
  });

  it("are not known where nothing says how one of them is: `endpoint status` leaves the silent ones out", () => {
    const { world, problems } = read(members(OLD, NEW), `[${status("10276657743932975437")}]`);
    expect(world.members).toBeUndefined();
    expect(problems).toMatchObject([
      { severity: "warn", message: "no file shows the health or role of srv-new, so votes are not counted" },
    ]);
  });

  it("are not voters because `member list --hex` says nothing of learners", () => {
    const hex =
      '{"header":{"cluster_id":"cdf818194e3a8c32","member_id":"8e9e05c52164694d","raft_term":2},"members":[{"ID":"8211f1d0f64f3269","name":"srv-new","peerURLs":["https://10.0.0.2:2380"],"clientURLs":["https://10.0.0.2:2379"]}]}';
    const health = '[{"endpoint":"https://10.0.0.2:2379","health":true,"took":"2ms"}]';
    expect(read(hex, health).world.members).toBeUndefined();
    expect(read(hex, `[${status("9372538179322589801", ',"isLearner":true')}]`).world.members).toEqual([
      { id: "8211f1d0f64f3269", name: "srv-new", learner: true, started: true, healthy: true },
    ]);
  });
});
