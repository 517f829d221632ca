/** Reads the workers' user data template from the file in the config. */
import { readFileSync } from "node:fs";
import { defineRule, type Finding } from "../../analysis/finding.ts";
import { CONFIG_ROOT } from "../../analysis/vpc/settings.ts";
import { userDataFindings } from "../../analysis/vpc/user-data.ts";
import { expandHome } from "../../cluster/connect.ts";
import type { VpcConfig } from "../../config/vpc.ts";

export const USER_DATA_FILE = defineRule({
  code: "USER-DATA-FILE",
  severity: "refuse",
  rule: "a user data template must be readable before anything is planned",
  repair: "correct the template's path, or omit the setting to use the default template",
});

export interface UserDataTemplate {
  /** Null selects the default template. */
  readonly template: string | null;
  readonly findings: readonly Finding[];
}

const SETTING = `${CONFIG_ROOT}.workers.userData`;

export function readUserData({ workers, clusterTag, pools, taint }: VpcConfig): UserDataTemplate {
  const file = workers.userData;
  const read = file === undefined ? { text: null } : readTemplate(file, SETTING);
  if ("finding" in read) return { template: null, findings: [read.finding] };
  // The user data is longest with the migration taint, which stage `taint` adds to the old groups.
  const parts = pools.map(({ name, labels, taints }) => ({
    cluster: clusterTag,
    pool: name,
    labels,
    taints: [...taints, taint],
  }));
  return { template: read.text, findings: userDataFindings(read.text, parts, SETTING) };
}

/** @param setting  the config path that names the file */
export function readTemplate(
  file: string,
  setting: string,
): { readonly text: string } | { readonly finding: Finding } {
  try {
    return { text: readFileSync(expandHome(file), "utf8") };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return {
      finding: USER_DATA_FILE(
        setting,
        code === "ENOENT"
          ? `there is no file '${file}'`
          : `'${file}' cannot be read (${code ?? String(error)})`,
      ),
    };
  }
}
