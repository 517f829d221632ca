/** Every command by its name in the document. */
import type { CommandDefinition } from "./runtime/context.ts";
import { cordon, uncordon } from "./nodes/cordon.ts";
import { drain } from "./drain/index.ts";
import { drainWorkers } from "./drain-workers/index.ts";
import { inventory } from "./artefacts/inventory.ts";
import { check, gate } from "./gates/judge.ts";
import { releaseMember } from "./etcd/release-member.ts";
import { settleMember } from "./etcd/settle-member.ts";
import { moveIngress } from "./traffic/move-ingress/index.ts";
import { planDocuments } from "./artefacts/plan-documents.ts";
import { setEndpoint, tryEndpoint } from "./endpoint/endpoint.ts";
import { verifyImage } from "./machines/verify-image.ts";
import { joinMember } from "./etcd/join-member.ts";
import { listKept } from "./artefacts/list-kept.ts";
import { leaveMember } from "./etcd/leave-member.ts";
import { settleNames } from "./dns/settle-names.ts";
import { pin } from "./workloads/pin.ts";
import { restartPinned } from "./workloads/restart.ts";
import { releaseVolumes, retainVolumes } from "./volumes/retain.ts";
import { retireMachines } from "./machines/retire.ts";
import { settleTokens } from "./endpoint/settle-tokens.ts";
import { moveVolumes } from "./volumes/index.ts";
import { settleDns } from "./dns/settle-dns.ts";
import { snapshot } from "./etcd/snapshot.ts";
import { taintWorkers } from "./nodes/taint-workers.ts";
import { narrowTargets, widenTargets } from "./traffic/targets.ts";
import type { CommandName } from "./traits.ts";
import { upgradeControlPlane } from "./kubeadm/upgrade-control-plane.ts";
import { upgradeNodes } from "./kubeadm/upgrade-nodes.ts";

export const COMMANDS: Readonly<Record<string, CommandDefinition>> = {
  check,
  cordon,
  drain,
  "drain-workers": drainWorkers,
  gate,
  inventory,
  "join-member": joinMember,
  "leave-member": leaveMember,
  "list-kept": listKept,
  "move-ingress": moveIngress,
  "move-volumes": moveVolumes,
  "narrow-targets": narrowTargets,
  pin,
  "plan-documents": planDocuments,
  "release-member": releaseMember,
  "release-volumes": releaseVolumes,
  "restart-pinned": restartPinned,
  "retain-volumes": retainVolumes,
  "retire-machines": retireMachines,
  "set-endpoint": setEndpoint,
  "settle-dns": settleDns,
  "settle-member": settleMember,
  "settle-names": settleNames,
  "settle-tokens": settleTokens,
  snapshot,
  "taint-workers": taintWorkers,
  "try-endpoint": tryEndpoint,
  uncordon,
  "upgrade-control-plane": upgradeControlPlane,
  "upgrade-nodes": upgradeNodes,
  "verify-image": verifyImage,
  "widen-targets": widenTargets,
} satisfies Record<CommandName, CommandDefinition>;
