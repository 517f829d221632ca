/** Reads load balancers with the real SDKs from a local endpoint. */
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, it, onTestFinished, vi } from "vitest";
import { readClassicBalancers } from "../../cluster/aws/classic.ts";
import { balancerSettingsIn } from "../../cluster/aws/listeners.ts";
import { readPeaks } from "../../cluster/aws/metrics.ts";
import { inSession, type AwsSession } from "../../cluster/aws/session.ts";

vi.mock("../../cluster/aws/metrics.ts");

const allow = (groupId: string, port: number, cidrIp: string) => ({
  groupId,
  ipPermissions: [{ ipProtocol: "tcp", fromPort: port, toPort: port, ipRanges: [{ cidrIp }] }],
});
const EC2 = {
  DescribeSecurityGroups: {
    securityGroupInfo: [allow("sg-elb", 443, "192.0.2.0/24"), allow("sg-nodes", 30_443, "198.51.100.0/24")],
  },
  DescribeInstances: { reservationSet: [{ instancesSet: [{ groupSet: [{ groupId: "sg-nodes" }] }] }] },
};
const DescribeTags = {
  TagDescriptions: [{ Tags: [{ Key: "kubernetes.io/service-name", Value: "shop/web" }] }],
};
const CLASSIC = {
  DescribeTags,
  DescribeLoadBalancers: {
    LoadBalancerDescriptions: [
      { LoadBalancerName: "elsewhere", VPCId: "vpc-2" },
      { LoadBalancerName: "deleted", VPCId: "vpc-1" },
      {
        LoadBalancerName: "elb",
        VPCId: "vpc-1",
        Scheme: "internal",
        SecurityGroups: ["sg-elb"],
        ListenerDescriptions: [
          {
            Listener: {
              Protocol: "SSL",
              LoadBalancerPort: 443,
              InstancePort: 30_443,
              SSLCertificateId: "arn:a",
            },
          },
        ],
        BackendServerDescriptions: [{ InstancePort: 30_443, PolicyNames: ["proxy"] }],
      },
    ],
  },
  DescribeInstanceHealth: {
    InstanceStates: [
      { InstanceId: "i-1", State: "InService" },
      {
        InstanceId: "i-2",
        State: "InService",
        Description: "Instance deregistration currently in progress.",
      },
    ],
  },
  DescribeLoadBalancerAttributes: { LoadBalancerAttributes: { ConnectionSettings: { IdleTimeout: 60 } } },
  DescribeLoadBalancerPolicies: {
    PolicyDescriptions: [
      {
        PolicyName: "proxy",
        PolicyAttributeDescriptions: [{ AttributeName: "ProxyProtocol", AttributeValue: "true" }],
      },
    ],
  },
};
const NETWORK = {
  DescribeTags,
  DescribeLoadBalancers: { LoadBalancers: [{ LoadBalancerName: "nlb", VpcId: "vpc-1", Type: "network" }] },
  DescribeTargetGroups: { TargetGroups: [{ TargetGroupArn: "arn:group", Port: 1 }] },
  DescribeListeners: {
    Listeners: [
      {
        Port: 443,
        Protocol: "TLS",
        Certificates: [{ CertificateArn: "arn:b" }],
        DefaultActions: [{ ForwardConfig: { TargetGroups: [{ TargetGroupArn: "arn:group" }] } }],
      },
    ],
  },
  DescribeListenerCertificates: { Certificates: [{ CertificateArn: "arn:a" }, { CertificateArn: "arn:b" }] },
  DescribeLoadBalancerAttributes: {
    Attributes: [{ Key: "load_balancing.cross_zone.enabled", Value: "true" }],
  },
  DescribeTargetGroupAttributes: { Attributes: [{ Key: "proxy_protocol_v2.enabled", Value: "true" }] },
  DescribeTargetHealth: { TargetHealthDescriptions: [{ Target: { Id: "i-1", Port: 30_443 } }] },
};
const APIS: Record<string, Record<string, object>> = {
  "2016-11-15": EC2,
  "2012-06-01": CLASSIC,
  "2015-12-01": NETWORK,
};

function xml(value: unknown, item: string): string {
  if (Array.isArray(value)) return value.map((one: unknown) => xml({ [item]: one }, item)).join("");
  if (typeof value !== "object" || value === null) return String(value);
  return Object.entries(value)
    .map(([tag, inner]) => `<${tag}>${xml(inner, item)}</${tag}>`)
    .join("");
}

function answer(query: URLSearchParams): [status: number, body: string] {
  const action = query.get("Action") ?? "";
  const api = APIS[query.get("Version") ?? ""];
  const result = api?.[action];
  const Code = result === undefined ? "InvalidAction" : "LoadBalancerNotFound";
  if (result === undefined || query.get("LoadBalancerName") === "deleted")
    return [400, xml({ ErrorResponse: { Error: { Code } } }, "")];
  const body = api === EC2 ? xml(result, "item") : xml({ [`${action}Result`]: result }, "member");
  return [200, xml({ [`${action}Response`]: body }, "")];
}

async function read<T>(
  reader: (session: AwsSession, ids: string[]) => Promise<T>,
  classic = true,
): Promise<T> {
  vi.stubEnv("AWS_ACCESS_KEY_ID", "test");
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", "test");
  const server = createServer((request, response) => {
    void text(request).then((query) => {
      const [status, body] = answer(new URLSearchParams(query));
      response.writeHead(status).end(body);
    });
  });
  onTestFinished(() => {
    server.close();
    vi.unstubAllEnvs();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const access = { region: "eu-central-1", endpoint, clusterTag: "prod", vpcs: [], zoneIds: [], classic };
  return await inSession(access, new AbortController().signal, (session) => reader(session, ["vpc-1"]));
}

it("reads the settings of both kinds, and classic ones only on request", async () => {
  expect(await read(balancerSettingsIn)).toMatchObject([
    {
      name: "nlb",
      service: "shop/web",
      listeners: [
        {
          certificates: ["arn:b", "arn:a"],
          crossZone: true,
          allows: ["198.51.100.0/24"],
          target: { port: 30_443, proxyProtocol: 2 },
        },
      ],
    },
    {
      name: "elb",
      internal: true,
      listeners: [
        { protocol: "TLS", idleTimeoutSeconds: 60, allows: ["192.0.2.0/24"], target: { proxyProtocol: 1 } },
      ],
    },
  ]);
  expect(await read(balancerSettingsIn, false)).toHaveLength(1);
});

it.each([
  ["new connections", [7, null, 2], 7],
  ["long-lived connections", [null, 3, 2], 3],
  ["no traffic", [null, null, 2], 0],
  ["no data at all", [null, null, null], null],
])("counts the connections of a Classic Load Balancer with %s", async (_, peaks, activeFlows) => {
  vi.mocked(readPeaks).mockResolvedValue(peaks);
  expect(await read(readClassicBalancers)).toMatchObject([
    { kind: "classic", activeFlows, targets: [{ state: "healthy" }, { state: "draining" }] },
  ]);
});
