import { describe, expect, it } from "vitest";
import { kops, listener, MASTERS, VPC, withIngress } from "./account.ts";

const BOTH = [
  { listener: 80, targetPort: "http" },
  { listener: 443, targetPort: 443 },
];
const certificates = ["arn:aws:acm:eu-west-1:1:certificate/1"];

describe("discovered ingresses", () => {
  it("has both ports and the policy of a controller's load balancer", () => {
    expect(withIngress().config().ingresses).toMatchObject([
      { oldBalancer: "a1", policy: "Cluster", admits: [], ports: BOTH },
    ]);
  });

  it.each([
    ["network", "Policy"],
    ["classic", undefined],
  ])("keeps TLS and PROXY of a %s load balancer", (kind, policy) => {
    const tls = listener(
      443,
      { proxyProtocol: 1, preserveClientIp: false },
      { certificates, tlsPolicy: "Policy", idleTimeoutSeconds: 3600 },
    );
    const [ingress] = withIngress([tls], { kind }).config().ingresses;
    expect(ingress).toMatchObject({
      preserveClientIp: false,
      idleTimeoutSeconds: 3600,
      ports: [{ proxyProtocol: true }],
    });
    expect(ingress?.ports[0]?.tls).toEqual({ certificates, policy, reencrypt: false });
  });

  it("turns cross-zone balancing on although the old load balancer has it off", () => {
    expect(withIngress().config().ingresses).toMatchObject([{ crossZone: true }]);
  });

  it("avoids the name of a load balancer in another VPC", () => {
    const account = withIngress();
    account.account.balancerNames.push("K8s-example-nginx");
    expect(account.config().ingresses[0]?.loadBalancer).toBe("k8s-example-nginx-2");
  });

  it("names a public and an internal ingress apart", () => {
    const account = withIngress()
      .balancer("a2", [listener(80)], { internal: true })
      .service({
        namespace: "office",
        balancerHosts: ["a2.elb.test"],
        sourceRanges: ["10.1.0.0/16"],
        externalTrafficPolicy: "Local",
      });
    expect(account.config().ingresses).toMatchObject([
      { name: "ingress", internal: false },
      { name: "office", internal: true, admits: ["10.1.0.0/16"], policy: "Local" },
    ]);
  });

  it.each([
    [["pl-1"], "172.20.0.0/16"],
    [[], "172.20.0.0/16"],
    [["192.0.2.0/24"], "192.0.2.0/24"],
  ])("never opens a port that allows only %j", (allows, admitted) => {
    const account = withIngress([listener(80), listener(443, {}, { allows })]);
    expect(account.config().ingresses[0]?.admits).toEqual([admitted]);
    expect(account.text()).toContain("DECIDE: The old ports allow different clients");
  });

  it.each([
    ["i-nodes", 1],
    ["i-of-another-cluster", 0],
  ])("follows a NodePort on %s to %i Services", (id, count) => {
    const account = kops()
      .service({ type: "NodePort" })
      .balancer("own", [listener(80)])
      .targets(80, id);
    expect(account.config().ingresses).toHaveLength(count);
  });

  it("follows host ports, and leaves the API's name and listener on a shared load balancer", () => {
    const account = kops()
      .group("batch")
      .group("master", { tags: { "k8s.io/role/master": "1" } }, [MASTERS])
      .service({
        name: "metrics",
        type: "ClusterIP",
        ports: [{ port: 80, nodePort: null, targetPort: 9090 }],
      })
      .service({ type: "ClusterIP", ports: [{ port: 80, nodePort: null, targetPort: "http" }] })
      .balancer("own", [listener(80, { port: 80 }), listener(6443, { port: 6443 })])
      .targets(80, "i-nodes")
      .targets(6443, "i-master")
      .record("api.example.com", "own.elb.test")
      .record("app.example.com", "own.elb.test");
    account.cluster.pods.push({
      namespace: "ingress",
      labels: { app: "nginx" },
      nodeName: "nodes",
      address: undefined,
      ports: [{ name: "http", containerPort: 8080, hostPort: 80 }],
    });
    expect(account.config()).toMatchObject({
      ingresses: [
        {
          service: "ingress-nginx-controller",
          policy: "Local",
          ports: [BOTH[0]],
          dns: [{ names: ["app.example.com"] }],
        },
      ],
      leaveBehind: { balancers: ["own:6443"] },
      pools: [
        { from: "batch", ingress: false },
        { from: "nodes", ingress: true },
      ],
    });
  });

  it("leaves an Application Load Balancer for the gate to refuse", () => {
    expect(withIngress([], { kind: "application" }).config()).toMatchObject({
      ingresses: [],
      leaveBehind: { balancers: [], services: [] },
    });
  });

  it("lists aliases, the apex and CNAMEs in every zone, but no name that follows another", () => {
    const account = withIngress()
      .record("example.com", "dualstack.a1.elb.test")
      .record("*.example.com", "a1.elb.test")
      .record("www.example.com", "example.com", { type: "CNAME" })
      .record("near.example.com", "aa1.elb.test")
      .record("shop.corp.test", "a1.elb.test", { zoneId: "Z2", type: "CNAME", ttlSeconds: 300 });
    account.account.zones.push(
      { id: "Z2", name: "corp.test", vpcIds: [VPC] },
      { id: "Z3", name: "other.test", vpcIds: ["vpc-2"] },
    );
    account.cluster.hosts.push({ name: "covered.example.com", balancers: ["a1.elb.test"] });
    expect(account.config().ingresses[0]?.dns).toMatchObject([
      { zoneId: "Z1", names: ["*.example.com", "example.com"], ttlSeconds: 60 },
      { zoneId: "Z2", names: ["shop.corp.test"], ttlSeconds: 300 },
    ]);
    expect(account.text().match(/--hosted-zone-id \w+/g)).toEqual(["--hosted-zone-id Z2"]);
  });

  it("lists hosts at another provider, unless they follow a listed name", () => {
    const account = withIngress().record("example.com", "a1.elb.test");
    account.cluster.hosts = ["direct.test", "follows.test", "apex.test"].map((name) => ({
      name,
      balancers: ["a1.elb.test"],
    }));
    account.answers = Object.entries({ "direct.test": "a1.elb.test", "follows.test": "example.com" }).map(
      ([name, value]) => ({
        name,
        resolver: "",
        error: null,
        chain: [{ name, value, type: "CNAME", ttlSeconds: 600 }],
      }),
    );
    expect(account.config().ingresses[0]?.dns[1]).toEqual({
      names: ["apex.test", "direct.test"],
      ttlSeconds: 600,
      resolvers: [],
    });
  });
});
