/** One etcd process on a machine of the control plane. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { MachinePairs } from "../cluster/certificates.ts";
import { etcdFlags, launchWith } from "../cluster/components.ts";
import { LabError } from "../cluster/errors.ts";
import type { Launch } from "../cluster/process.ts";
import { LOOK_MS, type Site } from "./site.ts";

/** The etcd cluster with the Kubernetes objects. */
export const MAIN = "main";
export const PEER_PORT = 2380;

/** The member that a machine runs in one etcd cluster. */
export interface Seat {
  readonly cluster: string;
  readonly name: string;
  readonly volume: string;
  readonly port: number;
  /** Default: the machine's address. */
  readonly peerUrl?: string;
}

interface Host {
  readonly id: string;
  readonly host: string;
  readonly address: string;
  readonly serves: boolean;
  isOff(): boolean;
  runs(process: string): Promise<boolean>;
  start(launch: Launch): Promise<void>;
}

export class Member {
  readonly seat: Seat;
  readonly url: string;
  /** The data is on the volume, which outlives the machine. */
  readonly dataDir: string;
  /** Its name among the lab's processes. */
  readonly process: string;
  isVoter = false;
  readonly #site: Site;
  readonly #machine: Host;

  constructor(site: Site, machine: Host, seat: Seat) {
    this.#site = site;
    this.#machine = machine;
    this.seat = seat;
    this.url = `https://${machine.host}:${seat.port}`;
    this.dataDir = resolve(site.layout.volumes, seat.volume, "etcd");
    this.process = `${seat.cluster === MAIN ? "etcd" : `etcd-${seat.cluster}`}-${machine.id}`;
  }

  async start(pairs: MachinePairs): Promise<void> {
    const peerUrl = this.seat.peerUrl ?? `https://${this.#machine.host}:${PEER_PORT}`;
    const self = `${this.seat.name}=${peerUrl}`;
    if (existsSync(resolve(this.dataDir, "member"))) await this.#startMember(pairs, peerUrl, self);
    else
      await this.#site.joining(async () => {
        if (this.#machine.isOff()) return;
        const joins = this.#site.clusters.has(this.seat.cluster);
        this.#site.clusters.add(this.seat.cluster);
        const peers = joins ? await this.#admit(peerUrl) : [];
        await this.#startMember(pairs, peerUrl, [...peers, self].join(), joins);
        while (!this.#machine.isOff() && !(await this.vote())) {
          if (!(await this.#machine.runs(this.process)))
            throw new LabError("etcd ended before it was a voter");
          await sleep(LOOK_MS);
        }
      });
  }

  /** Has the members that are there take it as a learner. Returns them as etcd wants them at its first start. */
  async #admit(peerUrl: string): Promise<string[]> {
    const { etcd, voter } = this.#site;
    const url = await voter(this.seat.cluster, this.url);
    if (url === undefined) throw new LabError("no member answers that it could join");
    const members = await etcd.members(url);
    // Of a machine that ended between the two steps of a join: it would keep etcd from taking another learner.
    for (const one of members.filter(({ name, isLearner }) => name === "" && isLearner))
      await etcd.remove(url, one.id);
    const others = members.filter(({ name }) => name !== "");
    if (others.some(({ name }) => name === this.seat.name))
      throw new LabError(
        `its volume is empty, but etcd has a member ${this.seat.name}; remove that one first: etcdctl member remove`,
      );
    await etcd.addLearner(url, peerUrl);
    return others.flatMap(({ name, peerUrls }) => peerUrls.map((one) => `${name}=${one}`));
  }

  #startMember(pairs: MachinePairs, peerUrl: string, initialCluster: string, joins = true): Promise<void> {
    const { layout, state } = this.#site;
    const flags = etcdFlags(layout, state, {
      name: this.seat.name,
      dataDir: this.dataDir,
      clientUrl: this.url,
      peerUrl,
      initialCluster,
      joins,
      server: pairs.etcdServer,
      peer: pairs.etcdPeer,
    });
    return this.#machine.start(launchWith(this.process, state.components.etcd.file, flags));
  }

  /** Whether its etcd serves and has a vote by now; a learner is promoted as soon as etcd allows it. */
  async vote(): Promise<boolean> {
    const { etcd } = this.#site;
    if (!(await etcd.healthy(this.url))) return false;
    const { id } = await etcd.status(this.url);
    const url = (await this.#site.voter(this.seat.cluster, this.url)) ?? this.url;
    const self = (await etcd.members(url)).find((one) => one.id === id);
    // Refused until it is in sync with the leader.
    if (self?.isLearner === true) await etcd.promote(url, id).catch(() => undefined);
    this.isVoter = self?.isLearner === false;
    if (this.isVoter) {
      this.#site.progress(
        `member ${this.seat.name} on ${this.#machine.id} is a voter at ${this.#machine.address}`,
      );
      if (!this.#machine.serves) await this.#site.changed();
    }
    return this.isVoter;
  }
}
