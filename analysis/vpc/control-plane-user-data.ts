/**
 * The user data of control-plane machines. A machine that runs etcd attaches the member's volume and joins with its
 * data.
 */
import { defineRule, type Finding } from "../finding.ts";
import { KUBELET_RULE, refusedLabels } from "./kubelet-labels.ts";
import { USER_DATA_LENGTH, USER_DATA_LIMIT } from "./user-data.ts";

/** The parts of a member that run on one machine. */
export type Runs = "all" | "api-server" | "etcd";

export interface MemberUserData {
  readonly runs: Runs;
  readonly cluster: string;
  /** The member's name in etcd, as stored in its data. */
  readonly member: string;
  readonly volume: string;
}

const HEAD = `#!/bin/bash
set -o errexit -o nounset -o pipefail
# Member {member} of the control plane
`;
/** A kubelet may not set the role label, so the command that waits for the machine sets it later. */
const KUBELET = ` \\
  --kubelet-extra-args '--register-with-taints=node-role.kubernetes.io/control-plane=:NoSchedule'
`;

/** Each template calls a script in the image, as is usual for images built for a cluster. */
const DEFAULTS: Readonly<Record<Runs, string>> = {
  all: `${HEAD}/etc/kubernetes/control-plane.sh '{cluster}' --member='{member}' --etcd-volume='{volume}'${KUBELET}`,
  "api-server": `${HEAD}/etc/kubernetes/api-server.sh '{cluster}' --member='{member}'${KUBELET}`,
  etcd: `${HEAD}/etc/kubernetes/etcd.sh '{cluster}' --member='{member}' --etcd-volume='{volume}'\n`,
};

/**
 * Fills in {cluster}, {member} and {volume}. Shell expansions such as \${member} are left alone.
 * @param template null selects the default for `parts.runs`
 */
export const renderMemberUserData = (template: string | null, parts: MemberUserData): string =>
  (template ?? DEFAULTS[parts.runs]).replaceAll(
    /(?<!\$)\{(cluster|member|volume)\}/g,
    (_, name: keyof MemberUserData) => parts[name],
  );

const USER_DATA_LABEL = defineRule({
  code: "USER-DATA-LABEL",
  severity: "refuse",
  rule: KUBELET_RULE,
  repair: "remove the label; the control-plane role label is set after the machine has joined",
});

/**
 * Without its volume, a machine starts an empty member that etcd does not know. With another machine's volume, it
 * either waits forever or takes the volume away from etcd.
 * @param subject  the setting that names the template
 */
export function memberUserDataFindings(
  template: string | null,
  members: readonly MemberUserData[],
  subject: string,
): Finding[] {
  const texts = members.map((parts) => ({ ...parts, text: renderMemberUserData(template, parts) }));
  const longest = Math.max(0, ...texts.map(({ text }) => new TextEncoder().encode(text).length));
  return [
    ...(longest <= USER_DATA_LIMIT
      ? []
      : [USER_DATA_LENGTH(subject, `the user data of a member has up to ${longest} bytes`)]),
    ...[...new Set(texts.flatMap(({ text }) => refusedLabels(text)))].map((label) =>
      USER_DATA_LABEL(subject, `makes the kubelet set the label ${label}`),
    ),
    ...volumeFindings(texts, subject),
  ];
}

const USER_DATA_VOLUME = defineRule({
  code: "USER-DATA-VOLUME",
  severity: "refuse",
  rule: "only the machine that runs etcd attaches the member's volume at boot: without it etcd starts as an empty, unknown member, and two machines must never share a volume",
  repair: "put {volume} into the template's command that attaches the volume",
});

function volumeFindings(
  texts: readonly (MemberUserData & { readonly text: string })[],
  subject: string,
): Finding[] {
  const [wrong, ...others] = texts.filter(
    ({ runs, text, volume }) => text.includes(volume) === (runs === "api-server"),
  );
  if (wrong === undefined) return [];
  const names = [wrong, ...others].map(({ member }) => member).join(", ");
  return [
    wrong.runs === "api-server"
      ? USER_DATA_VOLUME(
          subject,
          `names the volume of ${names}, which belongs to the separate etcd machine (\`etcdGroup\`)`,
          { repair: "remove {volume} from this template; the etcd machines use `etcd.userData`" },
        )
      : USER_DATA_VOLUME(subject, `does not name the volume of ${names}`),
  ];
}
