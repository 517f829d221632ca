/** Reads a cluster's AWS resources into facts for the analysis. Every function throws AwsError if a call fails. */
import type { AwsFacts, InterfaceFacts, NamedFacts, VpcDependentFacts } from "../../analysis/aws.ts";
import type { AwsAccess } from "./access.ts";
import { readLoadBalancers, readTargetGroups } from "./balancers.ts";
import { readNamed, readTenants } from "./leftovers.ts";
import {
  readInterfaces,
  readPeerings,
  readRouteTables,
  readSecurityGroups,
  readSubnets,
  readVpcs,
  withDnsAttributes,
} from "./network.ts";
import { inSession, type AwsSession } from "./session.ts";
import { readGroups, readInstances, readVolumes } from "./workers.ts";
import { readRecords } from "./zones.ts";

/** @param names  the DNS names whose records are read */
export async function readAws(
  access: AwsAccess,
  names: readonly string[],
  signal: AbortSignal,
): Promise<AwsFacts> {
  return await inSession(access, signal, async (session) => {
    const facts = await readFacts(session, names);
    if (access.classic !== true) return facts;
    return { ...facts, vpcs: await Promise.all(facts.vpcs.map((vpc) => withDnsAttributes(session, vpc))) };
  });
}

export async function readNetworkInterfaces(
  access: AwsAccess,
  signal: AbortSignal,
): Promise<InterfaceFacts[]> {
  return await inSession(access, signal, async (session) =>
    readInterfaces(
      session,
      (await readVpcs(session)).map(({ id }) => id),
    ),
  );
}

/** Reads the gateways, endpoints and network ACLs of the VPCs. */
export const readVpcTenants = (access: AwsAccess, signal: AbortSignal): Promise<VpcDependentFacts[]> =>
  inSession(access, signal, readTenants);

/** Reads the resources whose `Name` tag contains `part`. */
export const readNamedBy = (access: AwsAccess, part: string, signal: AbortSignal): Promise<NamedFacts[]> =>
  inSession(access, signal, (session) => readNamed(session, part));

/** The parts are read concurrently and do not form one consistent snapshot. */
export async function readFacts(session: AwsSession, names: readonly string[]): Promise<AwsFacts> {
  const { region, zoneIds, volumeIds } = session.access;
  const vpcs = await readVpcs(session);
  const ids = vpcs.map(({ id }) => id);
  const [
    subnets,
    routeTables,
    peerings,
    instances,
    groups,
    targetGroups,
    loadBalancers,
    securityGroups,
    records,
    volumes,
  ] = await Promise.all([
    readSubnets(session, ids),
    readRouteTables(session, ids),
    readPeerings(session, ids),
    readInstances(session, ids),
    readGroups(session),
    readTargetGroups(session, ids),
    readLoadBalancers(session, ids),
    readSecurityGroups(session, ids),
    readRecords(session, zoneIds, names),
    volumeIds === undefined ? undefined : readVolumes(session, volumeIds),
  ]);
  return {
    region,
    vpcs,
    subnets,
    routeTables,
    peerings,
    instances,
    groups,
    targetGroups,
    loadBalancers,
    securityGroups,
    records,
    ...(volumes === undefined ? {} : { volumes }),
  };
}
