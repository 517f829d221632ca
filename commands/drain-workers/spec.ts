/** The spec in the document of `drain-workers`. */
import { z } from "zod";
import { GroupsBySide } from "../../analysis/conditions/vpc/selection.ts";
import { AwsAccess } from "../../cluster/aws/access.ts";
import { DrainSpec } from "../drain/index.ts";
import { FreshSpec } from "../snapshot/fresh.ts";

export const DrainWorkersSpec = DrainSpec.omit({ nodes: true })
  .extend({
    aws: AwsAccess,
    /** `Name` tag of the VPC whose workers are drained. */
    vpc: z.string(),
    /** `Name` tag of the VPC whose workers must have room for the pods. */
    to: z.string(),
    /** Selects only nodes that have all these labels. */
    labels: z.record(z.string(), z.string()),
    /** Distinguishes the two sets of workers by Auto Scaling group if they share a VPC. */
    apart: GroupsBySide.optional(),
    /** Only instances of these Auto Scaling groups are terminated. Other instances are drained and deregistered. */
    groups: z.array(z.string()),
    /** The processes to suspend in these groups (Auto Scaling API, SuspendProcesses). */
    quiet: z.array(z.string()),
    /** If false, nodes are emptied, detached and deregistered, but something else terminates them. */
    endInstances: z.boolean(),
    /** If false, the command refuses to run unless the nodes are already empty. */
    evict: z.boolean().default(true),
    fresh: FreshSpec.optional(),
  })
  .refine(({ endInstances, fresh }) => !endInstances || fresh !== undefined, {
    error: "required if instances are terminated, because that cannot be undone",
    path: ["fresh"],
  });
export type DrainWorkersSpec = z.output<typeof DrainWorkersSpec>;
