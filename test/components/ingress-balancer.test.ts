import { expect, it } from "vitest";
import { IngressBalancer, type IngressBalancerArgs } from "../../components/ingress-balancer.ts";
import { declare } from "./mocks.ts";

const tls = { certificates: ["arn:aws:acm:::certificate/a", "arn:aws:acm:::certificate/b"], reencrypt: true };
const ARGS: IngressBalancerArgs = {
  clusterTag: "prod",
  namespace: "shop",
  twin: "ingress-v2",
  selector: { app: "ingress" },
  policy: "Cluster",
  policyAfter: [],
  loadBalancer: "public",
  internal: false,
  admits: [],
  ports: [
    { listener: 80, targetPort: "http", proxyProtocol: false },
    { listener: 443, targetPort: 8443, proxyProtocol: true, tls },
  ],
  idleTimeoutSeconds: 600,
  deregistrationDelaySeconds: 30,
  vpcId: "vpc-new",
  vpcCidrs: ["10.1.0.0/16"],
  peerCidrs: ["10.0.0.0/16"],
  subnets: ["subnet-a"],
  workersSecurityGroupId: "sg-workers",
  protect: true,
};

async function inputs(more: Partial<IngressBalancerArgs> = {}) {
  const { declared } = await declare(() => new IngressBalancer("web", { ...ARGS, ...more }));
  return Object.fromEntries(declared.map((one) => [one.name, one.inputs]));
}

it("connects each listener to its NodePort, which only the load balancer may reach", async () => {
  const all = await inputs();
  expect(all).toMatchObject({
    "web-load-balancer": { securityGroups: ["web-security-group-id"] },
    "web-80-listener": { protocol: "TCP", tcpIdleTimeoutSeconds: 600 },
    "web-80-target-group": { name: "public-80", port: 31_080, protocol: "TCP" },
    "web-443-listener": { protocol: "TLS", certificateArn: tls.certificates[0] },
    "web-443-certificate-b": { certificateArn: tls.certificates[1] },
    "web-443-target-group": { port: 31_443, protocol: "TLS", proxyProtocolV2: true },
  });
  expect(all["web-443-listener"]).not.toHaveProperty("tcpIdleTimeoutSeconds");
  expect(Object.values(all).filter((one) => one["securityGroupId"] === "sg-workers")).toMatchObject(
    [31_080, 31_443].map((toPort) => ({ toPort, referencedSecurityGroupId: "web-security-group-id" })),
  );
});

it("changes only the Service when the policy changes", async () => {
  const [before, after] = [await inputs(), await inputs({ policy: "Local" })];
  expect(after["web-service"]).toMatchObject({ spec: { externalTrafficPolicy: "Local" } });
  expect({ ...after, "web-service": before["web-service"] }).toEqual(before);
});

it.each([
  [false, [], ["0.0.0.0/0"]],
  [false, ["192.0.2.0/24"], ["192.0.2.0/24"]],
  [true, [], ["10.0.0.0/16", "10.1.0.0/16"]],
  [true, ["10.0.5.0/24"], ["10.0.5.0/24"]],
  [true, ["10.0.0.0/8"], ["10.0.0.0/8"]],
])("internal %s with admits %j allows %j", async (internal, admits, expected) => {
  const rules = Object.values(await inputs({ internal, admits })).filter((one) => one["toPort"] === 443);
  expect(rules.map((one) => one["cidrIpv4"])).toEqual(expected);
});
