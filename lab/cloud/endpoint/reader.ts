/**
 * What the rules look at. `MotoReader` (moto-reader.ts) reads it from moto and remembers it until the next change; tests
 * give their own.
 */

export interface VpcFact {
  readonly id: string;
  readonly cidrs: readonly string[];
}

export interface SubnetFact {
  readonly id: string;
  readonly vpcId: string;
  readonly zone: string;
  readonly cidr: string;
}

export interface RouteTableFact {
  readonly id: string;
  readonly vpcId: string;
  /** Those that are associated with it by name. */
  readonly subnetIds: readonly string[];
}

/** An internet gateway. */
export interface GatewayFact {
  readonly id: string;
  /** Null: attached to none. */
  readonly vpcId: string | null;
}

/** An Elastic IP address. */
export interface AddressFact {
  readonly allocationId: string;
  readonly publicIp: string;
  readonly associated: boolean;
}

export interface SecurityGroupFact {
  readonly id: string;
  readonly name: string;
  readonly vpcId: string;
  /** Ids of groups that its rules name. */
  readonly names: readonly string[];
}

export interface PeeringFact {
  readonly id: string;
  /** As PeeringStatus has it: `active`, `pending-acceptance`, `failed`, `deleted`, … */
  readonly status: string;
  readonly requester: { readonly vpcId: string; readonly region: string };
  readonly accepter: { readonly vpcId: string; readonly region: string };
}

export interface InterfaceFact {
  readonly id: string;
  readonly publicIp: string | null;
}

export interface InstanceFact {
  readonly id: string;
  readonly vpcId: string;
  readonly zone: string;
  /** `pending`, `running`, `shutting-down`, `terminated`, `stopping`, `stopped`. */
  readonly state: string;
  /** Attachment points that are taken, such as `/dev/sdf`. */
  readonly devices: readonly string[];
}

export interface VolumeFact {
  readonly id: string;
  readonly zone: string;
  readonly attachedTo: readonly string[];
  readonly multiAttach: boolean;
}

export interface TemplateFact {
  readonly id: string;
  readonly name: string;
  readonly securityGroupIds: readonly string[];
  /** The security groups are set on a network interface. */
  readonly onInterface?: boolean;
  /** Name or ARN; null: none. */
  readonly instanceProfile: string | null;
}

export interface Tag {
  readonly key: string;
  readonly value: string;
}

/** A launch template by id or name. */
export interface WhichTemplate {
  readonly id?: string | undefined;
  readonly name?: string | undefined;
  /** A number, `$Latest` or `$Default`, which it is without one. */
  readonly version?: string | undefined;
}

export interface AutoScalingGroupFact {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly desired: number;
  readonly subnetIds: readonly string[];
  readonly targetGroupArns: readonly string[];
  readonly suspended: ReadonlySet<string>;
  /** Also those that are being ended. */
  readonly instances: readonly { readonly id: string; readonly ending: boolean }[];
}

export interface TargetGroupFact {
  readonly arn: string;
  readonly name: string;
  readonly vpcId: string;
  readonly targetType: string;
  readonly port: number;
  readonly protocol: string;
}

export interface ListenerFact {
  readonly arn: string;
  readonly port: number;
  readonly protocol: string;
  /** Of its default action. */
  readonly targetGroupArns: readonly string[];
}

export interface LoadBalancerFact {
  readonly arn: string;
  readonly name: string;
  readonly type: string;
  readonly scheme: string;
  readonly vpcId: string;
  readonly subnetIds: readonly string[];
  readonly securityGroupIds: readonly string[];
  readonly deletionProtection: boolean;
  readonly listeners: readonly ListenerFact[];
}

/** A policy of the account's own. */
export interface PolicyFact {
  readonly arn: string;
  readonly name: string;
  readonly attachments: number;
}

export interface ZoneFact {
  /** Without `/hostedzone/`. */
  readonly id: string;
  /** Apex, lower case, without a final dot. */
  readonly name: string;
  /** `CallerReference` of the request that made it. */
  readonly reference: string;
}

export interface RecordFact {
  /** As `recordName` writes it. */
  readonly name: string;
  readonly type: string;
  /** Of one among several of this name and type; null: there is one only. */
  readonly setIdentifier: string | null;
  /** Null for an alias. */
  readonly ttl: number | null;
  readonly values: readonly string[];
  /** DNS name that it is an alias of. */
  readonly alias: string | null;
}

export interface CloudReader {
  vpcs(): Promise<readonly VpcFact[]>;
  subnets(): Promise<readonly SubnetFact[]>;
  routeTables(): Promise<readonly RouteTableFact[]>;
  gateways(): Promise<readonly GatewayFact[]>;
  addresses(): Promise<readonly AddressFact[]>;
  securityGroups(): Promise<readonly SecurityGroupFact[]>;
  peerings(): Promise<readonly PeeringFact[]>;
  interfacesIn(subnetId: string): Promise<readonly InterfaceFact[]>;
  interfacesOf(vpcId: string): Promise<readonly InterfaceFact[]>;
  interfacesWith(securityGroupId: string): Promise<readonly InterfaceFact[]>;
  instances(ids: readonly string[]): Promise<readonly InstanceFact[]>;
  volume(id: string): Promise<VolumeFact | undefined>;
  template(which: WhichTemplate): Promise<TemplateFact | undefined>;
  group(name: string): Promise<AutoScalingGroupFact | undefined>;
  groupOf(instanceId: string): Promise<AutoScalingGroupFact | undefined>;
  targetGroups(): Promise<readonly TargetGroupFact[]>;
  loadBalancers(): Promise<readonly LoadBalancerFact[]>;
  /** Of those with this name, whatever its case; a role, an instance profile. */
  roleExists(name: string): Promise<boolean>;
  instanceProfileExists(nameOrArn: string): Promise<boolean>;
  policies(): Promise<readonly PolicyFact[]>;
  zones(): Promise<readonly ZoneFact[]>;
  records(zoneId: string): Promise<readonly RecordFact[]>;
}
