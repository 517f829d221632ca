/** One SDK client for each service. All calls get a timeout, retries, and errors that name the call. */
import { AutoScalingClient } from "@aws-sdk/client-auto-scaling";
import { CloudWatchClient } from "@aws-sdk/client-cloudwatch";
import { EC2Client } from "@aws-sdk/client-ec2";
import { ElasticLoadBalancingV2Client } from "@aws-sdk/client-elastic-load-balancing-v2";
import { Route53Client } from "@aws-sdk/client-route-53";
import type { AwsAccess } from "./access.ts";
import { awsError } from "./error.ts";

/** Higher than the SDK's 3, because reading a large account takes a hundred calls and each API group's rate limit is low. */
const ATTEMPTS = 6;
const CONNECT_MS = 5_000;
const ANSWER_MS = 20_000;

/**
 * How many load balancers or target groups are read at once. All `Describe` calls of an account share a bucket of 40 requests
 * in a region (ELB user guide, "Request throttling for the Elastic Load Balancing API").
 */
export const ELB_CALLS_AT_ONCE = 5;

export interface CallOptions {
  readonly abortSignal: AbortSignal;
}

export const clientSettings = ({ region, endpoint }: AwsAccess) => ({
  region,
  ...(endpoint === undefined ? {} : { endpoint }),
  maxAttempts: ATTEMPTS,
  // Without `throwOnRequestTimeout` the SDK only logs a timeout and keeps waiting. EC2's client waits 15 minutes per
  // attempt.
  requestHandler: { connectionTimeout: CONNECT_MS, requestTimeout: ANSWER_MS, throwOnRequestTimeout: true },
});

export class AwsSession {
  readonly access: AwsAccess;
  readonly ec2: EC2Client;
  readonly autoScaling: AutoScalingClient;
  /** Never retries. It sends the calls that are not idempotent, because a call may succeed although its response is lost. */
  readonly autoScalingOnce: AutoScalingClient;
  readonly elb: ElasticLoadBalancingV2Client;
  readonly route53: Route53Client;
  readonly cloudWatch: CloudWatchClient;
  readonly #signal: AbortSignal;

  constructor(access: AwsAccess, signal: AbortSignal) {
    this.access = access;
    this.#signal = signal;
    const settings = clientSettings(access);
    this.ec2 = new EC2Client(settings);
    this.autoScaling = new AutoScalingClient(settings);
    this.autoScalingOnce = new AutoScalingClient({ ...settings, maxAttempts: 1 });
    this.elb = new ElasticLoadBalancingV2Client(settings);
    this.route53 = new Route53Client(settings);
    this.cloudWatch = new CloudWatchClient(settings);
  }

  /**
   * @param action  the call's IAM action
   * @throws AwsError; the signal's reason when it fires
   */
  async call<T>(action: string, send: (options: CallOptions) => Promise<T>): Promise<T> {
    this.#signal.throwIfAborted();
    try {
      return await send({ abortSignal: this.#signal });
    } catch (error) {
      this.#signal.throwIfAborted();
      throw awsError(error, action, this.access);
    }
  }

  /** All pages of a call. */
  async pages<Page>(action: string, open: (options: CallOptions) => AsyncIterable<Page>): Promise<Page[]> {
    return await this.call(action, async (options) => {
      const pages: Page[] = [];
      for await (const page of open(options)) pages.push(page);
      return pages;
    });
  }

  close(): void {
    for (const client of [
      this.ec2,
      this.autoScaling,
      this.autoScalingOnce,
      this.elb,
      this.route53,
      this.cloudWatch,
    ])
      client.destroy();
  }
}

/** Runs `work` in a new session and closes it afterwards. */
export async function inSession<T>(
  access: AwsAccess,
  signal: AbortSignal,
  work: (session: AwsSession) => Promise<T>,
): Promise<T> {
  const session = new AwsSession(access, signal);
  try {
    return await work(session);
  } finally {
    session.close();
  }
}
