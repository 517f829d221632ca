/** The user data of worker instances. It passes the pool's labels and taints to the kubelet. */

import { defineRule, type Finding } from "../finding.ts";

export interface UserDataParts {
  readonly cluster: string;
  readonly pool: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly { readonly key: string; readonly value: string; readonly effect: string }[];
}

/** Calls a bootstrap script in the image, as with amazon-eks-ami and similar images. */
export const DEFAULT_USER_DATA = `#!/bin/bash
set -o errexit -o nounset -o pipefail
# Pool {pool}
/etc/kubernetes/bootstrap.sh '{cluster}' \\
  --kubelet-extra-args '--node-labels={labels} --register-with-taints={taints}'
`;

/**
 * Fills in {cluster}, {pool}, {labels} (`a=b,c=d`) and {taints} (`key=value:Effect,…`). These are the formats of the
 * kubelet's `--node-labels` and `--register-with-taints`, which both accept an empty value. Shell expansions such as
 * \${cluster} are left alone. Labels are sorted by key, so that equal settings give equal text.
 * @param template null selects {@link DEFAULT_USER_DATA}
 */
export function renderUserData(template: string | null, parts: UserDataParts): string {
  const labels = Object.entries(parts.labels)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => `${key}=${value}`)
    .join(",");
  const taints = parts.taints.map(({ key, value, effect }) => `${key}=${value}:${effect}`).join(",");
  const values: Readonly<Record<string, string>> = {
    cluster: parts.cluster,
    pool: parts.pool,
    labels,
    taints,
  };
  return (template ?? DEFAULT_USER_DATA).replaceAll(
    /(?<!\$)\{(cluster|pool|labels|taints)\}/g,
    (whole, name: string) => values[name] ?? whole,
  );
}

/** In bytes, before base64 encoding (EC2 user guide, "Run commands when you launch an EC2 instance"). */
export const USER_DATA_LIMIT = 16 * 1024;

export const USER_DATA_LENGTH = defineRule({
  code: "USER-DATA-LENGTH",
  severity: "refuse",
  rule: `user data may have at most ${USER_DATA_LIMIT} bytes before base64 encoding (EC2 user guide)`,
  repair: "download the bulk of the script at boot, for example from S3",
});

const USER_DATA_UNTOLD = defineRule({
  code: "USER-DATA-UNTOLD",
  severity: "warn",
  rule: "a node must register with its pool's labels and taints, because pods can be scheduled before a later taint is set",
  repair: "unless the image sets them, put {labels} and {taints} into the template",
});

/**
 * Checks each pool's rendered user data. Missing labels or taints are only a warning, because the template may set
 * them another way, such as in the kubelet's config file.
 * @param template null selects {@link DEFAULT_USER_DATA}
 * @param subject the setting that names the template
 */
export function userDataFindings(
  template: string | null,
  pools: readonly UserDataParts[],
  subject: string,
): Finding[] {
  const texts = pools.map((parts) => ({ ...parts, text: renderUserData(template, parts) }));
  const long = texts
    .map(({ pool, text }) => ({ pool, bytes: new TextEncoder().encode(text).length }))
    .filter(({ bytes }) => bytes > USER_DATA_LIMIT);
  const without = (what: "labels" | "taints", expected: (parts: UserDataParts) => readonly string[]) => ({
    what,
    pools: texts.filter((one) => expected(one).some((value) => !one.text.includes(value))),
  });
  const omitted = [
    without("labels", ({ labels }) => Object.entries(labels).map(([key, value]) => `${key}=${value}`)),
    without("taints", ({ taints }) => taints.map(({ key, value, effect }) => `${key}=${value}:${effect}`)),
  ];
  return [
    ...(long.length === 0
      ? []
      : [
          USER_DATA_LENGTH(
            subject,
            `the user data of ${poolsText(long)} has up to ${Math.max(...long.map(({ bytes }) => bytes))} bytes`,
          ),
        ]),
    ...omitted
      .filter((one) => one.pools.length > 0)
      .map((one) =>
        USER_DATA_UNTOLD(
          subject,
          `the user data of ${poolsText(one.pools)} does not pass all its ${one.what} to the kubelet`,
          {
            repair: `unless the image sets them, put {${one.what}} into the template: --${one.what === "labels" ? "node-labels" : "register-with-taints"}={${one.what}}`,
          },
        ),
      ),
  ];
}

const poolsText = ([first, ...others]: readonly { readonly pool: string }[]): string =>
  `pool '${first?.pool ?? ""}'${others.length === 0 ? "" : ` and ${others.length} more`}`;
