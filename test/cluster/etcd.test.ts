import { describe, expect, it } from "vitest";
import { hexIds, parseEndpointStatus } from "../../cluster/etcd/output.ts";

describe("what etcdctl prints", () => {
  it("keeps ids of 64 bits whole, as etcd's tables show them", () => {
    const text = '{"a":18446744073709551615,"b": [9007199254740993], "c":"12345678901234567890","d":42}';
    expect(JSON.parse(hexIds(text))).toEqual({
      a: "0xffffffffffffffff",
      b: ["0x20000000000001"],
      c: "12345678901234567890",
      d: 42,
    });
  });

  it("is read with small ids too, and with --hex as without", () => {
    const status = (id: string): string =>
      `[{"Endpoint":"x","Status":{"header":{"cluster_id":${id},"member_id":255,"revision":1},"version":"3.6.1","dbSize":1,"leader":255}}]`;
    const facts = {
      clusterId: "ffffffffffffffff",
      memberId: "ff",
      isLeader: true,
      isLearner: false,
      errors: [],
    };
    expect(parseEndpointStatus(status("18446744073709551615"))[0]).toMatchObject(facts);
    expect(parseEndpointStatus(status('"ffffffffffffffff"'))[0]).toMatchObject(facts);
    expect(() => parseEndpointStatus("[{}]")).toThrow();
  });
});
