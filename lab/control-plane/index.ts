/**
 * A control plane of several machines: each an instance of the lab's cloud with an etcd member on its volume and an API
 * server beside it, all real processes. See README.md.
 */
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { motoClients, type MotoClients } from "../cloud/endpoint/clients.ts";
import type { Cloud, Launched, MachinePrograms } from "../cloud/index.ts";
import { Api, list, text } from "../cluster/api.ts";
import { etcdUrl } from "../cluster/components.ts";
import { LabError, messageOf } from "../cluster/errors.ts";
import { writeAtomic } from "../cluster/files.ts";
import type { Lab } from "../cluster/index.ts";
import { layoutOf, type Layout } from "../cluster/layout.ts";
import { pkiOf } from "../cluster/pki.ts";
import { requireState, type LabState } from "../cluster/state.ts";
import { EtcdManager, isKopsControlPlane } from "./etcd-manager.ts";
import { Etcd } from "./etcd.ts";
import { memberFlags } from "./flags.ts";
import { Machine, PORTS, type MachinePlan } from "./machine.ts";
import { MAIN, type Member } from "./member.ts";
import type { Site } from "./site.ts";
import { leaveFirst } from "./take-over.ts";

export { PORTS, type Machine } from "./machine.ts";

export interface ControlPlaneOptions {
  readonly lab: Lab;
  readonly cloud: Cloud;
  /** By which clients outside of the cluster know the API server: part of its certificate. */
  readonly apiNames: readonly string[];
  readonly progress?: (line: string) => void;
}

/** Until the router has read of a change; kube-proxy needs as long in the lab's data plane. */
const ROUTED_MS = 200;

export class ControlPlane implements MachinePrograms {
  readonly etcd: Etcd;
  readonly #layout: Layout;
  readonly #apiServer: string;
  readonly #state: LabState;
  readonly #aws: MotoClients;
  readonly #manager: EtcdManager;
  readonly #site: Site;
  readonly #machines = new Map<string, Machine>();
  /** Ids of those that were switched off: one may be told of its boot after that. */
  readonly #gone = new Set<string>();
  readonly #problems: string[] = [];
  readonly #progress: (line: string) => void;
  /** The lab's one member and API server, until three others have taken over. */
  #first = true;
  #joined: Promise<void> = Promise.resolve();

  private constructor(options: ControlPlaneOptions, state: LabState, etcd: Etcd) {
    const { lab, cloud, apiNames, progress = () => undefined } = options;
    this.#layout = layoutOf(lab.dir);
    this.#apiServer = lab.apiServer;
    this.#state = state;
    this.#aws = motoClients(cloud.endpoint, cloud.region);
    this.#manager = new EtcdManager(this.#aws.ec2);
    this.#progress = progress;
    this.etcd = etcd;
    this.#site = {
      layout: this.#layout,
      state,
      etcd,
      ec2: this.#aws.ec2,
      apiNames,
      progress,
      voter: (cluster, except) => this.voter(cluster, except),
      clusters: new Set([MAIN]),
      joining: (work) => {
        const next = this.#joined.then(work, work);
        this.#joined = next.catch(() => undefined);
        return next;
      },
      changed: () => this.#route(),
      problem: (text) => {
        this.#problems.push(text);
        progress(text);
      },
    };
  }

  /** From now on each instance of a group whose user data says so is a member. */
  static async start(options: ControlPlaneOptions): Promise<ControlPlane> {
    const layout = layoutOf(options.lab.dir);
    const controlPlane = new ControlPlane(options, await requireState(layout), await Etcd.open(layout));
    options.cloud.run(controlPlane);
    return controlPlane;
  }

  booted(launched: Launched): void {
    const flags = memberFlags(launched.userData);
    if (flags !== null) {
      const { member: name, volume } = flags;
      this.#run(launched, {
        ...flags,
        seats: volume === null ? [] : [{ cluster: MAIN, name, volume, port: PORTS.etcd }],
      });
    } else if (isKopsControlPlane(launched.userData)) void this.#runKops(launched);
  }

  async #runKops(launched: Launched): Promise<void> {
    try {
      const seats = await this.#manager.seats(launched);
      this.#run(launched, { member: seats[0]?.name ?? "", seats, serves: true });
    } catch (error) {
      this.#site.problem(`${launched.id} runs no etcd: ${messageOf(error)}`);
    }
  }

  #run(launched: Launched, plan: MachinePlan): void {
    if (this.#gone.has(launched.id)) return;
    const machine = new Machine(this.#site, launched, plan);
    this.#machines.set(launched.id, machine);
    void machine.run();
  }

  async off(id: string): Promise<void> {
    this.#gone.add(id);
    const machine = this.#machines.get(id);
    if (machine === undefined) return;
    await machine.off();
    this.#machines.delete(id);
  }

  /** Those that are up, whatever runs on them. */
  machines(): readonly Machine[] {
    return [...this.#machines.values()];
  }

  /** With the etcd of this name; a member is moved by ending its machine and starting another. */
  machine(member: string): Machine {
    const found = this.machines().find((one) => one.member === member && one.volume !== null);
    if (found === undefined) throw new LabError(`no machine of member ${member} is up`);
    return found;
  }

  /** What happened and must not: two machines that want one volume. */
  problems(): readonly string[] {
    return [...this.#problems];
  }

  voters(cluster = MAIN): readonly Member[] {
    return this.machines()
      .flatMap(({ members }) => members)
      .filter(({ seat, isVoter }) => isVoter && seat.cluster === cluster);
  }

  /** Client URL of a member that serves, other than `except`. */
  async voter(cluster = MAIN, except?: string): Promise<string | undefined> {
    const urls = [
      ...(this.#first && cluster === MAIN ? [etcdUrl(this.#state)] : []),
      ...this.voters(cluster).map(({ url }) => url),
    ].filter((url) => url !== except);
    for (const url of urls) if (await this.etcd.healthy(url)) return url;
    return undefined;
  }

  /** Resolves when so many members have a vote in etcd and an API server that is ready. */
  async whole(count: number, limitMs = 120_000): Promise<void> {
    const deadline = Date.now() + limitMs;
    for (;;) {
      const voters = this.machines().filter((one) => one.isVoter).length;
      const ready = this.machines().filter((one) => one.isReady).length;
      if (voters === count && ready === count) return;
      if (Date.now() > deadline)
        throw new LabError(
          `${voters} voters and ${ready} API servers are ready after ${limitMs / 1000} s, not ${count} of each`,
        );
      await sleep(100);
    }
  }

  /** As kubeadm does it in its phase mark-control-plane: no kubelet may give its node the label of a role. */
  async markNodes(limitMs = 60_000): Promise<void> {
    const { ca, admin } = pkiOf(this.#layout);
    const api = await Api.connect(this.#apiServer, ca.cert, admin);
    const deadline = Date.now() + limitMs;
    const left = new Set(this.machines().flatMap(({ id, serves }) => (serves ? [id] : [])));
    try {
      while (left.size > 0) {
        for (const node of list(await api.get("/api/v1/nodes"), "items")) {
          const id = text(node, "spec", "providerID")?.split("/").at(-1) ?? "";
          if (!left.has(id)) continue;
          const labels = {
            "node-role.kubernetes.io/control-plane": "",
            "node.kubernetes.io/exclude-from-external-load-balancers": "",
          };
          await api.patch(`/api/v1/nodes/${text(node, "metadata", "name") ?? ""}`, { metadata: { labels } });
          left.delete(id);
        }
        if (Date.now() > deadline)
          throw new LabError(`${[...left].join(", ")} are no Nodes after ${limitMs / 1000} s`);
        await sleep(100);
      }
    } finally {
      api.close();
    }
  }

  /**
   * The lab's first member and API server leave; clients of the API's old address reach the others there from then on.
   * @throws LabError while there are fewer than three others
   */
  async takeOver(): Promise<void> {
    const voters = this.machines().filter((one) => one.isVoter);
    const ready = this.machines().filter((one) => one.isReady);
    const least = Math.min(voters.length, ready.length);
    if (least < 3)
      throw new LabError(`${least} members are ready to take over; a control plane that can lose one has 3`);
    await leaveFirst({
      layout: this.#layout,
      state: this.#state,
      etcd: this.etcd,
      others: voters,
      apiServers: this.#apiServersFile,
      members: ready.some(({ volume }) => volume === null) ? this.#membersFile : null,
      progress: this.#progress,
    });
    this.#first = false;
  }

  /** Leaves the processes to `stop` of the lab. */
  async stop(): Promise<void> {
    await Promise.all(this.machines().map((one) => one.leave()));
    this.#aws.close();
    this.etcd.close();
  }

  get #apiServersFile(): string {
    return resolve(this.#layout.etc, "api-servers.json");
  }

  get #membersFile(): string {
    return resolve(this.#layout.etc, "etcd-members.json");
  }

  async #route(): Promise<void> {
    const list = async (file: string, machines: readonly Machine[], port: number): Promise<void> => {
      const backends = machines.map(({ host }) => ({ host, port }));
      await writeAtomic(file, `${JSON.stringify(backends)}\n`);
    };
    const all = this.machines();
    await list(
      this.#apiServersFile,
      all.filter((one) => one.isReady),
      PORTS.api,
    );
    await list(
      this.#membersFile,
      all.filter((one) => one.isVoter),
      PORTS.etcd,
    );
    await sleep(ROUTED_MS);
  }
}
