/** Writes and prints OWNER.md, the handover to whoever manages the old resources. */
import { Handover, ownerReportLines, StageRun } from "../../analysis/vpc/copy/owner-report.ts";
import { AwsAccess } from "../../cluster/aws/access.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { withRetries } from "../../cluster/retry.ts";
import { withAws } from "../runtime/aws.ts";
import { defineCommand, type Context, type Outcome } from "../runtime/context.ts";
import { latestEvidence } from "../runtime/evidence.ts";
import { openHoldJournal } from "./hold-groups.ts";

export const ownerReport = defineCommand({
  name: "owner-report",
  effect: "records",
  spec: Handover.extend({ aws: AwsAccess }),
  run: (context, spec) => withAws(context, spec.aws, (aws) => report(context, spec, aws)),
});

export async function report(context: Context, spec: Handover, side: AwsSide): Promise<Outcome> {
  const aws = await withRetries(context, () => side.facts());
  const { entries: holds } = await openHoldJournal(context);
  const runs = (await latestEvidence(context.document.out))
    .flatMap(({ body }) => StageRun.safeParse(body).data ?? [])
    .filter(({ stack }) => stack === context.document.stack);
  const lines = ownerReportLines(spec, { aws, holds, runs });
  const file = await context.artefact("OWNER.md", `${lines.join("\n")}\n`);
  for (const line of lines) if (line !== "") context.progress(line);
  return {
    summary: `${file} lists what was changed, and what the owner must remove and keep`,
    seen: { file, holds },
  };
}
