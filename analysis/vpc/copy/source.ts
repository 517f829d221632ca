/** The facts about Auto Scaling groups that copy mode copies. Settings keep the names and shapes of AWS's API. */
import type { GroupFacts, Tags } from "../../aws.ts";
import { isObject, type JsonObject } from "../../support/json.ts";

export interface SourceFacts {
  /** The requested groups and their copies. Groups that do not exist or are being deleted are absent. */
  readonly groups: readonly SourceGroup[];
  /** The tags of the launch templates that these groups use or that have a requested name, by name. */
  readonly templateTags: Readonly<Record<string, Tags>>;
}

export interface SourceGroup extends GroupFacts {
  /** The group as DescribeAutoScalingGroups returns it. */
  readonly settings: JsonObject;
  /** Its template, then any others that its overrides use. Empty if it uses none, or if one of them does not exist. */
  readonly templates: readonly SourceTemplate[];
  readonly hooks: readonly JsonObject[];
  /** Attachments that are never copied, such as `scaling policy cpu`. */
  readonly attachments: readonly string[];
}

/** The version of a launch template that a group uses. */
export interface SourceTemplate {
  /** See {@link templateKey}. */
  readonly key: string;
  readonly name: string;
  /** `LaunchTemplateData` without `UserData`. */
  readonly data: JsonObject;
  readonly securityGroupIds: readonly string[];
  /** In base64. It holds credentials, so it is a function, which is left out when facts are printed or saved. */
  readonly userData: () => string;
  /** The user data with all compressed and encoded parts unpacked. Only for searching. */
  readonly userDataText: () => string;
}

/** Identifies a `LaunchTemplateSpecification`. */
export const templateKey = ({ LaunchTemplateId, LaunchTemplateName, Version }: JsonObject): string =>
  JSON.stringify([LaunchTemplateId ?? LaunchTemplateName, Version ?? "$Default"]);

export const sourceNamed = ({ groups }: SourceFacts, name: string): SourceGroup | undefined =>
  groups.find((group) => group.name === name);

export const objectsIn = (list: unknown): JsonObject[] => (Array.isArray(list) ? list.filter(isObject) : []);
