/**
 * The life of instances: launched → booting → a Node → (draining) → off, its Node silent, its pods gone.
 *
 * On AWS a kubelet joins a while after its instance runs; when an instance ends, the cloud's node lifecycle controller
 * deletes its Node (k8s.io/cloud-provider, controllers/nodelifecycle) and the pod garbage collector the pods bound to it
 * (pkg/controller/podgc). A lab has neither a cloud controller nor the 40 s that the collector waits for, so both are done
 * here.
 */
import { refusedLabels } from "../../analysis/vpc/kubelet-labels.ts";
import type { Json } from "../cluster/api.ts";
import { nodeOf, type Launched, type NodeResources } from "./node.ts";
import type { LabInstance } from "./view.ts";
import type { World } from "./world.ts";

/** What it needs of the lab's cluster (kubernetes.ts). */
export interface NodeKeeper {
  /** Of the instances' kubelets. */
  readonly kubeletVersion: string;
  resourcesOf(instanceType: string): Promise<NodeResources>;
  /** Tries again until it works; never returns once the cloud has stopped. */
  insist<T>(what: string, work: () => Promise<T>): Promise<T>;
  createNode(node: Json): Promise<void>;
  /** The kubelet sends no more heartbeats. */
  silence(node: string): Promise<void>;
  deleteNode(node: string): Promise<void>;
  /** Takes the pods bound to a Node that is no more; returns how many there were. */
  deletePods(node: string): Promise<number>;
}

/** What runs on machines besides their kubelets: members of a control plane (lab/control-plane). */
export interface MachinePrograms {
  /** The machine is up and runs its user data. */
  booted(machine: Launched): void;
  /** It is switched off: resolves when nothing of it runs any more. Only then are its volumes free. */
  off(id: string): Promise<void>;
}

/** Decides whether an instance may join the cluster, and which further labels its Node gets. */
export type Admission = (
  machine: Launched,
) => { readonly refused: string } | { readonly labels: Readonly<Record<string, string>> };

export interface InstanceDelays {
  /** From launch until the Node is there, drawn between the two. Of the lab: not scaled. */
  readonly bootSeconds: readonly [number, number];
  /** From an instance's end until its Node is deleted. Of the lab: not scaled. */
  readonly nodeGoneSeconds: readonly [number, number];
}

function drawn([least, most]: readonly [number, number]): number {
  return (least + Math.random() * (most - least)) * 1000;
}

export class Instances {
  readonly #world: World;
  readonly #kubernetes: NodeKeeper | undefined;
  readonly #delays: InstanceDelays;
  readonly #progress: (line: string) => void;
  /** Of machines that have any. */
  programs: MachinePrograms | undefined;
  admission: Admission = () => ({ labels: {} });

  constructor(
    world: World,
    kubernetes: NodeKeeper | undefined,
    delays: InstanceDelays,
    progress: (line: string) => void,
  ) {
    this.#world = world;
    this.#kubernetes = kubernetes;
    this.#delays = delays;
    this.#progress = progress;
  }

  /** An instance is up. It joins the cluster after its boot if it is in a group, or if its user data labels a Node. */
  launched(launched: Launched): void {
    const { userData: _, ...facts } = launched;
    const hasKubelet = launched.group !== null || launched.userData.includes("--node-labels");
    const joins = hasKubelet && this.#kubernetes !== undefined;
    const state = joins ? "pending" : "running";
    this.#world.putInstance({ ...facts, state, since: Date.now(), node: null });
    if (joins) {
      this.#world.later(drawn(this.#delays.bootSeconds), () => {
        void this.#join(launched);
      });
    }
  }

  async #join(launched: Launched): Promise<void> {
    const kubernetes = this.#kubernetes;
    if (kubernetes === undefined || !this.#booting(launched.id)) return;
    const refused = refusedLabels(launched.userData);
    if (refused.length > 0) {
      this.#progress(`the kubelet of ${launched.id} does not start: unknown labels ${refused.join(", ")}`);
      return;
    }
    const verdict = this.admission(launched);
    if ("refused" in verdict) {
      this.#progress(`${launched.id} does not join the cluster: ${verdict.refused}`);
      return;
    }
    // Before the Node, which needs an API server: this machine may be the one that brings it back.
    this.programs?.booted(launched);
    const node = nodeOf(
      launched,
      kubernetes.kubeletVersion,
      await kubernetes.resourcesOf(launched.instanceType),
      verdict.labels,
    );
    await kubernetes.insist(`make the Node of ${launched.id}`, () => kubernetes.createNode(node));
    const now = this.#world.instance(launched.id);
    // Ended while its Node was being made: the Node goes as any other of an ended instance.
    if (now === undefined || now.state === "ended") await this.#leave(launched.privateDnsName);
    else
      this.#put(now, {
        node: launched.privateDnsName,
        ...(now.state === "pending" ? { state: "running" } : {}),
      });
  }

  #booting(id: string): boolean {
    const state = this.#world.instance(id)?.state;
    return state === "pending" || state === "draining";
  }

  #put(instance: LabInstance, change: Partial<LabInstance>): void {
    const since = change.state === undefined ? instance.since : Date.now();
    this.#world.putInstance({ ...instance, ...change, since });
  }

  draining(id: string): void {
    const instance = this.#world.instance(id);
    if (instance !== undefined && instance.state !== "ended") this.#put(instance, { state: "draining" });
  }

  /** Out of its group, but it goes on. */
  detached(id: string): void {
    const instance = this.#world.instance(id);
    if (instance !== undefined) this.#put(instance, { group: null });
  }

  /** Instances are about to be switched off: whatever runs on them ends first. */
  async off(ids: readonly string[]): Promise<void> {
    const { programs } = this;
    if (programs !== undefined) await Promise.all(ids.map((id) => programs.off(id)));
  }

  /** Off, from now on. Its Node and its pods go shortly after. */
  ended(id: string): void {
    const instance = this.#world.instance(id);
    if (instance === undefined || instance.state === "ended") return;
    this.#put(instance, { state: "ended", node: null });
    if (instance.node !== null) void this.#leave(instance.node);
  }

  async #leave(node: string): Promise<void> {
    const kubernetes = this.#kubernetes;
    if (kubernetes === undefined) return;
    await kubernetes.insist(`silence the Node ${node}`, () => kubernetes.silence(node));
    await new Promise<void>((wake) => this.#world.later(drawn(this.#delays.nodeGoneSeconds), wake));
    await kubernetes.insist(`delete the Node ${node}`, () => kubernetes.deleteNode(node));
    const pods = await kubernetes.insist(`delete the pods of ${node}`, () => kubernetes.deletePods(node));
    if (pods > 0) this.#progress(`${node} has ended with ${pods} ${pods === 1 ? "pod" : "pods"} on it`);
  }
}
