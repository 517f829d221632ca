/** Conditions on what the new workers must reach or resolve. */
import { z } from "zod";
import type { PrivateZoneFacts, VpcFacts } from "../../aws.ts";
import { apiBalancers } from "../../discovery/fronts.ts";
import { defineRule } from "../../finding.ts";
import { shellWord } from "../../support/shell.ts";
import { groupToOpen } from "../../vpc/copy/api-access.ts";
import { sourceNamed } from "../../vpc/copy/source.ts";
import { instanceIdOf, vpcsNamed } from "../../vpc/select.ts";
import { condition } from "../condition.ts";

const Names = z.array(z.string());

const API_BALANCER_CLOSED = defineRule({
  code: "API-BALANCER-CLOSED",
  severity: "refuse",
  rule: "a load balancer of the control plane that allows the old workers must also allow the new ones, or they cannot join",
  repair: "add its security group to vpc.controlPlane.balancerSecurityGroups",
});

const API_GROUP_ABSENT = defineRule({
  code: "API-GROUP-ABSENT",
  severity: "refuse",
  rule: "each of vpc.controlPlane.balancerSecurityGroups is opened to the new workers, so it must belong to a load balancer",
  repair: "correct or remove the id; `aws elbv2 describe-load-balancers` shows the security groups",
});

/** The new workers will get through the control plane's load balancers wherever the old ones do. */
export const apiAllowsWorkers = condition(
  z.strictObject({ groups: Names, newCidrs: Names, listed: Names }),
  ({ aws, balancers, sources, inventory }, { groups, newCidrs, listed }) => {
    const members = inventory.nodes.filter((node) => node.controlPlane).map(instanceIdOf);
    const machines = {
      controlPlane: aws.instances.filter(({ id }) => members.includes(id)),
      workers: aws.instances.filter(({ group }) => groups.includes(group ?? "")),
    };
    const workers = {
      oldSecurityGroups: groups
        .flatMap((name) => sourceNamed(sources, name)?.templates ?? [])
        .flatMap(({ securityGroupIds }) => securityGroupIds),
      oldAddresses: machines.workers.map(({ privateIp }) => privateIp),
      newCidrs,
    };
    const attached = balancers.flatMap(({ securityGroupIds = [] }) => securityGroupIds);
    return [
      ...listed
        .filter((id) => !attached.includes(id))
        .map((id) => API_GROUP_ABSENT(`security group ${id}`, "belongs to no load balancer")),
      ...apiBalancers({ ...aws, balancers }, machines)
        .filter(({ securityGroupIds = [] }) => !securityGroupIds.some((id) => listed.includes(id)))
        .flatMap((balancer) => {
          const id = groupToOpen(aws.securityGroups, balancer, workers);
          if (id === undefined) return [];
          return API_BALANCER_CLOSED(
            `load balancer ${balancer.name}`,
            `its security group ${id} allows the old workers, but not the new ones`,
            { repair: `add "${id}" to vpc.controlPlane.balancerSecurityGroups` },
          );
        }),
    ];
  },
  ["aws", "balancers", "sources"],
);

const ZONE_NOT_ASSOCIATED = defineRule({
  code: "ZONE-NOT-ASSOCIATED",
  severity: "refuse",
  rule: "nodes and pods resolve the names of a private hosted zone only if it is associated with their VPC; a peering does not share it",
  repair: "associate the zone with the new VPC, or list its id in vpc.leaveBehind.zones",
});

/** Source: Route 53 API reference, AssociateVPCWithHostedZone and HostedZoneOwner. */
function association(
  { id, account, service }: PrivateZoneFacts,
  region: string,
  vpc: Pick<VpcFacts, "id" | "owner">,
): string {
  const flags = `--hosted-zone-id ${shellWord(id)} --vpc VPCRegion=${region},VPCId=${vpc.id}`;
  const associate = `run \`aws route53 associate-vpc-with-hosted-zone ${flags}\``;
  if (service !== null)
    return `set up ${service}, which owns the zone, in the new VPC too (for example, a VPC endpoint), or if the service allows it, ${associate}`;
  if (account === null || vpc.owner === undefined || account === vpc.owner) return associate;
  return `have account ${account} run \`aws route53 create-vpc-association-authorization ${flags}\`, then ${associate}`;
}

/** The new VPC has each private zone of the old one. Another zone of the same name counts, because a VPC cannot have both. */
export const zonesAssociated = condition(
  z.strictObject({
    oldId: z.string(),
    newVpc: z.string(),
    leftBehind: Names,
    neededAt: z.string().optional(),
  }),
  ({ aws, privateZones }, { oldId, newVpc, leftBehind, neededAt }) => {
    const [created] = vpcsNamed(aws, newVpc);
    const vpc = created ?? { ...aws.vpcs.find(({ id }) => id === oldId), id: "NEW_VPC_ID" };
    const present = privateZones.filter(({ vpcId }) => vpcId === vpc.id).map(({ name }) => name);
    const when = neededAt === undefined ? "" : `between stages 'network' and '${neededAt}', `;
    return privateZones
      .filter(({ id, name, vpcId }) => vpcId === oldId && !present.includes(name) && !leftBehind.includes(id))
      .map((zone) =>
        ZONE_NOT_ASSOCIATED(
          `private hosted zone ${zone.name} (${zone.id})`,
          `is not associated with VPC ${newVpc}`,
          {
            severity: neededAt === undefined ? "refuse" : "warn",
            repair: `${when}${association(zone, aws.region, vpc)}. If the cluster does not need the zone, add "${zone.id}" to vpc.leaveBehind.zones`,
          },
        ),
      );
  },
  ["aws", "privateZones"],
);
