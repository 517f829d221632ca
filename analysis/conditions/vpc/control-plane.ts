/** Conditions on a control plane that another tool owns: its volumes, its load balancer and its internal names. */
import { z } from "zod";
import type { AwsFacts, InstanceFacts } from "../../aws.ts";
import type { BalancerSettings } from "../../balancers.ts";
import { defineRule, type Finding } from "../../finding.ts";
import { hostOf } from "../../support/hosts.ts";
import { API_ADDRESS } from "../api-server.ts";
import { condition } from "../condition.ts";

const MOVE = "vpc.controlPlane.move";
const Groups = z.array(z.string());

const runningIn = ({ instances }: AwsFacts, groups: readonly string[]): InstanceFacts[] =>
  instances.filter(({ group, state }) => state === "running" && groups.includes(group ?? ""));

const ETCD_VOLUME_UNLISTED = defineRule({
  code: "ETCD-VOLUME-UNLISTED",
  severity: "refuse",
  rule: "etcd-manager attaches any free volume with its tags, and the move protects the quorum only of the etcd clusters that it knows",
  repair: `list it under its member in ${MOVE}.members, and its cluster in ${MOVE}.otherEtcd. If it is a leftover, remove its tag k8s.io/etcd/…`,
});

/** The config has every volume with etcd-manager's tags, under the same cluster and member. */
export const etcdVolumesListed = condition(
  z.strictObject({
    volumes: z.array(z.strictObject({ cluster: z.string(), member: z.string(), volume: z.string() })),
  }),
  ({ etcdVolumes }, { volumes }) =>
    etcdVolumes.flatMap(({ cluster, member, volume }) => {
      const listed = volumes.find((one) => one.volume === volume);
      if (listed?.cluster === cluster && listed.member === member) return [];
      const config = listed === undefined ? "omits it" : `has it for ${listed.member} of '${listed.cluster}'`;
      return [
        ETCD_VOLUME_UNLISTED(
          `volume ${volume}`,
          `is tagged for member ${member} of etcd cluster '${cluster}', but the config ${config}`,
        ),
      ];
    }),
  ["etcdVolumes"],
);

const API_BALANCER = defineRule({
  code: "API-BALANCER",
  severity: "refuse",
  rule: "the control plane moves with one load balancer, which is attached to its Auto Scaling groups and forwards one TCP port to the API servers",
  repair: `make ${MOVE}.api match it, or remove ${MOVE} to leave the control plane in the old VPC`,
});

const Api = z.strictObject({
  oldBalancer: z.string(),
  internal: z.boolean(),
  listenerPort: z.number(),
  apiPort: z.number(),
  /** The URL for a kubeconfig. */
  url: z.string(),
});

/** The new load balancer can replace everything in front of the groups. */
export const apiBalancerMatches = condition(
  z.strictObject({ groups: Groups, api: Api.optional() }),
  ({ aws, balancers, server }, { groups, api }) => {
    const attachments = groups.flatMap((group) => attachmentFindings(aws, group, api?.oldBalancer));
    if (api === undefined) return attachments;
    const balancer = balancers.find(({ name }) => name === api.oldBalancer);
    if (balancer === undefined)
      return [API_BALANCER(`load balancer ${api.oldBalancer}`, "does not exist in the old VPC")];
    const findings = [...attachments, ...settingFindings(balancer, api)];
    if ([balancer.dnsName.toLowerCase(), ...balancer.elasticIps].includes(hostOf(server) ?? ""))
      findings.push(
        API_ADDRESS("kubeconfig", `points to ${server}, the old load balancer's own address`, {
          repair: `run kubectl config set-cluster CLUSTER --server=${api.url} on every kubeconfig. The API servers' certificates must be valid for that name`,
        }),
      );
    return findings;
  },
  ["aws", "balancers", "server"],
);

function attachmentFindings(aws: AwsFacts, name: string, expected: string | undefined): Finding[] {
  const group = aws.groups.find((one) => one.name === name);
  if (group === undefined) return [];
  const subject = `Auto Scaling group ${name}`;
  const attached = aws.loadBalancers
    .filter(({ targetGroupArns }) => targetGroupArns.some((arn) => group.targetGroupArns.includes(arn)))
    .map((one) => one.name)
    .concat(group.classicBalancers ?? []);
  return [
    ...attached
      .filter((balancer) => balancer !== expected)
      .map((balancer) =>
        API_BALANCER(subject, `is behind load balancer ${balancer}, which would lose its targets`, {
          repair: `set it as ${MOVE}.api.oldBalancer, or move its clients and detach it`,
        }),
      ),
    ...(expected === undefined || attached.includes(expected)
      ? []
      : [
          API_BALANCER(subject, `is not attached to load balancer ${expected}`, {
            repair: "attach it with the owner's tool, so that a member that moves back is registered again",
          }),
        ]),
  ];
}

function settingFindings(
  { name, kind, internal, listeners }: BalancerSettings,
  api: z.output<typeof Api>,
): Finding[] {
  const subject = `load balancer ${name}`;
  const wanted = `TCP ${api.listenerPort} to ${api.apiPort}`;
  const found = listeners
    .map(({ protocol, port, target }) => `${protocol} ${port} to ${target?.port ?? "no target group"}`)
    .join(", ");
  return [
    ...(internal === api.internal
      ? []
      : [
          API_BALANCER(
            subject,
            `is ${internal ? "internal" : "internet-facing"}, but the new one would not be`,
          ),
        ]),
    ...(found === wanted
      ? []
      : [
          API_BALANCER(
            subject,
            `${found === "" ? `of kind ${kind} has no TCP listener` : `forwards ${found}`}, but the new one would forward only ${wanted}`,
            {
              repair: `correct ${MOVE}.api.listenerPort and vpc.controlPlane.apiPort. Remove other listeners and TLS termination with the owner's tool first, or remove ${MOVE}`,
            },
          ),
        ]),
  ];
}

const API_TARGET = defineRule({
  code: "API-TARGET",
  severity: "hold",
  rule: "the other API servers must be healthy targets of their load balancer before a member stops or the API's names move",
  repair:
    "check the target's health and its security group. If an interrupted move deregistered it, register it again",
});

/** The machine of each group is a healthy target of the load balancer, which may be a Classic one. */
export const apiServed = condition(
  z.strictObject({ loadBalancer: z.string(), groups: Groups }),
  ({ aws }, { loadBalancer, groups }) => {
    const subject = `load balancer ${loadBalancer}`;
    const balancer = aws.loadBalancers.find(({ name }) => name === loadBalancer);
    if (balancer === undefined) return [API_TARGET(subject, "does not exist")];
    const targets =
      balancer.targets ??
      aws.targetGroups
        .filter(({ arn }) => balancer.targetGroupArns.includes(arn))
        .flatMap((one) => one.targets);
    const healthy = targets.filter(({ state }) => state === "healthy").map(({ id }) => id);
    return groups
      .filter((group) => !runningIn(aws, [group]).some(({ id }) => healthy.includes(id)))
      .map((group) => API_TARGET(subject, `has no healthy target in Auto Scaling group ${group}`));
  },
  ["aws"],
);

const KOPS_DNS = defineRule({
  code: "KOPS-DNS",
  severity: "refuse",
  rule: "kOps' nodes find a moved control plane only through DNS records. With gossip or `dns: none`, they rely on peers or on the old load balancer's addresses",
  repair: `set ${MOVE}.zoneId to the cluster's hosted zone. If the cluster has none, remove ${MOVE} to leave the control plane in the old VPC`,
});

const KOPS_NAME_STALE = defineRule({
  code: "KOPS-NAME-STALE",
  severity: "hold",
  rule: "kOps' internal names must point to the current control-plane machines before another one is terminated",
  repair:
    "check that dns-controller, or external-dns if kOps uses that, runs in kube-system, and read its log",
});

/** The names by which nodes reach the control plane (kOps, upup/pkg/fi/cloudup/dns.go, `buildPrecreateDNSHostnames`). */
export const kopsNames = (cluster: string): string[] => [
  `api.internal.${cluster}`,
  `kops-controller.internal.${cluster}`,
];

/** kOps' internal names have the addresses of exactly these groups' machines. */
export const kopsNamesFollow = condition(
  z.strictObject({
    cluster: z.string(),
    groups: Groups,
    /** The names that move with the API's load balancer instead. */
    switched: z.array(z.string()),
  }),
  ({ aws }, { cluster, groups, switched }) => {
    const addresses = runningIn(aws, groups)
      .map(({ privateIp }) => privateIp)
      .sort()
      .join(", ");
    return kopsNames(cluster)
      .filter((name) => !switched.includes(name))
      .flatMap((name) => {
        const record = aws.records.find((one) => one.name === name && one.type === "A");
        if (record === undefined) return [KOPS_DNS(name, "has no A record in the configured hosted zones")];
        if (record.alias !== undefined)
          return [
            KOPS_DNS(name, "points to a load balancer, and would not be switched", {
              repair: `add it to ${MOVE}.api.dns`,
            }),
          ];
        const values = [...record.values].sort().join(", ");
        return values === addresses
          ? []
          : [KOPS_NAME_STALE(name, `points to ${values} instead of ${addresses}`)];
      });
  },
  // Records are read only together with `dns`.
  ["aws", "dns"],
);
