/** The plan `server` moves a Talos cluster from small machines to one dedicated server, keeping its etcd and certificates. */
import { existsSync } from "node:fs";
import { defineRule, type Finding } from "../../analysis/finding.ts";
import { serverConfigFindings } from "../../analysis/server/config-findings.ts";
import { expandHome } from "../../cluster/connect.ts";
import type { ServerStackConfig } from "../../config/stack.ts";
import type { PlanDefinition } from "../plan.ts";
import { resolveStage, type Stage } from "../stage.ts";
import { Requirements } from "./requirements.ts";
import { ORDER } from "./order.ts";
import { declareRecords } from "./records.ts";
import { runIn } from "./run.ts";
import { Settings } from "./settings.ts";

const SERVER_FILE = defineRule({
  code: "SERVER-FILE",
  severity: "refuse",
  rule: "the files that commands authenticate with must exist before the plan starts",
  repair: "set the path to an existing file",
});

export function serverPlan({ server: config }: ServerStackConfig): PlanDefinition {
  const settings = new Settings(config);
  return {
    firstStage: ORDER[0].name,
    findings: [...serverConfigFindings(config), ...fileFindings(settings)],
    needsStackState: false,
    make: () => ({
      ok: true,
      plan: {
        stages: serverStages(settings),
        verify: config.verify,
        reads: settings.reads,
        backOneByOne: true,
        declare: (declaration) => declareRecords(settings, declaration),
      },
    }),
  };
}

export function serverStages(settings: Settings): readonly Stage[] {
  const context = { config: settings.config, settings, need: new Requirements(settings) };
  return ORDER.map((stage) => resolveStage(stage, context, (frame) => runIn(frame, settings)));
}

/** Commands read these files on the operator's machine. A missing file would otherwise show up halfway through the plan. */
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
      SERVER_FILE(`cluster-migration:server.${setting}`, `there is no file '${file}'`, {
        repair: `pulumi config set --path 'server.${setting}' FILE`,
      }),
    );
}
