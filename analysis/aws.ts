/**
 * The facts about AWS that every analysis uses. `cluster/aws/` fills them from the live account, and `cluster/files/` from
 * the output of `aws … describe-…`. Ids and names are those that AWS uses.
 */

export type Tags = Readonly<Record<string, string>>;

export interface AwsFacts {
  readonly region: string;
  readonly vpcs: readonly VpcFacts[];
  readonly subnets: readonly SubnetFacts[];
  readonly routeTables: readonly RouteTableFacts[];
  readonly peerings: readonly PeeringFacts[];
  /** Terminated instances are omitted. */
  readonly instances: readonly InstanceFacts[];
  readonly groups: readonly GroupFacts[];
  readonly targetGroups: readonly TargetGroupFacts[];
  readonly loadBalancers: readonly LoadBalancerFacts[];
  readonly securityGroups: readonly SecurityGroupFacts[];
  /** A live read has only the records of the names asked for, and of their CNAME targets. */
  readonly records: readonly RecordFacts[];
  /** The volumes with the requested ids. Undefined if none were requested. */
  readonly volumes?: readonly EbsVolumeFacts[];
  /** The parts that are empty because no file has them. */
  readonly unread?: readonly Exclude<keyof AwsFacts, "unread" | "classicUnread">[];
  /** No file lists the Classic Load Balancers, so `loadBalancers` lacks them. */
  readonly classicUnread?: boolean;
}

export interface VpcFacts {
  readonly id: string;
  /** The account id, if known. */
  readonly owner?: string;
  readonly name: string | null;
  readonly cidrs: readonly string[];
  readonly available: boolean;
  /** Only a live read in copy mode has these attributes. */
  readonly dns?: { readonly support: boolean; readonly hostnames: boolean };
}

export interface SubnetFacts {
  readonly id: string;
  readonly vpcId: string;
  readonly zone: string;
  readonly cidr: string;
  readonly tags: Tags;
}

export interface RouteTableFacts {
  readonly id: string;
  readonly vpcId: string;
  readonly main: boolean;
  readonly subnetIds: readonly string[];
  readonly routes: readonly {
    readonly destination: string;
    /** A gateway's, NAT gateway's or peering connection's id; `local`. */
    readonly target: string;
    readonly active: boolean;
  }[];
}

export interface PeeringFacts {
  readonly id: string;
  /** `active`, `pending-acceptance`, … */
  readonly status: string;
  readonly requesterVpcId: string;
  readonly accepterVpcId: string;
  readonly requesterResolvesDns: boolean;
  readonly accepterResolvesDns: boolean;
}

export interface InstanceFacts {
  readonly id: string;
  readonly vpcId: string;
  readonly subnetId: string;
  readonly zone: string;
  /** `pending`, `running`, `shutting-down`, `stopping`, `stopped`. */
  readonly state: string;
  readonly privateDnsName: string;
  readonly privateIp: string;
  /** Tag `aws:autoscaling:groupName`. */
  readonly group: string | null;
  readonly tags: Tags;
}

export interface GroupFacts {
  /** Absent if unknown. */
  readonly arn?: string;
  readonly name: string;
  readonly subnetIds: readonly string[];
  readonly min: number;
  readonly desired: number;
  readonly max: number;
  readonly instances: readonly {
    readonly id: string;
    /** `InService`, `Terminating:Wait`, … */ readonly lifecycle: string;
  }[];
  /** Names of suspended processes, e.g. `AZRebalance`. */
  readonly suspended: readonly string[];
  /** It has a warm pool, which may still be empty. */
  readonly warmPool?: boolean;
  /** It has a mixed instances policy. Not read from files. */
  readonly mixedPolicy?: boolean;
  readonly targetGroupArns: readonly string[];
  /** The names of attached Classic Load Balancers. Absent if there are none. */
  readonly classicBalancers?: readonly string[];
  readonly tags: Tags;
}

export interface TargetGroupFacts {
  readonly arn: string;
  readonly name: string;
  readonly vpcId: string;
  readonly port: number;
  /** `ip`, `alb` or `lambda`; absent for `instance`. A live read has their targets only for `ip`, in copy mode. */
  readonly targetType?: string;
  readonly deregistrationDelaySeconds: number;
  readonly healthCheckIntervalSeconds: number;
  readonly unhealthyThreshold: number;
  readonly targets: readonly TargetFacts[];
}

export interface TargetFacts {
  /** An instance's id, or an IP address. */
  readonly id: string;
  readonly port: number;
  /** `initial`, `healthy`, `unhealthy`, `unhealthy.draining` (still registered), `draining`, `unused`, `unavailable`. */
  readonly state: string;
  readonly reason: string | null;
}

export interface LoadBalancerFacts {
  readonly arn: string;
  readonly name: string;
  readonly dnsName: string;
  /** `network`, `application`, `gateway` or `classic`. Absent if unknown. A Classic Load Balancer's `arn` is its name. */
  readonly kind?: string;
  readonly internal?: boolean;
  /** It also has IPv6 addresses. */
  readonly ipv6?: boolean;
  /** The hosted zone that an alias record names along with `dnsName`. */
  readonly aliasZoneId?: string;
  /** The instances of a Classic Load Balancer, which has no target groups. */
  readonly targets?: readonly TargetFacts[];
  readonly vpcId: string;
  /** `active`, `provisioning`, … */
  readonly state: string;
  readonly targetGroupArns: readonly string[];
  /** The peak of open connections in the last minutes, from CloudWatch; an estimate if `classic`. Null if there is no data. */
  readonly activeFlows: number | null;
}

export interface SecurityGroupFacts {
  readonly id: string;
  readonly name: string;
  /** Absent if unknown. */
  readonly region?: string;
  readonly vpcId: string;
  /** Its rules that refer to a security group. */
  readonly references: readonly {
    readonly groupId: string;
    readonly direction: "ingress" | "egress";
    /** `-1` means all protocols, and then `ports` is null. */
    readonly protocol: string;
    readonly ports: readonly [from: number, to: number] | null;
  }[];
  /** Its ingress rules that allow an IPv4 CIDR or a prefix list. Protocol and ports are as in `references`. */
  readonly allows?: readonly {
    /** `10.0.0.0/8`, or the id of a prefix list. */
    readonly range: string;
    readonly protocol: string;
    readonly ports: readonly [from: number, to: number] | null;
  }[];
}

/** A network interface of an instance or of any other resource with an address in a VPC. */
export interface InterfaceFacts {
  readonly id: string;
  readonly vpcId: string;
  readonly securityGroupIds: readonly string[];
  /** Usually names the service or resource that created it. */
  readonly description: string;
  readonly instanceId: string | null;
  readonly privateIp?: string | undefined;
}

/** A resource that blocks the deletion of its VPC, other than a subnet, route table, security group or interface. */
export interface VpcDependentFacts {
  readonly kind:
    | "egress-only internet gateway"
    | "internet gateway"
    | "NAT gateway"
    | "network ACL"
    | "VPC endpoint"
    | "VPN gateway";
  readonly id: string;
  readonly vpcId: string;
  /** Set for a NAT gateway. */
  readonly subnetId: string | null;
  /** A detail for messages, such as an endpoint's service. May be empty. */
  readonly text: string;
}

/** An EC2 resource with a `Name` tag. */
export interface NamedFacts {
  readonly id: string;
  /** EC2's resource type: `launch-template`, `security-group-rule`. */
  readonly type: string;
  readonly name: string;
}

/** An EBS volume. It belongs to a zone, not to a VPC. */
export interface EbsVolumeFacts {
  readonly id: string;
  readonly zone: string;
  /** `available` (attached to nothing), `in-use`, `creating`, `deleting`, `error`. */
  readonly state: string;
  /** The KMS key of an encrypted volume. */
  readonly kmsKey?: string;
  readonly attachments: readonly {
    readonly instanceId: string;
    /** `attaching`, `attached`, `detaching`, `busy`. */ readonly state: string;
    /** EC2 deletes it when the instance is terminated. */ readonly deletedWithInstance: boolean;
  }[];
}

export interface RecordFacts {
  readonly zoneId: string;
  /** Lower case, without a final dot; `*` for a wildcard's first label. */
  readonly name: string;
  readonly type: string;
  readonly ttlSeconds: number | null;
  /** Identifies one of several records with a routing policy, such as weighted records. */
  readonly setIdentifier?: string;
  /** An alias record. Its one value is the target's DNS name. */
  readonly alias?: { readonly zoneId: string; readonly evaluatesHealth: boolean };
  /** Without final dots. */
  readonly values: readonly string[];
}

/** A private hosted zone's association with one VPC. Either an account or an AWS service owns the zone. */
export interface PrivateZoneFacts {
  readonly id: string;
  readonly name: string;
  readonly vpcId: string;
  readonly account: string | null;
  readonly service: string | null;
}

/** One resolver's answer for one name. */
export interface DnsAnswer {
  readonly name: string;
  /** `host:port`. */
  readonly resolver: string;
  /** It is one of this machine's resolvers, asked for a zone that lists none. */
  readonly system?: boolean;
  /** The names and addresses of the whole answer, in order; empty when it has none. */
  readonly chain: readonly {
    readonly name: string;
    readonly type: string;
    readonly value: string;
    readonly ttlSeconds: number;
  }[];
  /** Why there is no answer; null when there is one. */
  readonly error: string | null;
}
