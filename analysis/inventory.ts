/**
 * The facts about a cluster that every analysis uses. `cluster/` fills them from the API server or from the output of
 * `kubectl get -o json`, so the program, policies and commands judge the same facts.
 * An optional field is undefined if it was not read, unless its comment says otherwise.
 */

export interface Inventory {
  readonly cluster: ClusterFacts;
  readonly namespaces?: readonly NamespaceFacts[];
  readonly nodes: readonly NodeFacts[];
  readonly pods: readonly PodFacts[];
  readonly budgets: readonly BudgetFacts[];
  readonly workloads: readonly WorkloadFacts[];
  readonly services?: readonly ServiceFacts[];
  readonly endpoints?: readonly EndpointFacts[];
  readonly webhooks?: readonly WebhookFacts[];
  readonly claims?: readonly ClaimFacts[];
  readonly volumes?: readonly VolumeFacts[];
  readonly attachments?: readonly AttachmentFacts[];
  readonly volumeLimits?: readonly VolumeLimitFacts[];
  /** The mandatory parts that are empty because no file has them. Undefined for a live read. */
  readonly unread?: readonly ("cluster" | "nodes" | "pods" | "budgets" | "workloads")[];
}

export interface ClusterFacts {
  /** UID of the namespace `kube-system`: the usual identity of a cluster. */
  readonly uid: string;
  /** `gitVersion` of the API server that answered, e.g. `v1.34.4`. */
  readonly serverVersion: string;
  /** The requests per second that each controller may make (the controller-manager's `--kube-api-qps`), if visible. */
  readonly controllerQps?: number;
}

export interface NamespaceFacts {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

export interface Taint {
  readonly key: string;
  readonly value: string;
  readonly effect: string;
}

export interface Toleration {
  /** Empty matches any key. */
  readonly key: string;
  readonly operator: "Exists" | "Equal";
  readonly value: string;
  /** Empty matches any effect. */
  readonly effect: string;
}

export interface NodeFacts {
  readonly name: string;
  readonly uid: string;
  readonly kubeletVersion: string;
  /** The Talos Linux release, such as `v1.9.5`. Also undefined on other operating systems. */
  readonly talos?: string;
  readonly ready: boolean;
  readonly unschedulable: boolean;
  /** Carries the label `node-role.kubernetes.io/control-plane`. */
  readonly controlPlane: boolean;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
  /** `aws:///eu-central-1a/i-0123456789abcdef0`; null if no cloud provider has set it. */
  readonly providerId?: string | null;
  /** Its internal and external addresses. */
  readonly addresses?: readonly string[];
  /** The total that its pods may request. */
  readonly allocatable?: Resources & { readonly pods: number };
  /** The number of each extended resource, such as `nvidia.com/gpu`. Undefined if it has none. */
  readonly devices?: Readonly<Record<string, number>>;
}

export interface Resources {
  readonly cpuMillis: number;
  readonly memoryBytes: number;
}

export interface Owner {
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
}

export interface PodFacts {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** Null while not scheduled. */
  readonly nodeName: string | null;
  readonly labels: Readonly<Record<string, string>>;
  readonly phase: "Pending" | "Running" | "Succeeded" | "Failed" | "Unknown";
  readonly ready: boolean;
  /** The time from scheduled to Ready, according to its conditions. Also undefined if it is not Ready. */
  readonly readyAfterSeconds?: number;
  /** Has a deletion timestamp. */
  readonly terminating: boolean;
  /** The owner reference with `controller: true`. */
  readonly controller: Owner | null;
  /** Carries the annotation `kubernetes.io/config.mirror`. */
  readonly mirror: boolean;
  /** Names of its emptyDir volumes. */
  readonly emptyDirs: readonly string[];
  /** The longest lifetime among its projected service-account tokens. Undefined if it has none. */
  readonly tokenSeconds?: number;
  /** Its address in each IP family. Also undefined if it has none yet. */
  readonly addresses?: readonly string[];
  /** Its container images, such as `registry.k8s.io/kube-apiserver:v1.35.4`. */
  readonly images?: readonly string[];
  readonly gracePeriodSeconds: number;
  readonly tolerations: readonly Toleration[];
  /** The scheduling priority. Undefined counts as 0. */
  readonly priority?: number;
  /** It has `preemptionPolicy: Never`. */
  readonly neverPreempts?: boolean;
  readonly finalizers?: readonly string[];
  /** The sum over its containers, as the scheduler counts it. */
  readonly requests?: Resources;
  /** The extended resources that its containers request. Undefined if there are none. */
  readonly devices?: Readonly<Record<string, number>>;
  readonly nodeSelector?: Readonly<Record<string, string>>;
  /** `requiredDuringSchedulingIgnoredDuringExecution` of its node affinity: one term must match. Null if it has none. */
  readonly requiredAffinity?: readonly NodeTerm[] | null;
  /** Names of its PersistentVolumeClaims, in its namespace. */
  readonly claims?: readonly string[];
  /** The claims of its generic ephemeral volumes. They are deleted with the pod, and a replacement pod gets new ones. */
  readonly ephemeralClaims?: readonly string[];
  /** Only the required terms of its pod affinity and anti-affinity. */
  readonly affinity?: readonly PodTerm[];
  readonly antiAffinity?: readonly PodTerm[];
  /** Only the constraints with `DoNotSchedule`. */
  readonly spread?: readonly SpreadConstraint[];
  readonly hostPorts?: readonly HostPort[];
  /** The node's paths that its containers can write to through hostPath volumes. Undefined if there are none. */
  readonly hostPaths?: readonly string[];
  /** Undefined unless it runs a controller that writes DNS records. */
  readonly dnsController?: DnsControllerFacts;
  /** Undefined unless it runs the AWS VPC CNI. */
  readonly vpcCni?: {
    readonly externalSnat: boolean;
    readonly excludedCidrs: readonly string[];
    /** One of these settings may come from a ConfigMap or a Secret. */
    readonly incomplete: boolean;
  };
}

export interface DnsControllerFacts {
  readonly kind: "external-dns" | "dns-controller";
  /** The values of the flags that decide which records it writes. Other flags are omitted, because they may be secret. */
  readonly flags: Readonly<Record<string, readonly string[]>>;
  /** Some settings come from a ConfigMap, a Secret or a script, so `flags` may lack them. */
  readonly incomplete: boolean;
}

export interface HostPort {
  readonly port: number;
  /** `TCP`, `UDP`, `SCTP`. */
  readonly protocol: string;
  /** `0.0.0.0` means all addresses of the machine. */
  readonly ip: string;
}

export interface PodTerm {
  /** Null means all namespaces. */
  readonly namespaces: readonly string[] | null;
  readonly selector: LabelSelector | null;
  /** A node label. Nodes with the same value form one topology domain. */
  readonly topologyKey: string;
}

export interface SpreadConstraint {
  readonly topologyKey: string;
  readonly maxSkew: number;
  readonly minDomains: number;
  readonly selector: LabelSelector | null;
  /** Nodes that the pod's node affinity or selector excludes do not count. */
  readonly honoursAffinity: boolean;
  /** Nodes with a taint that the pod does not tolerate do not count. */
  readonly honoursTaints: boolean;
}

/** All requirements of a term must hold on a node; an empty term matches none. */
export interface NodeTerm {
  readonly expressions: readonly NodeRequirement[];
  /** Requirements on the node's fields. Only `metadata.name` is supported. */
  readonly fields: readonly NodeRequirement[];
}

export interface NodeRequirement {
  readonly key: string;
  readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist" | "Gt" | "Lt";
  readonly values: readonly string[];
}

export interface ServiceFacts {
  readonly namespace: string;
  readonly name: string;
  readonly type: string;
  readonly selector: Readonly<Record<string, string>>;
  readonly externalTrafficPolicy: "Cluster" | "Local" | null;
  readonly healthCheckNodePort: number | null;
  /** The health check that it requests from its AWS load balancer. Absent if it requests none. */
  readonly healthCheck?: { readonly intervalSeconds?: number; readonly unhealthyThreshold?: number };
  /** The labels of the nodes that a controller registers with its AWS load balancer; "" matches any value. Absent if it registers no nodes. */
  readonly targetNodeLabels?: Readonly<Record<string, string>>;
  /** The host names in `status.loadBalancer`. Absent if there are none. */
  readonly balancerHosts?: readonly string[];
  /** `loadBalancerSourceRanges`, or the annotation that stands for it. Absent if every client is allowed. */
  readonly sourceRanges?: readonly string[];
  /** The names that it requests from kOps's dns-controller. Absent if there are none. */
  readonly dnsControllerNames?: readonly string[];
  /** Copy mode created it with given NodePorts. */
  readonly pinnedNodePorts?: boolean;
  /** The GitOps or package tool that applies it, such as `Argo CD application shop`. */
  readonly managedBy?: string;
  readonly ports: readonly {
    readonly port: number;
    readonly nodePort: number | null;
    /** Absent if it equals `port`. */
    readonly targetPort?: number | string;
    /** Absent for TCP. */
    readonly protocol?: string;
  }[];
}

/** One endpoint in a Service's EndpointSlices. */
export interface EndpointFacts {
  readonly namespace: string;
  readonly service: string;
  /** The pod's name; null for a manually managed address. */
  readonly pod: string | null;
  /** It receives new connections. */
  readonly ready: boolean;
}

/** The settings of an admission webhook that affect pods. */
export interface WebhookFacts {
  readonly name: string;
  /** `failurePolicy: Fail`: without its answer the API server refuses the request. */
  readonly mustAnswer: boolean;
  /** Null if the webhook runs outside the cluster. */
  readonly service: { readonly namespace: string; readonly name: string } | null;
  /** It is called for each eviction. */
  readonly evictions: boolean;
  /** It is called for each new pod. */
  readonly pods: boolean;
  /** It has `matchConditions`, which the analyses do not evaluate. */
  readonly conditional: boolean;
  readonly namespaceSelector: LabelSelector;
  readonly objectSelector: LabelSelector;
}

export interface ClaimFacts {
  readonly namespace: string;
  readonly name: string;
  /** Only one node can mount it at a time, as with most disks. */
  readonly oneNode?: boolean;
  /** The PersistentVolume's name; null while not bound. */
  readonly volume: string | null;
}

export interface VolumeFacts {
  readonly name: string;
  readonly phase: string;
  readonly reclaimPolicy: string;
  /** CSI driver or in-tree plugin, e.g. `ebs.csi.aws.com`; null when neither is set. */
  readonly driver: string | null;
  /** The nodes that can mount it; null if all can. */
  readonly nodeAffinity: readonly NodeTerm[] | null;
  /** Without a UID, the volume is reserved for the next claim of this name. */
  readonly claim: { readonly namespace: string; readonly name: string; readonly uid?: string } | null;
  /** Its directory on the machine; null if the volume is not a local directory. */
  readonly path?: string | null;
  readonly bytes?: number;
}

/** A VolumeAttachment. */
export interface AttachmentFacts {
  readonly name: string;
  readonly node: string;
  readonly volume: string | null;
  readonly attached: boolean;
}

/** How many volumes of a CSI driver can be attached to a node. Drivers without a limit are omitted. */
export interface VolumeLimitFacts {
  readonly node: string;
  readonly driver: string;
  readonly count: number;
}

export interface LabelSelector {
  readonly matchLabels: Readonly<Record<string, string>>;
  readonly matchExpressions: readonly SelectorRequirement[];
}

export interface SelectorRequirement {
  readonly key: string;
  readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
  readonly values: readonly string[];
}

export interface BudgetFacts {
  readonly namespace: string;
  readonly name: string;
  /** Null selects nothing; an empty selector selects every pod of the namespace (policy/v1). */
  readonly selector: LabelSelector | null;
  /** A number, or a percentage such as `"50%"`; null when not given. */
  readonly minAvailable: number | string | null;
  readonly maxUnavailable: number | string | null;
  readonly unhealthyPodEvictionPolicy: "IfHealthyBudget" | "AlwaysAllow" | null;
  /** Null while the disruption controller has not observed this generation yet. */
  readonly status: BudgetStatus | null;
  /** The disruption controller's error if it cannot compute the status; otherwise null or undefined. */
  readonly failure?: string | null;
}

export interface BudgetStatus {
  readonly expectedPods: number;
  readonly currentHealthy: number;
  readonly desiredHealthy: number;
  readonly disruptionsAllowed: number;
}

/** A controller of pods: Deployment, StatefulSet, bare ReplicaSet or ReplicationController, DaemonSet, Job. */
export interface WorkloadFacts {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** Desired pods; null if the kind has no such number (DaemonSet, Job). */
  readonly replicas: number | null;
  readonly readyReplicas: number;
  readonly podLabels: Readonly<Record<string, string>>;
  /** The node that its pod template names, bypassing the scheduler. Undefined if it names none. */
  readonly nodeName?: string;
  /** The GitOps or package tool that applies it. Undefined if none has marked it. */
  readonly managedBy?: string;
  /** The Deployment that owns a ReplicaSet. */
  readonly controller: Owner | null;
}

export const podKey = ({ namespace, name }: Pick<PodFacts, "namespace" | "name">): string =>
  `${namespace}/${name}`;
