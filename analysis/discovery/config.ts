/** Turns a survey into the settings of a stack in copy mode. */
import { shellWord } from "../support/shell.ts";
import { apiAccessOf } from "./api-access.ts";
import { draftControlPlane } from "./control-plane.ts";
import { Commented, decide, decideIf, freshLabel, sortedSet } from "./draft.ts";
import { draftEtcd } from "./etcd.ts";
import { controlPlaneListeners, frontsOf } from "./fronts.ts";
import { draftIngresses, servingOf } from "./ingresses.ts";
import { machinesOf } from "./machines.ts";
import { clusterCidrs, newCidr, newSubnets, routeTablesInUse } from "./network.ts";
import { draftPools, workerGroups, workerSecurityGroups } from "./pools.ts";
import type { AccountSurvey, Survey } from "./survey.ts";

export interface Choices {
  readonly stack: string;
  readonly kubeconfig: string;
  readonly context: string;
  readonly newCidr?: string | undefined;
  readonly endpoint?: string | undefined;
  readonly resolvers?: readonly string[] | undefined;
}

/** Undefined values are omitted. @throws DiscoveryError */
export function draftConfig(survey: Survey, choices: Choices): Record<string, unknown> {
  const { account, cluster } = survey;
  const machines = machinesOf(survey);
  const name = freshLabel(machines.clusterName ?? choices.stack, 40);
  const found = workerGroups(account, machines);
  const fronts = frontsOf(survey, machines);
  const cidrs = clusterCidrs(survey);
  const range = newCidr(account, cidrs.used, choices.newCidr);
  const subnets = newSubnets(
    account,
    range,
    [
      ...found.groups.map(({ subnetIds }) => subnetIds),
      ...machines.controlPlane.map(({ subnetId }) => [subnetId]),
    ],
    account.balancers.some(({ internal }) => !internal),
  );
  const access = apiAccessOf(account, machines, found.groups, range.text);
  const vpcNames = new Set(account.vpcs.flatMap((vpc) => vpc.name ?? []));
  const balancerNames = new Set(
    [...account.balancerNames, ...account.balancers.map((one) => one.name)].map((one) => one.toLowerCase()),
  );
  const apiListeners = fronts.flatMap(({ balancer }) =>
    controlPlaneListeners(account, machines, balancer).map(({ port }) => `${balancer.name}:${port}`),
  );
  return {
    plan: new Commented("vpc", [
      "Written by `make adopt`. docs/vpc-copy.md explains the settings and the stages.",
    ]),
    stage: "baseline",
    cluster: { name, kubeconfig: choices.kubeconfig, context: choices.context },
    vpc: {
      aws: { region: account.region, endpoint: choices.endpoint },
      clusterTag: machines.clusterName ?? name,
      ...cidrs.settings,
      old: {
        owner: decideIf(
          machines.owner,
          machines.owner === "elsewhere" &&
            "No tag shows which tool manages the cluster. Write `terraform` to get instructions in its terms.",
        ),
        name: oldVpcName(account, name, vpcNames),
        id: account.vpc.id,
        cidrs: account.vpc.cidrs,
        routeTables: routeTablesInUse(account),
        securityGroups: workerSecurityGroups(account, machines, found.groups),
      },
      new: new Commented(
        {
          name: freshLabel(`${name}-new`, 63, vpcNames),
          cidrs: decideIf(
            [range.text],
            choices.newCidr === undefined &&
              "No VPC in this account and region uses this CIDR. If another of your networks does, start over with NEW_CIDR.",
          ),
          ...subnets,
        },
        connectionNotes(account),
      ),
      controlPlane: draftControlPlane(survey, machines, access, name, balancerNames),
      workers: {
        securityGroup: `workers-${name}`,
        keepInUserData:
          access.addresses.length === 0
            ? undefined
            : new Commented(access.addresses, [
                "The workers reach the control plane at these addresses, so it must stay in the old VPC.",
              ]),
      },
      pools: draftPools(survey, found, servingOf(survey, fronts), Object.keys(subnets.zones), machines.owner),
      ingresses: draftIngresses(survey, machines, fronts, name, balancerNames),
      leaveBehind:
        apiListeners.length === 0
          ? undefined
          : new Commented({ balancers: sortedSet(apiListeners) }, [
              "These listeners serve the control plane.",
            ]),
      resolvers: choices.resolvers,
      etcd: draftEtcd(cluster, machines),
    },
  };
}

function oldVpcName(
  { vpc, vpcs, region }: AccountSurvey,
  cluster: string,
  taken: Set<string>,
): Commented | string {
  const own = vpc.name ?? "";
  if (own !== "" && vpcs.filter(({ name }) => name === own).length === 1) return own;
  const name = freshLabel(cluster, 63, taken);
  return decide(
    name,
    `The plan finds this VPC by its Name tag, which ${own === "" ? "is missing" : "another VPC also has"}. Set it in the owner's tool, or run:`,
    `  aws ec2 create-tags --region ${region} --resources ${vpc.id} --tags Key=Name,Value=${name}`,
  );
}

/** Lists the old VPC's connections that a peering does not share (VPC peering guide, "VPC peering limitations"). */
function connectionNotes({ vpc, zones, routeTables, region }: AccountSurvey): string[] {
  const commands = zones
    .filter(({ vpcIds }) => vpcIds?.includes(vpc.id) === true)
    .map(
      ({ id, name }) =>
        `  aws route53 associate-vpc-with-hosted-zone --hosted-zone-id ${shellWord(id)} --vpc VPCRegion=${region},VPCId=NEW_VPC_ID # ${name}`,
    );
  const links = sortedSet(
    routeTables.flatMap(({ routes }) =>
      routes.flatMap(({ target, active }) => (active && /^(pcx|tgw|vgw|vpce)-/.test(target) ? target : [])),
    ),
  );
  const { lines } = decideIf(
    undefined,
    links.length > 0 &&
      `The new VPC cannot use the old one's ${links.join(", ")}. After stage \`network\`, connect it to those that the cluster needs.`,
    commands.length > 0 &&
      "After stage `network`, associate the private zones that the cluster needs with the new VPC:",
  );
  return [...lines, ...commands];
}
