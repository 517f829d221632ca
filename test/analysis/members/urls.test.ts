import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { currentEndpoints, isAddress, peerUrlsAt } from "../../../analysis/etcd/urls.ts";
import { hostOf } from "../../../analysis/support/hosts.ts";

const octet = fc.integer({ min: 0, max: 255 });
const ipv4 = fc.tuple(octet, octet, octet, octet).map((parts) => parts.join("."));
const address = fc.oneof(ipv4, fc.ipV6());
const name = fc.domain().filter((text) => !/\d$/.test(text));
const urlAt = (host: string, port: number): string =>
  `https://${host.includes(":") ? `[${host}]` : host}:${port}`;
const port = fc.integer({ min: 1, max: 65_535 }).filter((one) => one !== 443);

describe("peer URLs of a member at another address", () => {
  it("have the new address and the old port where they were addresses, and are known as it then", () => {
    fc.assert(
      fc.property(address, address, port, (from, to, number) => {
        const [moved = ""] = peerUrlsAt([urlAt(from, number)], to);
        expect(moved).toBe(urlAt(to, number));
        expect(peerUrlsAt([moved], to)).toEqual([moved]);
      }),
    );
  });

  it("stay as they are where they are names", () => {
    fc.assert(
      fc.property(name, address, port, (host, to, number) => {
        expect(peerUrlsAt([urlAt(host, number)], to)).toEqual([urlAt(host, number)]);
      }),
    );
  });

  it("are not doubled when two of them meet", () => {
    expect(peerUrlsAt(["https://10.0.0.1:2380", "https://10.0.0.2:2380"], "10.1.0.1")).toEqual([
      "https://10.1.0.1:2380",
    ]);
  });
});

describe("endpoints", () => {
  const groups = [
    { group: "cp-a", addresses: ["10.1.0.1"] },
    { group: "cp-b", addresses: [] },
    { group: "cp-c", addresses: ["fd00::3"] },
  ];
  const at = (...endpoints: readonly string[]) =>
    currentEndpoints({ endpoints, groups, scheme: "https", port: 2379 });

  it("that are all names follow by themselves", () => {
    expect(at("https://etcd-a.example:2379", "https://etcd-b.example:2379")).toEqual([
      "https://etcd-a.example:2379",
      "https://etcd-b.example:2379",
    ]);
  });

  it("are told by the running instances as soon as one is an address", () => {
    const now = ["https://10.1.0.1:2379", "https://[fd00::3]:2379"];
    expect(at("https://10.0.0.1:2379")).toEqual(now);
    expect(at("https://etcd-a.example:2379", "https://10.0.0.2:2379")).toEqual(now);
  });
});

it("tells addresses from names", () => {
  expect(["https://10.0.0.1:2379", "http://[::1]:2379"].map(isAddress)).toEqual([true, true]);
  expect(["https://etcd-1:2379", "https://10.example.com", "nonsense"].map(isAddress)).toEqual([
    false,
    false,
    false,
  ]);
  expect(hostOf("http://[::1]:2379")).toBe("::1");
});
