/** All commands. Each one declares its own name and traits. */
import { inventory } from "./artefacts/inventory.ts";
import { listKept } from "./artefacts/list-kept.ts";
import { planDocuments } from "./artefacts/plan-documents.ts";
import { settleDns } from "./dns/settle-dns.ts";
import { settleNames } from "./dns/settle-names.ts";
import { drainWorkers } from "./drain-workers/index.ts";
import { drain } from "./drain/index.ts";
import { setEndpoint, tryEndpoint } from "./endpoint/endpoint.ts";
import { settleTokens } from "./endpoint/settle-tokens.ts";
import { joinMember } from "./etcd/join-member.ts";
import { leaveMember } from "./etcd/leave-member.ts";
import { releaseMember } from "./etcd/release-member.ts";
import { settleMember } from "./etcd/settle-member.ts";
import { snapshot } from "./snapshot/index.ts";
import { check, gate } from "./gates/judge.ts";
import { upgradeControlPlane } from "./kubeadm/upgrade-control-plane.ts";
import { upgradeNodes } from "./kubeadm/upgrade-nodes.ts";
import { retireMachines } from "./machines/retire.ts";
import { verifyImage } from "./machines/verify-image.ts";
import { cordon, uncordon } from "./nodes/cordon.ts";
import { taintWorkers } from "./nodes/taint-workers.ts";
import { markWorkers } from "./nodes/mark-workers.ts";
import { holdGroups } from "./owner/hold-groups.ts";
import { ownerReport } from "./owner/owner-report.ts";
import { switchDns } from "./dns/switch-dns.ts";
import type { CommandDefinition } from "./runtime/context.ts";
import { moveIngress } from "./traffic/move-ingress/index.ts";
import { narrowTargets, widenTargets } from "./traffic/targets.ts";
import { moveVolumes } from "./volumes/index.ts";
import { releaseVolumes, retainVolumes } from "./volumes/retain.ts";
import { pin } from "./workloads/pin.ts";
import { restartPinned } from "./workloads/restart.ts";

const ALL = [
  check,
  cordon,
  drain,
  drainWorkers,
  gate,
  holdGroups,
  inventory,
  joinMember,
  leaveMember,
  listKept,
  markWorkers,
  moveIngress,
  moveVolumes,
  narrowTargets,
  ownerReport,
  pin,
  planDocuments,
  releaseMember,
  releaseVolumes,
  restartPinned,
  retainVolumes,
  retireMachines,
  setEndpoint,
  settleDns,
  settleMember,
  settleNames,
  settleTokens,
  snapshot,
  switchDns,
  taintWorkers,
  tryEndpoint,
  uncordon,
  upgradeControlPlane,
  upgradeNodes,
  verifyImage,
  widenTargets,
];

export const COMMANDS: Readonly<Record<string, CommandDefinition>> = Object.fromEntries(
  ALL.map((command) => [command.name, command]),
);

export type CommandTraits = Pick<CommandDefinition, "effect" | "irreversibleIf" | "drains">;

/** An unknown command is assumed to change something. */
export const traitsOf = (name: string): CommandTraits =>
  ALL.find((command) => command.name === name) ?? { effect: "changes" };
