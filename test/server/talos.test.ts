/** What `talosctl` prints, as its source has it (siderolabs/talos v1.13.9), read into facts. */
import { describe, expect, it } from "vitest";
import { parseMachineConfig } from "../../cluster/talos/machine-config.ts";
import { parseEtcdStatus, parseMembers, parseMounts, parseVersions } from "../../cluster/talos/output.ts";
import { machineConfigText } from "./samples.ts";

const VERSION = `Client:
	Tag:         v1.13.9
	SHA:         0000000
	Built:${" "}
	Go version:  go1.26.4
	OS/Arch:     linux/amd64
Server:
	NODE:        10.0.0.1
	Tag:         v1.13.8
	SHA:         0000000
	OS/Arch:     linux/amd64
	Enabled:     RBAC
`;

const MEMBERS = `NODE       ID                 HOSTNAME   PEER URLS               CLIENT URLS             LEARNER
10.0.0.1   0a0b0c0d0e0f1011   old-1      https://10.0.0.1:2380   https://10.0.0.1:2379   false
10.0.0.1   f0b0c0d0e0f10112   big        https://10.0.0.9:2380                           true
`;

const STATUS = `NODE       MEMBER             DB SIZE   IN USE            LEADER             RAFT INDEX   RAFT TERM   RAFT APPLIED INDEX   LEARNER   PROTOCOL   STORAGE   ERRORS
10.0.0.1   0a0b0c0d0e0f1011   21 MB     9.4 MB (44.52%)   0a0b0c0d0e0f1011   53391        4           53391                false     3.6.12     3.6.0     
`;

const MOUNTS = `NODE       FILESYSTEM   SIZE(GB)   USED(GB)   AVAILABLE(GB)   PERCENT USED   MOUNTED ON
10.0.0.1   /dev/sda6    52.40      10.10      42.30           19.27%         /var
10.0.0.1   /dev/sdb1    99.95      0.75       99.20           0.75%          /var/mnt/data
`;

describe("talosctl's output", () => {
  it("has both versions, and only its own where the machine is silent", () => {
    expect(parseVersions(VERSION)).toEqual({ client: "v1.13.9", server: "v1.13.8" });
    expect(parseVersions(VERSION.slice(0, VERSION.indexOf("\tNODE")))).toEqual({
      client: "v1.13.9",
      server: null,
    });
  });

  it("has the members, a learner without client URLs among them, with ids as etcdctl prints them", () => {
    expect(parseMembers(MEMBERS)).toEqual([
      {
        id: "a0b0c0d0e0f1011",
        name: "old-1",
        peerURLs: ["https://10.0.0.1:2380"],
        clientURLs: ["https://10.0.0.1:2379"],
        isLearner: false,
      },
      {
        id: "f0b0c0d0e0f10112",
        name: "big",
        peerURLs: ["https://10.0.0.9:2380"],
        clientURLs: [],
        isLearner: true,
      },
    ]);
  });

  it("has a member's state", () => {
    expect(parseEtcdStatus(STATUS, "10.0.0.1", "aaaa")).toEqual([
      {
        endpoint: "10.0.0.1",
        clusterId: "aaaa",
        memberId: "a0b0c0d0e0f1011",
        version: "3.6.12",
        dbSize: 21e6,
        revision: 0,
        raftIndex: 53391,
        isLeader: true,
        isLearner: false,
        errors: [],
      },
    ]);
  });

  it("has the mounts with their free space", () => {
    expect(parseMounts(MOUNTS)).toEqual([
      { filesystem: "/dev/sda6", path: "/var", freeBytes: 42.3e9 },
      { filesystem: "/dev/sdb1", path: "/var/mnt/data", freeBytes: 99.2e9 },
    ]);
  });

  it("is refused where it is no such table", () => {
    expect(() => parseMembers("rpc error: unavailable")).toThrow("printed no table");
  });
});

describe("a machine config", () => {
  it("gives the endpoint as issuer where nothing else is said, and lists as they are", () => {
    const plain = parseMachineConfig(machineConfigText());
    expect(plain).toMatchObject({
      type: "controlplane",
      hostname: "old-1",
      endpoint: "https://10.0.0.1:6443",
      issuers: ["https://10.0.0.1:6443"],
      kubePrism: true,
    });
    const args = {
      "service-account-issuer": ["https://b", "https://a"],
      "api-audiences": "https://b,https://a",
    };
    expect(parseMachineConfig(machineConfigText({ extraArgs: args }))).toMatchObject({
      issuers: ["https://b", "https://a"],
      audiences: ["https://b", "https://a"],
    });
  });

  it("tells whether keys are equal, and never a key", () => {
    const [one, same, other] = ["topsecret", "topsecret", "another"].map((token) =>
      parseMachineConfig(machineConfigText({ token })),
    );
    expect(one?.shared["cluster.token"]).toBe(same?.shared["cluster.token"]);
    expect(one?.shared["cluster.token"]).not.toBe(other?.shared["cluster.token"]);
    expect(JSON.stringify(one)).not.toContain("topsecret");
    expect(one?.clusterId).toMatch(/^[0-9a-f]{16}$/);
  });

  it("is found among several documents, with the hostname of another", () => {
    const several = `${machineConfigText({ hostname: null })}---\napiVersion: v1alpha1\nkind: HostnameConfig\nhostname: big\n`;
    expect(parseMachineConfig(several).hostname).toBe("big");
  });

  it("says what is wrong with a text that is none, without any of it", () => {
    expect(() => parseMachineConfig("token: topsecret")).toThrow(/^is not a machine config/);
    expect(() => parseMachineConfig("a: [topsecret")).toThrow(/^is not valid YAML: \w+ in line 1$/);
  });
});
