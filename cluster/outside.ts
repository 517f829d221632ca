/** What conditions look at outside the Kubernetes API and its nodes: the AWS account and the answers of resolvers. */
import { z } from "zod";
import type { Need, World } from "../analysis/world.ts";
import { AwsAccess } from "./aws/access.ts";
import { DnsAccess } from "./dns.ts";

export const OutsideAccess = z.strictObject({ aws: AwsAccess.optional(), dns: DnsAccess.optional() });
export type OutsideAccess = z.output<typeof OutsideAccess>;

type Outside = Pick<World, "aws" | "dns" | "interfaces" | "named" | "tenants">;

/** Reads only what is needed and can be reached by `access`; what is missing stays "not looked at". */
export async function readOutside(
  { aws, dns }: OutsideAccess,
  needs: ReadonlySet<Need>,
  signal: AbortSignal,
): Promise<Outside> {
  const parts: Promise<Outside>[] = [];
  if (aws !== undefined && ["aws", "interfaces", "named", "tenants"].some((need) => needs.has(need as Need)))
    parts.push(readAccount(aws, dns?.names ?? [], needs, signal));
  if (dns !== undefined && needs.has("dns")) parts.push(askResolvers(dns, signal));
  return Object.assign({}, ...(await Promise.all(parts))) as Outside;
}

/** The SDK is loaded only where AWS is looked at: commands that need none start faster. */
async function readAccount(
  access: AwsAccess,
  names: readonly string[],
  needs: ReadonlySet<Need>,
  signal: AbortSignal,
): Promise<Outside> {
  const { readAws, readNamedBy, readNetworkInterfaces, readVpcTenants } = await import("./aws/read.ts");
  const { namePart } = access;
  const [aws, interfaces, tenants, named] = await Promise.all([
    needs.has("aws") ? readAws(access, names, signal) : undefined,
    needs.has("interfaces") ? readNetworkInterfaces(access, signal) : undefined,
    needs.has("tenants") ? readVpcTenants(access, signal) : undefined,
    needs.has("named") && namePart !== undefined ? readNamedBy(access, namePart, signal) : undefined,
  ]);
  return {
    ...(aws === undefined ? {} : { aws }),
    ...(interfaces === undefined ? {} : { interfaces }),
    ...(tenants === undefined ? {} : { tenants }),
    ...(named === undefined ? {} : { named }),
  };
}

async function askResolvers(access: DnsAccess, signal: AbortSignal): Promise<Outside> {
  const { askDns } = await import("./dns.ts");
  return { dns: await askDns(access, signal) };
}
