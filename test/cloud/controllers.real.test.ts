/** A cluster as kOps, the cloud controller and external-dns run it, with real traffic. The tests build on each other. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import * as scaling from "@aws-sdk/client-auto-scaling";
import { CloudWatchClient, GetMetricDataCommand } from "@aws-sdk/client-cloudwatch";
import * as ec2 from "@aws-sdk/client-ec2";
import * as classic from "@aws-sdk/client-elastic-load-balancing";
import { AddListenerCertificatesCommand } from "@aws-sdk/client-elastic-load-balancing-v2";
import * as route53 from "@aws-sdk/client-route-53";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Certificate } from "../../lab/cloud/certificates.ts";
import { startExternalDns } from "../../lab/cloud/controllers/external-dns.ts";
import { kopsController } from "../../lab/cloud/controllers/kops.ts";
import {
  startServiceController,
  type ServiceBalancer,
  type ServiceController,
} from "../../lab/cloud/controllers/services.ts";
import { CREDENTIALS, motoClients, type MotoClients } from "../../lab/cloud/endpoint/clients.ts";
import { recordSets } from "../../lab/cloud/endpoint/reads/records.ts";
import { makeProfile } from "../../lab/cloud/existing.ts";
import { startCloud, type Cloud } from "../../lab/cloud/index.ts";
import { list, type Api } from "../../lab/cluster/api.ts";
import { startLab, stopLab } from "../../lab/cluster/index.ts";
import { startDataPlane, type DataPlane } from "../../lab/dataplane/index.ts";
import { takeOctets, type Octets } from "../../lab/rehearsal/octets.ts";
import { startTraffic } from "../../lab/traffic/index.ts";
import { connect, until } from "../lab/support.ts";
import { REGION as region } from "./facts.ts";
import { deployment, kopsGroup, service } from "./kops-kit.ts";

const SERVICES = "/api/v1/namespaces/default/services";
const DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
const PATIENCE = { timeout: 60_000, interval: 200 };
const stops: (() => unknown)[] = [];
let dir: string, api: Api, cloud: Cloud, aws: MotoClients, plane: DataPlane, octets: Octets;
let controller: ServiceController, nlb: ServiceBalancer, elb: ServiceBalancer, certificate: Certificate;

beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), "controllers-"));
  stops.push(() => rm(dir, { recursive: true, force: true }));
  const nodes = [{ name: "control-plane", zone: `${region}a`, controlPlane: true }];
  const lab = await startLab({ name: "cloud", nodes }, { dir: join(dir, "lab") });
  stops.push(() => stopLab(lab.dir));
  const { kubeconfig } = lab;
  api = await connect(lab);
  octets = await takeOctets();
  cloud = await startCloud({ dir: join(dir, "cloud"), kubeconfig, region, factor: 60 });
  aws = motoClients(cloud.endpoint, region);
  stops.push(
    () => cloud.stop(),
    () => {
      aws.close();
      api.close();
      octets.release();
    },
  );
  plane = await startDataPlane({ view: cloud.view, cluster: kubeconfig });
  stops.push(() => plane.stop());
  cloud.attach(plane);
  cloud.admit(kopsController({ clusterName: "k", roles: ["nodes.k"] }));
  certificate = await cloud.certificate(["lab.example", "*.lab.example"]);
  await makeProfile(aws, "nodes.k");
  const vpcId = await kopsGroup(aws, "old", octets.old);
  await aws.route53.send(new route53.CreateHostedZoneCommand({ Name: "lab.example.", CallerReference: "a" }));
  controller = await startServiceController({ cloud, kubeconfig, vpcId, clusterName: "k" });
  const dns = await startExternalDns({
    cloud,
    kubeconfig,
    namespace: "default",
    selector: "app=dns",
    ownerId: "k",
  });
  stops.push(
    () => controller.stop(),
    () => dns.stop(),
  );
  for (const name of ["web", "dns"]) await api.post(DEPLOYMENTS, deployment(name));
  const tls = { "ssl-cert": certificate.arn, "ssl-ports": "https" };
  await api.post(
    SERVICES,
    service("public", "lab.example,*.apps.lab.example", "Local", { ...tls, type: "nlb" }),
  );
  await api.post(SERVICES, service("private", "in.lab.example", "Cluster", { ...tls, internal: "true" }));
  nlb = await controller.balancerOf("default", "public");
  elb = await controller.balancerOf("default", "private");
});

afterAll(async () => {
  for (const stop of stops.reverse()) await stop();
});

const aliasOf = (name: string) =>
  cloud.view.records().find((one) => one.name === name && one.type === "A")?.alias;
const registered = () => cloud.view.targetGroups().map(({ targets }) => targets.length);
const healthy = () =>
  cloud.view
    .targetGroups()
    .map(({ arn }) => plane.targetHealth(arn).filter(({ state }) => state === "healthy").length);
const ruleTexts = async () =>
  JSON.stringify((await aws.ec2.send(new ec2.DescribeSecurityGroupsCommand({}))).SecurityGroups);

test("both kinds of load balancer carry HTTP and terminate TLS, behind every kind of name", async () => {
  await expect.poll(healthy, PATIENCE).toEqual([1, 1, 2]);
  await expect.poll(() => aliasOf("in.lab.example"), PATIENCE).toBe(elb.dnsName);
  cloud.foreignZone("org.example").point("org.example", `dualstack.${nlb.dnsName}`, 1);
  const second = await cloud.certificate(["org.example"]);
  const ListenerArn = cloud.view.loadBalancers()[0]?.listeners.find(({ port }) => port === 443)?.arn;
  await aws.elb.send(
    new AddListenerCertificatesCommand({ ListenerArn, Certificates: [{ CertificateArn: second.arn }] }),
  );
  const ca = certificate.pem;
  const traffic = await startTraffic({
    name: "shop.apps.lab.example",
    port: 80,
    more: [
      { name: "lab.example", port: 443, ca },
      { name: "org.example", port: 443, ca: second.pem },
      { name: "in.lab.example", port: 80 },
      { name: "in.lab.example", port: 443, ca },
      { name: "uncovered.apps.lab.example", port: 443, ca },
    ],
    limitSeconds: 20,
    dns: plane.dns.resolver,
    file: join(dir, "traffic.jsonl"),
    balancerAt: (host) => plane.balancerAt(host),
  });
  stops.push(() => traffic.stop());
  await until("300 requests", () => traffic.summary().sent > 300);
  const { byTarget, byFailure, seconds } = await traffic.stop();
  expect(byFailure).toEqual({
    "reset ERR_TLS_CERT_ALTNAME_INVALID": byTarget["https://uncovered.apps.lab.example:443"]?.sent,
  });
  expect(Object.values(byTarget).filter(({ ok }) => ok > 20)).toHaveLength(5);
  expect(new Set(seconds.flatMap(({ balancers }) => Object.keys(balancers)))).toEqual(
    new Set([nlb.name, elb.name]),
  );
  await expect.poll(() => plane.stats().balancers.map(({ active }) => active), PATIENCE).toEqual([0, 0]);
  expect([...plane.problems(), ...controller.errors(), ...cloud.stackCalls]).toEqual([]);
});

test("a Classic Load Balancer reports its instances, their health and its metrics", async () => {
  const described = await aws.classic.send(new classic.DescribeLoadBalancersCommand({}));
  expect(described.LoadBalancerDescriptions).toMatchObject([
    { Scheme: "internal", Instances: [{}, {}], AvailabilityZones: { length: 2 } },
  ]);
  const health = await aws.classic.send(
    new classic.DescribeInstanceHealthCommand({ LoadBalancerName: elb.name }),
  );
  expect(health.InstanceStates?.map(({ State }) => State)).toEqual(["InService", "InService"]);
  const watch = new CloudWatchClient({ endpoint: cloud.endpoint, region, credentials: CREDENTIALS });
  const Dimensions = [{ Name: "LoadBalancerName", Value: elb.name }];
  const peak = async (MetricName: string, minutes: number) => {
    const MetricStat = {
      Metric: { Namespace: "AWS/ELB", MetricName, Dimensions },
      Period: 60,
      Stat: "Maximum",
    };
    const times = { StartTime: new Date(Date.now() - minutes * 60_000), EndTime: new Date() };
    const answer = await watch.send(
      new GetMetricDataCommand({ ...times, MetricDataQueries: [{ Id: "a", MetricStat }] }),
    );
    return answer.MetricDataResults?.[0]?.Values?.[0];
  };
  expect(await peak("RequestCount", 60)).toBeGreaterThan(0);
  await expect.poll(() => peak("RequestCount", 2), PATIENCE).toBeUndefined();
  expect(await peak("HealthyHostCount", 60)).toBe(2);
  watch.destroy();
});

test("external-dns sets a record back, but only while it runs", async () => {
  const HostedZoneId = cloud.view.zones()[0]?.id ?? "";
  const divert = async () => {
    const AliasTarget = { DNSName: elb.dnsName, HostedZoneId: elb.hostedZoneId, EvaluateTargetHealth: true };
    const Changes = (await recordSets(aws.route53, HostedZoneId))
      .filter((set) => set.AliasTarget?.DNSName?.startsWith(nlb.name))
      .flatMap((set): route53.Change[] => [
        { Action: "DELETE", ResourceRecordSet: set },
        { Action: "CREATE", ResourceRecordSet: { ...set, AliasTarget } },
      ]);
    await aws.route53.send(
      new route53.ChangeResourceRecordSetsCommand({ HostedZoneId, ChangeBatch: { Changes } }),
    );
  };
  const aliases = () => ["lab.example", "*.apps.lab.example"].map(aliasOf);
  await divert();
  await expect.poll(aliases, PATIENCE).toEqual([nlb.dnsName, nlb.dnsName]);
  await api.patch(`${DEPLOYMENTS}/dns`, { spec: { replicas: 0 } });
  await until(
    "its pod is gone",
    async () => list(await api.get("/api/v1/pods?labelSelector=app%3Ddns"), "items").length === 0,
  );
  await divert();
  await sleep(2500);
  expect(aliases()).toEqual([elb.dnsName, elb.dnsName]);
});

test("nodes of another VPC make the controller fail until they are excluded", async () => {
  await kopsGroup(aws, "new", octets.new);
  await expect.poll(() => controller.errors().join(), PATIENCE).toContain("not in the target group VPC");
  await expect.poll(() => controller.errors().join(), PATIENCE).toContain("not in the same VPC");
  await until("all have joined", () => cloud.view.instances().every(({ node }) => node !== null));
  const labels = { "node.kubernetes.io/exclude-from-external-load-balancers": "" };
  for (const { node } of cloud.view.instances().slice(1))
    await api.patch(`/api/v1/nodes/${node ?? ""}`, { metadata: { labels } });
  await expect.poll(registered, PATIENCE).toEqual([1, 1, 1]);
});

test("a change of the traffic policy replaces the target groups", async () => {
  for (const [name, externalTrafficPolicy] of [
    ["public", "Cluster"],
    ["private", "Local"],
  ] as const)
    await api.patch(`${SERVICES}/${name}`, { spec: { externalTrafficPolicy } });
  await expect
    .poll(() => cloud.view.targetGroups().map((one) => one.healthCheck.protocol), PATIENCE)
    .toEqual(["TCP", "TCP", "HTTP"]);
  await expect.poll(registered, PATIENCE).toEqual([1, 1, 1]);
});

test("a group registers its instances with an attached Classic Load Balancer", async () => {
  const Subnets = cloud.view
    .instances()
    .filter(({ group }) => group === "new")
    .map(({ subnetId }) => subnetId);
  const Listeners = [{ Protocol: "TCP", LoadBalancerPort: 443, InstancePort: 6443 }];
  await aws.classic.send(
    new classic.CreateLoadBalancerCommand({ LoadBalancerName: "api", Subnets, Listeners }),
  );
  const attachment = { AutoScalingGroupName: "new", LoadBalancerNames: ["api"] };
  await aws.autoScaling.send(new scaling.AttachLoadBalancersCommand(attachment));
  expect(registered().at(-1)).toBe(2);
  await aws.autoScaling.send(new scaling.DetachLoadBalancersCommand(attachment));
  expect(registered().at(-1)).toBe(0);
  await aws.classic.send(new classic.DeleteLoadBalancerCommand({ LoadBalancerName: "api" }));
});

test("a group with MaxSize 0 terminates its instances after their hook", async () => {
  const group = { AutoScalingGroupName: "new" };
  const { LifecycleHooks } = await aws.autoScaling.send(new scaling.DescribeLifecycleHooksCommand(group));
  expect(LifecycleHooks).toMatchObject([{ LifecycleHookName: "drain", HeartbeatTimeout: 3600 }]);
  await aws.autoScaling.send(new scaling.UpdateAutoScalingGroupCommand({ ...group, MinSize: 0, MaxSize: 0 }));
  const read = async () =>
    (
      await aws.autoScaling.send(
        new scaling.DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: ["new"] }),
      )
    ).AutoScalingGroups?.[0];
  const waiting = { LifecycleState: "Terminating:Wait" };
  await expect.poll(read, PATIENCE).toMatchObject({ MaxSize: 0, Instances: [waiting, waiting] });
  const InstanceId = (await read())?.Instances?.[0]?.InstanceId;
  await aws.autoScaling.send(
    new scaling.CompleteLifecycleActionCommand({
      ...group,
      InstanceId,
      LifecycleHookName: "drain",
      LifecycleActionResult: "CONTINUE",
    }),
  );
  await expect.poll(read, PATIENCE).toMatchObject({ Instances: [waiting] });
});

test("a Service that changes its type or is deleted loses its load balancer and its rules", async () => {
  expect(await ruleTexts()).toContain(`kubernetes.io/rule/nlb/client=${nlb.name}`);
  await api.patch(`${SERVICES}/public`, { spec: { type: "NodePort" } });
  await api.remove(`${SERVICES}/private`);
  await expect.poll(registered, PATIENCE).toEqual([]);
  await expect.poll(ruleTexts, PATIENCE).not.toMatch(/k8s-elb-|rule\/nlb/u);
});
