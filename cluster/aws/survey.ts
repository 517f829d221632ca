/** Reads what `make adopt` needs from AWS. It starts from the nodes' instances, because no name or tag is known yet. */
import { paginateDescribeAutoScalingGroups } from "@aws-sdk/client-auto-scaling";
import { paginateDescribeInstances, paginateDescribeVpcs, type Filter } from "@aws-sdk/client-ec2";
import { GetHostedZoneCommand, paginateListHostedZones } from "@aws-sdk/client-route-53";
import { vpcIdOf } from "../../analysis/discovery/machines.ts";
import type { AccountSurvey, HostedZone, Machine } from "../../analysis/discovery/survey.ts";
import { plainName } from "../../analysis/support/hosts.ts";
import { oldVpcMatches } from "../../analysis/vpc/copy/user-data.ts";
import { CLUSTER_TAG } from "../../analysis/vpc/select.ts";
import { mapConcurrently } from "../concurrency.ts";
import type { AwsAccess } from "./access.ts";
import { listBalancers, readLoadBalancers, readTargetGroups } from "./balancers.ts";
import { readEtcdVolumes } from "./etcd-volumes.ts";
import { groupFacts, instanceFacts, tagsOf, vpcFacts } from "./facts.ts";
import { balancerSettingsIn } from "./listeners.ts";
import { ofVpcs, readInterfaces, readRouteTables, readSecurityGroups, readSubnets } from "./network.ts";
import { inSession, type AwsSession } from "./session.ts";
import { readSources } from "./sources.ts";
import { readZone } from "./zones.ts";

/** EC2 allows 200 filter values in one call (EC2 user guide, "List and filter resources"). */
const IDS_PER_CALL = 200;

/** @throws AwsError, DiscoveryError */
export async function surveyAccount(
  aws: Pick<AwsAccess, "region" | "endpoint">,
  instanceIds: readonly string[],
  signal: AbortSignal,
): Promise<AccountSurvey> {
  const access = { ...aws, clusterTag: "", vpcs: [], zoneIds: [], classic: true };
  return await inSession(access, signal, async (session) => {
    const joined: Machine[] = [];
    for (let at = 0; at < instanceIds.length; at += IDS_PER_CALL) {
      const Values = instanceIds.slice(at, at + IDS_PER_CALL);
      joined.push(...(await readMachines(session, { Name: "instance-id", Values })));
    }
    const id = vpcIdOf(joined, aws.region);
    const [clusterTag] = joined.flatMap(({ tags }) => tags[CLUSTER_TAG] ?? []);
    const [vpcs, subnets, routeTables, securityGroups, instances, zones] = await Promise.all([
      readAllVpcs(session, id),
      readSubnets(session, [id]),
      readRouteTables(session, [id]),
      readSecurityGroups(session, [id]),
      readMachines(session, ofVpcs([id])),
      readZones(session),
    ]);
    return {
      region: aws.region,
      ...vpcs,
      subnets,
      routeTables,
      securityGroups,
      instances,
      zones,
      ...(await readGroupsIn(session, new Set(subnets.map((one) => one.id)), vpcs.vpc.cidrs, signal)),
      interfaces: await readInterfaces(session, [id]),
      targetGroups: await readTargetGroups(session, [id]),
      loadBalancers: await readLoadBalancers(session, [id]),
      balancerNames: (
        await listBalancers(
          session,
          vpcs.vpcs.map((one) => one.id),
        )
      ).flatMap(({ LoadBalancerName }) => LoadBalancerName ?? []),
      balancers: await balancerSettingsIn(session, [id]),
      records: (await mapConcurrently(zones, 1, (zone) => readZone(session, zone.id))).flat(),
      etcdVolumes: clusterTag === undefined ? [] : await readEtcdVolumes({ ...access, clusterTag }, signal),
    };
  });
}

async function readMachines(session: AwsSession, filter: Filter): Promise<Machine[]> {
  const pages = await session.pages("ec2:DescribeInstances", (options) =>
    paginateDescribeInstances({ client: session.ec2, pageSize: 500 }, { Filters: [filter] }, options),
  );
  return pages
    .flatMap(({ Reservations = [] }) => Reservations.flatMap(({ Instances = [] }) => Instances))
    .filter(({ State }) => State?.Name !== "terminated" && State?.Name !== "shutting-down")
    .map((one) => ({
      ...instanceFacts(one),
      securityGroupIds: (one.SecurityGroups ?? []).flatMap(({ GroupId }) => GroupId ?? []),
      volumeIds: (one.BlockDeviceMappings ?? [])
        .filter(({ DeviceName }) => DeviceName !== one.RootDeviceName)
        .flatMap(({ Ebs }) => Ebs?.VolumeId ?? []),
      clientToken: one.ClientToken,
    }));
}

async function readAllVpcs(session: AwsSession, id: string): Promise<Pick<AccountSurvey, "vpc" | "vpcs">> {
  const pages = await session.pages("ec2:DescribeVpcs", (options) =>
    paginateDescribeVpcs({ client: session.ec2 }, {}, options),
  );
  const vpcs = pages.flatMap(({ Vpcs = [] }) => Vpcs);
  const own = vpcs.find(({ VpcId }) => VpcId === id);
  if (own === undefined) throw new Error(`ec2:DescribeVpcs does not list ${id}, the VPC of the nodes`);
  return { vpc: { ...vpcFacts(own), tags: tagsOf(own.Tags) }, vpcs: vpcs.map(vpcFacts) };
}

async function readGroupsIn(
  session: AwsSession,
  subnets: ReadonlySet<string>,
  cidrs: readonly string[],
  signal: AbortSignal,
): Promise<Pick<AccountSurvey, "groups" | "launchSecurityGroups" | "userDataAddresses">> {
  const pages = await session.pages("autoscaling:DescribeAutoScalingGroups", (options) =>
    paginateDescribeAutoScalingGroups({ client: session.autoScaling, pageSize: 100 }, {}, options),
  );
  const groups = pages
    .flatMap(({ AutoScalingGroups = [] }) => AutoScalingGroups.map(groupFacts))
    .filter(({ subnetIds }) => subnetIds.some((id) => subnets.has(id)));
  const empty = groups.flatMap(({ name, instances }) => (instances.length === 0 ? name : []));
  const launchSecurityGroups = new Map<string, readonly string[]>();
  const userDataAddresses = new Map<string, readonly string[]>();
  const names = groups.map(({ name }) => name);
  for (const { name, templates } of (await readSources(session.access, names, signal)).groups) {
    if (templates[0] !== undefined && empty.includes(name))
      launchSecurityGroups.set(name, templates[0].securityGroupIds);
    const text = templates.map(({ userDataText }) => userDataText()).join("\n");
    userDataAddresses.set(name, oldVpcMatches(text, { cidrs, ids: [], keep: [] }));
  }
  return { groups, launchSecurityGroups, userDataAddresses };
}

/** One call at a time, because Route 53 allows an account five a second. */
async function readZones(session: AwsSession): Promise<HostedZone[]> {
  const pages = await session.pages("route53:ListHostedZones", (options) =>
    paginateListHostedZones({ client: session.route53 }, {}, options),
  );
  const zones = pages.flatMap(({ HostedZones = [] }) => HostedZones);
  return await mapConcurrently(zones, 1, async ({ Id = "", Name = "", Config }) => {
    const zone = { id: Id.replace("/hostedzone/", ""), name: plainName(Name) };
    if (Config?.PrivateZone !== true) return { ...zone, vpcIds: null };
    const { VPCs = [] } = await session.call("route53:GetHostedZone", (options) =>
      session.route53.send(new GetHostedZoneCommand({ Id: zone.id }), options),
    );
    return { ...zone, vpcIds: VPCs.flatMap(({ VPCId }) => VPCId ?? []) };
  });
}
