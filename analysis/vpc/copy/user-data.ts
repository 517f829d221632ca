/** Finds the parts of user data that may not work in a copy. User data holds credentials, so findings quote only addresses and ids. */
import { defineRule, type Finding } from "../../finding.ts";
import { contains, parseRange } from "../ranges.ts";
import { CONFIG_ROOT } from "../settings.ts";
import type { Owner } from "./names.ts";

export interface OldVpcMarks {
  readonly cidrs: readonly string[];
  readonly ids: readonly string[];
  /** The matches that the user has accepted. */
  readonly keep: readonly string[];
}

const ADDRESS = /(?<![\w.])\d{1,3}(?:\.\d{1,3}){3}(?:\/(?:3[0-2]|[12]?\d))?(?!\w|\.\d)/g;
const HOST_NAME = /\bip(?:-\d{1,3}){4}\b/g;
const ID = /\b[a-z]+-[0-9a-f]{8,17}\b/g;

/** A CIDR that is wider than the VPC's, such as 10.0.0.0/8, is not a match. */
export function oldVpcMatches(text: string, { cidrs, ids, keep }: OldVpcMarks): string[] {
  const ranges = cidrs.flatMap((cidr) => parseRange(cidr) ?? []);
  const isInside = (address: string): boolean => {
    const range = parseRange(address.includes("/") ? address : `${address}/32`);
    return range !== null && ranges.some((outer) => contains(outer, range));
  };
  const matches = new Set([
    ...(text.match(ADDRESS) ?? []).filter(isInside),
    ...(text.match(HOST_NAME) ?? []).filter((name) =>
      isInside(name.slice("ip-".length).replaceAll("-", ".")),
    ),
    ...(text.match(ID) ?? []).filter((id) => ids.includes(id)),
  ]);
  return [...matches].filter((match) => !keep.includes(match));
}

const USER_DATA_OLD_VPC = defineRule({
  code: "USER-DATA-OLD-VPC",
  severity: "refuse",
  rule: "user data is copied unchanged, so an address, CIDR or id of the old VPC in it also applies to the new nodes",
  repair: "correct the user data, or list the value in workers.keepInUserData",
});

/** @param correction  how to change this user data */
export function oldVpcMentions(
  subject: string,
  text: string,
  old: OldVpcMarks,
  correction: string,
): Finding[] {
  const matches = oldVpcMatches(text, old);
  if (matches.length === 0) return [];
  const keep = `add ${JSON.stringify(matches)} to ${CONFIG_ROOT}.workers.keepInUserData`;
  // nodeup refuses to boot if this hash differs from the state store's (kubernetes/kops, nodeup/command.go).
  const repair = text.includes("NodeupConfigHash")
    ? `if the values are also right for the new nodes, as the API's addresses are while the control plane stays, ${keep}. Otherwise change them in kOps' spec and run \`kops update cluster --yes\`. Do not use a userData file, because its NodeupConfigHash goes stale and nodes then cannot boot`
    : `${correction}. If the values are also right for the new nodes, ${keep}; an old address works only while the VPCs are peered`;
  return [
    USER_DATA_OLD_VPC(subject, `its user data mentions ${matches.join(", ")} of the old VPC`, { repair }),
  ];
}

const USER_DATA_EXPIRES = defineRule({
  code: "USER-DATA-EXPIRES",
  severity: "refuse",
  rule: "a copy starts nodes long after it was created, so the credentials in its user data must stay valid",
  repair: "give the pool user data with a join token that lasts",
});

/** Source: Kubernetes documentation, "Authenticating with Bootstrap Tokens". */
const BOOTSTRAP_TOKEN = /token["']?[\s:=]+["']?[a-z0-9]{6}\.[a-z0-9]{16}\b/i;
/** Where Cluster API stores bootstrap data (cluster-api-provider-aws, pkg/cloud/services/{secretsmanager,ssm}/secret.go). */
const CLUSTER_API_SECRET = /aws\.cluster\.x-k8s\.io\/|\/cluster\.x-k8s\.io\//;

/** @param setting  the config path of the pool */
export function expiryFindings(subject: string, text: string, owner: Owner, setting: string): Finding[] {
  const repair = `set ${setting}.userData to a file with the complete bootstrap data and a token that lasts as long as the copy (kubeadm token create --ttl DURATION). Keep the file out of version control`;
  if (owner === "cluster-api" || CLUSTER_API_SECRET.test(text))
    return [
      USER_DATA_EXPIRES(
        subject,
        "its user data comes from Cluster API, which rotates the join token and deletes the bootstrap data that it keeps in Secrets Manager or S3",
        { repair },
      ),
    ];
  if (!BOOTSTRAP_TOKEN.test(text)) return [];
  return [
    USER_DATA_EXPIRES(subject, "its user data has a bootstrap token, which may expire", {
      severity: "warn",
      repair: `run \`kubeadm token list\`. If the token expires or is missing, ${repair}`,
    }),
  ];
}
