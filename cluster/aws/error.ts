/** Turns an SDK error into a finding that names the failed call. */
import { defineRule, type Finding } from "../../analysis/finding.ts";
import { ConnectError } from "../connect.ts";
import type { AwsAccess } from "./access.ts";

const AWS_CREDENTIALS = defineRule({
  code: "AWS-CREDENTIALS",
  severity: "refuse",
  rule: "credentials come from the same sources as for the AWS CLI, and must be valid in the configured region",
  repair:
    "try `aws sts get-caller-identity` in the same shell; log in again (`aws sso login`), set AWS_PROFILE, or set " +
    "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
});
const AWS_DENIED = defineRule({
  code: "AWS-DENIED",
  severity: "refuse",
  rule: "the caller needs permission for every AWS call that the plan makes",
  repair: "grant the action to the caller (see `aws sts get-caller-identity`), or use another profile",
});
const AWS_THROTTLED = defineRule({
  code: "AWS-THROTTLED",
  severity: "hold",
  rule: "AWS limits the request rate of each account in a region; the SDK has already retried several times",
  repair: "find out what else is making many calls in this account, then run again",
});
export const AWS_UNREACHABLE = defineRule({
  code: "AWS-UNREACHABLE",
  severity: "hold",
  rule: "no check passes and nothing is changed while AWS is unreachable",
  repair: "make sure that the region exists and its endpoints are reachable (network, proxy, VPN)",
});
const AWS_REFUSED = defineRule({
  code: "AWS-REFUSED",
  severity: "refuse",
  rule: "the plan cannot continue if AWS rejects a call",
  repair: "read AWS's message, and look up the error code in the AWS API reference",
});

/** A failed AWS call. Its finding is a `hold` if the failure is transient, such as an outage or throttling. */
export class AwsError extends ConnectError {
  /** The IAM action, e.g. `elasticloadbalancing:DescribeTargetHealth`. */
  readonly action: string;
  /** AWS's error code, e.g. `ValidationError`, or the name of the SDK's error if AWS did not answer. */
  readonly code: string;

  constructor(action: string, code: string, finding: Finding) {
    super(finding);
    this.name = "AwsError";
    this.action = action;
    this.code = code;
  }
}

/** Returns null if the call fails with one of these "not found" codes. */
export async function orNone<T>(codes: readonly string[], call: Promise<T>): Promise<T | null> {
  try {
    return await call;
  } catch (error) {
    if (error instanceof AwsError && codes.includes(error.code)) return null;
    throw error;
  }
}

interface SdkError {
  readonly name?: string;
  readonly message?: string;
  /** Set on Node's network errors. */
  readonly code?: string;
  readonly errors?: readonly SdkError[];
  readonly $metadata?: { readonly httpStatusCode?: number };
}

// Sources: EC2 API error codes; IAM and CloudWatch "Common errors"; the errors that the SDK throws before sending.
const CREDENTIALS = new Set([
  "CredentialsProviderError",
  "TokenProviderError",
  "ExpiredToken",
  "ExpiredTokenException",
  "RequestExpired",
  "InvalidClientTokenId",
  "InvalidAccessKeyId",
  "UnrecognizedClientException",
  "IncompleteSignature",
  "SignatureDoesNotMatch",
  "InvalidSignatureException",
  "MissingAuthenticationToken",
  "AuthFailure",
  "OptInRequired",
]);
const DENIED = new Set([
  "AccessDenied",
  "AccessDeniedException",
  "UnauthorizedOperation",
  "UnauthorizedAccess",
]);
// Source of this list and the next: the SDK's THROTTLING_ERROR_CODES and TRANSIENT_ERROR_CODES.
const THROTTLED = new Set([
  "EC2ThrottledException",
  "Throttling",
  "ThrottlingException",
  "ThrottledException",
  "RequestThrottled",
  "RequestThrottledException",
  "RequestLimitExceeded",
  "TooManyRequestsException",
  "PriorRequestNotComplete",
  "SlowDown",
]);
const TIMED_OUT = new Set(["TimeoutError", "RequestTimeout", "RequestTimeoutException"]);
const NETWORK =
  /^(ECONN|ENOTFOUND|EAI_|ETIMEDOUT|EHOST|ENET|EPIPE|EPROTO|CERT_|ERR_TLS|UNABLE_TO|DEPTH_ZERO)/;

export function awsError(thrown: unknown, action: string, access: AwsAccess): AwsError {
  const error = (typeof thrown === "object" && thrown !== null ? thrown : {}) as SdkError;
  // Node's errors have a generic name, so use their code, such as `ECONNREFUSED`.
  const code = (error.name === "Error" ? error.code : error.name) ?? error.code ?? "UnknownError";
  return new AwsError(action, code, classify(error, code, action, access));
}

function classify(error: SdkError, code: string, action: string, { region, endpoint }: AwsAccess): Finding {
  const subject = `AWS ${region}`;
  const detail = `${code}: ${messageOf(error)}`;
  if (CREDENTIALS.has(code))
    return AWS_CREDENTIALS(subject, `${action}: ${detail}`, {
      repair: `${AWS_CREDENTIALS.repair}; make sure that region ${region} is enabled in the account`,
    });
  if (DENIED.has(code))
    return AWS_DENIED(subject, `${action} is not allowed: ${detail}`, {
      repair: `grant ${action} to the caller (see \`aws sts get-caller-identity\`), or use another profile`,
    });
  const status = error.$metadata?.httpStatusCode ?? 0;
  if (THROTTLED.has(code) || status === 429) return AWS_THROTTLED(subject, `${action}: ${detail}`);
  const networkFailed = [error, ...(error.errors ?? [])].some((one) => NETWORK.test(one.code ?? ""));
  if (status >= 500 || TIMED_OUT.has(code) || networkFailed)
    return AWS_UNREACHABLE(
      subject,
      `${action}: ${endpoint ?? `the endpoint of ${region}`} does not answer: ${detail}`,
      endpoint === undefined
        ? {}
        : {
            repair:
              "make sure that vpc.aws.endpoint is reachable, or remove it to use AWS's public endpoints",
          },
    );
  return AWS_REFUSED(subject, `${action}: ${detail}`);
}

function messageOf(error: SdkError): string {
  const inner = (error.errors ?? []).map((one) => one.message ?? "").filter((text) => text !== "");
  const text = error.message === undefined || error.message === "" ? inner.join("; ") : error.message;
  return text === "" ? "no message" : text;
}
