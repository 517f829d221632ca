/** Conditions on names: where the zone and its resolvers lead. */
import type { DnsAnswer, RecordFacts } from "../../analysis/aws.ts";
import type { ConditionCall } from "../../analysis/conditions/index.ts";
import { account, balancer, instance } from "../analysis/vpc/aws.ts";
import { world, type Case } from "./case.ts";

const pointing = {
  condition: "records-point-to",
  with: {
    zoneId: "Z1",
    names: ["shop.example.com", "*.apps.example.com"],
    target: { balancer: "web-migration" },
  },
} satisfies ConditionCall;

const toMember = {
  condition: "records-point-to",
  with: { zoneId: "Z1", names: ["api.example.com"], target: { group: "members-a" } },
} satisfies ConditionCall;

const NEW = "web-migration-0123.elb.eu-central-1.amazonaws.com";
const OLD = "web-0123.elb.eu-central-1.amazonaws.com";
const cname = (record: string, value: string, more: Partial<RecordFacts> = {}): RecordFacts => ({
  zoneId: "Z1",
  name: record,
  type: "CNAME",
  ttlSeconds: 60,
  values: [value],
  ...more,
});
const answer = (asked: string, value: string, more: Partial<DnsAnswer> = {}): DnsAnswer => ({
  name: asked,
  resolver: "10.0.0.2:53",
  chain: [
    { name: asked, type: "CNAME", value, ttlSeconds: 42 },
    { name: value, type: "A", value: "10.1.0.9", ttlSeconds: 60 },
  ],
  error: null,
  ...more,
});
const zone = account({
  loadBalancers: [balancer("web"), balancer("web-migration")],
  records: [cname("shop.example.com", NEW), cname("*.apps.example.com", NEW)],
});
const answers = [answer("shop.example.com", NEW), answer("probe.apps.example.com", NEW.toUpperCase())];

const byOwnName = (...records: RecordFacts[]) => ({
  ...world(),
  aws: account({
    instances: [instance("i-1", "new", { group: "members-a", privateIp: "10.1.0.9" })],
    records: [cname("api.example.com", "first.example.com."), ...records],
  }),
  dns: [answer("api.example.com", "first.example.com")],
});

export const dnsCases: readonly Case[] = [
  {
    says: "records-point-to: a CNAME on a name with the member's address",
    demand: toMember,
    world: byOwnName(cname("first.example.com", "10.1.0.9", { type: "A" })),
    finds: [],
  },
  {
    says: "records-point-to: a CNAME on a name with another address",
    demand: toMember,
    world: byOwnName(cname("first.example.com", "10.0.0.9", { type: "A" })),
    finds: ["hold RECORD-ELSEWHERE"],
  },
  {
    says: "records-point-to: a CNAME on a name that the zone does not have",
    demand: toMember,
    world: byOwnName(),
    finds: ["hold RECORD-ELSEWHERE"],
  },
  {
    says: "records-point-to: zone and resolvers agree, whatever the case and the final dot",
    demand: pointing,
    world: {
      ...world(),
      aws: {
        ...zone,
        records: [cname("Shop.example.com.", `${NEW}.`), cname("\\052.apps.example.com", NEW)],
      },
      dns: answers,
    },
    finds: [],
  },
  {
    says: "records-point-to: a TXT record beside it is no matter",
    demand: pointing,
    world: {
      ...world(),
      aws: { ...zone, records: [...zone.records, cname("shop.example.com", "v=1", { type: "TXT" })] },
      dns: answers,
    },
    finds: [],
  },
  {
    says: "records-point-to: a resolver still has the old answer",
    demand: pointing,
    world: {
      ...world(),
      aws: zone,
      dns: [...answers, answer("shop.example.com", OLD, { resolver: "10.0.0.3:53" })],
    },
    finds: ["hold DNS-STALE"],
    names: "10.0.0.3:53",
  },
  {
    says: "records-point-to: the zone leads elsewhere, or has no record, or one in another zone",
    demand: pointing,
    world: {
      ...world(),
      aws: {
        ...zone,
        records: [cname("shop.example.com", OLD), cname("*.apps.example.com", NEW, { zoneId: "Z2" })],
      },
      dns: answers,
    },
    finds: ["hold RECORD-ELSEWHERE", "hold RECORD-ABSENT"],
  },
  {
    says: "records-point-to: in front of a switch that was cut short, one name is here and one there",
    demand: {
      ...pointing,
      with: { ...pointing.with, target: { balancer: "web" }, orTo: { balancer: "web-migration" } },
    },
    world: {
      ...world(),
      aws: { ...zone, records: [cname("shop.example.com", OLD), cname("*.apps.example.com", NEW)] },
      dns: [...answers, answer("shop.example.com", OLD, { resolver: "10.0.0.3:53" })],
    },
    finds: [],
  },
  {
    says: "records-point-to: in front of a switch, elsewhere is elsewhere",
    demand: {
      ...pointing,
      with: { ...pointing.with, target: { balancer: "web" }, orTo: { balancer: "web-migration" } },
    },
    world: {
      ...world(),
      aws: {
        ...zone,
        records: [cname("shop.example.com", "else.example.com"), zone.records[1] ?? cname("", "")],
      },
      dns: answers,
    },
    finds: ["hold RECORD-ELSEWHERE"],
  },
  {
    says: "records-point-to: a machine of a group, wherever it is now",
    demand: toMember,
    world: {
      ...world(),
      aws: {
        ...zone,
        instances: [
          instance("i-9", "old", { group: "members-a", state: "shutting-down", privateIp: "10.0.0.9" }),
          instance("i-1", "new", { group: "members-a", privateIp: "10.1.0.9" }),
          instance("i-2", "new", { group: "members-b", privateIp: "10.1.0.10" }),
        ],
        records: [cname("api.example.com", "10.1.0.9", { type: "A" })],
      },
      dns: [
        {
          ...answer("api.example.com", ""),
          chain: [{ name: "api.example.com", type: "A", value: "10.1.0.9", ttlSeconds: 60 }],
        },
      ],
    },
    finds: [],
  },
  {
    says: "records-point-to: no machine of the group runs",
    demand: toMember,
    world: { ...world(), aws: zone, dns: answers },
    finds: ["hold BALANCER-ABSENT"],
    names: "a running machine of Auto Scaling group members-a",
  },
  {
    says: "records-point-to: two records of one name, one of them old",
    demand: pointing,
    world: {
      ...world(),
      aws: { ...zone, records: [...zone.records, cname("shop.example.com", OLD)] },
      dns: answers,
    },
    finds: ["hold RECORD-ELSEWHERE"],
  },
  {
    says: "records-point-to: a resolver that does not answer, and a name nobody was asked for",
    demand: pointing,
    world: {
      ...world(),
      aws: zone,
      dns: [answer("shop.example.com", NEW, { chain: [], error: "SERVFAIL" })],
    },
    finds: ["hold DNS-NO-ANSWER", "hold DNS-UNASKED"],
  },
  {
    says: "records-point-to: an address without the name leads nobody knows where",
    demand: pointing,
    world: {
      ...world(),
      aws: zone,
      dns: [
        ...answers,
        answer("shop.example.com", "", {
          chain: [{ name: "shop.example.com", type: "A", value: "10.1.0.9", ttlSeconds: 5 }],
        }),
      ],
    },
    finds: ["hold DNS-STALE"],
  },
  {
    says: "records-point-to: no such load balancer",
    demand: pointing,
    world: { ...world(), aws: { ...zone, loadBalancers: [balancer("web")] }, dns: answers },
    finds: ["hold BALANCER-ABSENT"],
  },
  {
    says: "records-point-to: no resolver was asked",
    demand: pointing,
    world: { ...world(), aws: zone },
    finds: ["hold NOT-DECIDED"],
  },
];
