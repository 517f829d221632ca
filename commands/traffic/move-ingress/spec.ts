import { z } from "zod";
import { GroupsBySide } from "../../../analysis/conditions/vpc/selection.ts";
import { AwsAccess } from "../../../cluster/aws/access.ts";

export const MoveSpec = z.strictObject({
  aws: AwsAccess,
  namespace: z.string(),
  service: z.string(),
  /** The `Name` tags of the two VPCs. */
  from: z.string(),
  to: z.string(),
  /** The Auto Scaling groups of each side, if both sides are in one VPC. */
  apart: GroupsBySide.optional(),
  /**
   * Target group names, set if the Service has externalTrafficPolicy `Local`. A node is then deregistered and drained
   * before its pod is evicted. Otherwise any node forwards to any pod.
   */
  targetGroups: z.array(z.string()).optional(),
  /** Part of the journal's name, if a stage moves several ingresses. */
  label: z.string().optional(),
  /** Also evicts a DaemonSet's pods, once it is Ready on the other side. The taint keeps them from being recreated. */
  evictDaemons: z.boolean().optional(),
  /** Pods, or owners of pods, whose emptyDir data may be lost. */
  acknowledge: z.array(z.string()).default([]),
  timeoutSeconds: z.number().positive(),
  /** The first attempt at the stage. A resumed run continues the same journal. */
  since: z.number().int(),
});
export type MoveSpec = z.output<typeof MoveSpec>;
