/** IAM, as moto has it. Names differing in case alone are one name (IAM API Reference, CreateRole). */
import * as iam from "@aws-sdk/client-iam";
import type { PolicyFact } from "../reader.ts";

function sameName(a: string | undefined, b: string): boolean {
  return a?.toLowerCase() === b.toLowerCase();
}

export async function roleExists(client: iam.IAMClient, name: string): Promise<boolean> {
  for await (const page of iam.paginateListRoles({ client }, {})) {
    if ((page.Roles ?? []).some((role) => sameName(role.RoleName, name))) return true;
  }
  return false;
}

export async function instanceProfileExists(client: iam.IAMClient, nameOrArn: string): Promise<boolean> {
  return (await profileRoles(client, nameOrArn)) !== undefined;
}

/** Returns the names of an instance profile's roles, or undefined if it does not exist. */
export async function profileRoles(client: iam.IAMClient, nameOrArn: string): Promise<string[] | undefined> {
  for await (const page of iam.paginateListInstanceProfiles({ client }, {})) {
    for (const one of page.InstanceProfiles ?? []) {
      if (sameName(one.InstanceProfileName, nameOrArn) || one.Arn === nameOrArn)
        return (one.Roles ?? []).flatMap((role) => role.RoleName ?? []);
    }
  }
  return undefined;
}

/** Those of the account, not AWS's own. */
export async function readPolicies(client: iam.IAMClient): Promise<PolicyFact[]> {
  const found: PolicyFact[] = [];
  for await (const page of iam.paginateListPolicies({ client }, { Scope: "Local" })) {
    for (const one of page.Policies ?? []) {
      found.push({ arn: one.Arn ?? "", name: one.PolicyName ?? "", attachments: one.AttachmentCount ?? 0 });
    }
  }
  return found;
}
