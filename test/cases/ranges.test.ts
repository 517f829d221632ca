/** NET-01 and NET-05: whether two VPCs can be connected at all. */
import { describe } from "vitest";
import type { RangeSettings } from "../../analysis/vpc/settings.ts";
import { coversKinds } from "./kinds.ts";
import { judged, type Case, type Outcome } from "./kit.ts";

/** Calico's pool of pod addresses. */
const network = (spec: object = { vxlanMode: "CrossSubnet" }): Case["files"] => ({
  "pools.json": [
    {
      apiVersion: "crd.projectcalico.org/v1",
      kind: "IPPool",
      metadata: { name: "default-ipv4-ippool", uid: "uid-pool" },
      spec: { cidr: "10.244.0.0/16", ipipMode: "Never", ...spec },
    },
  ],
});

describe("ranges of two VPCs, of pods and of Services", () => {
  coversKinds({ "NET-01": 7 });
  const place = (name: string, cidrs: readonly string[]): RangeSettings["old"] => ({
    name,
    cidrs,
    zones: {},
  });
  const ranges = (
    name: string,
    old: readonly string[],
    fresh: string,
    pods: string,
    services: string,
    expected: Outcome,
    podsAreVpcAddresses = false,
  ): Case => ({
    name: `NET-01: ${name}`,
    files: { ...network(), "vpcs.json": JSON.stringify({ Vpcs: [] }) },
    ranges: { old: place("old", old), new: place("new", [fresh]), pods, services, podsAreVpcAddresses },
    ask: { action: "connect-vpcs" },
    expect: expected,
    ...(expected === "REJECT" ? { codes: ["RANGE-OVERLAP"] } : {}),
  });
  const [POD, SERVICE] = ["10.244.0.0/16", "10.96.0.0/12"];
  judged([
    ranges("a VPC in a VPC", ["10.0.0.0/16"], "10.0.128.0/17", POD, SERVICE, "REJECT"),
    ranges(
      "pods around the new one",
      ["10.0.0.0/16"],
      "100.96.0.0/16",
      "100.64.0.0/10",
      "172.20.0.0/16",
      "REJECT",
    ),
    ranges(
      "a one-way test passes this",
      ["192.168.0.0/16"],
      "10.8.0.0/16",
      "10.0.0.0/8",
      "172.20.0.0/16",
      "REJECT",
    ),
    ranges("Services in the new one", ["10.0.0.0/16"], "172.20.0.0/18", POD, "172.20.0.0/19", "REJECT"),
    ranges("a secondary range", ["10.0.0.0/16", "10.50.0.0/16"], "10.50.0.0/20", POD, SERVICE, "REJECT"),
    ranges("all apart", ["10.0.0.0/16"], "10.1.0.0/16", POD, SERVICE, "PROCEED"),
    ranges(
      "pods with addresses of their VPC",
      ["10.0.0.0/16"],
      "10.1.0.0/16",
      "10.0.0.0/18",
      "172.20.0.0/16",
      "PROCEED",
      true,
    ),
    ranges("two halves of one range", ["10.0.0.0/17"], "10.0.128.0/17", POD, SERVICE, "PROCEED"),
    ranges("the same range twice", ["10.0.0.0/16"], "10.0.0.0/16", POD, SERVICE, "REJECT"),
    {
      ...ranges(
        "a range that the config does not tell",
        ["10.0.0.0/16"],
        "10.1.0.0/16",
        POD,
        SERVICE,
        "REJECT",
      ),
      files: {
        ...network(),
        "vpcs.json": JSON.stringify({
          Vpcs: [
            {
              VpcId: "vpc-old",
              State: "available",
              CidrBlock: "10.0.0.0/16",
              CidrBlockAssociationSet: [
                { CidrBlock: "10.1.0.0/20", CidrBlockState: { State: "associated" } },
              ],
              Tags: [{ Key: "Name", Value: "old" }],
            },
          ],
        }),
      },
      codes: ["RANGE-UNTOLD"],
    },
    {
      ...ranges("a range by one of its addresses", ["10.0.5.0/16"], "10.1.0.0/16", POD, SERVICE, "PROCEED"),
      files: {
        ...network(),
        "vpcs.json": JSON.stringify({
          Vpcs: [{ VpcId: "vpc-old", CidrBlock: "10.0.0.0/16", Tags: [{ Key: "Name", Value: "old" }] }],
        }),
      },
    },
    {
      ...ranges("all apart", ["10.0.0.0/16"], "10.1.0.0/16", POD, SERVICE, "REJECT"),
      name: "NET-05: pods that send plain packets (calico#2577)",
      files: { ...network({ vxlanMode: "Never" }), "vpcs.json": JSON.stringify({ Vpcs: [] }) },
      codes: ["PODS-UNREACHABLE"],
    },
    {
      ...ranges("all apart", ["10.0.0.0/16"], "10.1.0.0/16", POD, SERVICE, "PROCEED"),
      name: "NET-05: a pool for addresses of load balancers",
      files: {
        ...network({ vxlanMode: "Never", allowedUses: ["LoadBalancer"] }),
        "vpcs.json": JSON.stringify({ Vpcs: [] }),
      },
    },
    {
      ...ranges("all apart", ["10.0.0.0/16"], "10.1.0.0/16", POD, SERVICE, "REJECT"),
      name: "NET-05: Cilium with native routing",
      files: {
        "config.json": [
          {
            apiVersion: "v1",
            kind: "ConfigMap",
            metadata: { name: "cilium-config", namespace: "kube-system", uid: "uid-cilium" },
            data: { "routing-mode": "native", ipam: "cluster-pool" },
          },
        ],
        "vpcs.json": JSON.stringify({ Vpcs: [] }),
      },
      codes: ["PODS-UNREACHABLE"],
    },
  ]);
});
