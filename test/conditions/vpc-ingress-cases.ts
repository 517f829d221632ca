import type { LoadBalancerFacts } from "../../analysis/aws.ts";
import type { BalancerSettings, ListenerSettings, TargetSettings } from "../../analysis/balancers.ts";
import type { PodFacts, ServiceFacts } from "../../analysis/inventory.ts";
import type { IngressParams } from "../../analysis/vpc/copy/ingress.ts";
import {
  account,
  balancer,
  ingressPod,
  ingressService,
  target,
  targetGroup,
  vpc,
} from "../analysis/vpc/aws.ts";
import { world, type Case } from "./case.ts";

const listener = (
  more: Partial<ListenerSettings> = {},
  to: Partial<TargetSettings> = {},
): ListenerSettings => ({
  port: 80,
  protocol: "TCP",
  certificates: [],
  tlsPolicy: null,
  alpn: null,
  idleTimeoutSeconds: 350,
  crossZone: true,
  allows: null,
  target: {
    arn: null,
    type: "instance",
    port: 30_080,
    protocol: "TCP",
    proxyProtocol: null,
    preserveClientIp: true,
    deregistrationDelaySeconds: 300,
    ...to,
  },
  ...more,
});

interface Change {
  readonly config?: Partial<IngressParams>;
  readonly service?: Partial<ServiceFacts>;
  readonly old?: Partial<BalancerSettings>;
  readonly listeners?: readonly ListenerSettings[];
  readonly others?: readonly ServiceFacts[];
  readonly pod?: Partial<PodFacts>;
  readonly replicas?: number;
  readonly newVpc?: true;
}

const HTTP = { listener: 80, targetPort: 80, proxyProtocol: false };

const matches = (says: string, change: Change, ...finds: string[]): Case => ({
  says: `ingress-matches: ${says}`,
  demand: {
    condition: "ingress-matches",
    with: {
      setting: "vpc.ingresses[0]",
      namespace: "ingress",
      service: "web",
      twin: "web-v2",
      selector: { app: "ingress" },
      policy: "Cluster",
      oldBalancer: "old",
      internal: false,
      admits: [],
      ports: [HTTP],
      leaveBehind: { services: [], balancers: [] },
      ...change.config,
    },
  },
  world: {
    ...world({
      services: [
        ingressService({ externalTrafficPolicy: "Cluster", ...change.service }),
        ...(change.others ?? []),
      ],
      pods: ["web-0", "web-1"].slice(0, change.replicas).map((name) => ingressPod(name, "old-1", change.pod)),
    }),
    aws: account(change.newVpc ? {} : { vpcs: [vpc("old")] }),
    balancers: [
      {
        name: "old",
        dnsName: "old.elb.test",
        vpcId: "vpc-old",
        kind: "network",
        internal: false,
        dualStack: false,
        elasticIps: [],
        tags: {},
        service: null,
        listeners: change.listeners ?? [listener()],
        ...change.old,
      },
    ],
  },
  finds,
});

const serving = (says: string, more: Partial<LoadBalancerFacts>, ...finds: string[]): Case => ({
  says: `balancer-serving: ${says}`,
  demand: { condition: "balancer-serving", with: { loadBalancer: "web" } },
  world: {
    ...world(),
    aws: account({
      loadBalancers: [balancer("web", more)],
      targetGroups: [targetGroup("up", [target("i-1")]), targetGroup("down", [target("i-1", "initial")])],
    }),
  },
  finds,
});

const SSH = { port: 22, nodePort: 30_022 };
const service = { ports: [{ port: 80, nodePort: 30_080 }, SSH] };
const listeners = [listener(), listener({ port: 22 }, { port: 30_022 })];
const OFFICE = ["192.0.2.0/24"];
const restricted = [listener({ allows: [...OFFICE, "10.0.0.0/16"] })];
const secure = [listener({ protocol: "TLS", certificates: ["a", "b", "c"] })];
const tls = (...certificates: string[]) => ({
  ports: [{ ...HTTP, tls: { certificates, reencrypt: false } }],
});
const hostPorts: Change = {
  service: { type: "ClusterIP", ports: [80, 10_254].map((port) => ({ port, nodePort: null })) },
  listeners: [listener({}, { port: 80 })],
  pod: { hostPorts: [{ port: 80, protocol: "TCP", ip: "0.0.0.0" }] },
};
const twin = [ingressService({ name: "web-v2", ports: [] })];
const proxied = [listener({}, { proxyProtocol: 1 })];
const DIFFERS = "refuse INGRESS-DIFFERS";
const SETTING = "refuse BALANCER-DIFFERS";
const OPENED = "refuse INGRESS-OPENED";
const PROTOCOL = "refuse INGRESS-PROTOCOL";

export const ingressCases: readonly Case[] = [
  matches("a NodePort behind an NLB", {}),
  matches("an NLB without cross-zone balancing", { listeners: [listener({ crossZone: false })] }),
  matches("IP targets", {
    listeners: [listener({}, { type: "ip", port: 80, preserveClientIp: false })],
    config: { preserveClientIp: false },
  }),
  matches("host ports", { ...hostPorts, config: { policy: "Local" } }, "warn INGRESS-CLIENT-ADDRESS"),
  matches("host ports that would lose client addresses", hostPorts, DIFFERS),
  matches("an unlisted listener", { service, listeners }, "refuse INGRESS-PORT-UNLISTED"),
  matches("an unlisted Service port", { service }, "refuse INGRESS-PORT-UNLISTED"),
  matches("a port left behind", {
    service,
    listeners,
    config: { leaveBehind: { services: ["ingress/web:22"], balancers: [] } },
  }),
  matches(
    "two Services",
    { listeners, others: [ingressService({ name: "git", ports: [SSH] })] },
    "refuse INGRESS-SHARED",
  ),
  matches("UDP", { listeners: [listener({ protocol: "TCP_UDP" })] }, PROTOCOL),
  matches("an HTTP listener", { listeners: [listener({ protocol: "HTTP" })] }, PROTOCOL),
  matches("an ALB", { old: { kind: "application" } }, PROTOCOL),
  matches("another address", { service: { balancerHosts: ["x.elb.test"] } }, "refuse INGRESS-BALANCER"),
  matches("another selector", { config: { selector: { app: "web" } } }, DIFFERS),
  matches("another target port", { config: { ports: [{ ...HTTP, targetPort: 81 }] } }, DIFFERS),
  matches("a listener that misses the pods", { listeners: [listener({}, { port: 9 })] }, DIFFERS),
  matches("another scheme", { old: { internal: true } }, SETTING),
  matches("a long idle timeout", { listeners: [listener({ idleTimeoutSeconds: 351 })] }, SETTING),
  matches("PROXY headers omitted", { listeners: proxied }, SETTING, "warn INGRESS-PROXY"),
  matches("TLS omitted", { listeners: secure }, SETTING),
  matches("SNI certificates in any order", { listeners: secure, config: tls("a", "c", "b") }),
  matches("another default certificate", { listeners: secure, config: tls("b", "a", "c") }, SETTING),
  matches("source ranges omitted", { service: { sourceRanges: OFFICE } }, OPENED),
  matches("security group rules omitted", { listeners: restricted }, OPENED),
  matches("a prefix list omitted", { listeners: [listener({ allows: ["pl-1"] })] }, OPENED),
  matches("the same clients", { listeners: restricted, config: { admits: OFFICE } }),
  matches("fewer clients", { config: { admits: OFFICE } }, "refuse INGRESS-CLIENTS-LOST"),
  matches("the twin's name taken", { others: twin }, "refuse INGRESS-NAME-TAKEN"),
  matches("the twin itself", { others: twin, newVpc: true }),
  matches("Elastic IPs", { old: { elasticIps: ["192.0.2.1"] } }, "warn INGRESS-ADDRESSES"),
  matches(
    "pods that tolerate everything",
    { pod: { tolerations: [{ key: "", operator: "Exists", value: "", effect: "" }] } },
    "warn INGRESS-TOLERATES",
  ),
  matches("a single replica", { replicas: 1 }, "warn INGRESS-ALONE"),
  serving("healthy", { targetGroupArns: ["arn:up"] }),
  serving("classic", { targets: [target("i-1")] }),
  serving("one port down", { targetGroupArns: ["arn:up", "arn:down"] }, "hold TARGETS-UNHEALTHY"),
  serving("no listener", {}, "hold BALANCER-NOT-SERVING"),
];
