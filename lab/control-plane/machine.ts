/**
 * One machine of the control plane, from boot to end: attaches its volume, then keeps etcd and an API server running, or one of them,
 * as a kubelet keeps static pods. What it needs it has from its user data, its volume and the cluster; killed at any moment it
 * goes on where it was.
 */
import { mkdir, readFile, rm } from "node:fs/promises";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { AttachVolumeCommand } from "@aws-sdk/client-ec2";
import type { Launched } from "../cloud/index.ts";
import { loopbackOf } from "../cloud/view.ts";
import { exchange } from "../cluster/api.ts";
import { issueForMachine, type MachinePairs } from "../cluster/certificates.ts";
import { apiserverFlags, etcdUrl, launchWith } from "../cluster/components.ts";
import { LabError, messageOf } from "../cluster/errors.ts";
import { isAlive } from "../cluster/identity.ts";
import { pkiOf } from "../cluster/pki.ts";
import { processOf, start, stop, type Launch } from "../cluster/process.ts";
import { MAIN, Member, PEER_PORT, type Seat } from "./member.ts";
import { LOOK_MS, type Site } from "./site.ts";

export interface MachinePlan {
  readonly member: string;
  /** The main cluster comes first. Empty if etcd runs on another machine. */
  readonly seats: readonly Seat[];
  readonly serves: boolean;
}

export const PORTS = { etcd: 2379, peer: PEER_PORT, api: 6443 } as const;
/** After a refusal, until the same is tried again. */
const AGAIN_MS = 500;
/** Of one process that is told to end. An API server gives its open watches 2 s. */
const GRACE_MS = 5_000;
/**
 * One request in fifty has the API server ask its client to connect anew, as servers behind a load balancer should (kube-apiserver
 * --goaway-chance, at most 0.02): else a client stays with one server, and with a load balancer that has left the DNS, for good.
 */
const GOAWAY_CHANCE = 0.02;

export class Machine {
  readonly id: string;
  readonly member: string;
  /** Null: its etcd runs on another machine. */
  readonly volume: string | null;
  /** It has an API server. */
  readonly serves: boolean;
  /** As AWS has it; `host` is where it listens in the lab. */
  readonly address: string;
  readonly host: string;
  readonly members: readonly Member[];
  readonly #site: Site;
  readonly #off = new AbortController();
  #starting: Promise<unknown> = Promise.resolve();
  #ending: Promise<void> | undefined;
  #isReady = false;
  #halted = false;

  constructor(site: Site, { id, privateIp }: Launched, { member, seats, serves }: MachinePlan) {
    const host = loopbackOf(privateIp);
    if (host === undefined)
      throw new LabError(`${id} has the address ${privateIp}, which is none of the lab's`);
    this.#site = site;
    this.id = id;
    this.member = member;
    this.volume = seats[0]?.volume ?? null;
    this.serves = serves;
    this.address = privateIp;
    this.host = host;
    this.members = seats.map((seat) => new Member(site, this, seat));
  }

  get etcdUrl(): string {
    return this.#main.url;
  }

  get apiUrl(): string {
    return `https://${this.host}:${PORTS.api}`;
  }

  /** It has a vote in the main etcd cluster. */
  get isVoter(): boolean {
    return this.members[0]?.isVoter ?? false;
  }

  /** Its API server takes requests. */
  get isReady(): boolean {
    return this.#isReady;
  }

  isOff(): boolean {
    return this.#off.signal.aborted;
  }

  /** Where etcd's data is: on the volume, which outlives the machine. */
  get dataDir(): string {
    return this.#main.dataDir;
  }

  /** Never rejects; ends when the machine is off. */
  async run(): Promise<void> {
    try {
      for (const member of this.members) await this.#attach(member);
      const addresses = [this.host, this.address];
      const { layout, apiNames } = this.#site;
      const pairs = await issueForMachine(layout, { id: this.id, addresses, apiNames });
      await this.#keep(pairs);
    } catch (error) {
      if (!this.isOff()) this.#site.problem(`${this.#name} does nothing any more: ${messageOf(error)}`);
    }
  }

  /** Ends what runs on it; its volume may be given to another machine then. */
  off(): Promise<void> {
    this.#off.abort();
    this.#ending ??= this.#end();
    return this.#ending;
  }

  /** Leaves what runs on it to whoever ends the lab. */
  async leave(): Promise<void> {
    this.#off.abort();
    await this.#starting;
  }

  /** Takes both programs away without ending the machine, as one does by moving the static pods' manifests. */
  async halt(): Promise<void> {
    this.#halted = true;
    await this.#end();
  }

  resume(): void {
    this.#halted = false;
  }

  get #name(): string {
    return `member ${this.member} on ${this.id}`;
  }

  async #attach({ seat: { cluster, volume }, dataDir }: Member): Promise<void> {
    const { ec2, problem } = this.#site;
    for (let told = false; ; told = true) {
      this.#off.signal.throwIfAborted();
      try {
        const input = {
          VolumeId: volume,
          InstanceId: this.id,
          Device: cluster === MAIN ? "/dev/xvdb" : "/dev/xvdc",
        };
        await ec2.send(new AttachVolumeCommand(input));
        await mkdir(dataDir, { recursive: true, mode: 0o700 });
        return;
      } catch (error) {
        // Two machines want one volume: whoever started this one did not wait for the end of the other.
        if (!told && !this.isOff()) problem(`${this.#name} cannot attach ${volume}: ${messageOf(error)}`);
        await sleep(AGAIN_MS);
      }
    }
  }

  async #keep(pairs: MachinePairs): Promise<void> {
    let last = "";
    while (!this.isOff()) {
      try {
        if (!this.#halted) await this.#look(pairs);
        last = "";
      } catch (error) {
        const said = messageOf(error);
        if (!this.isOff() && said !== last) this.#site.progress(`${this.#name}: ${said}`);
        last = said;
        await sleep(AGAIN_MS);
      }
      await sleep(LOOK_MS);
    }
  }

  /** One look at what should run, and the next step towards it. */
  async #look(pairs: MachinePairs): Promise<void> {
    const { layout, progress, state } = this.#site;
    for (const member of this.members) {
      if (!(await this.runs(member.process))) {
        await this.#notReady();
        member.isVoter = false;
        await member.start(pairs);
      }
      if (!member.isVoter && !(await member.vote())) return;
    }
    if (!this.serves) return;
    if (!(await this.runs(this.#apiserver))) {
      await this.#notReady();
      // Without one of its own: where all members are reached.
      const etcd = this.volume === null ? etcdUrl(state) : this.etcdUrl;
      const place = { address: this.host, port: PORTS.api, etcdUrl: etcd, server: pairs.apiserver };
      const { file } = state.components["kube-apiserver"];
      const events = this.members.find(({ seat }) => seat.cluster === "events");
      const flags = {
        ...apiserverFlags(layout, state, place),
        "goaway-chance": GOAWAY_CHANCE,
        ...(events && { "etcd-servers-overrides": `/events#${events.url}` }),
      };
      await this.start(launchWith(this.#apiserver, file, flags));
    }
    if (!this.#isReady && (await this.#answers()) && !this.isOff()) {
      this.#isReady = true;
      await this.#site.changed();
      progress(`API server of ${this.#name} is ready`);
    }
  }

  async #answers(): Promise<boolean> {
    const ca = await readFile(pkiOf(this.#site.layout).ca.cert, "utf8");
    const answer = await exchange(`${this.apiUrl}/readyz`, { trust: { ca }, timeoutMs: 2_000 }).catch(
      () => undefined,
    );
    return answer?.status === 200;
  }

  get #main(): Member {
    const [main] = this.members;
    if (main === undefined) throw new LabError(`${this.#name} has no etcd`);
    return main;
  }

  get #apiserver(): string {
    return `kube-apiserver-${this.id}`;
  }

  async runs(name: string): Promise<boolean> {
    const id = await processOf(this.#site.layout, name);
    return id !== undefined && (await isAlive(id));
  }

  async start(launch: Launch): Promise<void> {
    // From here to the start no other work runs: a machine that is off starts nothing.
    if (this.isOff() || this.#halted) return;
    const started = start(this.#site.layout, launch);
    this.#starting = started.catch(() => undefined);
    await started;
  }

  async #notReady(): Promise<void> {
    if (!this.#isReady) return;
    this.#isReady = false;
    await this.#site.changed();
  }

  async #end(): Promise<void> {
    const { layout } = this.#site;
    await this.#notReady();
    await this.#starting;
    await stop(layout, this.#apiserver, GRACE_MS);
    for (const member of this.members) {
      await stop(layout, member.process, GRACE_MS);
      member.isVoter = false;
    }
    if (this.isOff()) await rm(resolve(layout.pki, this.id), { recursive: true, force: true });
  }
}
