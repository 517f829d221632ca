/** Load balancers: in each zone an address, on it a listener for each of the balancer's, which relays to a target. */
import type { Socket } from "node:net";
import {
  labPort,
  loopbackOf,
  type CloudView,
  type LabFlows,
  type LabListener,
  type LabLoadBalancer,
} from "../cloud/view.ts";
import { LabError } from "../cluster/errors.ts";
import { freeAddress } from "./addresses.ts";
import { relay } from "./relay.ts";
import { Listener, Sockets } from "./sockets.ts";
import type { TargetGroups } from "./targets.ts";
import { relayTls } from "./tls.ts";

export interface BalancerAddress {
  readonly zone: string;
  /** As AWS would have it, in the zone's subnet. */
  readonly address: string;
  /** Where it listens in the lab. */
  readonly host: string;
}

class Balancer {
  readonly name: string;
  readonly addresses = new Map<string, BalancerAddress>();
  readonly flows = new Sockets();
  /** By `zone:port`. */
  readonly listeners = new Map<string, Listener>();
  opened = 0;
  openedBefore = 0;
  spec: LabLoadBalancer;

  constructor(spec: LabLoadBalancer) {
    this.name = spec.name;
    this.spec = spec;
  }

  listenerAt(port: number): LabListener | undefined {
    return this.spec.listeners.find((listener) => listener.port === port);
  }

  end(): void {
    for (const listener of this.listeners.values()) listener.close();
    this.listeners.clear();
    this.flows.reset();
  }
}

export class Balancers {
  readonly #cloud: CloudView;
  readonly #groups: TargetGroups;
  readonly #failed: (error: LabError) => void;
  /** By ARN. */
  readonly #balancers = new Map<string, Balancer>();
  /** Application Load Balancers that got a connection. Each is reported once. */
  readonly #refused = new Set<string>();

  /** `failed` is told what could not be opened, and which balancers the lab cannot play. */
  constructor(cloud: CloudView, groups: TargetGroups, failed: (error: LabError) => void) {
    this.#cloud = cloud;
    this.#groups = groups;
    this.#failed = failed;
    this.sync();
  }

  /** After any change of the cloud. */
  sync(): void {
    const wanted = new Map(this.#cloud.loadBalancers().map((spec) => [spec.arn, spec]));
    for (const [arn, balancer] of this.#balancers) {
      if (wanted.has(arn)) continue;
      balancer.end();
      this.#balancers.delete(arn);
    }
    for (const [arn, spec] of wanted) {
      const balancer = this.#balancers.get(arn) ?? new Balancer(spec);
      this.#balancers.set(arn, balancer);
      balancer.spec = spec;
      this.#syncAddresses(balancer);
      this.#syncListeners(balancer);
    }
  }

  stop(): void {
    for (const balancer of this.#balancers.values()) balancer.end();
    this.#balancers.clear();
  }

  /** All addresses of a balancer, by its name or DNS name. */
  addressesOf(name: string): readonly BalancerAddress[] {
    return [...(this.#named(name)?.addresses.values() ?? [])];
  }

  /** Name of the balancer that has a loopback address. */
  nameAt(host: string): string | undefined {
    for (const { name, addresses } of this.#balancers.values()) {
      if ([...addresses.values()].some((address) => address.host === host)) return name;
    }
    return undefined;
  }

  /**
   * What the balancer's DNS name answers: the zones in which every target group has a healthy target, or all when there
   * is no such zone (ELB User Guide, "Target group health", DNS failover). `<zone>.<DNS name>` is that zone's alone.
   * Undefined for a name of no balancer.
   */
  answer(asked: string): readonly string[] | undefined {
    // The Route 53 console adds this prefix to the target of an alias.
    const name = asked.replace(/^dualstack\./u, "");
    for (const balancer of this.#balancers.values()) {
      const dnsName = balancer.spec.dnsName.toLowerCase();
      if (name !== dnsName && !name.endsWith(`.${dnsName}`)) continue;
      const all = [...balancer.addresses.values()];
      if (name !== dnsName) {
        const zone = name.slice(0, -dnsName.length - 1);
        const own = all.filter((address) => address.zone === zone);
        return own.length === 0 ? undefined : own.map(({ host }) => host);
      }
      const healthy = all.filter(({ zone }) => this.#isHealthy(balancer, zone));
      return (healthy.length > 0 ? healthy : all).map(({ host }) => host);
    }
    return undefined;
  }

  /** Connections by balancer; `new` counts from the call before. */
  flows(): readonly LabFlows[] {
    return [...this.#balancers].map(([loadBalancer, balancer]) => {
      const opened = balancer.opened - balancer.openedBefore;
      balancer.openedBefore = balancer.opened;
      // Only a Classic Load Balancer has a target group with its own id.
      const instances = this.#groups.get(loadBalancer)?.targets() ?? [];
      const healthy = instances.filter((one) => one.isHealthy).length;
      return {
        loadBalancer,
        active: balancer.flows.size,
        new: opened,
        ...(instances.length > 0 && { healthy }),
      };
    });
  }

  stats(): readonly {
    name: string;
    addresses: readonly BalancerAddress[];
    active: number;
    opened: number;
  }[] {
    return [...this.#balancers.values()].map((balancer) => ({
      name: balancer.name,
      addresses: [...balancer.addresses.values()],
      active: balancer.flows.size,
      opened: balancer.opened,
    }));
  }

  #refuse({ arn, name, type }: LabLoadBalancer): void {
    if (this.#refused.has(arn)) return;
    this.#refused.add(arn);
    this.#failed(
      new LabError(
        `load balancer ${name} is of type ${type}; the lab plays network and classic load balancers only`,
      ),
    );
  }

  #named(name: string): Balancer | undefined {
    return [...this.#balancers.values()].find(
      (balancer) => balancer.name === name || balancer.spec.dnsName.toLowerCase() === name.toLowerCase(),
    );
  }

  #isHealthy(balancer: Balancer, zone: string): boolean {
    const scope = balancer.spec.crossZone ? null : zone;
    return balancer.spec.listeners
      .flatMap((listener) => listener.targetGroupArns)
      .every((arn) => this.#groups.get(arn)?.hasHealthy(scope) ?? false);
  }

  #syncAddresses(balancer: Balancer): void {
    for (const zone of balancer.addresses.keys()) {
      if (!balancer.spec.zones.some((one) => one.zone === zone)) balancer.addresses.delete(zone);
    }
    for (const { zone, cidr } of balancer.spec.zones) {
      if (balancer.addresses.has(zone)) continue;
      const address = freeAddress(cidr, (candidate) => this.#isTaken(candidate));
      const host = address === undefined ? undefined : loopbackOf(address);
      if (address === undefined || host === undefined) {
        this.#failed(
          new LabError(
            `load balancer ${balancer.name} gets no address in ${zone}: ` +
              `${cidr} has none that is free and in 10.0.0.0/8; give the lab's subnet another range`,
          ),
        );
        continue;
      }
      balancer.addresses.set(zone, { zone, address, host });
    }
  }

  #isTaken(address: string): boolean {
    return (
      this.#cloud.instances().some((instance) => instance.privateIp === address) ||
      [...this.#balancers.values()].some((balancer) =>
        [...balancer.addresses.values()].some((one) => one.address === address),
      )
    );
  }

  #syncListeners(balancer: Balancer): void {
    const wanted = new Map<string, { readonly address: BalancerAddress; readonly port: number }>();
    for (const address of balancer.addresses.values()) {
      for (const { port } of balancer.spec.listeners)
        wanted.set(`${address.zone}:${port}`, { address, port });
    }
    for (const [key, listener] of balancer.listeners) {
      if (wanted.has(key)) continue;
      listener.close();
      balancer.listeners.delete(key);
    }
    for (const [key, { address, port }] of wanted) {
      if (balancer.listeners.has(key)) continue;
      const listener = new Listener({
        what: `load balancer ${balancer.name}`,
        host: address.host,
        port: labPort(port),
        accept: (client) => {
          this.#accept(balancer, address.zone, port, client);
        },
        failed: this.#failed,
      });
      balancer.listeners.set(key, listener);
      listener.open();
    }
  }

  #accept(balancer: Balancer, zone: string, port: number, client: Socket): void {
    if (balancer.spec.type === "application") {
      this.#refuse(balancer.spec);
      client.resetAndDestroy();
      return;
    }
    balancer.opened += 1;
    balancer.flows.add(client);
    const { targetGroupArns: arns = [], instancePort, certificates } = balancer.listenerAt(port) ?? {};
    const arn = arns[Math.floor(Math.random() * arns.length)];
    const group = arn === undefined ? undefined : this.#groups.get(arn);
    const target = group?.pick(balancer.spec.crossZone ? null : zone);
    // A Classic Load Balancer does not fail open.
    const host = balancer.spec.type === "classic" && target?.isHealthy !== true ? undefined : target?.host;
    if (target === null || target === undefined || host === undefined) {
      client.on("error", () => {
        // It is reset anyway.
      });
      client.resetAndDestroy();
      return;
    }
    target.flows.add(client);
    const to = { host, port: instancePort ?? target.port };
    if (certificates === undefined) relay(client, to);
    else relayTls(client, to, certificates);
  }
}
