/** What the SDK does when an answer is lost: an endpoint that hangs up, or keeps silent, counts the calls. */
import { AutoScalingClient, DescribeAutoScalingGroupsCommand } from "@aws-sdk/client-auto-scaling";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { AwsAccess } from "../../cluster/aws/access.ts";
import { awsError, AwsError } from "../../cluster/aws/error.ts";
import { clientSettings } from "../../cluster/aws/session.ts";
import { openAws } from "../../cluster/aws/open.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";

let server: Server;
let access: AwsAccess;
let aws: AwsSide;
let calls: string[];
let silent: boolean;

beforeEach(async () => {
  vi.stubEnv("AWS_ACCESS_KEY_ID", "test");
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", "test");
  calls = [];
  silent = false;
  server = createServer((request) => {
    void text(request).then((body) => {
      calls.push(new URLSearchParams(body).get("Action") ?? "");
      if (!silent) request.socket.destroy();
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  access = { region: "eu-central-1", endpoint, clusterTag: "prod", vpcs: [], zoneIds: [] };
  aws = await openAws(access, new AbortController().signal);
});

afterEach(() => {
  aws.close();
  server.closeAllConnections();
  server.close();
  vi.unstubAllEnvs();
});

it("an order to end an instance is sent once: twice it would take two off the group's desired size", async () => {
  const error: unknown = await aws.terminate("i-1").catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(AwsError);
  expect((error as AwsError).finding.severity).toBe("hold");
  expect(calls).toEqual(["TerminateInstanceInAutoScalingGroup"]);
});

it("what may be asked for again is", async () => {
  await expect(aws.suspend("group", ["AZRebalance"])).rejects.toBeInstanceOf(AwsError);
  expect(calls.length).toBeGreaterThan(1);
});

it("a call that gets no answer is given up, and may be made again", async () => {
  silent = true;
  const { requestHandler, ...settings } = clientSettings(access);
  const client = new AutoScalingClient({
    ...settings,
    maxAttempts: 2,
    requestHandler: { ...requestHandler, requestTimeout: 50 },
  });
  const error: unknown = await client
    .send(new DescribeAutoScalingGroupsCommand({}))
    .catch((reason: unknown) => reason);
  client.destroy();
  expect(awsError(error, "autoscaling:DescribeAutoScalingGroups", access).finding).toMatchObject({
    code: "AWS-UNREACHABLE",
    severity: "hold",
  });
  // The client counts, because on a busy machine an attempt can time out before the server has read it.
  expect(error).toMatchObject({ name: "TimeoutError", $metadata: { attempts: 2 } });
});
