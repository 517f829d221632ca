/**
 * The AWS side of a small cluster, in memory: two VPCs, groups with their instances, a target group in each VPC, records.
 * It does what it is asked to after a few milliseconds. `aws-behaviours.ts` has the ways in which AWS misbehaves.
 */
import type {
  AwsFacts,
  EbsVolumeFacts,
  GroupFacts,
  InstanceFacts,
  LoadBalancerFacts,
  RecordFacts,
  TargetFacts,
  TargetGroupFacts,
} from "../../analysis/aws.ts";
import type { AwsAccess } from "../../cluster/aws/access.ts";
import { awsError, type AwsError } from "../../cluster/aws/error.ts";
import type { AwsSide, TargetRef } from "../../cluster/aws/side.ts";
import { ATTACHMENTS, NODES, PODS, type FakeCluster } from "../cluster/fake-cluster.ts";
import type { WireNode, WirePod } from "../cluster/wire.ts";

export type Vpc = "old" | "new";

export const ACCESS: AwsAccess = {
  region: "eu-central-1",
  clusterTag: "prod",
  vpcs: ["old", "new"],
  zoneIds: ["Z1"],
};

/** An error as the SDK throws it, told as the program tells it. */
export const refusedBy = (code: string, message: string, action = "elasticloadbalancing:Any"): AwsError =>
  awsError({ name: code, message }, action, ACCESS);

export const arnOf = (vpc: Vpc): string => `arn:target-group/${vpc}`;
export const instanceOf = (node: string): string => `i-${node}`;

export class FakeAws implements AwsSide {
  readonly access = ACCESS;
  readonly #cluster: FakeCluster;
  readonly #instances = new Map<string, InstanceFacts>();
  readonly #groups = new Map<string, GroupFacts>();
  readonly #targets = new Map<string, Map<string, TargetFacts>>([
    [arnOf("old"), new Map()],
    [arnOf("new"), new Map()],
  ]);
  /** What was changed, in order, e.g. `terminate i-old-1`. */
  readonly log: string[] = [];
  /** What an instance still held when it was ended. */
  readonly hurt: string[] = [];
  /** Sees each call first. What it throws is AWS's answer. */
  onCall: (call: string, id: string) => void = () => undefined;
  /** From a deregistration until the target is gone, a registration until it is healthy, an order until the instance is off. */
  timing = { drainMs: 10, healthyMs: 10, endMs: 10 };
  /** Instances whose connections do not end: deregistered, they drain until `release`. */
  readonly busy = new Set<string>();
  /** An instance that was ordered to end is told to be in service until it is off. */
  tellsLate = false;
  /** The cloud's node controller deletes the Node of an ended instance. */
  deletesNodes = true;
  recordsLeadTo: Vpc = "old";
  /** An ended instance still counts as the one that has its volumes. */
  keepsVolumes = false;
  /** An instance is off. */
  onEnd: (id: string) => void = () => undefined;
  /** The instances of Classic Load Balancers, by name. A deregistered one drains until a test removes it. */
  readonly classic = new Map<string, readonly TargetFacts[]>();
  /** EBS volumes, by id. */
  readonly ebs = new Map<string, EbsVolumeFacts>();

  constructor(cluster: FakeCluster) {
    this.#cluster = cluster;
  }

  /** An instance of a group, in service, and its Node unless it has not joined. */
  worker(
    name: string,
    vpc: Vpc,
    more: { zone?: string; joined?: boolean; node?: WireNode; group?: string | null; ip?: string } = {},
  ): void {
    const { zone = "a", joined = true, node = {} } = more;
    const id = instanceOf(name);
    const group = more.group === undefined ? `${vpc}-${zone}` : more.group;
    this.#instances.set(id, {
      id,
      vpcId: `vpc-${vpc}`,
      subnetId: `subnet-${vpc}-${zone}`,
      zone: `eu-central-1${zone}`,
      state: "running",
      privateDnsName: name,
      privateIp: more.ip ?? "10.0.0.1",
      group,
      tags: { KubernetesCluster: "prod" },
    });
    if (group !== null) this.#change(group, vpc, (old) => [...old, { id, lifecycle: "InService" }], 1);
    if (!joined) return;
    this.#cluster.node(name, {
      ...node,
      spec: { providerID: `aws:///eu-central-1${zone}/${id}`, ...node.spec },
      status: nodeStatus(true),
    });
  }

  /** Puts a target into the target group of a VPC, or changes its state. */
  target(vpc: Vpc, node: string, state = "healthy"): void {
    const id = instanceOf(node);
    this.#of(arnOf(vpc)).set(id, { id, port: 30080, state, reason: null });
  }

  states(vpc: Vpc): Record<string, string> {
    return Object.fromEntries([...this.#of(arnOf(vpc)).values()].map(({ id, state }) => [id, state]));
  }

  group(name: string, more: Partial<GroupFacts> = {}): GroupFacts {
    const found = this.#groups.get(name);
    if (found === undefined) throw new Error(`no group ${name}`);
    const group = { ...found, ...more };
    this.#groups.set(name, group);
    return group;
  }

  facts(): Promise<AwsFacts> {
    this.onCall("facts", "");
    return Promise.resolve({
      region: ACCESS.region,
      vpcs: (["old", "new"] as const).map((name) => ({
        id: `vpc-${name}`,
        name,
        cidrs: [],
        available: true,
      })),
      subnets: ["old", "new"].map((vpc) => ({
        id: `subnet-${vpc}-a`,
        vpcId: `vpc-${vpc}`,
        zone: "eu-central-1a",
        cidr: "",
        tags: {},
      })),
      routeTables: [],
      peerings: [],
      securityGroups: [],
      instances: [...this.#instances.values()],
      groups: [...this.#groups.values()],
      targetGroups: this.#targetGroups(),
      loadBalancers: this.#loadBalancers(),
      records: [],
      volumes: [...this.ebs.values()],
    });
  }

  /** An EBS volume in zone a, attached to the instance behind this node; null: to none. */
  attach(id: string, node: string | null, more: Partial<EbsVolumeFacts["attachments"][number]> = {}): void {
    const attachments =
      node === null
        ? []
        : [{ instanceId: instanceOf(node), state: "attached", deletedWithInstance: false, ...more }];
    const state = node === null ? "available" : "in-use";
    this.ebs.set(id, { id, zone: "eu-central-1a", state, attachments });
  }

  instances(): Promise<readonly InstanceFacts[]> {
    return this.#answer("instances", () => [...this.#instances.values()]);
  }

  groups(): Promise<readonly GroupFacts[]> {
    return this.#answer("groups", () => [...this.#groups.values()]);
  }

  targetGroups(): Promise<readonly TargetGroupFacts[]> {
    return this.#answer("targetGroups", () => this.#targetGroups());
  }

  targets(arn: string): Promise<readonly TargetFacts[]> {
    return this.#answer("targets", () => [...this.#of(arn).values()]);
  }

  classicTargets(name: string): Promise<readonly TargetFacts[]> {
    return this.#answer("classicTargets", () => this.classic.get(name) ?? []);
  }

  async deregisterClassic(name: string, id: string): Promise<void> {
    await this.#done("deregisterClassic", id);
    const targets = this.classic
      .get(name)
      ?.map((one) => (one.id === id ? { ...one, state: "draining" } : one));
    this.classic.set(name, targets ?? []);
  }

  loadBalancers(): Promise<readonly LoadBalancerFacts[]> {
    return this.#answer("loadBalancers", () => this.#loadBalancers());
  }

  records(names: readonly string[]): Promise<readonly RecordFacts[]> {
    return this.#answer("records", () => this.#records().filter(({ name }) => names.includes(name)));
  }

  volumes(): Promise<readonly EbsVolumeFacts[]> {
    return this.#answer("volumes", () => [...this.ebs.values()]);
  }

  async deregister(arn: string, targets: readonly TargetRef[]): Promise<void> {
    for (const { id } of targets) {
      await this.#done("deregister", id);
      const there = this.#of(arn).get(id);
      if (there === undefined || there.state === "draining") continue;
      this.#of(arn).set(id, { ...there, state: "draining" });
      if (this.busy.has(id)) continue;
      this.#cluster.after(this.timing.drainMs, () => {
        if (this.#of(arn).get(id)?.state === "draining") this.#of(arn).delete(id);
      });
    }
  }

  /** Its last connection is over. */
  release(id: string): void {
    this.busy.delete(id);
    for (const targets of this.#targets.values()) targets.delete(id);
  }

  async register(arn: string, ids: readonly string[]): Promise<void> {
    for (const id of ids) {
      await this.#done("register", id);
      const target = { id, port: 30080, reason: null };
      this.#of(arn).set(id, { ...target, state: "initial" });
      this.#cluster.after(this.timing.healthyMs, () => {
        if (this.#of(arn).get(id)?.state === "initial")
          this.#of(arn).set(id, { ...target, state: "healthy" });
      });
    }
  }

  async terminate(id: string): Promise<void> {
    await this.#done("terminate", id);
    const group = this.#instances.get(id)?.group ?? "";
    this.#noteHurt(id);
    const ending = { id, lifecycle: this.tellsLate ? "InService" : "Terminating" };
    this.#change(group, "old", (old) => old.map((one) => (one.id === id ? ending : one)), -1);
    this.#cluster.after(this.timing.endMs, () => {
      this.end(id);
    });
  }

  /** It is off; as when a spot instance is taken back, too. */
  end(id: string): void {
    const instance = this.#instances.get(id);
    this.#instances.delete(id);
    this.onEnd(id);
    for (const { id: volume, attachments } of this.ebs.values())
      if (attachments.some(({ instanceId }) => instanceId === id) && !this.keepsVolumes)
        this.attach(volume, null);
    if (instance !== undefined && instance.group !== null)
      this.#change(instance.group, "old", (old) => old.filter((one) => one.id !== id), 0);
    const node = this.#cluster.all<WireNode>(NODES).find((one) => one.spec?.providerID?.endsWith(id));
    if (node === undefined) return;
    this.#cluster.put(NODES, { ...node, status: nodeStatus(false) });
    if (this.deletesNodes) this.#cluster.remove(NODES, node);
  }

  async suspend(group: string, processes: readonly string[]): Promise<void> {
    await this.#done("suspend", group);
    const { suspended } = this.group(group);
    this.group(group, { suspended: [...suspended, ...processes] });
  }

  async resume(group: string, processes: readonly string[]): Promise<void> {
    await this.#done("resume", group);
    this.group(group, { suspended: this.group(group).suspended.filter((one) => !processes.includes(one)) });
  }

  async setMinimum(group: string, min: number): Promise<void> {
    await this.#done("setMinimum", group);
    this.group(group, { min, desired: Math.max(min, this.group(group).desired) });
  }

  async tagGroup(group: string, key: string, value: string | null): Promise<void> {
    await this.#done("tagGroup", group);
    const { [key]: _, ...others } = this.group(group).tags;
    this.group(group, { tags: value === null ? others : { ...others, [key]: value } });
  }

  async resize(group: string, instances: number): Promise<void> {
    await this.#done("resize", `${group} ${instances}`);
    this.group(group, { desired: instances });
  }

  close(): void {
    this.log.push("close");
  }

  #answer<T>(call: string, read: () => T, id = ""): Promise<T> {
    return Promise.resolve().then(() => {
      this.onCall(call, id);
      return read();
    });
  }

  #done(call: string, id: string): Promise<void> {
    return this.#answer(call, () => void this.log.push(`${call} ${id}`), id);
  }

  #of(arn: string): Map<string, TargetFacts> {
    const found = this.#targets.get(arn);
    if (found === undefined) throw new Error(`no target group ${arn}`);
    return found;
  }

  #change(
    name: string,
    vpc: Vpc,
    members: (old: GroupFacts["instances"]) => GroupFacts["instances"],
    desired: number,
  ): void {
    const group = this.#groups.get(name) ?? {
      name,
      subnetIds: [`subnet-${vpc}-a`],
      min: 0,
      desired: 0,
      max: 10,
      instances: [],
      suspended: [],
      targetGroupArns: [arnOf(vpc)],
      tags: {},
    };
    this.#groups.set(name, {
      ...group,
      desired: group.desired + desired,
      instances: members(group.instances),
    });
  }

  #noteHurt(id: string): void {
    const name = id.slice(2);
    for (const pod of this.#cluster.all<WirePod>(PODS))
      if (pod.spec?.nodeName === name) this.hurt.push(`pod ${pod.metadata?.name ?? ""}`);
    for (const { spec, metadata } of this.#cluster.all(ATTACHMENTS))
      if ((spec as { nodeName?: string }).nodeName === name) this.hurt.push(`volume ${metadata?.name ?? ""}`);
    for (const targets of this.#targets.values())
      if (targets.has(id)) this.hurt.push(`target ${id} ${targets.get(id)?.state ?? ""}`);
  }

  #targetGroups(): TargetGroupFacts[] {
    return (["old", "new"] as const).map((vpc) => ({
      arn: arnOf(vpc),
      name: `ingress-${vpc}`,
      vpcId: `vpc-${vpc}`,
      port: 30080,
      deregistrationDelaySeconds: 300,
      healthCheckIntervalSeconds: 10,
      unhealthyThreshold: 3,
      targets: [...this.#of(arnOf(vpc)).values()],
    }));
  }

  #loadBalancers(): LoadBalancerFacts[] {
    return (["old", "new"] as const).map((vpc) => ({
      arn: `arn:load-balancer/${vpc}`,
      name: `ingress-${vpc}`,
      dnsName: `${vpc}.elb.example`,
      vpcId: `vpc-${vpc}`,
      state: "active",
      targetGroupArns: [arnOf(vpc)],
      activeFlows: 0,
    }));
  }

  #records(): RecordFacts[] {
    return [
      {
        zoneId: "Z1",
        name: "shop.example",
        type: "CNAME",
        ttlSeconds: 60,
        values: [`${this.recordsLeadTo}.elb.example`],
      },
    ];
  }
}

const nodeStatus = (ready: boolean) => ({
  nodeInfo: { kubeletVersion: "v1.34.4" },
  conditions: [{ type: "Ready", status: ready ? "True" : "Unknown" }],
  allocatable: { cpu: "64", memory: "256Gi", pods: "110" },
});
