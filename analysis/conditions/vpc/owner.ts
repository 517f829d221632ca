/** Conditions on old resources that another tool owns, and may change at any time. */
import { z } from "zod";
import type { AwsFacts, GroupFacts, SecurityGroupFacts } from "../../aws.ts";
import { defineRule, type Finding } from "../../finding.ts";
import {
  activeProcesses,
  extendHold,
  HOLD_TAG,
  parseHold,
  processCommand,
  tagCommand,
  untagCommand,
} from "../../vpc/copy/hold.ts";
import { OWNERS } from "../../vpc/copy/names.ts";
import { OWNER_TOOLS } from "../../vpc/copy/owner-tools.ts";
import { condition } from "../condition.ts";
import { findSecurityGroup } from "./security-groups.ts";
import { shortList } from "../../support/text.ts";

const Groups = z.strictObject({ groups: z.array(z.string()) });
const Owned = Groups.extend({ owner: z.enum(OWNERS) });

const existing = (aws: AwsFacts, names: readonly string[]): GroupFacts[] =>
  aws.groups.filter(({ name }) => names.includes(name));

const subjectOf = ({ name }: GroupFacts): string => `Auto Scaling group ${name}`;

const OWNER_ACTIVE = defineRule({
  code: "OWNER-ACTIVE",
  severity: "warn",
  rule: "the tool that owns the old resources must not run during the move, and this program cannot see whether it is paused",
  repair: "pause the tool until stage 'retire'",
});

/** Always warns, because the owner's tool runs outside the cluster. */
export const ownerPaused = condition(Owned, (_, { owner, groups }) => {
  const { name, reverts, pause } = OWNER_TOOLS[owner];
  return [OWNER_ACTIVE(`owner of ${shortList(groups)}`, `if it runs, ${name} ${reverts}`, { repair: pause })];
});

export const GROUP_NOT_HELD = defineRule({
  code: "GROUP-NOT-HELD",
  severity: "refuse",
  rule: "an old Auto Scaling group must not launch or replace instances while pods move, because its new nodes would lack the taint",
  repair: "pause the tool that owns the group, then suspend the processes again",
});

/** No group can launch or replace an instance. */
export const groupsHeld = condition(
  Owned,
  ({ aws, now }, { owner, groups }) =>
    existing(aws, groups).flatMap((group): Finding[] => {
      const active = activeProcesses(group);
      if (active.length === 0 || group.max === 0) return [];
      const { name, pause } = OWNER_TOOLS[owner];
      const hold = extendHold(group, parseHold(group.tags[HOLD_TAG] ?? ""), false, now);
      return [
        GROUP_NOT_HELD(
          subjectOf(group),
          `has not suspended ${active.join(", ")}; ${name} may have reverted the change`,
          {
            repair: `${pause}. Then run: ${tagCommand(group.name, hold)} && ${processCommand("suspend", group.name, active)}`,
          },
        ),
      ];
    }),
  ["aws", "now"],
);

const GROUP_NOT_GIVEN_UP = defineRule({
  code: "GROUP-NOT-GIVEN-UP",
  severity: "refuse",
  rule: "the owner must delete a drained Auto Scaling group or set its maximum size to 0, or it can launch old nodes again",
  repair: "set the group's sizes to 0 in the tool that owns it",
});

/** Size 0 would terminate, without a drain, whatever the owner's tool has launched since stage `drain`. */
const drainFirst = ({ instances }: GroupFacts): string =>
  instances.length === 0
    ? ""
    : `it has launched ${shortList(instances.map(({ id }) => id))} again, so first run \`kubectl drain --ignore-daemonsets\` on their nodes. Then: `;

/** Each group is gone or has a maximum size of 0. */
export const groupsGivenUp = condition(
  Owned,
  ({ aws }, { owner, groups }) =>
    existing(aws, groups)
      .filter(({ max }) => max > 0)
      .map((group) =>
        GROUP_NOT_GIVEN_UP(subjectOf(group), `still has a maximum size of ${group.max}`, {
          repair: `${drainFirst(group)}${OWNER_TOOLS[owner].giveUp(group)}`,
        }),
      ),
  ["aws"],
);

export const GROUP_STILL_HELD = defineRule({
  code: "GROUP-STILL-HELD",
  severity: "hold",
  rule: "the program must resume the processes that it suspended in the owner's groups, and remove its tag",
  repair: "run pulumi up",
});

/** No group has the hold's tag, which is removed last. */
export const groupsReleased = condition(
  Groups,
  ({ aws }, { groups }) =>
    existing(aws, groups).flatMap((group): Finding[] => {
      const text = group.tags[HOLD_TAG];
      if (text === undefined) return [];
      const resume = parseHold(text)?.resume ?? [];
      const commands = [
        ...(resume.length === 0 ? [] : [processCommand("resume", group.name, resume)]),
        untagCommand(group.name),
      ];
      return [
        GROUP_STILL_HELD(subjectOf(group), `still has the tag ${HOLD_TAG}`, {
          repair: `${GROUP_STILL_HELD.repair}, or: ${commands.join(" && ")}`,
        }),
      ];
    }),
  ["aws"],
);

const OWNER_REMOVED = defineRule({
  code: "OWNER-REMOVED",
  severity: "hold",
  rule: "the routes and security group rules that this stack added to the old VPC must stay, because old and new nodes communicate through them",
  repair: "run pulumi refresh, then pulumi up at the stage that was last applied",
});

const Traffic = z.strictObject({
  ipProtocol: z.string(),
  fromPort: z.number().default(-1),
  toPort: z.number().default(-1),
});
type Traffic = z.output<typeof Traffic>;

const ALL_TRAFFIC = Traffic.parse({ ipProtocol: "-1" });

const covers = (
  { protocol, ports }: SecurityGroupFacts["references"][number],
  { ipProtocol, fromPort, toPort }: Traffic,
): boolean =>
  protocol === "-1" ||
  (protocol === ipProtocol &&
    (fromPort < 0 || (ports !== null && ports[0] <= fromPort && toPort <= ports[1])));

function trafficText({ ipProtocol, fromPort, toPort }: Traffic): string {
  if (ipProtocol === "-1") return "all traffic";
  return fromPort < 0 ? `protocol ${ipProtocol}` : `${ipProtocol} ${fromPort}-${toPort}`;
}

/** The owner's route tables still route to the new VPC, and its security groups still allow the new workers. */
export const rulesKept = condition(
  z.strictObject({
    owner: z.enum(OWNERS),
    securityGroups: z.array(z.string()),
    /** By security group: the rules that it needs instead of one for all traffic. */
    limited: z.record(z.string(), z.array(Traffic)).default({}),
    newVpc: z.string(),
    /** The name of the new workers' security group. */
    newGroup: z.string(),
    routeTables: z.array(z.string()),
    newCidrs: z.array(z.string()),
  }),
  ({ aws }, { owner, securityGroups, limited, newVpc, newGroup, routeTables, newCidrs }) => {
    const repair = `${OWNER_REMOVED.repair}. To prevent it: ${OWNER_TOOLS[owner].keepRules}`;
    const gone = (subject: string): Finding =>
      OWNER_REMOVED(subject, "no longer exists", {
        repair: `replace its id in the config, ${OWNER_REMOVED.repair}`,
      });
    const workers = findSecurityGroup(aws, { vpc: newVpc, name: newGroup });
    const rules = securityGroups.flatMap((id) => {
      const group = findSecurityGroup(aws, { id });
      if (group === undefined) return [gone(`security group ${id}`)];
      const present = group.references.filter(
        ({ groupId, direction }) => direction === "ingress" && groupId === workers?.id,
      );
      const lost = (limited[id] ?? [ALL_TRAFFIC]).filter((one) => !present.some((rule) => covers(rule, one)));
      if (lost.length === 0) return [];
      return [
        OWNER_REMOVED(
          `security group ${group.name} (${id})`,
          `has no rule that allows ${newGroup}: ${lost.map(trafficText).join(", ")}`,
          {
            repair,
          },
        ),
      ];
    });
    const routes = routeTables.flatMap((id) => {
      const table = aws.routeTables.find((one) => one.id === id);
      if (table === undefined) return [gone(`route table ${id}`)];
      const peered = table.routes.filter(({ target, active }) => active && target.startsWith("pcx-"));
      const missing = newCidrs.filter((cidr) => !peered.some(({ destination }) => destination === cidr));
      if (missing.length === 0) return [];
      return [
        OWNER_REMOVED(`route table ${id}`, `has no active peering route to ${missing.join(", ")}`, {
          repair,
        }),
      ];
    });
    return [...rules, ...routes];
  },
  ["aws"],
);
