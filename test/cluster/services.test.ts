/** The facts about load balancers, DNS controllers and host paths survive the schemas for files. */
import type { V1Pod, V1Service } from "@kubernetes/client-node";
import { expect, it } from "vitest";
import { writersOf } from "../../analysis/vpc/dns-writers.ts";
import { SHAPES } from "../../cluster/files/kubernetes-shapes.ts";
import { podFacts, workloadFacts } from "../../cluster/inventory.ts";
import { serviceFacts } from "../../cluster/services.ts";
import { inventory } from "../analysis/facts.ts";

it("reads a Service's load balancer, clients, manager and ports", () => {
  const annotations = {
    "argocd.argoproj.io/tracking-id": "edge:/Service:x/web",
    "meta.helm.sh/release-name": "web",
    "service.beta.kubernetes.io/load-balancer-source-ranges": "10.0.0.0/8, 192.0.2.0/24",
  };
  const ports = [
    { port: 80, targetPort: 80, protocol: "TCP" },
    { port: 443, targetPort: "quic", protocol: "UDP" },
  ];
  const status = { loadBalancer: { ingress: [{ hostname: "A1.elb.example" }, { ip: "10.0.0.1" }] } };
  const read = (spec: object) =>
    serviceFacts(
      SHAPES.Service.parse({ metadata: { name: "web", annotations }, spec, status }) as unknown as V1Service,
    );
  expect(read({})).toMatchObject({
    balancerHosts: ["a1.elb.example"],
    sourceRanges: ["10.0.0.0/8", "192.0.2.0/24"],
    managedBy: "Argo CD application edge",
  });
  expect(read({ loadBalancerSourceRanges: ["0.0.0.0/0"] }).sourceRanges).toBeUndefined();
  expect(read({ ports }).ports).toEqual([
    { port: 80, nodePort: null },
    { ...ports[1], nodePort: null },
  ]);
});

const container = {
  image: "bitnami/external-dns@sha256:0",
  args: ["--txt-encrypt-aes-key=secret"],
  env: [{ name: "EXTERNAL_DNS_TXT_OWNER_ID", value: "prod" }],
  volumeMounts: [{ name: "root", subPath: "data" }],
};
const pod = podFacts(
  SHAPES.Pod.parse({
    metadata: {
      name: "dns-1-a",
      ownerReferences: [{ kind: "ReplicaSet", name: "dns-1", uid: "u", controller: true }],
    },
    spec: { containers: [container], volumes: [{ name: "root", hostPath: { path: "/" } }] },
  }) as unknown as V1Pod,
);

it("reads a pod's host paths and DNS flags, but no secret", () => {
  expect(pod.hostPaths).toEqual(["/data"]);
  expect(pod.dnsController?.flags).toEqual({ "txt-owner-id": ["prod"] });
});

it("names the tool that would scale external-dns back up", () => {
  const metadata = { namespace: "default", name: "dns", labels: { "helm.toolkit.fluxcd.io/name": "edge" } };
  const cluster = inventory({ pods: [pod], workloads: [workloadFacts("Deployment", { metadata })] });
  expect(writersOf(cluster, [], undefined, "example.com")[0]?.stop).toMatch(
    /Flux HelmRelease edge.*kubectl -n default scale deployment dns --replicas=0/,
  );
});
