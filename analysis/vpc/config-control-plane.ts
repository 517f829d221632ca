/** The control plane's own move in a config of plan `vpc`: its members, its names in AWS, the API's name. */
import { eachSound } from "../support/each-sound.ts";
import { refuse, type Finding } from "../finding.ts";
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

/** A rule on a control plane that moves. `path`: of its settings. */
const moving =
  (judge: (move: MoveSettings, path: string, settings: VpcSettings, root: string) => Finding[]): VpcRule =>
  (settings, root) => {
    const { move } = settings.controlPlane;
    return move === undefined ? [] : judge(move, `${root}.controlPlane.move`, settings, root);
  };

export const etcdNameOf = ({ etcd, name }: Pick<MemberSettings, "etcd" | "name">): string => etcd ?? name;

type Values = Readonly<Record<string, string>>;

/** Names of Auto Scaling groups, by their settings. */
const groupsOf = ({ group, etcdGroup }: MemberSettings): Values =>
  etcdGroup === undefined ? { group } : { group, etcdGroup };

/** What each member has of its own, by setting, and why. */
const OWN: readonly (readonly [of: (member: MemberSettings) => Values, why: string])[] = [
  [({ name }) => ({ name }), "a member's stage and its resources are called after it"],
  [
    groupsOf,
    "each machine is an Auto Scaling group of its own, whose name is unique in the region (Auto Scaling API, CreateAutoScalingGroup)",
  ],
  [
    ({ volume }) => ({ volume }),
    "a volume has the data of one member: two that write to it destroy it (EC2 user guide, Amazon EBS Multi-Attach)",
  ],
  [
    (member) => ({ etcd: etcdNameOf(member) }),
    "etcd lists each member under a name of its own, by which it is told to move",
  ],
];

const membersApart = moving(({ members }, path) =>
  eachSound(OWN, ([of, why]) => {
    const all = members.flatMap((member, index) =>
      Object.entries(of(member)).map(([setting, value]) => ({
        setting: `${path}.members[${index}].${setting}`,
        value,
        // Without a name in etcd of its own a member's name counts, which is told by itself.
        told: setting === "etcd" ? member.name : null,
      })),
    );
    return all.flatMap(({ setting, value, told }) => {
      const first = all.find((one) => one.value === value);
      if (first === undefined || first.setting === setting) return [];
      if (told !== null && told === first.told) return [];
      return [
        refuse(
          "MEMBER-TWICE",
          setting,
          `'${value}' is that of ${first.setting} as well`,
          why,
          "compare both with `etcdctl member list -w table` and `aws autoscaling describe-auto-scaling-groups`",
        ),
      ];
    });
  }),
);

const etcdGroups = moving(({ members, etcd }, path) => {
  const found = (setting: string, message: string): Finding[] => [
    refuse(
      "MEMBER-ETCD-GROUP",
      `${path}.${setting}`,
      message,
      "all members are alike: etcd runs beside the API server, or on machines of its own",
      "name the group of each member's etcd in its etcdGroup, or leave out etcdGroup everywhere, and move.etcd",
    ),
  ];
  const without = members.findIndex(({ etcdGroup }) => etcdGroup === undefined);
  const having = members.findIndex(({ etcdGroup }) => etcdGroup !== undefined);
  if (having === -1)
    return etcd === undefined ? [] : found("etcd", "is given, while no member has an etcdGroup");
  if (without === -1) return [];
  return found(
    `members[${without}].etcdGroup`,
    `is not given, while ${path}.members[${having}] has '${members[having]?.etcdGroup ?? ""}'`,
  );
});

const oddNumber = moving(({ members }, path) => {
  if (members.length % 2 === 1) return [];
  return [
    refuse(
      "MEMBERS-EVEN",
      `${path}.members`,
      `are ${members.length}`,
      'an even number of members survives no more failures than one member less, and needs more of them to agree (etcd, FAQ: "Why an odd number of cluster members?")',
      "name every member; if there really are so many, remove one from the cluster before this plan goes on",
    ),
  ];
});

const zonesThere = moving(({ members }, path, settings, root) =>
  eachSound(members, ({ zone }, index) =>
    (["old", "new"] as const)
      .filter((side) => settings[side].zones[zone] === undefined)
      .map((side) =>
        refuse(
          "MEMBER-ZONE",
          `${path}.members[${index}].zone`,
          `${root}.${side}.zones has no ${zone}`,
          "a member moves with its volume, which belongs to its zone (EC2 user guide, Amazon EBS volumes), and may have to move back",
          side === "new"
            ? `give the new VPC a subnet in ${zone}`
            : "name the zone in which the member's instance is: `aws ec2 describe-instances`",
        ),
      ),
  ),
);

const namesFit = moving(({ members, api, securityGroup, instanceProfile }, path) => [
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

/** What workers have of the same kind: with the suffix, and without it before and after the migration. */
const namesApart = moving(({ members, securityGroup, api }, path, settings, root) => {
  const { ingress, workers, suffix } = settings;
  const both = (setting: string, name: string) => [
    { subject: `${root}.${setting}`, name },
    ...(suffix === ""
      ? []
      : [{ subject: `${root}.${setting} with the suffix`, name: suffixed(name, suffix) }]),
  ];
  const apart = (kind: NameKind, own: string, setting: string, others: ReturnType<typeof both>): Finding[] =>
    others
      .filter(({ name }) => nameKey(kind, name) === nameKey(kind, own))
      .flatMap((other) => duplicateNameFindings(kind, [{ name: own, subject: `${path}.${setting}` }, other]));
  const groups = [
    ...plannedGroups(settings, "old"),
    ...(suffix === "" ? [] : plannedGroups(settings, "migration")),
  ];
  return [
    ...apart(
      "loadBalancer",
      api.loadBalancer,
      "api.loadBalancer",
      both("ingress.loadBalancer", ingress.loadBalancer),
    ),
    ...apart(
      "targetGroup",
      api.targetGroup,
      "api.targetGroup",
      both("ingress.targetGroup", ingress.targetGroup),
    ),
    ...apart(
      "securityGroup",
      securityGroup,
      "securityGroup",
      both("workers.securityGroup", workers.securityGroup),
    ),
    // It gets a security group of its own.
    ...apart("securityGroup", clientsGroup(api.loadBalancer), "api.loadBalancer", [
      { subject: `${path}.securityGroup`, name: securityGroup },
      ...both("workers.securityGroup", workers.securityGroup),
    ]),
    ...members.flatMap((member, index) =>
      Object.entries(groupsOf(member)).flatMap(([setting, own]) =>
        apart(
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

const zoneOfNames = moving(({ api: { names, zone, zoneId } }, path, { dns }) => {
  if ((zone === undefined) !== (zoneId === undefined))
    return [
      refuse(
        "API-ZONE",
        `${path}.api.${zone === undefined ? "zone" : "zoneId"}`,
        `is not given, while ${zone === undefined ? "zoneId" : "zone"} is`,
        "a hosted zone is told by its id and its apex together",
        "see `aws route53 list-hosted-zones`; leave both out for the zone of vpc.dns",
      ),
    ];
  return names.flatMap((name, index) =>
    recordFindings(zone ?? dns.zone, [{ name, type: "CNAME" }], `${path}.api.names[${index}]`),
  );
});

const namesOfApi = moving(({ api: { names } }, path, { dns }, root) =>
  names.flatMap((name, index) => {
    const subject = `${path}.api.names[${index}]`;
    const twice = names.indexOf(name) !== index;
    if (!twice && !dns.names.includes(name)) return [];
    return [
      refuse(
        "API-NAME-TWICE",
        subject,
        `'${name}' is ${twice ? "there twice" : `one of ${root}.dns.names as well`}`,
        "a name leads to one load balancer: that of the API server, or that of the ingress",
        "take it out of the list where it does not belong",
      ),
    ];
  }),
);

const reachable = moving(({ api }, path) => {
  if (api.internal) return [];
  return [
    refuse(
      "API-PUBLIC",
      `${path}.api.internal`,
      "is false",
      "between the old load balancer and the new one the API's names lead to the private address of a member, which the internet does not reach",
      "have clients outside use a way into the VPC and an internal load balancer before this plan moves the control plane; or leave controlPlane.move out",
    ),
  ];
});

/** Between the two load balancers clients call a member itself, at the port in their kubeconfigs. */
const onePort = moving(({ api: { listenerPort } }, path, { controlPlane }, root) => {
  if (listenerPort === controlPlane.apiPort) return [];
  return [
    refuse(
      "API-PORT",
      `${path}.api.listenerPort`,
      `is ${listenerPort}, while ${root}.controlPlane.apiPort is ${controlPlane.apiPort}`,
      "between the old load balancer and the new one the API's names lead to a member's own address, where clients go on to call the port that they know",
      `give the old load balancer a listener at ${controlPlane.apiPort} too, have clients and kubelets use it, then set this to ${controlPlane.apiPort}`,
    ),
  ];
});

const healthPath = moving(({ api: { healthCheck } }, path) => {
  if (healthCheck.protocol !== "TCP" || healthCheck.path === undefined) return [];
  return [
    refuse(
      "HEALTH-PATH",
      `${path}.api.healthCheck.path`,
      `'${healthCheck.path}' is given for a check over TCP`,
      "only HTTP checks have a path (Elastic Load Balancing API, CreateTargetGroup)",
      "leave it out, or set protocol to HTTPS",
    ),
  ];
});

const oldGroupTold = moving((_move, _path, { controlPlane }, root) => {
  if (controlPlane.securityGroup !== undefined) return [];
  return [
    refuse(
      "CONTROL-PLANE-GROUP",
      `${root}.controlPlane.securityGroup`,
      "is not given, while the control plane is to move",
      "members in the old VPC and in the new one reach each other by the security groups of both",
      "give the id of the group that its machines have: `aws ec2 describe-instances`",
    ),
  ];
});

/** A name follows its member; one name for all of them tells nothing of any. */
const endpointsOfAll = moving(({ members }, _path, { etcd }, root) => {
  const { endpoints } = etcd;
  if (endpoints.some(isAddress) || endpoints.length >= members.length) return [];
  return [
    refuse(
      "ETCD-ENDPOINTS",
      `${root}.etcd.endpoints`,
      `has ${endpoints.length === 1 ? "one name" : `${endpoints.length} names`} for ${members.length} members`,
      "each member is asked by itself before and after one moves; endpoints given as names are kept, since a name follows its member",
      "give a name of its own for each member, or their addresses: those are followed by the members' groups",
    ),
  ];
});

/** Without it the old VPC has to stay, since the control plane lives there. */
const finishAfterMove: VpcRule = ({ finish, controlPlane }, root) => {
  if (finish === undefined || finish.oldNetwork === "keep" || controlPlane.move !== undefined) return [];
  return [
    refuse(
      "FINISH-CONTROL-PLANE",
      `${root}.finish.oldNetwork`,
      "is delete, while the control plane stays in the old VPC",
      "the old VPC goes when nothing lives in it any more",
      "set it to keep, or describe the control plane's move in controlPlane.move",
    ),
  ];
};

export const CONTROL_PLANE_RULES: readonly VpcRule[] = [
  membersApart,
  etcdGroups,
  oddNumber,
  zonesThere,
  namesFit,
  namesApart,
  zoneOfNames,
  namesOfApi,
  reachable,
  onePort,
  healthPath,
  oldGroupTold,
  endpointsOfAll,
  finishAfterMove,
];
