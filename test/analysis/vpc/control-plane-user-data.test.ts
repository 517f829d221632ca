import { expect, it } from "vitest";
import {
  memberUserDataFindings,
  renderMemberUserData,
  type Runs,
} from "../../../analysis/vpc/control-plane-user-data.ts";

const member = { runs: "all", cluster: "prod", member: "etcd-a", volume: "vol-0a" } as const;

it("tells the machine its cluster, its member and the volume with its data", () => {
  expect(renderMemberUserData(null, member)).toContain(
    "/etc/kubernetes/control-plane.sh 'prod' --member='etcd-a' --etcd-volume='vol-0a' \\\n",
  );
  expect(renderMemberUserData(null, member)).not.toMatch(/\{\w+\}/);
});

it("leaves to the shell what is the shell's", () => {
  expect(renderMemberUserData("{member} ${member} {other}", member)).toBe("etcd-a ${member} {other}");
});

it("tells each of two machines what is its own", () => {
  const api = renderMemberUserData(null, { ...member, runs: "api-server" });
  expect(api).toContain("/etc/kubernetes/api-server.sh 'prod' --member='etcd-a' \\\n");
  expect(api).not.toContain("vol-0a");
  expect(renderMemberUserData(null, { ...member, runs: "etcd" })).toContain(
    "/etc/kubernetes/etcd.sh 'prod' --member='etcd-a' --etcd-volume='vol-0a'\n",
  );
});

const judge = (template: string | null, runs: Runs = "all") =>
  memberUserDataFindings(
    template,
    [
      { ...member, runs },
      { ...member, runs, member: "etcd-b", volume: "vol-0b" },
    ],
    "x",
  ).map(({ code, severity, message }) => `${severity} ${code}: ${message}`);

it("has nothing against the default one, nor against as much as EC2 takes", () => {
  for (const runs of ["all", "api-server", "etcd"] as const) expect(judge(null, runs)).toEqual([]);
  expect(judge(`{volume}${"#".repeat(16 * 1024 - "vol-0a".length)}`)).toEqual([]);
});

it("refuses what is too long, and what starts a member without its data", () => {
  expect(judge(`{volume}${"ä".repeat(8 * 1024)}`)).toEqual([
    "refuse USER-DATA-LENGTH: the user data of a member has up to 16390 bytes",
  ]);
  expect(judge("mount vol-0a")).toEqual(["refuse USER-DATA-VOLUME: does not name the volume of etcd-b"]);
});

it("refuses a label with which no kubelet starts", () => {
  expect(judge("{volume} --node-labels=pool=a,node-role.kubernetes.io/control-plane=")).toEqual([
    "refuse USER-DATA-LABEL: makes the kubelet set the label node-role.kubernetes.io/control-plane",
  ]);
  expect(judge("{volume} --node-labels='pool=a,node.kubernetes.io/pool=b'")).toEqual([]);
});

it("refuses an API server that would take the volume of etcd's machine", () => {
  expect(judge("mount {volume}", "api-server")).toEqual([
    "refuse USER-DATA-VOLUME: names the volume of etcd-a, etcd-b, which belongs to the separate etcd machine (`etcdGroup`)",
  ]);
  expect(judge("start", "etcd")).toEqual([
    "refuse USER-DATA-VOLUME: does not name the volume of etcd-a, etcd-b",
  ]);
});
