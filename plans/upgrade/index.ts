/** The plan `upgrade` rehearses a drain and then upgrades a kubeadm cluster. It leaves artefacts that can be checked. */
import { etcdFileFindings } from "../../config/files.ts";
import { answerTemplate } from "../../config/skew-template.ts";
import type { UpgradeStackConfig } from "../../config/stack.ts";
import type { UpgradeConfig } from "../../config/upgrade.ts";
import type { CarriedFacts } from "../facts.ts";
import type { PlanDefinition, PlanResult } from "../plan.ts";
import { resolveStage, type Stage } from "../stage.ts";
import { FIRST_STAGE, orderFor } from "./order.ts";
import { requirementsOf } from "./requirements.ts";
import { runIn } from "./run.ts";
import { etcdAccess, resolveSettings, type Settings } from "./settings.ts";

export function upgradePlan({ upgrade: config }: UpgradeStackConfig): PlanDefinition {
  return {
    firstStage: FIRST_STAGE,
    findings: etcdFileFindings(config.etcd, "upgrade"),
    needsStackState: false,
    make: (facts) => planFor(config, facts),
  };
}

function planFor(config: UpgradeConfig, facts: CarriedFacts): PlanResult {
  const resolved = resolveSettings(config, facts);
  const template = answerTemplate(config.skewTemplate, facts.serverVersion);
  const problems = [...(resolved.ok ? [] : resolved.problems), ...(template.ok ? [] : template.findings)];
  if (!resolved.ok || problems.length > 0) return { ok: false, problems };
  return {
    ok: true,
    plan: {
      stages: upgradeStages(resolved.settings, facts),
      verify: config.verify,
      reads: { etcd: etcdAccess(config) },
      backOneByOne: false,
    },
  };
}

export function upgradeStages(settings: Settings, facts: CarriedFacts): readonly Stage[] {
  const { config } = settings;
  const context = { ...settings, drill: config.drill, need: requirementsOf(settings, facts) };
  return orderFor(settings).map((stage) => resolveStage(stage, context, (frame) => runIn(frame, config)));
}
