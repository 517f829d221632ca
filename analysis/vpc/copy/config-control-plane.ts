/** Validates `controlPlane.move` in a config of copy mode. */
import { defineRule, type Finding } from "../../finding.ts";
import { SETTING_TWICE } from "../../support/setting-twice.ts";
import { flatMapValid } from "../../support/valid-settings.ts";
import {
  endpointPerMember,
  healthPath,
  MEMBER_TWICE,
  MEMBER_ZONE,
  moveRule,
  oddNumber,
  oldGroupSet,
} from "../config-control-plane.ts";
import { clientsGroup, duplicateNameFindings, nameFindings } from "../names.ts";
import type { MoveSettings, VpcRanges, VpcRule, VpcSettings } from "../settings.ts";
import { copyName, targetGroupName } from "./names.ts";

/** The name of the etcd cluster that `vpc.etcd` describes. */
export const MAIN_ETCD = "main";

interface Balancer {
  readonly oldBalancer: string;
  readonly loadBalancer: string;
  readonly dns: readonly { readonly names: readonly string[] }[];
}

interface Move {
  readonly securityGroup: string;
  readonly subnets: "private" | "public";
  readonly admits: readonly string[];
  readonly members: readonly {
    readonly name: string;
    readonly zone: string;
    readonly from: string;
    readonly etcd: Readonly<Record<string, { readonly name: string; readonly volume: string }>>;
  }[];
  readonly otherEtcd: readonly { readonly name: string; readonly port: number }[];
  readonly api?:
    (Balancer & Pick<MoveSettings["api"], "internal" | "listenerPort" | "healthCheck">) | undefined;
}

/** The part of `CopyConfig` that is validated here. */
export interface CopyMoveSettings extends Pick<VpcSettings, "suffix" | "etcd"> {
  readonly old: { readonly owner: string };
  readonly new: Required<VpcRanges>;
  readonly controlPlane: { readonly securityGroup?: string | undefined; readonly move?: Move | undefined };
  readonly workers: { readonly securityGroup: string };
  readonly pools: readonly { readonly from: string }[];
  readonly ingresses: readonly Balancer[];
}

const rule = moveRule<Move, CopyMoveSettings>;

const repeated = (values: readonly string[]): string[] => [
  ...new Set(values.filter((value, at) => values.indexOf(value) !== at)),
];

const uniqueMembers = rule(({ members }, path, { pools }, root) => [
  ...repeated(
    members.flatMap(({ name, from, etcd }) => [
      `the name '${name}'`,
      `Auto Scaling group ${from}`,
      ...Object.entries(etcd).flatMap(([cluster, one]) => [
        `volume ${one.volume}`,
        `member ${one.name} of '${cluster}'`,
      ]),
    ]),
  ).map((value) => MEMBER_TWICE(`${path}.members`, `has ${value} twice`)),
  ...flatMapValid(members, ({ from }, at) =>
    pools.some((pool) => pool.from === from)
      ? [SETTING_TWICE(`${path}.members[${at}].from`, `${from} is also in ${root}.pools`)]
      : [],
  ),
]);

const MEMBER_ETCD = defineRule({
  code: "MEMBER-ETCD",
  severity: "refuse",
  rule: "each control-plane machine has one member of every etcd cluster, so that every quorum is checked before it stops",
  repair: `give each member the entry '${MAIN_ETCD}', and one entry for each cluster in otherEtcd`,
});

const sameClusters = rule(({ members, otherEtcd }, path) => {
  const clusters = [MAIN_ETCD, ...otherEtcd.map(({ name }) => name)].sort();
  const twice = repeated([...clusters, ...otherEtcd.map(({ port }) => `port ${port}`)]);
  if (twice.length > 0) return [SETTING_TWICE(`${path}.otherEtcd`, `repeats ${twice.join(", ")}`)];
  return flatMapValid(members, ({ etcd }, at) => {
    const [own, all] = [Object.keys(etcd).sort().join(", "), clusters.join(", ")];
    return own === all
      ? []
      : [MEMBER_ETCD(`${path}.members[${at}].etcd`, `has [${own}], but the etcd clusters are [${all}]`)];
  });
});

const subnetsExist = rule(({ members, subnets, api }, path, settings, root) =>
  flatMapValid(members, ({ zone }, at) =>
    [...new Set([subnets, api?.internal === false ? "public" : subnets])]
      .filter((kind) => settings.new.zones[zone]?.[kind] === undefined)
      .map((kind) =>
        MEMBER_ZONE(`${path}.members[${at}].zone`, `${root}.new.zones has no ${kind} subnet in ${zone}`, {
          repair: `give the new VPC a ${kind} subnet in ${zone}`,
        }),
      ),
  ),
);

const groupNames = rule(({ members, securityGroup, api }, path, { suffix, workers }, root) => [
  ...nameFindings("securityGroup", securityGroup, `${path}.securityGroup`),
  ...duplicateNameFindings("securityGroup", [
    { name: workers.securityGroup, subject: `${root}.workers.securityGroup` },
    { name: securityGroup, subject: `${path}.securityGroup` },
    ...(api === undefined
      ? []
      : [{ name: clientsGroup(api.loadBalancer), subject: `${path}.api.loadBalancer` }]),
  ]),
  ...flatMapValid(members, ({ from }, at) =>
    nameFindings("launchTemplate", copyName(from, suffix), `${path}.members[${at}].from`, suffix),
  ),
]);

const balancerName = rule(({ api }, path, { ingresses }): Finding[] => {
  if (api === undefined) return [];
  const subject = `${path}.api.loadBalancer`;
  const taken = [api.oldBalancer, ...ingresses.flatMap((one) => [one.oldBalancer, one.loadBalancer])];
  if (taken.some((name) => name.toLowerCase() === api.loadBalancer.toLowerCase()))
    return [
      SETTING_TWICE(subject, `${api.loadBalancer} is also the name of another load balancer in the config`),
    ];
  const own = nameFindings("loadBalancer", api.loadBalancer, subject);
  return own.length > 0
    ? own
    : nameFindings("targetGroup", targetGroupName(api.loadBalancer, api.listenerPort), subject);
});

const API_NO_NAME = defineRule({
  code: "API-NO-NAME",
  severity: "refuse",
  rule: "clients and kubelets follow the control plane only through a DNS name that can be switched",
  repair:
    "point a name to the API's load balancer, add it to the API servers' certificates, use it in every kubeconfig and join command, and list it in api.dns",
});

const apiNamed = rule(({ api }, path, { old }) => {
  // Without a load balancer, kOps' dns-controller keeps the names on the machines.
  if (api === undefined) return old.owner === "kops" ? [] : [API_NO_NAME(`${path}.api`, "is not set")];
  return api.dns.length > 0 ? [] : [API_NO_NAME(`${path}.api.dns`, "is empty")];
});

const API_ADMITS = defineRule({
  code: "API-ADMITS",
  severity: "refuse",
  rule: "an internet-facing load balancer of the API allows only the CIDRs in the config",
  repair: 'list the public CIDRs of its clients, or ["0.0.0.0/0"] for everyone',
});

const clientsListed = rule(({ api, admits }, path) =>
  api?.internal === false && admits.length === 0 ? [API_ADMITS(`${path}.admits`, "is empty")] : [],
);

export const COPY_MOVE_RULES: readonly VpcRule<CopyMoveSettings>[] = [
  uniqueMembers,
  sameClusters,
  oddNumber,
  subnetsExist,
  groupNames,
  balancerName,
  apiNamed,
  clientsListed,
  healthPath,
  oldGroupSet,
  endpointPerMember,
];
