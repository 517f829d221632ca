import { describe, expect, it } from "vitest";
import type { DnsAnswer, RecordFacts } from "../../../analysis/aws.ts";
import { answerPointsTo, resolveTarget, recordPointsTo } from "../../../analysis/vpc/dns-target.ts";
import { account, balancer } from "./aws.ts";

const record = (type: string, ...values: readonly string[]): RecordFacts => ({
  zoneId: "Z1",
  name: "api.example.com",
  type,
  ttlSeconds: 60,
  values,
});
const answer = (...chain: readonly (readonly [string, string])[]): DnsAnswer => ({
  name: "api.example.com",
  resolver: "10.0.0.2:53",
  chain: chain.map(([type, value]) => ({ name: "api.example.com", type, value, ttlSeconds: 5 })),
  error: null,
});

describe("addresses of machines", () => {
  const lead = resolveTarget({ addresses: ["10.1.0.2", "10.1.0.1"] }, account());
  if (lead === null) throw new Error("addresses are always there");

  it("are what the record has, no one more and no one less", () => {
    expect(recordPointsTo(record("A", "10.1.0.1", "10.1.0.2"), lead)).toBe(true);
    expect(recordPointsTo(record("A", "10.1.0.1"), lead)).toBe(false);
    expect(recordPointsTo(record("A", "10.1.0.1", "10.1.0.2", "10.0.0.1"), lead)).toBe(false);
    expect(recordPointsTo(record("CNAME", "old.elb.example"), lead)).toBe(false);
  });

  it("are what resolvers answer: one that still leads by a load balancer is stale, whatever its addresses", () => {
    expect(answerPointsTo(answer(["A", "10.1.0.1"], ["A", "10.1.0.2"]), lead)).toBe(true);
    expect(answerPointsTo(answer(["CNAME", "old.elb.example"], ["A", "10.0.0.9"]), lead)).toBe(false);
    expect(answerPointsTo(answer(["A", "10.1.0.1"], ["A", "10.0.0.1"]), lead)).toBe(false);
    expect(answerPointsTo(answer(), lead)).toBe(false);
    expect(answerPointsTo({ ...answer(["A", "10.1.0.1"]), error: "SERVFAIL" }, lead)).toBe(false);
  });
});

describe("a load balancer", () => {
  const facts = account({ loadBalancers: [balancer("api", { dnsName: "API.elb.example" })] });

  it("is known by its name, since its addresses change", () => {
    const lead = resolveTarget({ balancer: "api" }, facts);
    if (lead === null) throw new Error("it is there");
    expect(recordPointsTo(record("CNAME", "api.elb.example."), lead)).toBe(true);
    expect(answerPointsTo(answer(["CNAME", "api.elb.example"], ["A", "10.1.0.9"]), lead)).toBe(true);
    expect(answerPointsTo(answer(["A", "10.1.0.9"]), lead)).toBe(false);
  });

  it("that is not there leads nowhere", () => {
    expect(resolveTarget({ balancer: "other" }, facts)).toBeNull();
  });
});
