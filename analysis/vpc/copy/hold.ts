/** A hold keeps an old Auto Scaling group from adding or replacing nodes. A tag on the group records how to undo it. */
import type { GroupFacts } from "../../aws.ts";
import { defineRule, type Finding } from "../../finding.ts";
import { shellWord } from "../../support/shell.ts";

export const HOLD_TAG = "cluster-migration/held";

/**
 * Includes the processes that a drain suspends. Without `Launch`, `ReplaceUnhealthy` still terminates instances, and an old node
 * can fail its load balancer's health check once the ingress has moved. `HealthCheck` would mark it for replacement after the hold.
 * Source: Auto Scaling user guide, "How suspended processes affect other processes".
 */
export const HELD_PROCESSES: readonly string[] = [
  "Launch",
  "AZRebalance",
  "AlarmNotification",
  "ScheduledActions",
  "InstanceRefresh",
  "HealthCheck",
  "ReplaceUnhealthy",
];

export interface Hold {
  readonly since: string;
  /** Minimum, desired and maximum size when the hold began, such as `2/3/5`. */
  readonly size: string;
  /** The minimum size to restore; 0 if the hold has not lowered it. */
  readonly min: number;
  /** The processes that the hold suspended. It never lists one that the owner had suspended. */
  readonly resume: readonly string[];
}

/** A line of the journal. `recorded` precedes a change, and the other events follow one. */
export interface HoldEntry {
  readonly at: string;
  readonly group: string;
  readonly event: "recorded" | "suspended" | "lowered" | "restored" | "resumed" | "released";
  readonly hold: Hold;
}

export const sizeText = ({ min, desired, max }: GroupFacts): string => `${min}/${desired}/${max}`;

/** Uses only characters that all AWS services allow in tags. */
export const holdText = ({ since, size, min, resume }: Hold): string =>
  `since=${since} size=${size} min=${min} resume=${resume.join("+")}`;

/** Returns null unless `holdText` could have written the text. */
export function parseHold(text: string): Hold | null {
  const found = /^since=([\d:.TZ-]+) size=(\d+\/\d+\/\d+) min=(\d+) resume=([A-Za-z+]*)$/.exec(text);
  if (found === null) return null;
  const [, since = "", size = "", min = "", processes = ""] = found;
  const resume = processes === "" ? [] : processes.split("+");
  return resume.every((one) => HELD_PROCESSES.includes(one))
    ? { since, size, min: Number(min), resume }
    : null;
}

export const activeProcesses = ({ suspended }: GroupFacts): string[] =>
  HELD_PROCESSES.filter((process) => !suspended.includes(process));

/** The record that also covers the changes still to be made. */
export const extendHold = (group: GroupFacts, earlier: Hold | null, shrink: boolean, now: string): Hold => ({
  since: earlier?.since ?? now,
  size: earlier?.size ?? sizeText(group),
  min: shrink && group.min > 0 ? group.min : (earlier?.min ?? 0),
  resume: HELD_PROCESSES.filter(
    (one) => !group.suspended.includes(one) || earlier?.resume.includes(one) === true,
  ),
});

/** False if the owner's new sizes rule out the old minimum, or if it would launch an instance without `mayLaunch`. */
export function canRestoreMinimum(
  { min, desired, max, instances }: GroupFacts,
  hold: Hold,
  mayLaunch: boolean,
): boolean {
  const inService = instances.filter(({ lifecycle }) => lifecycle === "InService").length;
  return min === 0 && hold.min > 0 && hold.min <= (mayLaunch ? max : Math.min(desired, inService));
}

const HOLD_UNREADABLE = defineRule({
  code: "HOLD-UNREADABLE",
  severity: "refuse",
  rule: `the tag ${HOLD_TAG} records which processes to resume, so it must not be edited`,
  repair: "resume the processes that the group's owner has not suspended, and delete the tag",
});

export function unreadableHold({ name, tags }: GroupFacts): Finding[] {
  const text = tags[HOLD_TAG];
  if (text === undefined || parseHold(text) !== null) return [];
  return [
    HOLD_UNREADABLE(`Auto Scaling group ${name}`, `has the tag ${HOLD_TAG} with the value '${text}'`, {
      repair: `${HOLD_UNREADABLE.repair}: ${untagCommand(name)}`,
    }),
  ];
}

export const processCommand = (
  verb: "suspend" | "resume",
  group: string,
  processes: readonly string[],
): string =>
  `aws autoscaling ${verb}-processes --auto-scaling-group-name ${shellWord(group)} --scaling-processes ${processes.join(" ")}`;

export const tagCommand = (group: string, hold: Hold): string =>
  `aws autoscaling create-or-update-tags --tags ${tagArgument(group, { Value: holdText(hold), PropagateAtLaunch: false })}`;

export const untagCommand = (group: string): string =>
  `aws autoscaling delete-tags --tags ${tagArgument(group)}`;

const tagArgument = (group: string, more: object = {}): string =>
  shellWord(
    JSON.stringify([{ ResourceId: group, ResourceType: "auto-scaling-group", Key: HOLD_TAG, ...more }]),
  );
