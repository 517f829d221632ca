/**
 * What the lab's cloud shows to the data plane, and what the data plane gives back. Both run in one process, so the
 * view is read directly and changes are told at once.
 *
 * All seconds are AWS's; who waits for them divides by `factor`. All moments are milliseconds since 1970, of the lab's
 * own (unscaled) clock.
 */

/**
 * - `pending`: launched, its kubelet has not joined yet.
 * - `running`: it has a Node, or it is none of the cluster's.
 * - `draining`: its group ends it; it serves until its registrations' deregistration delay is over.
 * - `ended`: off, from one moment to the next: no listener, no pod, no open connection. Kept for a while for those who ask.
 */
export type InstanceState = "pending" | "running" | "draining" | "ended";

export interface LabInstance {
  readonly id: string;
  readonly state: InstanceState;
  /** When it came into this state. */
  readonly since: number;
  /** Auto Scaling group; null for one that was started by itself. */
  readonly group: string | null;
  readonly vpcId: string;
  readonly subnetId: string;
  readonly zone: string;
  readonly instanceType: string;
  /** As AWS has it, such as 10.1.2.3; where it listens in the lab is `loopbackOf` it. */
  readonly privateIp: string;
  readonly privateDnsName: string;
  /** Its Node's name; null before its kubelet has joined and after it has ended. */
  readonly node: string | null;
}

export interface LabTarget {
  /** An instance's id. */
  readonly id: string;
  readonly port: number;
  /** When it was registered, or when it was deregistered. */
  readonly since: number;
}

export interface DrainingTarget extends LabTarget {
  /** When its deregistration delay is over; the view drops it then. */
  readonly until: number;
}

export interface LabHealthCheck {
  readonly protocol: "TCP" | "HTTP" | "HTTPS";
  /** Null: each target's own port ("traffic-port"). */
  readonly port: number | null;
  readonly path: string | null;
  readonly intervalSeconds: number;
  readonly timeoutSeconds: number;
  readonly healthyThreshold: number;
  readonly unhealthyThreshold: number;
  /** HTTP codes that count as healthy, such as `200-399`. */
  readonly matcher: string;
}

export interface LabTargetGroup {
  readonly arn: string;
  readonly name: string;
  readonly vpcId: string;
  readonly protocol: string;
  readonly port: number;
  readonly healthCheck: LabHealthCheck;
  readonly deregistrationDelaySeconds: number;
  /** Attribute `deregistration_delay.connection_termination.enabled`. */
  readonly terminatesConnections: boolean;
  readonly targets: readonly LabTarget[];
  readonly draining: readonly DrainingTarget[];
}

/** In PEM. */
export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

export interface LabListener {
  readonly arn: string;
  readonly port: number;
  readonly protocol: string;
  /** Of its default action; empty: it forwards nowhere. */
  readonly targetGroupArns: readonly string[];
  /** A Classic Load Balancer sets the instances' port for each listener. */
  readonly instancePort?: number;
  /** Set if the listener terminates TLS. The first one is the default. */
  readonly certificates?: readonly KeyPair[];
}

export interface LabLoadBalancer {
  readonly arn: string;
  readonly name: string;
  readonly dnsName: string;
  readonly vpcId: string;
  readonly type: "network" | "application" | "classic";
  readonly scheme: "internal" | "internet-facing";
  /** Its subnets, with their range: the data plane takes the load balancer's address there from the range's end. */
  readonly zones: readonly { readonly zone: string; readonly subnetId: string; readonly cidr: string }[];
  readonly crossZone: boolean;
  readonly securityGroups: readonly string[];
  readonly listeners: readonly LabListener[];
}

export interface LabRecord {
  readonly zoneId: string;
  /** Lower case, without a final dot; `*` for a wildcard's first label. */
  readonly name: string;
  readonly type: string;
  /** Null for an alias. */
  readonly ttlSeconds: number | null;
  /** As Route 53 has them, without final dots where they are names; empty for an alias. */
  readonly values: readonly string[];
  /** DNS name that it is an alias of, without a final dot; null: none. */
  readonly alias: string | null;
}

export interface LabZone {
  /** Without `/hostedzone/`. */
  readonly id: string;
  /** Apex, lower case, without a final dot. */
  readonly name: string;
  /** Another provider hosts it. */
  readonly foreign?: boolean;
}

export type Changed = "instances" | "targets" | "loadBalancers" | "records";

export interface CloudView {
  readonly region: string;
  /** AWS's times are divided by it. */
  readonly factor: number;
  /** Those of every state; an ended one for a minute. */
  instances(): readonly LabInstance[];
  targetGroups(): readonly LabTargetGroup[];
  loadBalancers(): readonly LabLoadBalancer[];
  zones(): readonly LabZone[];
  records(): readonly LabRecord[];
  /** Called in the same turn in which the view changed; must not throw. Returns what takes the listener off. */
  onChange(listener: (what: Changed) => void): () => void;
}

/** States as DescribeTargetHealth has them; `reason` and `description` are AWS's texts, null when healthy. */
export interface LabTargetHealth {
  readonly id: string;
  readonly port: number;
  readonly state: "initial" | "healthy" | "unhealthy" | "draining" | "unused" | "unavailable";
  readonly reason: string | null;
  readonly description: string | null;
}

export interface LabFlows {
  /** ARN. */
  readonly loadBalancer: string;
  /** Connections open now. */
  readonly active: number;
  /** Connections opened since `flows` was asked before. */
  readonly new: number;
  /** Instances in service; only for a Classic Load Balancer that has any registered. */
  readonly healthy?: number;
}

/** What the data plane knows better than anyone: the cloud answers DescribeTargetHealth and CloudWatch from it. */
export interface DataPlaneView {
  targetHealth(targetGroupArn: string): readonly LabTargetHealth[];
  flows(): readonly LabFlows[];
}

/** Where an address of the lab's VPCs listens: 10.b.c.d is 127.b.c.d. Undefined for an address outside 10.0.0.0/8. */
export function loopbackOf(address: string): string | undefined {
  const parts = /^10\.(\d{1,3}\.\d{1,3}\.\d{1,3})$/u.exec(address);
  return parts?.[1] === undefined ? undefined : `127.${parts[1]}`;
}

/** The port on which a load balancer listens in the lab. Ports below 1024 would need root, so 443 becomes 10443. */
export const labPort = (port: number): number => (port < 1024 ? port + 10_000 : port);
