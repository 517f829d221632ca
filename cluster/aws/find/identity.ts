/** Finds roles, instance profiles and policies. Nothing else calls IAM, so its client is not part of the session. */
import {
  GetInstanceProfileCommand,
  GetRoleCommand,
  GetRolePolicyCommand,
  IAMClient,
  paginateListAttachedRolePolicies,
} from "@aws-sdk/client-iam";
import { orNone } from "../error.ts";
import { clientSettings, type AwsSession } from "../session.ts";
import { byKey, byName, type Finder, type Finders } from "./finder.ts";

const NOT_FOUND = ["NoSuchEntityException", "NoSuchEntity"];

/** Runs a call with a temporary client. Returns null if the entity does not exist. */
async function withIam<T>(session: AwsSession, call: (iam: IAMClient) => Promise<T>): Promise<T | null> {
  const iam = new IAMClient(clientSettings(session.access));
  try {
    return await orNone(NOT_FOUND, call(iam));
  } finally {
    iam.destroy();
  }
}

const role: Finder = async (session, inputs) => {
  const RoleName = inputs.text("name");
  const answer = await withIam(session, (iam) =>
    session.call("iam:GetRole", (options) => iam.send(new GetRoleCommand({ RoleName }), options)),
  );
  return answer?.Role === undefined ? [] : [byName(answer.Role.RoleName, answer.Role.Tags)];
};

const instanceProfile: Finder = async (session, inputs) => {
  const InstanceProfileName = inputs.text("name");
  const answer = await withIam(session, (iam) =>
    session.call("iam:GetInstanceProfile", (options) =>
      iam.send(new GetInstanceProfileCommand({ InstanceProfileName }), options),
    ),
  );
  const found = answer?.InstanceProfile;
  return found === undefined ? [] : [byName(found.InstanceProfileName, found.Tags)];
};

/** Finds an inline policy. */
const rolePolicy: Finder = async (session, inputs) => {
  const [RoleName, PolicyName] = [inputs.text("role"), inputs.text("name")];
  const answer = await withIam(session, (iam) =>
    session.call("iam:GetRolePolicy", (options) =>
      iam.send(new GetRolePolicyCommand({ RoleName, PolicyName }), options),
    ),
  );
  return answer === null ? [] : [byKey(`${RoleName}:${PolicyName}`)];
};

const rolePolicyAttachment: Finder = async (session, inputs) => {
  const [RoleName, arn] = [inputs.text("role"), inputs.text("policyArn")];
  const pages = await withIam(session, (client) =>
    session.pages("iam:ListAttachedRolePolicies", (options) =>
      paginateListAttachedRolePolicies({ client }, { RoleName }, options),
    ),
  );
  const attached = (pages ?? []).flatMap(({ AttachedPolicies = [] }) => AttachedPolicies);
  return attached.some(({ PolicyArn }) => PolicyArn === arn) ? [byKey(`${RoleName}/${arn}`)] : [];
};

export const IDENTITY_FINDERS: Finders = {
  "aws:iam/role:Role": role,
  "aws:iam/instanceProfile:InstanceProfile": instanceProfile,
};

export const POLICY_FINDERS: Finders = {
  "aws:iam/rolePolicy:RolePolicy": rolePolicy,
  "aws:iam/rolePolicyAttachment:RolePolicyAttachment": rolePolicyAttachment,
};
