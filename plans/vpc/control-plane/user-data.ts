/** Reads the members' user data templates from the files in the config. */
import {
  memberUserDataFindings,
  type MemberUserData,
  type Runs,
} from "../../../analysis/vpc/control-plane-user-data.ts";
import type { Finding } from "../../../analysis/finding.ts";
import { CONFIG_ROOT } from "../../../analysis/vpc/settings.ts";
import { readTemplate, type UserDataTemplate } from "../user-data.ts";
import type { Member, MoveSettings } from "./settings.ts";

const SETTING = `${CONFIG_ROOT}.controlPlane.move`;

/** Null selects the default template. */
export interface MemberTemplates {
  readonly main: string | null;
  /** The template for machines that run only etcd. */
  readonly etcd: string | null;
}

export const DEFAULT_TEMPLATES: MemberTemplates = { main: null, etcd: null };

export function readMemberTemplates(
  moving: MoveSettings,
): MemberTemplates & { readonly findings: Finding[] } {
  const { userData, etcd } = moving.move;
  const withEtcdMachine = moving.members.filter(({ groups }) => groups.length > 1);
  const main = read(
    userData,
    `${SETTING}.userData`,
    moving.members.map((member) => mainUserData(moving, member)),
  );
  const etcdOnly = read(
    etcd?.userData,
    `${SETTING}.etcd.userData`,
    withEtcdMachine.map((member) => userDataOf(moving, member, "etcd")),
  );
  return { main: main.template, etcd: etcdOnly.template, findings: [...main.findings, ...etcdOnly.findings] };
}

function read(
  file: string | undefined,
  setting: string,
  machines: readonly MemberUserData[],
): UserDataTemplate {
  const found = file === undefined ? { text: null } : readTemplate(file, setting);
  if ("finding" in found) return { template: null, findings: [found.finding] };
  return { template: found.text, findings: memberUserDataFindings(found.text, machines, setting) };
}

/** Returns the template values for the machine that runs the API server. */
export const mainUserData = (moving: MoveSettings, member: Member): MemberUserData =>
  userDataOf(moving, member, member.groups.length > 1 ? "api-server" : "all");

export const userDataOf = (
  { settings }: MoveSettings,
  { etcd, volume }: Member,
  runs: Runs,
): MemberUserData => ({
  runs,
  cluster: settings.config.clusterTag,
  member: etcd,
  volume,
});
