/** The sources of the copies: the old groups, and the user data files in the config. */
import { readFileSync } from "node:fs";
import type { Finding } from "../../../analysis/finding.ts";
import { errorText } from "../../../analysis/support/text.ts";
import { copyName } from "../../../analysis/vpc/copy/names.ts";
import { oldVpcMentions } from "../../../analysis/vpc/copy/user-data.ts";
import { CONFIG_ROOT } from "../../../analysis/vpc/settings.ts";
import { USER_DATA_LENGTH, USER_DATA_LIMIT } from "../../../analysis/vpc/user-data.ts";
import type { AwsAccess } from "../../../cluster/aws/access.ts";
import { expandHome } from "../../../cluster/connect.ts";
import { unpackUserData } from "../../../cluster/user-data.ts";
import type { Reads } from "../../../cluster/world.ts";
import type { CopyConfig } from "../../../config/vpc-copy.ts";
import { USER_DATA_FILE } from "../user-data.ts";

export function sourcesAccess(
  { pools, suffix, controlPlane }: CopyConfig,
  aws: AwsAccess,
): NonNullable<Reads["sources"]> {
  const copied = [...pools, ...(controlPlane.move?.members ?? [])].map(({ from }) => from);
  const old = new Set([...copied, ...(aws.groups ?? [])]);
  return { aws, groups: [...old].flatMap((name) => [name, copyName(name, suffix)]) };
}

export const readUserDataFile = (file: string): Buffer => readFileSync(expandHome(file));

export function sourceFileFindings({ pools, old, workers, controlPlane }: CopyConfig): Finding[] {
  const repair = "name a file with the user data, or omit the setting to copy the old group's";
  const files = [
    ...pools.map(({ userData }, index) => [`pools[${index}]`, userData] as const),
    ...(controlPlane.move?.members ?? []).map(
      ({ userData }, index) => [`controlPlane.move.members[${index}]`, userData] as const,
    ),
  ];
  return files.flatMap(([path, file]) => {
    if (file === undefined) return [];
    const setting = `${CONFIG_ROOT}.${path}.userData`;
    let bytes: Buffer;
    try {
      bytes = readUserDataFile(file);
    } catch (error) {
      return [USER_DATA_FILE(setting, `'${file}' cannot be read (${errorText(error)})`, { repair })];
    }
    if (bytes.length === 0) return [USER_DATA_FILE(setting, `'${file}' is empty`, { repair })];
    if (bytes.length > USER_DATA_LIMIT)
      return [
        USER_DATA_LENGTH(setting, `'${file}' has ${bytes.length} bytes`, {
          repair: "shorten the file, or compress it with gzip",
        }),
      ];
    const ids = [old.id, ...old.routeTables, ...old.securityGroups];
    return oldVpcMentions(
      setting,
      unpackUserData(bytes),
      { cidrs: old.cidrs, ids, keep: workers.keepInUserData },
      `correct '${file}'`,
    );
  });
}
