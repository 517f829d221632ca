/** Declares the copy of one Auto Scaling group from the facts that this preview read. */
import * as pulumi from "@pulumi/pulumi";
import { describe } from "../../../analysis/finding.ts";
import { blueprintOf, type CopySettings } from "../../../analysis/vpc/copy/blueprint.ts";
import { SOURCE_ABSENT } from "../../../analysis/vpc/copy/source-findings.ts";
import { GroupCopy, type GroupCopyArgs } from "../../../components/group-copy.ts";
import type { Declaration } from "../../plan.ts";
import { readUserDataFile } from "./sources.ts";

export interface CopyArgs extends CopySettings, Omit<GroupCopyArgs, "blueprint"> {
  readonly userDataFile?: string | undefined;
}

/** @throws RunError if there is nothing to copy. Declaring nothing instead would delete an existing copy. */
export function declareCopy(
  name: string,
  args: CopyArgs,
  { world: { sources } }: Pick<Declaration, "world">,
  opts?: pulumi.ComponentResourceOptions,
): GroupCopy {
  const subject = `Auto Scaling group ${args.from}`;
  if (sources === undefined)
    throw new pulumi.RunError(`${subject} was not read: check the access to AWS and run this again`);
  const blueprint = blueprintOf(sources, args);
  if (blueprint === null)
    throw new pulumi.RunError(
      describe(SOURCE_ABSENT(subject, "neither it nor its copy exists with a launch template")),
    );
  const userData =
    args.userDataFile === undefined ? args.userData : readUserDataFile(args.userDataFile).toString("base64");
  return new GroupCopy(name, { ...args, blueprint, userData }, opts);
}
