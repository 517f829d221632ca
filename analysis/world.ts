/** What a condition looks at, and what it says. */
import type { AwsFacts, DnsAnswer, InterfaceFacts, NamedFacts, TenantFacts } from "./aws.ts";
import type { EngineStep } from "./engine/steps.ts";
import type { KubeadmFacts } from "./etcd/upgrade.ts";
import type { Inventory } from "./inventory.ts";
import type { Member } from "./etcd/quorum.ts";
import type { LoadFacts, MachineConfigFacts, TalosFacts, TokenFacts } from "./server/facts.ts";
import type { SnapshotFacts } from "./etcd/snapshot.ts";
import type { RangeSettings } from "./vpc/settings.ts";

export interface EtcdMemberFacts {
  readonly endpoint: string;
  readonly clusterId: string;
  readonly isLearner: boolean;
  readonly errors: readonly string[];
  /** Undefined, as with all that follow: not read. */
  readonly version?: string;
  /** In hexadecimal. */
  readonly memberId?: string;
  /** Of the last entry that it knows to be committed. */
  readonly raftIndex?: number;
}

export interface Artefact {
  readonly text: string;
  /** Of YAML documents: what they parse to, or why they don't. */
  readonly yaml?:
    { readonly ok: true; readonly value: unknown } | { readonly ok: false; readonly why: string };
}

export interface World {
  readonly inventory: Inventory;
  /** Artefacts by name; null where there is no such file. Undefined: not looked at. */
  readonly artefacts?: Readonly<Record<string, Artefact | null>>;
  /** One entry an endpoint that answered. Undefined: not looked at. */
  readonly etcd?: readonly EtcdMemberFacts[];
  /** Undefined: not read. */
  readonly kubeadm?: KubeadmFacts | undefined;
  /** Undefined: not looked at. */
  readonly aws?: AwsFacts;
  /** Of the same VPCs: thousands, and few ask. Undefined: not looked at. */
  readonly interfaces?: readonly InterfaceFacts[];
  /** Of the same VPCs. Undefined: not looked at. */
  readonly tenants?: readonly TenantFacts[];
  /** Those with the part of a name that was asked for. Undefined: not looked at. */
  readonly named?: readonly NamedFacts[];
  /** Undefined, as with all that follow: not looked at. */
  readonly dns?: readonly DnsAnswer[];
  /** Kubernetes objects as the API gives them, custom resources too. */
  readonly objects?: readonly unknown[];
  /** Of some kinds only: what is found in them is true, and what is not found proves nothing. */
  readonly objectsInPart?: boolean;
  /** As etcd lists them; healthy by what each endpoint says of itself. */
  readonly members?: readonly Member[];
  readonly apiServers?: readonly ApiServerFacts[];
  /** Version of the kubectl that the files are from. */
  readonly kubectl?: string;
  /** Null: there is none. */
  readonly snapshot?: SnapshotFacts | null;
  /** ISO 8601: analysis has no clock. */
  readonly now?: string;
  /** Of the stack's config. */
  readonly ranges?: RangeSettings;
  /** URL by which the API was asked. */
  readonly server?: string;
  readonly talos?: TalosFacts;
  /** Config that a machine to come is to get. */
  readonly candidate?: MachineConfigFacts;
  readonly load?: LoadFacts;
  /** `address:port` to whether somebody takes connections there. */
  readonly listening?: Readonly<Record<string, boolean>>;
  /** Of all running pods that have one. */
  readonly tokens?: readonly TokenFacts[];
  readonly callers?: readonly ApiCaller[];
  /** What a preview is about to do. */
  readonly resources?: readonly PlannedResource[];
  /** The same, with what each was before. */
  readonly steps?: readonly EngineStep[];
}

/** A pod that is given the API's address instead of using the Service `kubernetes`. */
export interface ApiCaller {
  /** `namespace/name` */
  readonly pod: string;
  readonly source: "kubeconfig-in-cluster" | "KUBERNETES_SERVICE_HOST";
  /** Null if the source names no server. */
  readonly host: string | null;
  /** The source has changed since the pod read it. */
  readonly stale: boolean;
}

export interface ApiServerFacts {
  /** Of its node, or its address. */
  readonly name: string;
  /** Names and addresses in the certificate that it serves. Undefined: not read. */
  readonly certificateNames?: readonly string[];
  /** `--service-account-issuer`, the signing one first. Undefined: not read. */
  readonly issuers?: readonly string[];
}

/** One step of `pulumi preview --json`. */
export interface PlannedResource {
  readonly urn: string;
  /** `aws:lb/targetGroup:TargetGroup`. */
  readonly type: string;
  /** Its name in Pulumi, not in AWS. */
  readonly name: string;
  /** As the engine calls it: `create`, `update`, `replace`, `delete`, `same`, … */
  readonly op: string;
  /** New inputs; for a `delete` the old ones. */
  readonly inputs: Readonly<Record<string, unknown>>;
  /** Its inputs as the state has them; left out: it is new, or nobody has told. */
  readonly was?: Readonly<Record<string, unknown>>;
  /** URNs. */
  readonly dependencies: readonly string[];
}

/** For commands that judge what is outside the cluster: no condition on nodes or pods may be asked of it. */
export const NO_INVENTORY: Inventory = {
  cluster: { uid: "", serverVersion: "" },
  nodes: [],
  pods: [],
  budgets: [],
  workloads: [],
};

/** Parts of the world that are read only where something asks for them. */
export type Need =
  | "apiServers"
  | "artefacts"
  | "aws"
  | "callers"
  | "candidate"
  | "dns"
  | "etcd"
  | "interfaces"
  | "listening"
  | "load"
  | "members"
  | "named"
  | "now"
  | "server"
  | "talos"
  | "tenants"
  | "tokens";
