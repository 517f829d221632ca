/** Conditions on the Service, targets, and load balancers. */
import {
  account,
  balancer,
  ingressPod,
  ingressService,
  instance,
  target,
  targetGroup,
  worker,
} from "../analysis/vpc/aws.ts";
import type { ConditionCall } from "../../analysis/conditions/index.ts";
import { world, type Case } from "./case.ts";

const name = { namespace: "ingress", service: "web" };
const present = { condition: "service-present", with: { ...name, nodePort: 30_080 } } satisfies ConditionCall;
const local = { condition: "traffic-policy", with: { ...name, policy: "Local" } } satisfies ConditionCall;
const healthy = (atLeast: number, zones: string[] = []) =>
  ({ condition: "targets-healthy", with: { targetGroup: "web", atLeast, zones } }) satisfies ConditionCall;
const targetsLocal = {
  condition: "targets-local",
  with: { ...name, targetGroup: "web" },
} satisfies ConditionCall;
const none = { condition: "targets-none", with: { targetGroup: "web" } } satisfies ConditionCall;
const idle = {
  condition: "balancer-idle",
  with: { loadBalancer: "web", maxCutConnections: 0, setting: "vpc.ingress.maxCutConnections" },
} satisfies ConditionCall;
const nearlyIdle = { ...idle, with: { ...idle.with, maxCutConnections: 5 } } satisfies ConditionCall;
const flows = (activeFlows: number | null) => ({
  ...world(),
  aws: account({ loadBalancers: [balancer("web", { activeFlows })] }),
});
const services = [ingressService()];
const onB = { zone: "eu-central-1b" };
const twoZones = (first: string, second: string) =>
  account({
    instances: [instance("i-1", "new"), instance("i-2", "new", onB)],
    targetGroups: [targetGroup("web", [target("i-1", first), target("i-2", second, "Target.Timeout")])],
  });

export const trafficCases: readonly Case[] = [
  {
    says: "service-present: with its NodePort",
    demand: present,
    world: world({ services }),
    finds: [],
  },
  {
    says: "service-present: Services were not read",
    demand: present,
    world: world(),
    finds: ["hold NOT-DECIDED"],
  },
  {
    says: "service-present: not there",
    demand: present,
    world: world({ services: [ingressService({ name: "wbe" })] }),
    finds: ["refuse SERVICE-ABSENT"],
  },
  {
    says: "service-present: another NodePort",
    demand: present,
    world: world({ services: [ingressService({ ports: [{ port: 80, nodePort: 31_111 }] })] }),
    finds: ["refuse SERVICE-NODEPORT"],
    names: "31111",
  },
  {
    says: "service-present: a ClusterIP without a selector",
    demand: present,
    world: world({
      services: [ingressService({ type: "ClusterIP", selector: {}, ports: [{ port: 80, nodePort: null }] })],
    }),
    finds: ["refuse SERVICE-NODEPORT", "refuse SERVICE-SELECTOR"],
  },
  { says: "traffic-policy: as wanted", demand: local, world: world({ services }), finds: [] },
  {
    says: "traffic-policy: the other one",
    demand: local,
    world: world({ services: [ingressService({ externalTrafficPolicy: "Cluster" })] }),
    finds: ["hold TRAFFIC-POLICY"],
    names: "Cluster",
  },
  { says: "traffic-policy: not read", demand: local, world: world(), finds: ["hold NOT-DECIDED"] },
  {
    says: "targets-healthy: one in each zone",
    demand: healthy(1, ["eu-central-1a", "eu-central-1b"]),
    world: { ...world(), aws: twoZones("healthy", "healthy") },
    finds: [],
  },
  {
    says: "targets-healthy: one is enough where no zone is asked for (LBD-02: an unhealthy one on its own is no error)",
    demand: healthy(1),
    world: { ...world(), aws: twoZones("healthy", "unhealthy") },
    finds: [],
  },
  {
    says: "targets-healthy: a zone without one",
    demand: healthy(1, ["eu-central-1a", "eu-central-1b"]),
    world: { ...world(), aws: twoZones("healthy", "unhealthy") },
    finds: ["hold TARGETS-UNHEALTHY"],
    names: "Target.Timeout",
  },
  {
    says: "targets-healthy: draining and initial ones are not healthy",
    demand: healthy(1),
    world: { ...world(), aws: twoZones("draining", "initial") },
    finds: ["hold TARGETS-UNHEALTHY"],
  },
  {
    says: "targets-healthy: no such target group",
    demand: healthy(1),
    world: { ...world(), aws: account() },
    finds: ["hold TARGET-GROUP-ABSENT"],
  },
  { says: "targets-healthy: not read", demand: healthy(1), world: world(), finds: ["hold NOT-DECIDED"] },
  {
    says: "targets-local: a Ready pod on each target's node; other nodes may have none",
    demand: targetsLocal,
    world: {
      ...world({
        services,
        nodes: [worker("i-1"), worker("i-2"), worker("i-3")],
        pods: [ingressPod("a", "node-i-1"), ingressPod("b", "node-i-2")],
      }),
      aws: twoZones("healthy", "unhealthy"),
    },
    finds: [],
  },
  {
    says: "targets-local: none on one, one that is not Ready and one that is ending on the other",
    demand: targetsLocal,
    world: {
      ...world({
        services,
        nodes: [worker("i-1"), worker("i-2")],
        pods: [
          ingressPod("a", "node-i-2", { ready: false }),
          ingressPod("b", "node-i-2", { terminating: true }),
        ],
      }),
      aws: twoZones("healthy", "draining"),
    },
    finds: ["hold TARGET-NOT-LOCAL", "hold TARGET-NOT-LOCAL"],
    names: "node-i-1",
  },
  {
    says: "targets-local: pods of another Service do not count",
    demand: targetsLocal,
    world: {
      ...world({
        services,
        nodes: [worker("i-1")],
        pods: [ingressPod("a", "node-i-1", { namespace: "shop" })],
      }),
      aws: account({ targetGroups: [targetGroup("web", [target("i-1")])] }),
    },
    finds: ["hold TARGET-NOT-LOCAL"],
  },
  {
    says: "targets-local: no target at all serves nobody",
    demand: targetsLocal,
    world: { ...world({ services, nodes: [] }), aws: account({ targetGroups: [targetGroup("web", [])] }) },
    finds: ["hold TARGETS-NONE"],
  },
  {
    says: "targets-local: nodes were read without provider ids",
    demand: targetsLocal,
    world: { ...world({ services }), aws: twoZones("healthy", "healthy") },
    finds: ["hold NOT-DECIDED"],
  },
  {
    says: "targets-none: none, or no group any more (LBD-01: may be ended)",
    demand: none,
    world: { ...world(), aws: account() },
    finds: [],
  },
  {
    says: "targets-none: one that is draining (LBD-01: not before)",
    demand: none,
    world: { ...world(), aws: account({ targetGroups: [targetGroup("web", [target("i-1", "draining")])] }) },
    finds: ["hold TARGETS-LEFT"],
    names: "i-1 draining",
  },
  {
    says: "targets-none: a drained node that is still a healthy target (LBD-01)",
    demand: none,
    world: { ...world(), aws: account({ targetGroups: [targetGroup("web", [target("i-old1")])] }) },
    finds: ["hold TARGETS-LEFT"],
  },
  { says: "targets-none: not read", demand: none, world: world(), finds: ["hold NOT-DECIDED"] },
  {
    says: "balancer-idle: no flow",
    demand: idle,
    world: { ...world(), aws: account({ loadBalancers: [balancer("web")] }) },
    finds: [],
  },
  {
    says: "balancer-idle: gone",
    demand: idle,
    world: { ...world(), aws: account({ loadBalancers: [balancer("web-migration", { activeFlows: 9 })] }) },
    finds: [],
  },
  {
    says: "balancer-idle: a connection is open",
    demand: idle,
    world: { ...world(), aws: account({ loadBalancers: [balancer("web", { activeFlows: 1 })] }) },
    finds: ["hold BALANCER-BUSY"],
  },
  {
    says: "balancer-idle: no data is not none",
    demand: idle,
    world: { ...world(), aws: account({ loadBalancers: [balancer("web", { activeFlows: null })] }) },
    finds: ["hold BALANCER-BUSY"],
    names: "not known",
  },
  {
    says: "balancer-idle: as few as may be cut, which is told",
    demand: nearlyIdle,
    world: flows(5),
    finds: ["warn BALANCER-CUTS"],
    names: "5 open connections",
  },
  {
    says: "balancer-idle: more than may be cut",
    demand: nearlyIdle,
    world: flows(6),
    finds: ["hold BALANCER-BUSY"],
    names: "more than 5",
  },
  {
    says: "balancer-idle: some may be cut, and nobody knows how many there are",
    demand: nearlyIdle,
    world: flows(null),
    finds: ["hold BALANCER-BUSY"],
  },
  { says: "balancer-idle: not read", demand: idle, world: world(), finds: ["hold NOT-DECIDED"] },
];
