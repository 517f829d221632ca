import { stage } from "../stage.ts";

/** The machine must install Talos and reboot before it joins. */
const JOIN_SECONDS = 3_600;

export const join = stage({
  name: "join",
  does: ({ settings }) =>
    `Adds ${settings.new.node} as a second control-plane machine. It joins etcd as a learner and then becomes a voter.`,
  gate: ({ need, settings }) => [
    need.talosVersion([settings.controlPlane]),
    need.oldAddressUnused(),
    need.mayJoin(),
    need.copiesReadable(),
    need.joinConfig(),
    need.tokensRenewed(),
  ],
  after: (run, { config, settings }) => {
    const snapshot = run.command("snapshot", { etcd: settings.etcd(settings.controlPlane) });
    run.command(
      "join-member",
      {
        talos: settings.talos,
        etcd: settings.etcd(settings.controlPlane, settings.new),
        machine: settings.new,
        config: config.machines.new.config,
        api: settings.api,
        steady: settings.steadyForAtLeast(JOIN_SECONDS),
      },
      { after: [snapshot.resource] },
    );
  },
  check: ({ need, settings }) => [
    need.voters(2),
    need.talosVersion([settings.new]),
    need.nodeSize(),
    need.nodesReady,
    need.twoVotersReport(),
  ],
  sideEffects: ({ settings }) => [
    "FROM NOW ON ETCD NEEDS BOTH VOTERS: if either machine fails, the API stops. Continue through 'handover' without a break",
    `pods can be scheduled on ${settings.new.node} immediately`,
  ],
  back: {
    does: ({ settings }) => `${settings.new.node} is drained, leaves etcd and is reset`,
    gate: ({ need, settings }) => [
      need.mayJoin(),
      need.noVolumeOn(settings.new),
      need.drainAllowed([settings.new.node]),
    ],
    before: (run, { settings }) => run.removeMember({ leaves: settings.new, stays: settings.controlPlane }),
  },
});
