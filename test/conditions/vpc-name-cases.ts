/** The conditions on DNS names whose records belong to another tool. */
import type { DnsAnswer, RecordFacts } from "../../analysis/aws.ts";
import type { ConditionCall } from "../../analysis/conditions/index.ts";
import type { Inventory } from "../../analysis/inventory.ts";
import { dnsControllerOf } from "../../cluster/dns-controllers.ts";
import { pod } from "../analysis/facts.ts";
import { account, balancer, ingressService } from "../analysis/vpc/aws.ts";
import { world, type Case } from "./case.ts";

const NAME = "shop.example.com";
const [OLD, NEW] = [balancer("old").dnsName, balancer("new").dnsName];
const ZONE = { zoneId: "Z1", names: [NAME], ttlSeconds: 60, resolvers: ["public:53"] };

const record = (name: string, type: string, value: string, ttlSeconds = 60): RecordFacts => ({
  zoneId: "Z1",
  name,
  type,
  ttlSeconds,
  values: [value],
});
const alias = (more: Partial<RecordFacts> = {}): RecordFacts => ({
  ...record(NAME, "A", `dualstack.${OLD}`),
  ttlSeconds: null,
  alias: { zoneId: "ZELB", evaluatesHealth: true },
  ...more,
});
const answer = (name: string, ...addresses: readonly string[]): DnsAnswer => ({
  name,
  resolver: "public:53",
  chain: addresses.map((value) => ({ name, type: "A", value, ttlSeconds: 60 })),
  error: null,
});
const HOSTS = [answer(OLD, "10.0.0.1", "10.0.0.2"), answer(NEW, "10.1.0.1")];
const resolves = (...addresses: readonly string[]) => ({ dns: [...HOSTS, answer(NAME, ...addresses)] });

type Given = Partial<Inventory> & { records?: RecordFacts[]; dns?: DnsAnswer[]; ipv6?: boolean };

function given(says: string, demand: ConditionCall, facts: Given, finds = "", names = ""): Case {
  const { records = [alias()], dns = resolves("10.0.0.1").dns, ipv6 = false, ...cluster } = facts;
  const aws = account({ records, loadBalancers: [balancer("old", { ipv6 }), balancer("new")] });
  return {
    says: `${demand.condition}: ${says}`,
    demand,
    world: { ...world(cluster), aws, dns },
    finds: finds === "" ? [] : finds.split(", "),
    names,
  };
}

const on = (name: string, zone = {}, more = {}): ConditionCall => ({
  condition: "names-on",
  with: { zones: [{ ...ZONE, ...zone }], balancer: name, ...more },
});
const switchable = (zone = {}, more = {}): ConditionCall => ({
  condition: "names-switchable",
  with: { setting: "vpc.ingresses[0]", zones: [{ ...ZONE, ...zone }], oldBalancer: "old", ...more },
});
const running = (image: string, args: string[]) => [
  pod("dns", dnsControllerOf({ spec: { containers: [{ name: "dns", image, args }] } })),
];
const owned = (entry: string, ...args: string[]): Given => ({
  pods: running("registry.k8s.io/external-dns/external-dns:v0.18.0", ["--txt-owner-id", "prod", ...args]),
  records: [alias(), record(entry, "TXT", '"heritage=external-dns,external-dns/owner=prod"')],
});
const kops = (name: string): Given => ({
  pods: running("registry.k8s.io/kops/dns-controller:1.34.0", ["--watch-ingress=false"]),
  services: [ingressService({ dnsControllerNames: [name] })],
});
const split = { dns: [...resolves("10.0.0.1").dns, { ...answer(NAME, "10.1.0.1"), system: true }] };
const www = {
  records: [alias(), record("www.example.com", "CNAME", NAME, 3_600)],
  dns: [...resolves("10.0.0.1").dns, answer("www.example.com", "10.0.0.1")],
};
const both = { names: [NAME, "www.example.com"] };
const aaaa = { records: [alias(), alias({ type: "AAAA" })] };
const CONTROLLED = "refuse RECORD-CONTROLLED";

export const nameCases: readonly Case[] = [
  given("an alias", on("old"), {}),
  given("a balancer that has scaled", on("old"), resolves("10.0.0.2", "10.0.0.3")),
  given("addresses of both", on("old"), resolves("10.0.0.1", "10.1.0.1"), "hold DNS-STALE"),
  given("an interrupted switch", on("old", {}, { orOn: "new" }), resolves("10.1.0.1")),
  given("a CDN", on("old"), resolves("192.0.2.1"), "hold DNS-STALE"),
  given("unknown addresses", on("old"), { dns: [answer(NAME, "10.0.0.1")] }, "hold NOT-DECIDED"),
  given("the public view", on("old"), split),
  given("the private view", on("new", { zoneId: undefined, resolvers: [] }), split),
  given("a CNAME to a listed name", on("old", both), www),
  given("no record", on("old"), { records: [] }, "hold RECORD-ABSENT"),
  given("no balancer", on("other"), {}, "hold BALANCER-ABSENT"),
  given("set back", on("new"), owned(NAME), "hold RECORD-ELSEWHERE, hold DNS-STALE", "cause is external-dns"),

  given("an empty AAAA alias", switchable(), aaaa),
  given("IPv6", switchable(), { ...aaaa, ipv6: true }, "refuse RECORD-IPV6"),
  given("weights", switchable(), { records: [alias({ setIdentifier: "blue" })] }, "refuse RECORD-ROUTED"),
  given(
    "a long TTL",
    switchable(),
    { records: [record(NAME, "CNAME", OLD, 61)] },
    "refuse RECORD-TTL-LONGER",
  ),
  given(
    "a long TTL elsewhere",
    switchable({ zoneId: undefined, ttlSeconds: 30 }),
    {},
    "refuse RECORD-TTL-LONGER",
  ),
  given("a long TTL that stays", switchable(both), www),
  given(
    "an unlisted name",
    switchable(),
    { records: [alias({ name: "*.example.com" })] },
    "refuse RECORD-UNLISTED",
  ),
  given(
    "an unlisted zone",
    switchable(),
    { records: [alias({ zoneId: "Z2" })] },
    "refuse RECORD-UNLISTED",
    "Z2",
  ),
  given(
    "the name of a listener left behind",
    switchable({}, { leaveBehind: { balancers: ["old:6443"] } }),
    { records: [alias({ name: "api.example.com" })] },
    "warn RECORD-UNLISTED",
  ),
  given("the old registry format", switchable(), owned(NAME), CONTROLLED, NAME),
  given("the typed format", switchable(), owned(`cname-${NAME}`), CONTROLLED),
  given("a prefix", switchable(), owned(`_x.a-${NAME}`, "--txt-prefix=_x."), CONTROLLED),
  given("a suffix", switchable(), owned("shop-a.example.com", "--txt-suffix=-%{record_type}"), CONTROLLED),
  given(
    "a wildcard",
    switchable({ names: [NAME, "*.example.com"] }),
    owned("a-any.example.com", "--txt-wildcard-replacement=any"),
    CONTROLLED,
    "owns *.",
  ),
  given("a later stage", switchable({}, { neededAt: "dns" }), owned(NAME), "warn RECORD-CONTROLLED"),
  given("scaled to zero", switchable(), { ...owned(NAME), pods: [] }),
  given("a similar name", switchable(), owned(`my-${NAME}`)),
  ...[
    "--txt-owner-id=pro",
    "--dry-run",
    "--policy=create-only",
    "--domain-filter=ample.com",
    "--exclude-domains=example.com",
  ].map((flag) => given(flag, switchable(), owned(NAME, flag))),
  ...["--txt-owner-id=$(ID)", "--registry=dynamodb"].map((flag) =>
    given(flag, switchable(), owned(NAME, flag), "warn RECORD-CONTROLLED"),
  ),
  ...[
    ["--domain-filter=example.org", "--regex-domain-filter=example"],
    ["--exclude-domains=example.com", "--regex-domain-exclusion=internal"],
    ["--txt-owner-id=next", "--migrate-from-txt-owner=prod"],
  ].map((flags) => given(flags.join(" "), switchable(), owned(NAME, ...flags), CONTROLLED)),
  given("dns-controller", switchable(), kops(NAME), CONTROLLED),
  given("dns-controller with other names", switchable(), kops("other.example.com")),
];
