/** What runs at each stage of the plan `server`, forward and on the way back. */
import type { IssuerPlace } from "../../analysis/server/issuers.ts";
import type { SteadySpec } from "../../analysis/documents/steady.ts";
import type { MachineRef } from "../../cluster/talos/machines.ts";
import type { StageFrame } from "../frame.ts";
import type { Settings } from "./settings.ts";
import type { ServerStage } from "./stages.ts";

/** A machine has to install itself and reboot before it joins. */
const JOIN_SECONDS = 3_600;

export class Work {
  readonly #settings: Settings;

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  forward(frame: StageFrame): void {
    const { config, controlPlane, new: fresh, pinnedNodes, oldNodes, endpoints } = this.#settings;
    const { workers } = config.machines;
    switch (frame.stage.name as ServerStage) {
      case "capacity":
        frame.command("inventory", {});
        return;
      case "provider":
        return;
      case "retain":
        frame.command("retain-volumes", this.#concerned);
        // An application whose volume is on another old machine follows the label too, and has to find a place until it moves.
        frame.command("pin", { ...config.pin, on: pinnedNodes, off: [], holders: this.#concerned });
        return;
      case "endpoint-try":
        frame.command("try-endpoint", this.#endpoint(endpoints.named, "first"));
        return;
      case "endpoint": {
        const set = frame.command("set-endpoint", this.#endpoint(endpoints.named, "first"));
        // Without an overlap every token is refused now: not the next stage's business.
        if (config.endpoint.issuers === "restart")
          frame.command("settle-tokens", this.#tokens(frame, true), { after: [set.resource] });
        return;
      }
      case "settle":
        frame.command("settle-tokens", this.#tokens(frame, false));
        return;
      case "image": {
        const { file, checksums, bundle } = config.image;
        frame.command("verify-image", { file, checksums, bundle, signer: this.#settings.signer });
        return;
      }
      case "join": {
        const snapshot = frame.command("snapshot", { etcd: this.#settings.etcd(controlPlane) });
        frame.command(
          "join-member",
          {
            talos: this.#settings.talos,
            etcd: this.#settings.etcd(controlPlane, fresh),
            machine: fresh,
            config: config.machines.new.config,
            api: this.#settings.api,
            steady: this.#patient(JOIN_SECONDS),
          },
          { after: [snapshot.resource] },
        );
        return;
      }
      case "volumes": {
        const label = frame.command("pin", { ...config.pin, on: [...pinnedNodes, fresh.node], off: [] });
        frame.command("move-volumes", this.#volumes(fresh.node), { after: [label.resource] });
        return;
      }
      case "workloads": {
        const label = frame.command("pin", { ...config.pin, on: [fresh.node], off: oldNodes });
        frame.command("restart-pinned", this.#restart(frame, oldNodes), { after: [label.resource] });
        return;
      }
      case "sites-dns":
        if (config.sites.length > 0) frame.command("settle-names", this.#names(frame, config.sites, fresh));
        return;
      case "address":
        frame.command("settle-names", this.#names(frame, [config.endpoint.name], fresh));
        return;
      case "handover":
        this.#emptied(frame, [controlPlane], fresh, "leave-member", {
          etcd: this.#settings.etcd(fresh, controlPlane),
          leaves: controlPlane,
          stays: fresh,
          api: this.#settings.api,
          steady: this.#steady,
        });
        return;
      case "workers":
        if (workers.length > 0)
          this.#emptied(frame, workers, fresh, "retire-machines", {
            machines: workers,
            nodes: workers.map(({ node }) => node),
            stays: fresh,
            steady: this.#steady,
          });
        return;
      case "issuer":
        frame.command("set-endpoint", this.#alone(fresh, "only"));
        return;
      case "keep":
        frame.command("list-kept", { machines: this.#settings.old, until: config.keep.until });
    }
  }

  /** Before records go back to where they were. */
  back(frame: StageFrame): void {
    const { config, controlPlane, new: fresh, pinnedNodes, endpoints } = this.#settings;
    switch (frame.stage.name as ServerStage) {
      case "retain":
        frame.command("release-volumes", {});
        return;
      case "endpoint":
        // The restart is no command of its own, because a stack that has gone back already must not gain a resource.
        frame.command("set-endpoint", {
          ...this.#endpoint(endpoints.former, "last"),
          ...(this.#settings.overlap
            ? {}
            : { tokens: { ...this.#tokens(frame, true), issuer: endpoints.former } }),
        });
        return;
      case "join":
        this.#emptied(frame, [fresh], controlPlane, "leave-member", {
          etcd: this.#settings.etcd(controlPlane, fresh),
          leaves: fresh,
          stays: controlPlane,
          api: this.#settings.api,
          steady: this.#steady,
        });
        return;
      case "volumes": {
        const moved = frame.command("move-volumes", this.#volumes(pinnedNodes[0] ?? controlPlane.node));
        frame.command(
          "pin",
          { ...config.pin, on: pinnedNodes, off: [fresh.node] },
          { after: [moved.resource] },
        );
        return;
      }
      case "workloads":
        frame.command("pin", { ...config.pin, on: [...pinnedNodes, fresh.node], off: [] });
        return;
      case "issuer":
        frame.command("set-endpoint", this.#alone(fresh, "first"));
        return;
      default:
    }
  }

  /** After they have. */
  afterRecords(frame: StageFrame): void {
    const { config, controlPlane } = this.#settings;
    const [worker = controlPlane] = config.machines.workers;
    if (frame.stage.name === "sites-dns" && config.sites.length > 0)
      frame.command("settle-names", this.#names(frame, config.sites, worker));
    if (frame.stage.name === "address")
      frame.command("settle-names", this.#names(frame, [config.endpoint.name], controlPlane));
  }

  /** Emptied first, then a snapshot of who stays, then what cannot be undone. */
  #emptied(
    frame: StageFrame,
    machines: readonly MachineRef[],
    stays: MachineRef,
    command: string,
    spec: Readonly<Record<string, unknown>>,
  ): void {
    const { config, talos } = this.#settings;
    const nodes = machines.map(({ node }) => node);
    // As this preview sees them: the new machine is none of the first inventory.
    const bound = Object.fromEntries(
      frame.world.inventory.nodes.flatMap(({ name, uid }) => (nodes.includes(name) ? [[name, uid]] : [])),
    );
    const drain = frame.command(
      "drain",
      { ...config.drain, acknowledge: config.acknowledge, nodes, since: frame.since, listNamespace: null },
      { bound },
    );
    const snapshot = frame.command(
      "snapshot",
      { etcd: this.#settings.etcd(stays) },
      { after: [drain.resource] },
    );
    frame.command(
      command,
      { ...spec, talos, fresh: this.#fresh(stays) },
      { irreversible: true, bound, input: snapshot.stdout, after: [snapshot.resource] },
    );
  }

  get #concerned() {
    return { nodes: this.#settings.oldNodes, claims: this.#settings.claims };
  }

  get #steady(): SteadySpec {
    const { gateTimeoutSeconds: _, ...steady } = this.#settings.config.verify;
    return steady;
  }

  #patient(seconds: number): SteadySpec {
    return { ...this.#steady, timeoutSeconds: Math.max(seconds, this.#steady.timeoutSeconds) };
  }

  #fresh(machine: MachineRef) {
    return { maxAgeMinutes: this.#settings.config.maxSnapshotAgeMinutes, etcd: this.#settings.etcd(machine) };
  }

  /** @param place  of the name among the issuers of tokens */
  #endpoint(endpoint: string, place: IssuerPlace) {
    const { config, controlPlane, endpoints, overlap, talos } = this.#settings;
    return {
      talos,
      controlPlanes: [controlPlane.address],
      workers: config.machines.workers.map(({ address }) => address),
      endpoint,
      issuer: endpoints.named,
      place,
      overlap,
      tryMinutes: config.endpoint.tryMinutes,
      steady: this.#steady,
    };
  }

  /** The same for the new machine, when no other is left. */
  #alone({ node, address }: MachineRef, place: IssuerPlace) {
    const { named } = this.#settings.endpoints;
    return { ...this.#endpoint(named, place), controlPlanes: [address], workers: [], keeper: node };
  }

  #tokens(frame: StageFrame, restart: boolean) {
    return {
      talos: this.#settings.talos,
      machines: this.#settings.addresses,
      issuer: this.#settings.endpoints.named,
      restart,
      ...(this.#settings.config.endpoint.restartSlowPods ? { restartSlow: true } : {}),
      since: frame.since,
      steady: this.#patient(this.#settings.tokenWaitSeconds),
    };
  }

  #volumes(to: string) {
    const { config } = this.#settings;
    const { image, timeoutSeconds } = config.copy;
    return { volumes: config.volumes, to, image, timeoutSeconds, steady: this.#steady };
  }

  #restart(frame: StageFrame, nodes: readonly string[]) {
    return { ...this.#settings.config.pin, nodes: [...nodes], since: frame.since, steady: this.#steady };
  }

  #names(frame: StageFrame, names: readonly string[], { address }: MachineRef) {
    const { resolvers, ttlSeconds, zoneId } = this.#settings.config.dns;
    return {
      dns: { names: [...names], resolvers },
      names: [...names],
      address,
      previousTtlSeconds: ttlSeconds,
      byHand: zoneId === undefined,
      since: frame.since,
      steady: this.#steady,
    };
  }
}
