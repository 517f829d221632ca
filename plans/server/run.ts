/** The `run` that stages of the plan `server` declare their commands with. A spec that only one stage needs is in that stage. */
import type { IssuerPosition } from "../../analysis/server/issuers.ts";
import type { MachineRef } from "../../cluster/talos/machines.ts";
import type { CommandOptions, StageFrame } from "../frame.ts";
import type { Settings } from "./settings.ts";

export type Run = ReturnType<typeof runIn>;

export function runIn(frame: StageFrame, settings: Settings) {
  const { config, controlPlane, endpoints, overlap, steady, talos } = settings;
  const { since } = frame;

  /** @param position  the position of the new name in the list of token issuers; the first issuer signs */
  const endpointSpec = (endpoint: string, position: IssuerPosition) => ({
    talos,
    controlPlanes: [controlPlane.address],
    workers: settings.workers.map(({ address }) => address),
    endpoint,
    issuer: endpoints.named,
    place: position,
    overlap,
    tryMinutes: config.endpoint.tryMinutes,
    steady,
  });

  const tokensSpec = ({ restart }: { readonly restart: boolean }) => ({
    talos,
    machines: settings.addresses,
    issuer: endpoints.named,
    restart,
    ...(config.endpoint.restartSlowPods ? { restartSlow: true } : {}),
    since,
    steady: settings.steadyForAtLeast(settings.tokenWaitSeconds),
  });

  /** Drains the nodes, takes a snapshot on the machine that stays, and then runs an irreversible command. */
  function drainAndReset(
    nodes: readonly string[],
    stays: MachineRef,
    command: string,
    spec: Readonly<Record<string, unknown>>,
  ) {
    // The UIDs come from this preview, because the first stage's inventory does not have the new machine.
    const bound = Object.fromEntries(
      frame.world.inventory.nodes.flatMap(({ name, uid }) => (nodes.includes(name) ? [[name, uid]] : [])),
    );
    const drain = frame.command(
      "drain",
      { ...config.drain, acknowledge: config.acknowledge, nodes, since, listNamespace: null },
      { bound },
    );
    const etcd = settings.etcd(stays);
    const snapshot = frame.command("snapshot", { etcd }, { after: [drain.resource] });
    return frame.command(
      command,
      { ...spec, steady, talos, fresh: { maxAgeMinutes: config.maxSnapshotAgeMinutes, etcd } },
      { irreversible: true, bound, input: snapshot.stdout, after: [snapshot.resource] },
    );
  }

  return {
    since,
    command: frame.command.bind(frame),
    endpointSpec,
    tokensSpec,
    drainAndReset,

    removeMember: ({ leaves, stays }: Readonly<Record<"leaves" | "stays", MachineRef>>) =>
      drainAndReset([leaves.node], stays, "leave-member", {
        etcd: settings.etcd(stays, leaves),
        leaves,
        stays,
        api: settings.api,
      }),

    /** Adds the pin label to the nodes `on`, and removes it from the nodes `off`. */
    pin: ({ on, off }: Readonly<Record<"on" | "off", readonly string[]>>, options?: CommandOptions) =>
      frame.command("pin", { ...config.pin, on, off }, options),

    /** Waits until every resolver points the names to the machine. */
    waitForDns: (names: readonly string[], { address }: MachineRef) =>
      frame.command("settle-names", {
        dns: { names, resolvers: config.dns.resolvers },
        names,
        address,
        previousTtlSeconds: config.dns.ttlSeconds,
        byHand: settings.manualDns,
        since,
        steady,
      }),
  };
}
