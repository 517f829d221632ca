/** Conditions on the members of the control plane: their votes, machines and volumes. */
import { z } from "zod";
import type { AwsFacts, EbsVolumeFacts, InstanceFacts } from "../aws.ts";
import { defineRule, UNDECIDED, type Finding } from "../finding.ts";
import { memberFindings } from "../etcd/health.ts";
import { mixedVersionFindings } from "../etcd/versions.ts";
import { quorumFindings } from "../etcd/quorum.ts";
import { instanceIdOf, providerIdsKnown, vpcsNamed } from "../vpc/select.ts";
import { drainAllowed } from "./drains.ts";
import { vpcFindings } from "./vpc/selection.ts";
import { notRead, required } from "../unread.ts";
import { condition } from "./condition.ts";

const Voters = z.number().int().min(1);

/** etcd has exactly this many voters, all healthy, in sync and in one cluster, and no learner. */
export const etcdMembers = condition(
  z.strictObject({
    voters: Voters,
    /** The ids at the time of the review, in hexadecimal. */
    etcd: z.strictObject({ clusterId: z.string(), members: z.array(z.string()) }).optional(),
  }),
  ({ members, etcd: answers }, { voters, etcd }) => memberFindings({ members, answers }, { voters, etcd }),
  ["etcd", "members"],
);

/**
 * The member can be stopped, because the others are healthy and form a quorum. The member itself must be healthy too, unless
 * an earlier attempt already stopped it, so that its group has no instance in the VPC `from`.
 */
export const memberMovable = condition(
  z.strictObject({
    voters: Voters,
    /** Its name in etcd. */
    member: z.string(),
    group: z.string(),
    /** The VPC that it leaves, by its tag `Name`. */
    from: z.string(),
    /** Accepts an unhealthy member, because moving it back is the remedy if it does not start. */
    mayBeDown: z.boolean(),
  }),
  ({ aws, members, etcd: answers }, { voters, member, group, from, mayBeDown }) => {
    const stopped = !instancesOf(aws, group).some(
      (one) => one.state !== "shutting-down" && isIn(aws, one, from),
    );
    const except = stopped || mayBeDown ? member : undefined;
    const findings = [
      ...vpcFindings(vpcsNamed(aws, from).length, from),
      ...memberFindings({ members, answers }, { voters, except }),
    ];
    // A member may be down only briefly, so wait for it instead of refusing for lack of a quorum.
    if (findings.length > 0) return findings;
    return [
      ...quorumFindings({ members, steps: [{ kind: "stop", name: member }], freshSnapshot: true }),
      ...mixedVersionFindings(answers),
    ];
  },
  ["aws", "etcd", "members"],
);

/** Nothing permanently blocks the drain of a member's machines in the VPC `from`. */
export const memberDrainable = condition(
  z.strictObject({ groups: z.array(z.string()), from: z.string(), acknowledge: z.array(z.string()) }),
  (world, { groups, from, acknowledge }) => {
    const { aws, inventory } = world;
    if (!providerIdsKnown(inventory)) notRead();
    const machines = groups.flatMap((group) => instancesOf(aws, group)).filter((one) => isIn(aws, one, from));
    const nodes = inventory.nodes
      .filter((node) => machines.some(({ id }) => id === instanceIdOf(node)))
      .map(({ name }) => name);
    const findings = drainAllowed.judge(world, { nodes, acknowledge });
    // The drain itself waits for a budget that is used up. A gate that waited would block the way back of a broken member.
    return findings.map((one): Finding =>
      one.severity === "hold" && one.code !== UNDECIDED.code ? { ...one, severity: "warn" } : one,
    );
  },
  ["aws"],
);

export const MEMBER_PLACE = defineRule({
  code: "MEMBER-PLACE",
  severity: "hold",
  rule: "each Auto Scaling group of a control-plane member must have exactly one instance, running in the expected VPC",
  repair: "check the group with aws autoscaling describe-scaling-activities",
});

/** Each of these groups has one instance, and it runs in this VPC. */
export const membersIn = condition(
  z.strictObject({ groups: z.array(z.string()), vpc: z.string() }),
  ({ aws }, { groups, vpc }) => [
    ...vpcFindings(vpcsNamed(aws, vpc).length, vpc),
    ...groups.flatMap((group): Finding[] => {
      const instances = instancesOf(aws, group);
      const [first] = instances;
      if (instances.length === 1 && first?.state === "running" && isIn(aws, first, vpc)) return [];
      const found = instances.length === 0 ? "has no instance" : instancesText(aws, instances);
      return [
        MEMBER_PLACE(`Auto Scaling group ${group}`, `${found}; expected one running instance in VPC ${vpc}`, {
          repair: `aws autoscaling describe-scaling-activities --auto-scaling-group-name '${group}'`,
        }),
      ];
    }),
  ],
  ["aws"],
);

export const MEMBER_VOLUME = defineRule({
  code: "MEMBER-VOLUME",
  severity: "refuse",
  rule: "a member's data must be on one volume that moves with it: in the member's zone, and attached to only one of its instances at a time",
  repair: "compare the config with `aws ec2 describe-volumes`",
});

const MEMBER_VOLUME_KEY = defineRule({
  code: "MEMBER-VOLUME-KEY",
  severity: "warn",
  rule: "attaching an encrypted volume needs its KMS key, also when the member moves back",
  repair: "check that the key is enabled, and that the machine's role may use it",
});

/** The member's data volume is in its zone, and is either detached or attached to one instance of its group. */
export const memberVolume = condition(
  z.strictObject({
    volume: z.string(),
    zone: z.string(),
    group: z.string(),
    /** Its group in the other VPC, if that has a different name. An earlier attempt may have moved the volume. */
    orGroup: z.string().optional(),
  }),
  ({ aws }, { volume: id, zone, group, orGroup }) => {
    const volume = required(aws.volumes).find((one) => one.id === id);
    return volume === undefined
      ? [MEMBER_VOLUME(`volume ${id}`, "does not exist")]
      : [
          ...zoneFindings(volume, zone),
          ...attachmentFindings(aws, volume, group, orGroup),
          ...keyFindings(volume),
        ];
  },
  ["aws"],
);

/**
 * The key's state and policy are not read. An attached volume keeps working with an unusable key, so a healthy member proves nothing.
 * Sources: KMS developer guide, "Enable and disable keys"; EBS user guide, "Requirements for Amazon EBS encryption".
 */
const keyFindings = ({ id, kmsKey }: EbsVolumeFacts): Finding[] =>
  kmsKey === undefined
    ? []
    : [
        MEMBER_VOLUME_KEY(`volume ${id}`, `is encrypted with ${kmsKey}, which was not checked`, {
          repair: keyRepair(kmsKey),
        }),
      ];

export const keyRepair = (key: string): string =>
  `check that the key is enabled (aws kms describe-key --key-id ${key}). A customer managed key must allow kms:CreateGrant to the machine's role`;

const zoneFindings = (volume: EbsVolumeFacts, zone: string): Finding[] =>
  volume.zone === zone
    ? []
    : [
        MEMBER_VOLUME(`volume ${volume.id}`, `is in ${volume.zone}, but its member is in ${zone}`, {
          repair: `set the member's zone to ${volume.zone}, and give both VPCs a subnet in that zone`,
        }),
      ];

/** Reports a volume that another machine may be writing to, or that would be deleted with its instance. */
export function attachmentFindings(
  aws: Pick<AwsFacts, "instances">,
  volume: EbsVolumeFacts,
  group: string,
  orGroup = group,
): Finding[] {
  const subject = `volume ${volume.id}`;
  const holders = volume.attachments.map(({ instanceId }) => instanceId);
  const foreign = holders.flatMap((id) => {
    const holder = aws.instances.find((one) => one.id === id);
    return holder?.group === group || holder?.group === orGroup ? [] : [{ id, known: holder !== undefined }];
  });
  const lost = volume.attachments.filter(({ deletedWithInstance }) => deletedWithInstance);
  if (holders.length > 1)
    return [
      MEMBER_VOLUME(subject, `is attached to ${holders.join(" and ")}`, {
        repair:
          "terminate all but the instance that runs etcd, then verify the data with `etcdutl snapshot status`",
      }),
    ];
  return [
    ...foreign.map(({ id, known }) =>
      MEMBER_VOLUME(subject, `is attached to ${id}, which is not an instance of group ${group}`, {
        // A terminated instance is no longer listed, and its volume detaches a moment later.
        severity: known ? "refuse" : "hold",
        repair: "find out what that instance does with the volume, then detach it",
      }),
    ),
    // Source: EC2 user guide, "Preserve data when an instance is terminated".
    ...lost.map(({ instanceId: id }) =>
      MEMBER_VOLUME(subject, `would be deleted with ${id}`, {
        repair: `set DeleteOnTermination to false for its device: aws ec2 modify-instance-attribute --instance-id ${id} --block-device-mappings …`,
      }),
    ),
  ];
}

const instancesOf = ({ instances }: AwsFacts, group: string): InstanceFacts[] =>
  instances.filter((one) => one.group === group);

const isIn = (aws: AwsFacts, { vpcId }: InstanceFacts, vpc: string): boolean =>
  vpcsNamed(aws, vpc).some(({ id }) => id === vpcId);

const instancesText = (aws: AwsFacts, instances: readonly InstanceFacts[]): string =>
  `has ${instances
    .map(({ id, state, vpcId }) => `${id} (${state}, in ${vpcName(aws, vpcId)})`)
    .join(" and ")}`;

const vpcName = ({ vpcs }: AwsFacts, id: string): string => vpcs.find((one) => one.id === id)?.name ?? id;
