/** Builds small surveys, and reads the generated file back as the program would. */
import type { GroupFacts, RecordFacts } from "../../analysis/aws.ts";
import type { BalancerSettings, ListenerSettings, TargetSettings } from "../../analysis/balancers.ts";
import { draftConfig, type Choices } from "../../analysis/discovery/config.ts";
import type { AccountSurvey, ClusterSurvey, Survey } from "../../analysis/discovery/survey.ts";
import { blocks, describe } from "../../analysis/finding.ts";
import type { ServiceFacts } from "../../analysis/inventory.ts";
import { copyConfigFindings } from "../../analysis/vpc/copy/config-findings.ts";
import { nodeFacts } from "../../cluster/inventory.ts";
import { serviceFacts } from "../../cluster/services.ts";
import { settingsIn, withSettings } from "../../commands/adopt/config-file.ts";
import { PROJECT } from "../../commands/cli/stack-config.ts";
import { parseStackConfig } from "../../config/stack.ts";
import { isCopy } from "../../config/vpc-mode.ts";

type Editable<T> = { -readonly [K in keyof T]: T[K] extends readonly (infer Item)[] ? Item[] : T[K] };

export const VPC = "vpc-00000001";
export const NODES = "sg-0000000a";
export const MASTERS = "sg-0000000b";
export const ZONES = ["a", "b", "c"];
export const KOPS = { KubernetesCluster: "k8s.example.com", "kops.k8s.io/instancegroup": "nodes" };

const vpc = { id: VPC, name: "old", cidrs: ["172.20.0.0/16"], available: true, tags: {} };

export const table = (id: string, target: string, subnetIds: string[], destination = "0.0.0.0/0") => ({
  id,
  vpcId: VPC,
  main: subnetIds.length === 0,
  subnetIds,
  routes: [{ destination, target, active: true }],
});

export const listener = (
  port: number,
  target: Partial<TargetSettings> = {},
  more: Partial<ListenerSettings> = {},
): ListenerSettings => ({
  port,
  protocol: "TCP",
  certificates: [],
  tlsPolicy: null,
  alpn: null,
  idleTimeoutSeconds: 350,
  crossZone: false,
  allows: null,
  target: {
    arn: `group-${port}`,
    type: "instance",
    port: 30_000 + port,
    protocol: "TCP",
    proxyProtocol: null,
    preserveClientIp: true,
    deregistrationDelaySeconds: 300,
    ...target,
  },
  ...more,
});

export class Account implements Survey {
  answers: Survey["answers"] = [];
  readonly cluster: Editable<ClusterSurvey> = {
    server: "https://api.example.com",
    version: "v1.34.1",
    nodes: [],
    services: [],
    pods: [],
    hosts: [],
    programs: [{ name: "kube-controller-manager", node: "", flags: { "cluster-cidr": "100.96.0.0/11" } }],
    podAddresses: [],
    serviceAddresses: [],
    serviceCidrs: ["100.64.0.0/13"],
    apiAddresses: [],
    vpcCni: false,
  };
  readonly account: Editable<AccountSurvey> = {
    region: "eu-west-1",
    vpc,
    vpcs: [vpc],
    subnets: ["public", "private"].flatMap((kind) =>
      ZONES.map((zone) => ({
        id: `${kind}-${zone}`,
        vpcId: VPC,
        zone: `eu-west-1${zone}`,
        cidr: "",
        tags: {},
      })),
    ),
    routeTables: [
      table("rtb-00000001", "igw-1", []),
      table(
        "rtb-00000002",
        "nat-1",
        ZONES.map((zone) => `private-${zone}`),
      ),
    ],
    instances: [],
    groups: [],
    launchSecurityGroups: new Map(),
    userDataAddresses: new Map(),
    interfaces: [],
    securityGroups: [],
    targetGroups: [],
    loadBalancers: [],
    balancers: [],
    balancerNames: [],
    zones: [],
    records: [],
    etcdVolumes: [],
  };

  /** Adds a group. Unless it is empty, it has one instance `i-NAME` with the node NAME. */
  group(name: string, more: Partial<GroupFacts> = {}, securityGroupIds = [NODES]): this {
    const { desired = 1, subnetIds = ZONES.map((one) => `public-${one}`), tags = {} } = more;
    const [id, subnetId] = [`i-${name}`, subnetIds[0] ?? ""];
    const instances = desired === 0 ? [] : [{ id, lifecycle: "InService" }];
    this.account.groups.push({
      name,
      subnetIds,
      min: 0,
      desired,
      max: 3,
      instances,
      suspended: [],
      targetGroupArns: [],
      tags,
      ...more,
    });
    if (desired === 0) return this;
    const zone = `eu-west-1${subnetId.slice(-1)}`;
    const count = this.cluster.nodes.push(
      nodeFacts({ metadata: { name }, spec: { providerID: `aws:///${zone}/${id}` } }),
    );
    this.account.instances.push({
      id,
      vpcId: VPC,
      subnetId,
      zone,
      state: "running",
      privateDnsName: name,
      privateIp: `172.20.0.${count}`,
      group: name,
      tags,
      securityGroupIds,
      volumeIds: [`vol-${count}0000001`, `vol-${count}0000002`],
    });
    return this;
  }

  /** Its address is NAME.elb.test. */
  balancer(name: string, listeners: ListenerSettings[], more: Partial<BalancerSettings> = {}): this {
    this.account.balancers.push({
      name,
      dnsName: `${name}.elb.test`,
      vpcId: VPC,
      kind: "network",
      internal: false,
      dualStack: false,
      elasticIps: [],
      tags: {},
      service: null,
      listeners,
      ...more,
    });
    return this;
  }

  targets(port: number, id: string): this {
    this.account.targetGroups.push({
      arn: `group-${port}`,
      name: "",
      vpcId: VPC,
      port,
      deregistrationDelaySeconds: 0,
      healthCheckIntervalSeconds: 0,
      unhealthyThreshold: 0,
      targets: [{ id, port, state: "healthy", reason: null }],
    });
    return this;
  }

  service(more: Partial<ServiceFacts> = {}): this {
    const ports = [
      { port: 80, nodePort: 30_080, targetPort: "http" },
      { port: 443, nodePort: 30_443 },
    ];
    const metadata = { namespace: "ingress", name: "ingress-nginx-controller" };
    this.cluster.services.push({
      ...serviceFacts({ metadata, spec: { type: "LoadBalancer", selector: { app: "nginx" }, ports } }),
      ...more,
    });
    return this;
  }

  record(name: string, value: string, more: Partial<RecordFacts> = {}): this {
    this.account.records.push({ zoneId: "Z1", name, type: "A", ttlSeconds: null, values: [value], ...more });
    return this;
  }

  text(choices: Partial<Choices> = {}): string {
    return withSettings(
      "",
      draftConfig(this, { stack: "move", kubeconfig: "kubeconfig", context: "admin", ...choices }),
    );
  }

  /** @throws Error if the file breaks the schema or a rule across settings */
  config(text = this.text()) {
    const parsed = parseStackConfig(settingsIn(text, "file").values, PROJECT);
    if (!parsed.ok) throw new Error(parsed.problems.map(describe).join("\n"));
    if (parsed.config.plan !== "vpc" || !isCopy(parsed.config.vpc)) throw new Error("not copy mode");
    const problems = copyConfigFindings(parsed.config.vpc).filter(blocks);
    if (problems.length > 0) throw new Error(problems.map(describe).join("\n"));
    return parsed.config.vpc;
  }
}

export const kops = (): Account => new Account().group("nodes", { tags: KOPS });

export const withIngress = (
  listeners = [listener(80), listener(443)],
  more: Partial<BalancerSettings> = {},
): Account =>
  kops()
    .balancer("a1", listeners, more)
    .service({ balancerHosts: ["a1.elb.test"] });
