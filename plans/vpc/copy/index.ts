/** Copy mode of plan `vpc` moves a cluster out of a VPC that another tool owns, and keeps owning. */
import { kopsNames } from "../../../analysis/conditions/vpc/control-plane.ts";
import { copyConfigFindings } from "../../../analysis/vpc/copy/config-findings.ts";
import { dnsAccessOf } from "../../../cluster/dns.ts";
import type { Reads } from "../../../cluster/world.ts";
import { etcdFileFindings } from "../../../config/files.ts";
import type { CopyConfig } from "../../../config/vpc-copy.ts";
import type { PlanDefinition } from "../../plan.ts";
import { resolveStage, type Stage } from "../../stage.ts";
import { Forecast } from "../forecast.ts";
import { Selection } from "../selection.ts";
import { controlPlaneFit } from "./control-plane/fit.ts";
import { MoveRequirements } from "./control-plane/requirements.ts";
import { MoveRun } from "./control-plane/run.ts";
import { copyMoveOf } from "./control-plane/settings.ts";
import { moveStages } from "./control-plane/stages.ts";
import { Fit } from "./fit.ts";
import { workerStages } from "./order.ts";
import { CopyRequirements } from "./requirements.ts";
import { declareResources } from "./resources.ts";
import { CopyRun } from "./run.ts";
import { copySettings, type CopySettings } from "./settings.ts";
import { sourceFileFindings, sourcesAccess } from "./sources.ts";
import { baseline } from "./stages/baseline.ts";

export function copyPlan(config: CopyConfig): PlanDefinition {
  const settings = copySettings(config);
  return {
    firstStage: baseline.name,
    findings: [
      ...copyConfigFindings(config),
      ...etcdFileFindings(config.etcd, "vpc"),
      ...(config.controlPlane.move?.otherEtcd ?? []).flatMap((etcd, index) =>
        etcdFileFindings(etcd, "vpc", `controlPlane.move.otherEtcd[${index}]`),
      ),
      ...sourceFileFindings(config),
    ],
    needsStackState: true,
    make: () => ({
      ok: true,
      plan: {
        stages: copyStages(settings),
        verify: config.verify,
        reads: readsOf(settings),
        declareNeeds: ["aws", "sources"],
        backOneByOne: true,
        declare: (declaration) => declareResources(settings, declaration),
      },
    }),
  };
}

function readsOf(settings: CopySettings): Reads {
  const { config, aws, etcd, ingresses } = settings;
  const moving = copyMoveOf(settings);
  const named = [...ingresses, ...(moving?.api === undefined ? [] : [moving.api])];
  const dns = dnsAccessOf(
    named.flatMap(({ dns }) => dns),
    named.flatMap(({ balancers }) => [balancers.old, balancers.new]),
  );
  const internal = moving !== undefined && config.old.owner === "kops" ? kopsNames(config.clusterTag) : [];
  return {
    aws,
    etcd,
    otherEtcd: moving?.otherEtcd,
    dns: { ...dns, names: [...dns.names, ...internal] },
    sources: sourcesAccess(config, aws),
  };
}

export function copyStages(settings: CopySettings): readonly Stage[] {
  const select = new Selection(settings, "old");
  const moving = copyMoveOf(settings);
  const context = {
    ...settings,
    need: new CopyRequirements(settings, select),
    fit: new Fit(settings),
    controlPlaneFit: moving === undefined ? [] : controlPlaneFit(moving),
    forecast: new Forecast(settings, select),
  };
  const workers = workerStages(settings.config).map((stage) =>
    resolveStage(stage, context, (frame) => new CopyRun(frame, settings, select)),
  );
  if (moving === undefined) return workers;
  const moveContext = { ...context, ...moving, plane: new MoveRequirements(moving) };
  return [
    ...workers,
    ...moveStages(moving).map((stage) =>
      resolveStage(stage, moveContext, (frame) => new MoveRun(frame, moving)),
    ),
  ];
}
