import type { EC2Client } from "@aws-sdk/client-ec2";
import type { Layout } from "../cluster/layout.ts";
import type { LabState } from "../cluster/state.ts";
import type { Etcd } from "./etcd.ts";

/** What all machines of a control plane share. */
export interface Site {
  readonly layout: Layout;
  readonly state: LabState;
  readonly etcd: Etcd;
  /** Of the lab's AWS endpoint: machines call it as their user data does. */
  readonly ec2: EC2Client;
  /** By which clients outside of the cluster know the API server. */
  readonly apiNames: readonly string[];
  readonly progress: (line: string) => void;
  /** The client URL of a voter that serves in this etcd cluster, other than `except`. */
  readonly voter: (cluster: string, except: string) => Promise<string | undefined>;
  /** The etcd clusters that exist. The first member of any other one creates it. */
  readonly clusters: Set<string>;
  /** Runs works one after the other: etcd takes one learner at a time. */
  readonly joining: (work: () => Promise<void>) => Promise<void>;
  /** Which API servers are ready has changed, or which etcd others go to. */
  readonly changed: () => Promise<void>;
  /** What must not happen on any machine. */
  readonly problem: (text: string) => void;
}

/** Between two looks at what runs; a kubelet takes a second or more to start a static pod that ended. */
export const LOOK_MS = 250;
