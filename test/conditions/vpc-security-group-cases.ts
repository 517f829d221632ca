/** Conditions on security groups: those of others, and those that are to go. */
import type { InterfaceFacts } from "../../analysis/aws.ts";
import type { ConditionCall } from "../../analysis/conditions/index.ts";
import type { World } from "../../analysis/world.ts";
import { account, securityGroup } from "../analysis/vpc/aws.ts";
import { world, type Case } from "./case.ts";

const masters = {
  condition: "security-group-there",
  with: { vpc: "old", id: "sg-masters" },
} satisfies ConditionCall;
const free = {
  condition: "security-group-free",
  with: { vpc: "old", name: "workers" },
} satisfies ConditionCall;

const having = (
  securityGroups: readonly ReturnType<typeof securityGroup>[],
  interfaces: readonly InterfaceFacts[] = [],
): World => ({ ...world(), aws: account({ securityGroups }), interfaces });

const workers = securityGroup("workers", "old", [
  { groupId: "sg-workers", direction: "ingress", protocol: "-1", ports: null },
]);
const naming = [{ groupId: "sg-workers", direction: "ingress", protocol: "tcp", ports: [443, 444] }] as const;
const card = (more: Partial<InterfaceFacts>): InterfaceFacts => ({
  id: "eni-1",
  vpcId: "vpc-old",
  securityGroupIds: ["sg-workers"],
  description: "",
  instanceId: null,
  ...more,
});

export const securityGroupCases: readonly Case[] = [
  {
    says: "security-group-there: in its VPC",
    demand: masters,
    world: having([securityGroup("masters", "old")]),
    finds: [],
  },
  {
    says: "security-group-there: in the other VPC",
    demand: masters,
    world: having([securityGroup("masters", "new")]),
    finds: ["refuse SECURITY-GROUP-ABSENT"],
    names: "vpc-new",
  },
  {
    says: "security-group-there: nowhere",
    demand: masters,
    world: having([workers]),
    finds: ["refuse SECURITY-GROUP-ABSENT"],
  },
  {
    says: "security-group-free: named by itself only, and by one of another VPC, whose rule becomes stale",
    demand: free,
    world: having(
      [workers, securityGroup("workers-migration", "new", naming)],
      [card({ securityGroupIds: ["sg-x"] })],
    ),
    finds: [],
  },
  { says: "security-group-free: gone", demand: free, world: having([]), finds: [] },
  {
    says: "security-group-free: the control plane's group names it",
    demand: free,
    world: having([workers, securityGroup("masters", "old", naming)]),
    finds: ["refuse GROUP-REFERENCED"],
    names: "masters (sg-masters)",
  },
  {
    says: "security-group-free: a group admits it by the rule of this program, and by one of somebody else",
    demand: { ...free, with: { ...free.with, admittedBy: ["Masters"] } },
    world: having([workers, securityGroup("masters", "old", [...workers.references, ...naming])]),
    finds: ["refuse GROUP-REFERENCED"],
    names: "masters (sg-masters)",
  },
  {
    says: "security-group-free: a network interface has it, whoever that is of",
    demand: free,
    world: having(
      [workers],
      [card({ instanceId: "i-1" }), card({ id: "eni-2", description: "EFS mount target" })],
    ),
    finds: ["hold GROUP-IN-USE", "hold GROUP-IN-USE"],
    names: "eni-1 uses it: i-1",
  },
  {
    says: "security-group-free: told by its id, whatever its name is",
    demand: { condition: "security-group-free", with: { id: "sg-workers" } },
    world: having([workers, securityGroup("masters", "old", naming)]),
    finds: ["refuse GROUP-REFERENCED"],
    names: "workers (sg-workers)",
  },
  {
    says: "security-group-free: network interfaces were not read",
    demand: free,
    world: { ...world(), aws: account() },
    finds: ["hold NOT-DECIDED"],
  },
];
