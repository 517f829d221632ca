/** Validates `controlPlane.move` in the config of plan `vpc`: the members, the AWS names and the API's DNS names. */
import { flatMapValid } from "../support/valid-settings.ts";
import { defineRule, type Finding } from "../finding.ts";
import { isAddress } from "../etcd/urls.ts";
import { plannedGroups } from "./groups.ts";
import {
  duplicateNameFindings,
  clientsGroup,
  nameFindings,
  nameKey,
  suffixed,
  type NameKind,
} from "./names.ts";
import { recordFindings } from "./network.ts";
import type { MemberSettings, MoveSettings, VpcRule, VpcSettings } from "./settings.ts";

/** A rule that applies only if the control plane moves. `path` is the config path of `move`. */
export const moveRule =
  <Move = MoveSettings, Settings = VpcSettings>(
    findingsOf: (move: Move, path: string, settings: Settings, root: string) => Finding[],
  ): VpcRule<Settings & { readonly controlPlane: { readonly move?: Move | undefined } }> =>
  (settings, root) => {
    const { move } = settings.controlPlane;
    return move === undefined ? [] : findingsOf(move, `${root}.controlPlane.move`, settings, root);
  };

/** A rule that reads only the settings that both modes have. */
const commonRule = moveRule<
  {
    readonly members: readonly unknown[];
    readonly api?: Pick<MoveSettings["api"], "healthCheck"> | undefined;
  },
  Pick<VpcSettings, "etcd"> & { readonly controlPlane: Pick<VpcSettings["controlPlane"], "securityGroup"> }
>;

export const etcdNameOf = ({ etcd, name }: Pick<MemberSettings, "etcd" | "name">): string => etcd ?? name;

type Values = Readonly<Record<string, string>>;

/** A member's Auto Scaling group names, keyed by setting. */
const groupsOf = ({ group, etcdGroup }: MemberSettings): Values =>
  etcdGroup === undefined ? { group } : { group, etcdGroup };

/** The settings that members must not share, each with its rule. */
const UNIQUE_SETTINGS: readonly (readonly [of: (member: MemberSettings) => Values, why: string])[] = [
  [({ name }) => ({ name }), "a member's stage and resources are named after it"],
  [
    groupsOf,
    "each machine has its own Auto Scaling group, whose name is unique in the region (Auto Scaling API, CreateAutoScalingGroup)",
  ],
  [
    ({ volume }) => ({ volume }),
    "a volume holds one member's data, and two writers would destroy it (EC2 user guide, Amazon EBS Multi-Attach)",
  ],
  [(member) => ({ etcd: etcdNameOf(member) }), "the move identifies each member by its unique name in etcd"],
];

export const MEMBER_TWICE = defineRule({
  code: "MEMBER-TWICE",
  severity: "refuse",
  rule: "members must not share a name, an Auto Scaling group, a volume or an etcd name",
  repair:
    "compare both with `etcdctl member list -w table` and `aws autoscaling describe-auto-scaling-groups`",
});

const uniqueMembers = moveRule(({ members }, path) =>
  flatMapValid(UNIQUE_SETTINGS, ([of, why]) => {
    const all = members.flatMap((member, index) =>
      Object.entries(of(member)).map(([setting, value]) => ({
        setting: `${path}.members[${index}].${setting}`,
        value,
        // The etcd name defaults to the member's name, whose duplicates are reported separately.
        fallback: setting === "etcd" ? member.name : null,
      })),
    );
    return all.flatMap(({ setting, value, fallback }) => {
      const first = all.find((one) => one.value === value);
      if (first === undefined || first.setting === setting) return [];
      if (fallback !== null && fallback === first.fallback) return [];
      return [MEMBER_TWICE(setting, `'${value}' is also used by ${first.setting}`, { rule: why })];
    });
  }),
);

const MEMBER_ETCD_GROUP = defineRule({
  code: "MEMBER-ETCD-GROUP",
  severity: "refuse",
  rule: "all members have the same topology: etcd runs either next to the API server or on separate machines",
  repair: "set etcdGroup on every member, or remove move.etcd and every etcdGroup",
});

const etcdGroups = moveRule(({ members, etcd }, path) => {
  const without = members.findIndex(({ etcdGroup }) => etcdGroup === undefined);
  const having = members.findIndex(({ etcdGroup }) => etcdGroup !== undefined);
  if (having === -1)
    return etcd === undefined
      ? []
      : [MEMBER_ETCD_GROUP(`${path}.etcd`, "is set, but no member has an etcdGroup")];
  if (without === -1) return [];
  return [
    MEMBER_ETCD_GROUP(
      `${path}.members[${without}].etcdGroup`,
      `is not set, but ${path}.members[${having}] has '${members[having]?.etcdGroup ?? ""}'`,
    ),
  ];
});

const MEMBERS_EVEN = defineRule({
  code: "MEMBERS-EVEN",
  severity: "refuse",
  rule: 'an even number of members tolerates no more failures than one member fewer, and needs a larger quorum (etcd, FAQ: "Why an odd number of cluster members?")',
  repair: "list every member; if the number really is even, remove one from the cluster before continuing",
});

export const oddNumber = commonRule(({ members }, path) => {
  if (members.length % 2 === 1) return [];
  return [MEMBERS_EVEN(`${path}.members`, `lists ${members.length} members`)];
});

export const MEMBER_ZONE = defineRule({
  code: "MEMBER-ZONE",
  severity: "refuse",
  rule: "both VPCs need a subnet in a member's zone, because its volume is bound to that zone (EC2 user guide, Amazon EBS volumes) and it may have to move back",
  repair: "use the zone of the member's instance: `aws ec2 describe-instances`",
});

const zonesExist = moveRule(({ members }, path, settings, root) =>
  flatMapValid(members, ({ zone }, index) =>
    (["old", "new"] as const)
      .filter((side) => settings[side].zones[zone] === undefined)
      .map((side) =>
        MEMBER_ZONE(`${path}.members[${index}].zone`, `${root}.${side}.zones has no ${zone}`, {
          repair: side === "new" ? `give the new VPC a subnet in ${zone}` : undefined,
        }),
      ),
  ),
);

const validNames = moveRule(({ members, api, securityGroup, instanceProfile }, path) => [
  ...nameFindings("securityGroup", securityGroup, `${path}.securityGroup`),
  ...nameFindings("instanceProfile", instanceProfile, `${path}.instanceProfile`),
  ...nameFindings("loadBalancer", api.loadBalancer, `${path}.api.loadBalancer`),
  ...nameFindings("targetGroup", api.targetGroup, `${path}.api.targetGroup`),
  ...members.flatMap((member, index) =>
    Object.entries(groupsOf(member)).flatMap(([setting, name]) =>
      (["autoScalingGroup", "launchTemplate"] as const).flatMap((kind) =>
        nameFindings(kind, name, `${path}.members[${index}].${setting}`),
      ),
    ),
  ),
]);

/** The control plane's names must differ from the workers' names, both with and without the suffix. */
const uniqueNames = moveRule(({ members, securityGroup, api }, path, settings, root) => {
  const { ingress, workers, suffix } = settings;
  const both = (setting: string, name: string) => [
    { subject: `${root}.${setting}`, name },
    ...(suffix === ""
      ? []
      : [{ subject: `${root}.${setting} with the suffix`, name: suffixed(name, suffix) }]),
  ];
  const conflicts = (
    kind: NameKind,
    own: string,
    setting: string,
    others: ReturnType<typeof both>,
  ): Finding[] =>
    others
      .filter(({ name }) => nameKey(kind, name) === nameKey(kind, own))
      .flatMap((other) => duplicateNameFindings(kind, [{ name: own, subject: `${path}.${setting}` }, other]));
  const groups = [
    ...plannedGroups(settings, "old"),
    ...(suffix === "" ? [] : plannedGroups(settings, "migration")),
  ];
  return [
    ...conflicts(
      "loadBalancer",
      api.loadBalancer,
      "api.loadBalancer",
      both("ingress.loadBalancer", ingress.loadBalancer),
    ),
    ...conflicts(
      "targetGroup",
      api.targetGroup,
      "api.targetGroup",
      both("ingress.targetGroup", ingress.targetGroup),
    ),
    ...conflicts(
      "securityGroup",
      securityGroup,
      "securityGroup",
      both("workers.securityGroup", workers.securityGroup),
    ),
    // The API's load balancer gets its own security group.
    ...conflicts("securityGroup", clientsGroup(api.loadBalancer), "api.loadBalancer", [
      { subject: `${path}.securityGroup`, name: securityGroup },
      ...both("workers.securityGroup", workers.securityGroup),
    ]),
    ...members.flatMap((member, index) =>
      Object.entries(groupsOf(member)).flatMap(([setting, own]) =>
        conflicts(
          "autoScalingGroup",
          own,
          `members[${index}].${setting}`,
          groups.map(({ name, pool, zone }) => ({
            name,
            subject: `${root}.workers.groupName (pool ${pool}, ${zone})`,
          })),
        ),
      ),
    ),
  ];
});

const API_ZONE = defineRule({
  code: "API-ZONE",
  severity: "refuse",
  rule: "a hosted zone needs both its ID and its apex",
  repair: "see `aws route53 list-hosted-zones`; omit both to use the zone of vpc.dns",
});

const hostedZone = moveRule(({ api: { names, zone, zoneId } }, path, { dns }) => {
  if ((zone === undefined) !== (zoneId === undefined))
    return [
      API_ZONE(
        `${path}.api.${zone === undefined ? "zone" : "zoneId"}`,
        `is not set, but ${zone === undefined ? "zoneId" : "zone"} is`,
      ),
    ];
  return names.flatMap((name, index) =>
    recordFindings(zone ?? dns.zone, [{ name, type: "CNAME" }], `${path}.api.names[${index}]`),
  );
});

const API_NAME_TWICE = defineRule({
  code: "API-NAME-TWICE",
  severity: "refuse",
  rule: "a DNS name points to one load balancer: either the API server's or the ingress's",
  repair: "remove it from the list in which it does not belong",
});

const uniqueApiNames = moveRule(({ api: { names } }, path, { dns }, root) =>
  names.flatMap((name, index) => {
    const subject = `${path}.api.names[${index}]`;
    const twice = names.indexOf(name) !== index;
    if (!twice && !dns.names.includes(name)) return [];
    return [
      API_NAME_TWICE(subject, twice ? `'${name}' is listed twice` : `'${name}' is also in ${root}.dns.names`),
    ];
  }),
);

const API_PUBLIC = defineRule({
  code: "API-PUBLIC",
  severity: "refuse",
  rule: "while the load balancer is replaced, the API's names point to a member's private address, which is unreachable from the internet",
  repair:
    "give external clients a route into the VPC and switch to an internal load balancer before the control plane moves; or omit controlPlane.move",
});

const internalApi = moveRule(({ api }, path) => {
  if (api.internal) return [];
  return [API_PUBLIC(`${path}.api.internal`, "is false")];
});

const API_PORT = defineRule({
  code: "API-PORT",
  severity: "refuse",
  rule: "while the load balancer is replaced, the API's names point directly to a member, and clients keep using the port in their kubeconfigs",
  repair:
    "add a listener on apiPort to the old load balancer, switch clients and kubelets to it, then set listenerPort to match",
});

const onePort = moveRule(({ api: { listenerPort } }, path, { controlPlane }, root) => {
  if (listenerPort === controlPlane.apiPort) return [];
  return [
    API_PORT(
      `${path}.api.listenerPort`,
      `is ${listenerPort}, but ${root}.controlPlane.apiPort is ${controlPlane.apiPort}`,
      {
        repair: `add a listener on ${controlPlane.apiPort} to the old load balancer, switch clients and kubelets to it, then set this to ${controlPlane.apiPort}`,
      },
    ),
  ];
});

export const HEALTH_PATH = defineRule({
  code: "HEALTH-PATH",
  severity: "refuse",
  rule: "only HTTP and HTTPS health checks have a path (Elastic Load Balancing API, CreateTargetGroup)",
  repair: "remove the path, or set protocol to HTTP",
});

export const healthPath = commonRule(({ api }, path) => {
  const healthCheck = api?.healthCheck;
  if (healthCheck?.protocol !== "TCP" || healthCheck.path === undefined) return [];
  return [
    HEALTH_PATH(`${path}.api.healthCheck.path`, `'${healthCheck.path}' is set for a TCP health check`, {
      repair: "remove the path, or set protocol to HTTPS",
    }),
  ];
});

const CONTROL_PLANE_GROUP = defineRule({
  code: "CONTROL-PLANE-GROUP",
  severity: "refuse",
  rule: "members in the old and new VPCs can reach each other only if their security groups allow each other",
  repair: "set the ID of the control-plane machines' security group: `aws ec2 describe-instances`",
});

export const oldGroupSet = commonRule((_move, _path, { controlPlane }, root) => {
  if (controlPlane.securityGroup !== undefined) return [];
  return [CONTROL_PLANE_GROUP(`${root}.controlPlane.securityGroup`, "is not set, but controlPlane.move is")];
});

const ETCD_ENDPOINTS = defineRule({
  code: "ETCD-ENDPOINTS",
  severity: "refuse",
  rule: "each member is queried individually before and after a move; named endpoints are used unchanged, because a name follows its member",
  repair:
    "list one name per member, or list their addresses, which are tracked through the members' Auto Scaling groups",
});

/** A name that is shared by several members cannot show the health of any one of them. */
export const endpointPerMember = commonRule(({ members }, _path, { etcd }, root) => {
  const { endpoints } = etcd;
  if (endpoints.some(isAddress) || endpoints.length >= members.length) return [];
  return [
    ETCD_ENDPOINTS(
      `${root}.etcd.endpoints`,
      `has ${endpoints.length === 1 ? "one name" : `${endpoints.length} names`} for ${members.length} members`,
    ),
  ];
});

const FINISH_CONTROL_PLANE = defineRule({
  code: "FINISH-CONTROL-PLANE",
  severity: "refuse",
  rule: "the old VPC can be deleted only when it is empty",
  repair: "set it to keep, or configure controlPlane.move",
});

const finishAfterMove: VpcRule = ({ finish, controlPlane }, root) => {
  if (finish === undefined || finish.oldNetwork === "keep" || controlPlane.move !== undefined) return [];
  return [
    FINISH_CONTROL_PLANE(
      `${root}.finish.oldNetwork`,
      "is delete, but the control plane stays in the old VPC",
    ),
  ];
};

export const CONTROL_PLANE_RULES: readonly VpcRule[] = [
  uniqueMembers,
  etcdGroups,
  oddNumber,
  zonesExist,
  validNames,
  uniqueNames,
  hostedZone,
  uniqueApiNames,
  internalApi,
  onePort,
  healthPath,
  oldGroupSet,
  endpointPerMember,
  finishAfterMove,
];
