/** Plan `vpc` moves a live cluster's workers, and optionally its control plane, to another VPC. */
import * as pulumi from "@pulumi/pulumi";
import { vpcConfigFindings } from "../../analysis/vpc/config-findings.ts";
import { etcdFileFindings } from "../../config/files.ts";
import type { VpcConfig } from "../../config/vpc.ts";
import type { PlanDefinition } from "../plan.ts";
import { resolveStage, type Stage } from "../stage.ts";
import { WorkerRun } from "./run.ts";
import { Conflicts, type Lookups } from "./conflicts.ts";
import { ControlPlaneRun } from "./control-plane/run.ts";
import { ControlPlaneRequirements } from "./control-plane/requirements.ts";
import { moveSettingsOf, type MoveSettings } from "./control-plane/settings.ts";
import { readMemberTemplates } from "./control-plane/user-data.ts";
import { Forecast } from "./forecast.ts";
import { controlPlaneStages, FINISH_STAGES, WORKER_STAGES } from "./order.ts";
import { Requirements } from "./requirements.ts";
import { Selection } from "./selection.ts";
import { awsAccess, etcdAccess, resolveSettings, type Settings } from "./settings.ts";
import type { StageContext, WorkerStage } from "./stage.ts";
import { declareResources } from "./resources.ts";
import { readUserData } from "./user-data.ts";

export function vpcPlan({ vpc: config }: { readonly vpc: VpcConfig }): PlanDefinition {
  const settings = resolveSettings(config);
  const userData = readUserData(config);
  const moving = moveSettingsOf(settings);
  const members = moving === null ? undefined : readMemberTemplates(moving);
  const { names, resolvers } = config.dns;
  return {
    firstStage: WORKER_STAGES[0].name,
    findings: [
      ...vpcConfigFindings(config),
      ...etcdFileFindings(config.etcd, "vpc"),
      ...userData.findings,
      ...(members?.findings ?? []),
    ],
    needsStackState: true,
    make: () => ({
      ok: true,
      plan: {
        stages: vpcStages(settings),
        verify: config.verify,
        reads: {
          etcd: etcdAccess(settings),
          aws: awsAccess(settings),
          dns: { names: [...names, ...(moving?.move.api.names ?? [])], resolvers },
        },
        backOneByOne: true,
        declare: (declaration) => declareResources(settings, userData.template, declaration, members),
      },
    }),
  };
}

/** Returns the stages of one stack, in order. */
export function vpcStages(settings: Settings, lookups: Lookups = liveLookups(settings)): readonly Stage[] {
  const betweenVpcs = new Selection(settings, "old");
  const withinNewVpc = new Selection(settings, "migration");
  const contextFor = (select: Selection): StageContext => ({
    ...settings,
    need: new Requirements(settings, select),
    conflicts: new Conflicts(settings, lookups),
    forecast: new Forecast(settings, select),
  });
  const workers = (stages: readonly WorkerStage[], select: Selection): Stage[] =>
    stages.map((stage) =>
      resolveStage(stage, contextFor(select), (frame) => new WorkerRun(frame, settings, select)),
    );
  const controlPlane = (moving: MoveSettings): Stage[] => {
    const need = new ControlPlaneRequirements(moving, betweenVpcs);
    const context = { ...contextFor(betweenVpcs), ...moving, need };
    return controlPlaneStages(moving.members).map((stage) =>
      resolveStage(stage, context, (frame) => new ControlPlaneRun(frame, moving)),
    );
  };
  const moving = moveSettingsOf(settings);
  return [
    ...workers(WORKER_STAGES, betweenVpcs),
    ...(moving === null ? [] : controlPlane(moving)),
    ...(settings.config.finish === undefined ? [] : workers(FINISH_STAGES, withinNewVpc)),
  ];
}

/** The AWS clients load on first use, because most stages look nothing up. */
const liveLookups = (settings: Settings): Lookups => ({
  stack: pulumi.getStack,
  find: async (resources) => {
    const { findCandidates: findMade } = await import("../../cluster/aws/find/index.ts");
    const { EXISTING_FINDERS } = await import("../../cluster/aws/find/existing.ts");
    return await findMade(awsAccess(settings), resources, new AbortController().signal, EXISTING_FINDERS);
  },
  balancer: async (name, port) => {
    const { readBalancer } = await import("../../cluster/aws/balancer-settings.ts");
    return await readBalancer(awsAccess(settings), name, port);
  },
});
