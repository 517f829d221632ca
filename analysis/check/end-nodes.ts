/** Checks that nothing depends on nodes whose instances are about to be terminated. */
import { nodeEmpty } from "../conditions/drains.ts";
import { terminatingTargetFindings } from "../traffic/terminating-targets.ts";
import { VOLUME_ATTACHED } from "../conditions/vpc/workers.ts";
import { providerIdsKnown } from "../vpc/select.ts";
import { serviceOutageFindings } from "../traffic/service-gaps.ts";
import { check, type Check } from "./check.ts";

export const END_CHECKS: readonly Check[] = [
  check("node-empty", ["end-nodes"], ["pods", "workloads"], (world, { nodes }) =>
    nodeEmpty.judge(world, { nodes, acknowledge: [] }),
  ),
  check("services", ["end-nodes"], ["pods", "services", "endpoints"], ({ inventory }, { nodes }) =>
    serviceOutageFindings(inventory, nodes),
  ),
  check("attachments", ["end-nodes"], ["attachments"], ({ inventory }, { nodes }) =>
    (inventory.attachments ?? [])
      .filter(({ node }) => nodes.includes(node))
      .map(({ name, node, volume, attached }) =>
        VOLUME_ATTACHED(
          `VolumeAttachment ${name}`,
          `volume ${volume ?? "(inline)"} is ${attached ? "attached" : "about to be attached"} to ${node}`,
          {
            repair: `wait for a limited time; if it stays attached, find the pod that still uses it: kubectl describe volumeattachment ${name}`,
          },
        ),
      ),
  ),
  check("targets", ["end-nodes"], ["nodes", "aws.targetGroups"], ({ inventory, aws }, { nodes }) =>
    aws !== undefined && providerIdsKnown(inventory)
      ? terminatingTargetFindings(inventory, aws, nodes)
      : { findings: [], missing: ["the nodes' provider ids"] },
  ),
];
