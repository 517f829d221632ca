/** Facts about etcd: its members, its snapshots, and how kubeadm manages it. */

export interface Member {
  readonly name: string;
  readonly learner: boolean;
  /** Its process has joined (etcd lists a name and client URLs for it). */
  readonly started: boolean;
  /** Answers its health check. */
  readonly healthy: boolean;
  /** Hexadecimal. Undefined if it was not read. */
  readonly id?: string;
  /** `NOSPACE` or `CORRUPT`. Undefined if there is no alarm, or alarms were not read. */
  readonly alarm?: string;
}

export interface SnapshotFacts {
  readonly path: string;
  readonly bytes: number;
  /** When it was taken, ISO 8601 with a zone, e.g. `2026-01-31T10:00:00Z`. */
  readonly takenAt: string;
  /**
   * Whether the content matches the sha256 that `etcdctl snapshot save` appends. It is `absent` if the file is incomplete
   * or was saved in another way.
   */
  readonly hash: "valid" | "mismatch" | "absent" | "unchecked";
  /** The file is a copy of a stopped member's `member/snap/db`, which never has a hash. */
  readonly copiedFromDisk: boolean;
  /** The revision after a trial restore into a scratch folder; null if none was tried. */
  readonly restoredRevision: number | null;
  /** The live revision when the snapshot was taken; null if unknown. */
  readonly liveRevision: number | null;
  /** The source cluster's kube-system UID and etcd cluster id (hexadecimal); null if unknown. */
  readonly clusterUid: string | null;
  readonly etcdClusterId: string | null;
}

/** The parts of kubeadm's ClusterConfiguration that decide what an upgrade does. */
export interface KubeadmFacts {
  readonly kubernetesVersion?: string | undefined;
  readonly externalEtcd: boolean;
  readonly etcdImageTag?: string | undefined;
  /** The names in `etcd.local.extraArgs`. */
  readonly etcdFlags: readonly string[];
}

export interface EtcdMemberFacts {
  readonly endpoint: string;
  readonly clusterId: string;
  readonly isLearner: boolean;
  readonly errors: readonly string[];
  readonly version?: string;
  /** In hexadecimal. */
  readonly memberId?: string;
  /** The index of the last entry that the member knows to be committed. */
  readonly raftIndex?: number;
}

/** An etcd cluster other than the one with the Kubernetes objects, such as kOps' `events`. */
export interface OtherEtcdFacts {
  readonly etcd?: readonly EtcdMemberFacts[];
  readonly members?: readonly Member[];
}

/** The EBS volume of one member of one etcd cluster. */
export interface EtcdVolumeFacts {
  readonly cluster: string;
  readonly member: string;
  readonly volume: string;
}
