/**
 * Rules for changing the issuer of service-account tokens. If the issuer follows the endpoint, a new endpoint invalidates every
 * token in use, and pods get `invalid bearer token` until they restart.
 */
import { defineRule, type Finding } from "../finding.ts";
import { atLeast, readVersion } from "../versions/versions.ts";

export interface IssuerQuestion {
  readonly serverVersion: string;
  /** The API servers with their current issuers. */
  readonly servers: readonly { readonly name: string; readonly issuers: readonly string[] }[];
  /** The old endpoint. */
  readonly from: string;
  /** The planned issuers, if the user gave them. */
  readonly issuers?: readonly string[];
  readonly signingHours?: number;
}

/** After this time every pod has a token from the new issuer. OpenShift keeps an old issuer that long (openshift-docs#51791). */
const TOKEN_HOURS = 24;

const SUBJECT = "service-account issuers";

export const ISSUER_ORDER =
  "an API server signs with its first issuer and accepts all that are listed (kube-apiserver, --service-account-issuer)";

const ISSUER_FOLLOWS = defineRule({
  code: "ISSUER-FOLLOWS",
  severity: "hold",
  rule: `a new endpoint must not replace the token issuer: ${ISSUER_ORDER}`,
  repair:
    "specify the API servers' issuers: both, with the old one first (Talos: cluster.apiServer.extraArgs, service-account-issuer)",
});

const ISSUER_VERSION = defineRule({
  code: "ISSUER-VERSION",
  severity: "refuse",
  rule: "kube-apiserver accepts several issuers only in 1.22 and later (kubernetes#107031)",
  repair: "upgrade to 1.22 or later first",
});

const ISSUER_UNKNOWN = defineRule({
  code: "ISSUER-UNKNOWN",
  severity: "refuse",
  rule: `every API server must accept an issuer before any signs with it: ${ISSUER_ORDER}`,
  repair: "add it as the second issuer on every API server, and only then put it first",
});

const ISSUER_DROPPED = defineRule({
  code: "ISSUER-DROPPED",
  severity: "refuse",
  rule: `the current signing issuer must stay in the list: ${ISSUER_ORDER}`,
  repair: "list it after the new issuer until no pod has one of its tokens",
});

const ISSUER_IN_USE = defineRule({
  code: "ISSUER-IN-USE",
  severity: "hold",
  rule: `an old issuer must stay in the list until its tokens are renewed: ${ISSUER_ORDER}`,
  repair: `wait until the new issuer has signed for ${TOKEN_HOURS} h, or restart all pods that have a token`,
});

export function issuerFindings({
  serverVersion,
  servers,
  from,
  issuers,
  signingHours = 0,
}: IssuerQuestion): Finding[] {
  if (issuers === undefined) {
    const plain = (url: string): string => url.replace(/\/+$/, "");
    if (!servers.some((one) => one.issuers.some((issuer) => plain(issuer) === plain(from)))) return [];
    return [ISSUER_FOLLOWS(SUBJECT, `${from} is also the token issuer, which may change with the endpoint`)];
  }
  const version = readVersion(serverVersion);
  if (issuers.length > 1 && version.ok && !atLeast(version.version, "1.22.0")) {
    return [
      ISSUER_VERSION(SUBJECT, `${serverVersion} supports only one issuer, but ${issuers.length} are given`),
    ];
  }
  const signing = issuers[0] ?? "";
  const findings: Finding[] = [];
  const rejecting = servers.filter((one) => !one.issuers.includes(signing));
  // A single server changes both at once.
  if (rejecting.length > 0 && servers.length > 1) {
    const names = rejecting.map(({ name }) => name).join(", ");
    findings.push(ISSUER_UNKNOWN(SUBJECT, `${names} would reject tokens that the others sign as ${signing}`));
  }
  const signed = new Set(servers.flatMap((one) => one.issuers[0] ?? []));
  const dropped = [...new Set(servers.flatMap((one) => one.issuers))].filter((one) => !issuers.includes(one));
  for (const one of dropped) {
    if (signed.has(one)) {
      findings.push(
        ISSUER_DROPPED(SUBJECT, `${one} signs the tokens in use, and would no longer be accepted`, {
          repair: `${ISSUER_DROPPED.repair}: ${signing}, ${one}`,
        }),
      );
    } else if (signingHours < TOKEN_HOURS) {
      const message = `tokens from ${one} may still be in use: the new issuer has signed for ${signingHours} h`;
      findings.push(ISSUER_IN_USE(SUBJECT, message));
    }
  }
  return findings;
}
