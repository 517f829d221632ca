/** The plan `server`: a Talos cluster from small machines to one dedicated server; same etcd, same certificates. */
import { existsSync } from "node:fs";
import { refuse, type Finding } from "../../analysis/finding.ts";
import { forecastDrain } from "../../analysis/drain/forecast.ts";
import { forecastText } from "../../analysis/drain/forecast-text.ts";
import type { World } from "../../analysis/world.ts";
import { serverConfigFindings } from "../../analysis/server/config-findings.ts";
import { gibibytes } from "../../analysis/server/capacity.ts";
import { volumeOf } from "../../analysis/server/volumes.ts";
import { expandHome } from "../../cluster/connect.ts";
import type { ServerStackConfig } from "../../config/stack.ts";
import type { PlanDefinition } from "../plan.ts";
import type { Stage } from "../stage.ts";
import { Work } from "./commands.ts";
import { Demands } from "./demands.ts";
import { declareRecords } from "./records.ts";
import { Settings } from "./settings.ts";
import { FIRST_STAGE, serverStages } from "./stages.ts";

export function serverPlan({ server: config }: ServerStackConfig): PlanDefinition {
  const settings = new Settings(config);
  const work = new Work(settings);
  const demands = new Demands(settings);
  return {
    firstStage: FIRST_STAGE,
    findings: [...serverConfigFindings(config), ...fileFindings(settings)],
    makesOnce: false,
    make: () => ({
      ok: true,
      plan: {
        stages: serverStages(settings),
        verify: config.verify,
        reads: settings.reads,
        backOneByOne: true,
        stand: (standing) => declareRecords(settings, standing),
        compose: (frame) => {
          work.forward(frame);
        },
        undo: (frame) => {
          work.back(frame);
        },
        undone: (frame) => {
          work.afterRecords(frame);
        },
        undoDemands: ({ name }) =>
          name === "join"
            ? [demands.mayJoin(), demands.noVolumeOn(settings.new), demands.drainAllowed([settings.new.node])]
            : [],
        foresee: (stage, world) => foresee(settings, stage, world),
      },
    }),
  };
}

/** What commands read at the operator's machine: a missing one would be found out half-way. */
function fileFindings({ config }: Settings): Finding[] {
  const files = {
    "talos.config": config.talos.config,
    ...(config.prometheus.tokenFile === undefined
      ? {}
      : { "prometheus.tokenFile": config.prometheus.tokenFile }),
  };
  return Object.entries(files)
    .filter(([, file]) => !existsSync(expandHome(file)))
    .map(([setting, file]) =>
      refuse(
        "SERVER-FILE",
        `cluster-migration:server.${setting}`,
        `there is no file '${file}'`,
        "what the commands authenticate with is there before anything is planned",
        `pulumi config set --path 'server.${setting}' FILE`,
      ),
    );
}

function foresee(settings: Settings, stage: Stage, { inventory }: World): readonly string[] {
  const { config, controlPlane, new: fresh } = settings;
  if (stage.name === "volumes") {
    return config.volumes.map(({ claim, application }) => {
      const volume = volumeOf(inventory, claim);
      const size = volume?.bytes === undefined ? "unknown size" : gibibytes(volume.bytes);
      return `${application} is stopped for ${claim} (${size}), from ${volume?.name ?? "no volume"} to ${fresh.node}`;
    });
  }
  const emptied =
    stage.name === "handover"
      ? [controlPlane.node]
      : stage.name === "workers"
        ? config.machines.workers.map(({ node }) => node)
        : [];
  if (emptied.length === 0) return [];
  return forecastText(
    forecastDrain(inventory, emptied, { ...config.drain, acknowledged: config.acknowledge }),
  );
}
