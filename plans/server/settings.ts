/** What the config of plan `server` means: machines, URLs, how each thing is reached. Pure. */
import type { z } from "zod";
import { RENEWAL_WAIT_SECONDS } from "../../analysis/server/token-life.ts";
import type { EtcdAccess } from "../../cluster/etcd/tool.ts";
import type { ApiPlace, MachineRef } from "../../cluster/talos/machines.ts";
import type { TalosAccess } from "../../cluster/talos/talosctl.ts";
import { milliValue, wholeValue } from "../../cluster/quantity.ts";
import { RELEASE_ISSUER, releaseIdentity, type ServerConfig } from "../../config/server.ts";
import type { Reads } from "../plan.ts";

type Spec<Schema extends z.ZodType> = z.input<Schema>;

export class Settings {
  readonly config: ServerConfig;

  constructor(config: ServerConfig) {
    this.config = config;
  }

  get controlPlane(): MachineRef {
    return this.config.machines.controlPlane;
  }

  get new(): MachineRef {
    const { node, address } = this.config.machines.new;
    return { node, address };
  }

  /** All that will be left behind, the control plane first. */
  get old(): readonly MachineRef[] {
    return [this.controlPlane, ...this.config.machines.workers];
  }

  get oldNodes(): string[] {
    return this.old.map(({ node }) => node);
  }

  /** Where pinned applications are until they move: the workers, or the one machine that there is. */
  get pinnedNodes(): string[] {
    const workers = this.config.machines.workers.map(({ node }) => node);
    return workers.length > 0 ? workers : [this.controlPlane.node];
  }

  get claims(): string[] {
    return this.config.volumes.map(({ claim }) => claim);
  }

  get applications(): string[] {
    return [...new Set(this.config.volumes.map(({ application }) => application))];
  }

  /** URLs of the API: by the address that will be gone, and by the name that stays, which will be the issuer of tokens too. */
  get endpoints(): { readonly former: string; readonly named: string } {
    const { name, port } = this.config.endpoint;
    return { former: `https://${this.controlPlane.address}:${port}`, named: `https://${name}:${port}` };
  }

  /** Whoever was accepted before stays so while tokens are renewed. Who that is the old machine's own config tells, no setting. */
  get overlap(): boolean {
    return this.config.endpoint.issuers === "overlap";
  }

  get tokenWaitSeconds(): number {
    return Math.max(RENEWAL_WAIT_SECONDS, this.config.verify.timeoutSeconds);
  }

  get api(): ApiPlace {
    const { name, port } = this.config.endpoint;
    return { name, port };
  }

  get talos(): Spec<typeof TalosAccess> {
    const { config, context } = this.config.talos;
    return {
      config,
      ...(context === undefined ? {} : { context }),
      controlPlanes: [this.controlPlane.address, this.new.address],
      workers: this.config.machines.workers.map(({ address }) => address),
    };
  }

  /** Members on these machines; one that has none is left out of the answer. */
  etcd(...machines: readonly MachineRef[]): Spec<typeof EtcdAccess> {
    return { endpoints: machines.map(({ address }) => address), talos: this.talos };
  }

  /** Of the new machine, as ordered. */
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

  /** Node to address of its machine. */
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
