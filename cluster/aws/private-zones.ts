/** Reads the private hosted zones of the VPCs, including those of other accounts and of AWS services. */
import { ListHostedZonesByVPCCommand, type VPCRegion } from "@aws-sdk/client-route-53";
import type { PrivateZoneFacts } from "../../analysis/aws.ts";
import { plainName } from "../../analysis/support/hosts.ts";
import type { AwsAccess } from "./access.ts";
import { readVpcs } from "./network.ts";
import { inSession, type AwsSession } from "./session.ts";

export const readPrivateZones = (access: AwsAccess, signal: AbortSignal): Promise<PrivateZoneFacts[]> =>
  inSession(access, signal, async (session) => {
    const zones: PrivateZoneFacts[] = [];
    for (const { id } of await readVpcs(session)) zones.push(...(await zonesOf(session, id)));
    return zones;
  });

async function zonesOf(session: AwsSession, vpcId: string, token?: string): Promise<PrivateZoneFacts[]> {
  const request = { VPCId: vpcId, VPCRegion: session.access.region as VPCRegion, NextToken: token };
  const { HostedZoneSummaries = [], NextToken = "" } = await session.call(
    "route53:ListHostedZonesByVPC",
    (options) => session.route53.send(new ListHostedZonesByVPCCommand(request), options),
  );
  const zones = HostedZoneSummaries.map(({ HostedZoneId = "", Name = "", Owner }) => ({
    id: HostedZoneId.replace("/hostedzone/", ""),
    name: plainName(Name),
    vpcId,
    account: Owner?.OwningAccount ?? null,
    service: Owner?.OwningService ?? null,
  }));
  return NextToken === "" ? zones : [...zones, ...(await zonesOf(session, vpcId, NextToken))];
}
