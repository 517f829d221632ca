/** Conditions on deleting the peering with a VPC that stays. */
import { z } from "zod";
import { defineRule } from "../../finding.ts";
import { contains, parseRange } from "../../vpc/ranges.ts";
import { instanceIdOf, vpcsNamed } from "../../vpc/select.ts";
import { condition } from "../condition.ts";
import { shortList } from "../../support/text.ts";

const PEERING_IN_USE = defineRule({
  code: "PEERING-IN-USE",
  severity: "refuse",
  rule: "without the peering, the cluster and the old VPC cannot reach each other's private addresses",
  repair: "move it out of the old VPC first, or stay at stage 'control-plane-moved'",
});

/** No node is left in the old VPC, and this program does not run there. Other network interfaces only warn. */
export const peeringUnused = condition(
  z.strictObject({ oldId: z.string(), oldCidrs: z.array(z.string()), operators: z.array(z.string()) }),
  ({ aws, inventory, interfaces }, { oldId, oldCidrs, operators }) => {
    const ranges = (cidrs: readonly string[]) => cidrs.flatMap((cidr) => parseRange(cidr) ?? []);
    const findings = inventory.nodes
      .filter((node) => aws.instances.some(({ id, vpcId }) => vpcId === oldId && id === instanceIdOf(node)))
      .map(({ name }) => PEERING_IN_USE(`node ${name}`, `runs in ${oldId}`));
    if (ranges(operators).every((one) => ranges(oldCidrs).some((old) => contains(old, one))))
      findings.push(
        PEERING_IN_USE("vpc.controlPlane.move.operators", "has only addresses of the old VPC", {
          repair:
            "add the CIDR of a machine that reaches the new VPC without the peering, and run the program there",
        }),
      );
    const others = interfaces
      .filter(({ vpcId }) => vpcId === oldId)
      .map(({ id, instanceId, description }) => instanceId ?? (description || id));
    if (others.length > 0)
      findings.push(
        PEERING_IN_USE(`VPC ${oldId}`, `still has ${shortList([...new Set(others)])}`, {
          severity: "warn",
          repair: "check with flow logs that none of them, such as a database, talks to the cluster",
        }),
      );
    return findings;
  },
  ["aws", "interfaces"],
);

const PEERING_LEFT = defineRule({
  code: "PEERING-LEFT",
  severity: "hold",
  rule: "the peering and its routes in the owner's route tables must be gone when the plan ends",
  repair: "run `pulumi up` at stage 'final-network' again",
});

export const peeringGone = condition(
  z.strictObject({ oldId: z.string(), newVpc: z.string(), newCidrs: z.array(z.string()) }),
  ({ aws }, { oldId, newVpc, newCidrs }) => [
    ...aws.peerings
      .filter(({ status, requesterVpcId }) => status === "active" && requesterVpcId === oldId)
      .filter(({ accepterVpcId }) => vpcsNamed(aws, newVpc).some(({ id }) => id === accepterVpcId))
      .map(({ id }) => PEERING_LEFT(`peering ${id}`, "is still active")),
    ...aws.routeTables
      .filter(({ vpcId }) => vpcId === oldId)
      .flatMap(({ id, routes }) =>
        routes
          .filter(({ destination, target }) => newCidrs.includes(destination) && target.startsWith("pcx-"))
          .map(({ destination }) => PEERING_LEFT(`route table ${id}`, `still has a route to ${destination}`)),
      ),
  ],
  ["aws"],
);
