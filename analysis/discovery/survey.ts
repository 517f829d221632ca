/** What `make adopt` reads before there is a config to say where to look. */
import type { AwsFacts, DnsAnswer, InstanceFacts, InterfaceFacts, Tags, VpcFacts } from "../aws.ts";
import type { BalancerSettings } from "../balancers.ts";
import type { EtcdVolumeFacts } from "../etcd/facts.ts";
import type { NodeFacts, PodFacts, ServiceFacts } from "../inventory.ts";

export interface Survey {
  readonly cluster: ClusterSurvey;
  readonly account: AccountSurvey;
  /** For the Ingress hosts that Route 53 has no record for. */
  readonly answers: readonly DnsAnswer[];
}

export interface ClusterSurvey {
  /** The URL in the kubeconfig. */
  readonly server: string;
  readonly version: string;
  readonly nodes: readonly NodeFacts[];
  readonly services: readonly ServiceFacts[];
  readonly pods: readonly ListeningPod[];
  readonly programs: readonly Program[];
  /** The hosts of Ingresses and of external-dns annotations, with the load balancers in their object's status. */
  readonly hosts: readonly { readonly name: string; readonly balancers: readonly string[] }[];
  /** Without pods on the host network. */
  readonly podAddresses: readonly string[];
  readonly serviceAddresses: readonly string[];
  /** From ServiceCIDR objects. */
  readonly serviceCidrs: readonly string[];
  /** The endpoints of the Service `kubernetes`. */
  readonly apiAddresses: readonly string[];
  readonly vpcCni: boolean;
}

export interface ListeningPod extends Pick<PodFacts, "namespace" | "labels" | "nodeName"> {
  readonly address: string | undefined;
  readonly ports: readonly {
    readonly name?: string;
    readonly containerPort: number;
    readonly hostPort?: number;
  }[];
}

/** A container of the control plane, or kube-proxy. */
export interface Program {
  readonly name: string;
  readonly node: string;
  readonly flags: Readonly<Record<string, string>>;
}

export interface Machine extends InstanceFacts {
  readonly securityGroupIds: readonly string[];
  /** Without the root volume. */
  readonly volumeIds: readonly string[];
  readonly clientToken?: string | undefined;
}

export interface HostedZone {
  readonly id: string;
  readonly name: string;
  /** The VPCs of a private zone; null for a public one. */
  readonly vpcIds: readonly string[] | null;
}

/** `vpcs` covers the region, and `zones` and `records` the account. Everything else is in the cluster's VPC. */
export interface AccountSurvey extends Omit<AwsFacts, "peerings"> {
  readonly vpc: VpcFacts & { readonly tags: Tags };
  readonly instances: readonly Machine[];
  /** The security groups in the launch template of each empty group. */
  readonly launchSecurityGroups: ReadonlyMap<string, readonly string[]>;
  /** The VPC's addresses in the user data of each group. */
  readonly userDataAddresses: ReadonlyMap<string, readonly string[]>;
  readonly interfaces: readonly InterfaceFacts[];
  readonly balancers: readonly BalancerSettings[];
  /** The names that a new load balancer cannot have, in the whole region. */
  readonly balancerNames: readonly string[];
  readonly zones: readonly HostedZone[];
  readonly etcdVolumes: readonly EtcdVolumeFacts[];
}
