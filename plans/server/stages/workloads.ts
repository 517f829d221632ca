import { stage } from "../stage.ts";

export const workloads = stage({
  name: "workloads",
  does: ({ config }) =>
    `Removes the label ${config.pin.key}=${config.pin.value} from the old machines and restarts the pods that it pinned.`,
  gate: ({ need }) => [need.voters(2), need.claimsMoved(), need.twoVotersReport()],
  after: (run, { config, settings }) => {
    const pin = run.pin({ on: [settings.new.node], off: settings.oldNodes });
    run.command(
      "restart-pinned",
      { ...config.pin, nodes: settings.oldNodes, since: run.since, steady: settings.steady },
      { after: [pin.resource] },
    );
  },
  check: ({ need }) => [need.podsMoved(), need.workloadsReady, need.twoVotersReport()],
  sideEffects: [
    "each workload restarts with its own update strategy, so a workload with a single pod and `Recreate` is briefly unavailable",
    "requests to the old addresses reach pods on the new machine only through the cluster's network",
  ],
  back: {
    does: "the old machines get the label again; pods stay where they are until they restart",
    before: (run, { settings }) => run.pin({ on: [...settings.pinnedNodes, settings.new.node], off: [] }),
  },
});
