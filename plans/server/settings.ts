/** Values derived from the config of plan `server`: machines, URLs and connection settings. Pure. */
import type { z } from "zod";
import type { SteadySpec } from "../../analysis/documents/steady.ts";
import { RENEWAL_WAIT_SECONDS } from "../../analysis/server/token-life.ts";
import type { EtcdAccess } from "../../cluster/etcd/tool.ts";
import type { ApiEndpoint, MachineRef } from "../../cluster/talos/machines.ts";
import type { TalosAccess } from "../../cluster/talos/talosctl.ts";
import { milliValue, wholeValue } from "../../cluster/quantity.ts";
import { RELEASE_ISSUER, releaseIdentity, type ServerConfig } from "../../config/server.ts";
import type { Reads } from "../../cluster/world.ts";

export class Settings {
  readonly config: ServerConfig;

  constructor(config: ServerConfig) {
    this.config = config;
  }

  get controlPlane(): MachineRef {
    return this.config.machines.controlPlane;
  }

  get workers(): readonly MachineRef[] {
    return this.config.machines.workers;
  }

  get workerNodes(): string[] {
    return this.workers.map(({ node }) => node);
  }

  get new(): MachineRef {
    const { node, address } = this.config.machines.new;
    return { node, address };
  }

  /** The old machines, control plane first. */
  get old(): readonly MachineRef[] {
    return [this.controlPlane, ...this.workers];
  }

  get oldNodes(): string[] {
    return this.old.map(({ node }) => node);
  }

  /** The nodes that run pinned applications until they move: the workers, or the control plane if there are none. */
  get pinnedNodes(): string[] {
    return this.workers.length > 0 ? this.workerNodes : [this.controlPlane.node];
  }

  /** The old machine that the sites' DNS records point to. */
  get oldSiteMachine(): MachineRef {
    return this.workers[0] ?? this.controlPlane;
  }

  /** The zone is not in Route 53, so the user changes the records. */
  get manualDns(): boolean {
    return this.config.dns.zoneId === undefined;
  }

  get steady(): SteadySpec {
    const { gateTimeoutSeconds: _, ...steady } = this.config.verify;
    return steady;
  }

  /** Like `steady`, but with a timeout of at least `seconds`. */
  steadyForAtLeast(seconds: number): SteadySpec {
    return { ...this.steady, timeoutSeconds: Math.max(seconds, this.steady.timeoutSeconds) };
  }

  get claims(): string[] {
    return this.config.volumes.map(({ claim }) => claim);
  }

  get applications(): string[] {
    return [...new Set(this.config.volumes.map(({ application }) => application))];
  }

  /** The API's old URL, by address, and its new URL, by name. The new URL also becomes the token issuer. */
  get endpoints(): { readonly former: string; readonly named: string } {
    const { name, port } = this.config.endpoint;
    return { former: `https://${this.controlPlane.address}:${port}`, named: `https://${name}:${port}` };
  }

  /** The old issuers stay accepted while tokens are renewed. They are read from the old machine's config, not from a setting. */
  get overlap(): boolean {
    return this.config.endpoint.issuers === "overlap";
  }

  get tokenWaitSeconds(): number {
    return Math.max(RENEWAL_WAIT_SECONDS, this.config.verify.timeoutSeconds);
  }

  get api(): ApiEndpoint {
    const { name, port } = this.config.endpoint;
    return { name, port };
  }

  get talos(): z.input<typeof TalosAccess> {
    const { config, context } = this.config.talos;
    return {
      config,
      ...(context === undefined ? {} : { context }),
      controlPlanes: [this.controlPlane.address, this.new.address],
      workers: this.workers.map(({ address }) => address),
    };
  }

  /** Access to the etcd members on these machines. Reads skip a machine that has no member. */
  etcd(...machines: readonly MachineRef[]): z.input<typeof EtcdAccess> {
    return { endpoints: machines.map(({ address }) => address), talos: this.talos };
  }

  /** The size of the new machine, as ordered. */
  get size(): { readonly cpuCores: number; readonly memoryBytes: number; readonly diskBytes: number } {
    const { cpu, memory, disk } = this.config.machines.new;
    return {
      cpuCores: milliValue(cpu) / 1_000,
      memoryBytes: wholeValue(memory),
      diskBytes: wholeValue(disk),
    };
  }

  get signer(): { readonly key: string } | { readonly identity: string; readonly issuer: string } {
    const { key, identity } = this.config.image;
    if (key !== undefined) return { key };
    return { identity: identity ?? releaseIdentity(this.config.talos.version), issuer: RELEASE_ISSUER };
  }

  get names(): string[] {
    return [this.config.endpoint.name, ...this.config.sites];
  }

  /** Machine addresses by node name. */
  get addresses(): Record<string, string> {
    return Object.fromEntries([...this.old, this.new].map(({ node, address }) => [node, address]));
  }

  get reads(): Reads {
    const { prometheus, dns } = this.config;
    const instances = this.old.map(({ address }) => address.replaceAll(".", "\\\\.")).join("|");
    const filled = (expression: string): string =>
      expression.replaceAll("{instances}", `(${instances})(:[0-9]+)?`);
    return {
      etcd: this.etcd(this.controlPlane, this.new),
      dns: { names: this.names, resolvers: dns.resolvers },
      talos: this.talos,
      candidate: this.config.machines.new.config,
      load: {
        url: prometheus.url,
        ...(prometheus.tokenFile === undefined ? {} : { tokenFile: prometheus.tokenFile }),
        memory: filled(prometheus.memory),
        cpu: filled(prometheus.cpu),
      },
      apiServers: { addresses: [this.controlPlane.address, this.new.address], ...this.api },
      listening: [{ address: this.new.address, port: this.config.sitePort }],
      tokens: { talos: this.talos, machines: this.addresses },
    };
  }
}
