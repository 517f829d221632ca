/** Conditions on the members of the control plane: their votes, their machines, their volumes. */
import { z } from "zod";
import type { AwsFacts, EbsVolumeFacts, InstanceFacts } from "../aws.ts";
import { refuse, warn, type Finding } from "../finding.ts";
import { memberFindings } from "../etcd/health.ts";
import { mixedVersionFindings } from "../etcd/versions.ts";
import { quorumFindings } from "../etcd/quorum.ts";
import { instanceIdOf, placesKnown, vpcsNamed } from "../vpc/select.ts";
import { drainAllowed } from "./drains.ts";
import { vpcFindings } from "./vpc/selection.ts";
import { condition, NOT_DECIDED } from "./condition.ts";

const Voters = z.number().int().min(1);

/** So many voters, all of them healthy, in sync, of one cluster; no learner. `etcd`: and these, as they were reviewed. */
export const etcdMembers = condition(
  z.strictObject({
    voters: Voters,
    /** Ids in hexadecimal. */
    etcd: z.strictObject({ clusterId: z.string(), members: z.array(z.string()) }).optional(),
  }),
  ({ members, etcd: answers }, { voters, etcd }) =>
    members === undefined || answers === undefined
      ? NOT_DECIDED
      : memberFindings({ members, answers }, { voters, etcd }),
  ["etcd", "members"],
);

/**
 * One member may be stopped: the others are healthy, and a quorum without it. It is healthy itself, unless an earlier attempt
 * has stopped it already: then nothing of its group is in the VPC that it leaves.
 */
export const memberMovable = condition(
  z.strictObject({
    voters: Voters,
    /** Its name in etcd. */
    member: z.string(),
    group: z.string(),
    /** The VPC that it leaves, by its tag `Name`. */
    from: z.string(),
    /** Whatever state it is in: moving it back is the way out for one that does not come up. */
    mayBeDown: z.boolean(),
  }),
  ({ aws, members, etcd: answers }, { voters, member, group, from, mayBeDown }) => {
    if (aws === undefined || members === undefined || answers === undefined) return NOT_DECIDED;
    const left = !instancesOf(aws, group).some(
      (one) => one.state !== "shutting-down" && isIn(aws, one, from),
    );
    const except = left || mayBeDown ? member : undefined;
    const findings = [
      ...vpcFindings(vpcsNamed(aws, from).length, from),
      ...memberFindings({ members, answers }, { voters, except }),
    ];
    // Of healthy members there may be too few; of others one may be silent for a moment only.
    if (findings.length > 0) return findings;
    return [
      ...quorumFindings({ members, steps: [{ kind: "stop", name: member }], freshSnapshot: true }),
      ...mixedVersionFindings(answers),
    ];
  },
  ["aws", "etcd", "members"],
);

/** Nothing forbids for good the drain of a member's machines in the VPC that it leaves. */
export const memberDrainable = condition(
  z.strictObject({ groups: z.array(z.string()), from: z.string(), acknowledge: z.array(z.string()) }),
  (world, { groups, from, acknowledge }) => {
    const { aws, inventory } = world;
    if (aws === undefined || !placesKnown(inventory)) return NOT_DECIDED;
    const machines = groups.flatMap((group) => instancesOf(aws, group)).filter((one) => isIn(aws, one, from));
    const nodes = inventory.nodes
      .filter((node) => machines.some(({ id }) => id === instanceIdOf(node)))
      .map(({ name }) => name);
    const findings = drainAllowed.judge(world, { nodes, acknowledge });
    if (findings === NOT_DECIDED) return NOT_DECIDED;
    // The drain itself waits for a budget that is used up. A gate that waited would block the way back of a broken member.
    return findings.map((one): Finding =>
      one.severity === "hold" && one.code !== "NOT-DECIDED" ? { ...one, severity: "warn" } : one,
    );
  },
  ["aws"],
);

/** Each of these groups has one instance, and it runs in this VPC. */
export const membersIn = condition(
  z.strictObject({ groups: z.array(z.string()), vpc: z.string() }),
  ({ aws }, { groups, vpc }) => {
    if (aws === undefined) return NOT_DECIDED;
    return [
      ...vpcFindings(vpcsNamed(aws, vpc).length, vpc),
      ...groups.flatMap((group): Finding[] => {
        const instances = instancesOf(aws, group);
        const [first] = instances;
        if (instances.length === 1 && first?.state === "running" && isIn(aws, first, vpc)) return [];
        return [
          {
            code: "MEMBER-PLACE",
            severity: "hold",
            subject: `Auto Scaling group ${group}`,
            message: instances.length === 0 ? "has no instance" : instancesText(aws, instances),
            rule: `each group of a member of the control plane has one instance, here running in VPC ${vpc}`,
            repair: `aws autoscaling describe-scaling-activities --auto-scaling-group-name '${group}'`,
          },
        ];
      }),
    ];
  },
  ["aws"],
);

/**
 * The volume with a member's data is in the zone in which the member runs, and attached to nothing but an instance of the
 * member's group, to one at most.
 */
export const memberVolume = condition(
  z.strictObject({ volume: z.string(), zone: z.string(), group: z.string() }),
  ({ aws }, { volume: id, zone, group }) => {
    if (aws?.volumes === undefined) return NOT_DECIDED;
    const volume = aws.volumes.find((one) => one.id === id);
    return volume === undefined
      ? [volumeFinding(id, "is not there", "compare the config with `aws ec2 describe-volumes`")]
      : [...zoneFindings(volume, zone), ...attachmentFindings(aws, volume, group), ...keyWarnings(volume)];
  },
  ["aws"],
);

/**
 * The key's state and policy are not read. An attached volume keeps working with an unusable key, so a healthy member proves nothing.
 * Sources: KMS developer guide, "Enable and disable keys"; EBS user guide, "Requirements for Amazon EBS encryption".
 */
const keyWarnings = ({ id, kmsKey }: EbsVolumeFacts): Finding[] =>
  kmsKey === undefined
    ? []
    : [
        warn(
          "MEMBER-VOLUME-KEY",
          `volume ${id}`,
          `is encrypted with ${kmsKey}, which was not checked`,
          "attaching an encrypted volume needs its key, on the way back too",
          keyRepair(kmsKey),
        ),
      ];

export const keyRepair = (key: string): string =>
  `check that the key is enabled (aws kms describe-key --key-id ${key}). A customer managed key must allow kms:CreateGrant to the machine's role`;

const zoneFindings = (volume: EbsVolumeFacts, zone: string): Finding[] =>
  volume.zone === zone
    ? []
    : [
        volumeFinding(
          volume.id,
          `is in ${volume.zone}, and its member in ${zone}`,
          `give the member the zone ${volume.zone}, and both VPCs a subnet there`,
        ),
      ];

/** What forbids to touch the member: another machine may be writing to its volume, or the volume would go with its machine. */
export function attachmentFindings(
  aws: Pick<AwsFacts, "instances">,
  volume: EbsVolumeFacts,
  group: string,
): Finding[] {
  const holders = volume.attachments.map(({ instanceId }) => instanceId);
  const strangers = holders.flatMap((id) => {
    const holder = aws.instances.find((one) => one.id === id);
    return holder?.group === group ? [] : [{ id, known: holder !== undefined }];
  });
  const lost = volume.attachments.filter(({ deletedWithInstance }) => deletedWithInstance);
  if (holders.length > 1)
    return [
      volumeFinding(
        volume.id,
        `is attached to ${holders.join(" and ")}`,
        "end all but the one whose etcd runs; then see with `etcdutl snapshot status` that its data is whole",
      ),
    ];
  return [
    ...strangers.map(({ id, known }): Finding => ({
      ...volumeFinding(
        volume.id,
        `is attached to ${id}, which is no instance of group ${group}`,
        "see what this instance does with it, and detach it there",
      ),
      // One that has just ended is listed no more, and its volume is let go of a moment later.
      severity: known ? "refuse" : "hold",
    })),
    // Source: EC2 user guide, "Preserve data when an instance is terminated".
    ...lost.map(({ instanceId: id }) =>
      volumeFinding(
        volume.id,
        `would be deleted with ${id}`,
        `aws ec2 modify-instance-attribute --instance-id ${id} --block-device-mappings with DeleteOnTermination false for its device`,
      ),
    ),
  ];
}

const volumeFinding = (id: string, message: string, repair: string): Finding =>
  refuse(
    "MEMBER-VOLUME",
    `volume ${id}`,
    message,
    "the data of a member is on one volume, in the member's zone, used by one instance at a time",
    repair,
  );

const instancesOf = ({ instances }: AwsFacts, group: string): InstanceFacts[] =>
  instances.filter((one) => one.group === group);

const isIn = (aws: AwsFacts, { vpcId }: InstanceFacts, vpc: string): boolean =>
  vpcsNamed(aws, vpc).some(({ id }) => id === vpcId);

const instancesText = (aws: AwsFacts, instances: readonly InstanceFacts[]): string =>
  `has ${instances
    .map(({ id, state, vpcId }) => `${id} (${state}, in ${vpcName(aws, vpcId)})`)
    .join(" and ")}`;

const vpcName = ({ vpcs }: AwsFacts, id: string): string => vpcs.find((one) => one.id === id)?.name ?? id;
