import { STAGE_LABEL, type Rollout } from "../../../analysis/artefacts/rollout.ts";
import { stage } from "../stage.ts";

/** The rollout stage of each node. */
export const stageLabels = (rollout: Rollout): Record<string, string> =>
  Object.fromEntries(rollout.stages.flatMap((batch) => batch.nodes.map((node) => [node, batch.stage])));

export const plan = stage({
  name: "plan",
  does: "Writes the version-skew answers, the runbook and the rollout, and labels every node with its rollout stage.",
  gate: ({ need }) => [need.nodesAsReviewed, need.nodesReady, need.noneCordoned, need.upgradePath],
  after: (run, { config, controlPlane, rollout }) => {
    run.labelNodes(STAGE_LABEL, stageLabels(rollout));
    run.command("plan-documents", {
      target: config.target,
      controlPlane,
      rollout,
      etcdEndpoint: config.etcd.endpoints[0] ?? "",
      ...(config.skewTemplate === undefined ? {} : { skewTemplate: config.skewTemplate }),
    });
  },
  check: ({ config, need, rollout }) => [
    need.artefact({ name: "skew.yaml" }),
    need.artefact({ name: "runbook.md", target: config.target }),
    need.artefact({ name: "rollout.json" }),
    {
      condition: "nodes-labelled",
      with: { key: STAGE_LABEL, values: stageLabels(rollout) },
      says: "every node is labelled with its rollout stage",
    },
  ],
  back: { does: "the labels are removed; the documents stay" },
});
