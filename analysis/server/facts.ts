/** Facts about Talos Linux machines from `talosctl`, and about the load on the old machines. They contain no secrets. */

export interface TalosFacts {
  /** The version of `talosctl`. */
  readonly client: string;
  /** One entry for each machine that was queried. */
  readonly machines: readonly MachineFacts[];
}

export interface MachineFacts {
  readonly address: string;
  /** Null if the machine does not answer, or has not joined the cluster yet. */
  readonly version: string | null;
  /** The active config. This field and the next two are null if they could not be read. */
  readonly running: MachineConfigFacts | null;
  /** The config on disk. It differs from the active one in try mode. */
  readonly persistent: MachineConfigFacts | null;
  readonly mounts: readonly MountFacts[] | null;
  /** Read only if the config gives an encrypted data disk a key without `lockToState`. */
  readonly openedDisks?: readonly OpenedDisk[];
}

/** An encrypted data volume of Talos, as the machine config describes it. */
export interface EncryptedDisk {
  /** Talos's name for it, such as `u-data`. */
  readonly id: string;
  /** Null for a raw volume. */
  readonly mountPath: string | null;
  readonly keys: readonly { readonly slot: number; readonly type: string; readonly lockedToState: boolean }[];
}

/** The keys that a volume had when Talos opened it. */
export interface OpenedDisk {
  readonly id: string;
  readonly keyTypes: readonly string[];
  /** Talos could not write some key to the disk. */
  readonly syncFailed: boolean;
  /** Null if Talos does not report it. */
  readonly openedWith: { readonly slot: number; readonly lockedToState: boolean } | null;
}

export interface MountFacts {
  /** A device such as `/dev/sda6`, or the type of a file system without a device, such as `overlay`. */
  readonly filesystem: string;
  readonly path: string;
  readonly freeBytes: number;
}

export interface MachineConfigFacts {
  /** 16 hexadecimal digits derived from the Talos cluster id. It replaces etcd's cluster id, which Talos does not report. */
  readonly clusterId: string;
  readonly type: string;
  /** Null if the network assigns it. */
  readonly hostname: string | null;
  /** Hostname settings that Talos refuses together. */
  readonly hostnameConflict?: readonly string[];
  /** The Node's name includes the domain of the hostname. */
  readonly registersWithFqdn?: boolean;
  /** The kinds of the config's documents. */
  readonly kinds?: readonly string[];
  /** IPv4 addresses that the config gives the machine. */
  readonly addresses?: readonly { readonly path: string; readonly address: string }[];
  /** Lists of CIDRs that select an address of the machine, by path. */
  readonly subnets?: Readonly<Record<string, readonly string[]>>;
  readonly encryptedDisks?: readonly EncryptedDisk[];
  /** The config's file, if `talosctl validate` rejects it. */
  readonly invalidFile?: string;
  /** The URL of the cluster's API. */
  readonly endpoint: string;
  /** The issuers of service-account tokens. The first one signs. */
  readonly issuers: readonly string[];
  readonly audiences: readonly string[];
  /** Ordinary pods may be scheduled on the machine. */
  readonly takesPods: boolean;
  readonly kubePrism: boolean;
  /** `ghcr.io/siderolabs/installer:v1.13.9` */
  readonly installer: string | null;
  readonly nodeLabels: Readonly<Record<string, string>>;
  /**
   * The settings that all control-plane machines share, by path, such as `cluster.etcd.ca.crt`. The values are fingerprints,
   * so keys and tokens can be compared without exposing them.
   */
  readonly shared: Readonly<Record<string, string>>;
}

/** The peak load of all old machines together. */
export interface LoadFacts {
  readonly cpuCores: number;
  readonly memoryBytes: number;
  /** The length of the queried period. */
  readonly hours: number;
  readonly hoursWithData: number;
}

/** A service-account token, read from the machine that runs its pod. */
export interface TokenFacts {
  /** `namespace/name` */
  readonly pod: string;
  readonly node: string;
  readonly issuer: string;
  /** The API server accepts the token. */
  readonly accepted: boolean;
}
