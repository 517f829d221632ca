/** What has to be gone from nodes before their instances end. */
import { nodeEmpty } from "../conditions/drains.ts";
import { endingTargetFindings } from "../traffic/terminating-targets.ts";
import { hold } from "../finding.ts";
import { placesKnown } from "../vpc/select.ts";
import { NOT_DECIDED } from "../conditions/condition.ts";
import { serviceEndFindings } from "../traffic/service-gaps.ts";
import { check, type Check } from "./check.ts";

export const END_CHECKS: readonly Check[] = [
  check("node-empty", ["end-nodes"], ["pods", "workloads"], (world, { nodes }) => {
    const left = nodeEmpty.judge(world, { nodes, acknowledge: [] });
    return left === NOT_DECIDED ? { findings: [], missing: ["pods"] } : left;
  }),
  check("services", ["end-nodes"], ["pods", "services", "endpoints"], ({ inventory }, { nodes }) =>
    serviceEndFindings(inventory, nodes),
  ),
  check("attachments", ["end-nodes"], ["attachments"], ({ inventory }, { nodes }) =>
    (inventory.attachments ?? [])
      .filter(({ node }) => nodes.includes(node))
      .map(({ name, node, volume, attached }) =>
        hold(
          "VOLUME-ATTACHED",
          `VolumeAttachment ${name}`,
          `volume ${volume ?? "(inline)"} is ${attached ? "attached" : "about to be attached"} to ${node}`,
          "an instance ends only after its volumes are detached, else their pods wait about six minutes for a forced detach (aws-ebs-csi-driver#1107)",
          `wait, with a time limit; if it stays, look for the pod that still uses it: kubectl describe volumeattachment ${name}`,
        ),
      ),
  ),
  check("targets", ["end-nodes"], ["nodes", "targets"], ({ inventory, aws }, { nodes }) =>
    aws !== undefined && placesKnown(inventory)
      ? endingTargetFindings(inventory, aws, nodes)
      : { findings: [], missing: ["the nodes' provider ids"] },
  ),
];
