/**
 * The issuer of service-account tokens. Where it follows the endpoint, a new endpoint makes every token in use a stranger's:
 * `invalid bearer token` until pods are restarted. The first issuer of the list signs, all are accepted.
 */
import { refuse, type Finding } from "../finding.ts";
import { atLeast, readVersion } from "../versions/versions.ts";

export interface IssuerQuestion {
  readonly serverVersion: string;
  /** As they run now. */
  readonly servers: readonly { readonly name: string; readonly issuers: readonly string[] }[];
  /** The endpoint that is left. */
  readonly from: string;
  /** The list to come. Undefined: nobody has said. */
  readonly issuers?: readonly string[];
  readonly signingHours?: number;
}

/** OpenShift keeps a former issuer for as long (openshift-docs#51791): then every pod has got a token of the new one. */
const TOKEN_HOURS = 24;

const RULE =
  "API servers accept tokens of the issuers in their list, and sign by the first (kube-apiserver, --service-account-issuer)";

export function issuerFindings({
  serverVersion,
  servers,
  from,
  issuers,
  signingHours = 0,
}: IssuerQuestion): Finding[] {
  const say = (code: string, message: string, repair: string): Finding =>
    refuse(code, "service-account issuers", message, RULE, repair);
  if (issuers === undefined) {
    const plain = (url: string): string => url.replace(/\/+$/, "");
    if (!servers.some((one) => one.issuers.some((issuer) => plain(issuer) === plain(from)))) return [];
    return [
      {
        ...say(
          "ISSUER-FOLLOWS",
          `${from} is the issuer of the tokens too, and may be replaced with the endpoint`,
          "say which issuers the API servers will have: both, the old one first (Talos: cluster.apiServer.extraArgs, service-account-issuer)",
        ),
        severity: "hold",
      },
    ];
  }
  const version = readVersion(serverVersion);
  if (issuers.length > 1 && version.ok && !atLeast(version.version, "1.22.0")) {
    return [
      say(
        "ISSUER-VERSION",
        `${serverVersion} honours one issuer only, and ${issuers.length} are given`,
        "upgrade to 1.22 or later first (kubernetes#107031)",
      ),
    ];
  }
  const signing = issuers[0] ?? "";
  const findings: Finding[] = [];
  const strangers = servers.filter((one) => !one.issuers.includes(signing));
  // A single server changes both at once.
  if (strangers.length > 0 && servers.length > 1) {
    findings.push(
      say(
        "ISSUER-UNKNOWN",
        `${strangers.map(({ name }) => name).join(", ")} would not accept what the others sign as ${signing}`,
        "add it as the second one on every API server, and only then put it first",
      ),
    );
  }
  const signed = new Set(servers.flatMap((one) => one.issuers[0] ?? []));
  const dropped = [...new Set(servers.flatMap((one) => one.issuers))].filter((one) => !issuers.includes(one));
  for (const one of dropped) {
    if (signed.has(one)) {
      findings.push(
        say(
          "ISSUER-DROPPED",
          `${one} signs the tokens in use, and would no longer be accepted`,
          `keep it in the list behind the new one, until no pod has a token of it: ${[signing, one].join(", ")}`,
        ),
      );
    } else if (signingHours < TOKEN_HOURS) {
      findings.push({
        ...say(
          "ISSUER-IN-USE",
          `tokens of ${one} may still be in use: the new issuer has signed for ${signingHours} h`,
          `wait until it has for ${TOKEN_HOURS} h, or restart all pods that have a token`,
        ),
        severity: "hold",
      });
    }
  }
  return findings;
}
