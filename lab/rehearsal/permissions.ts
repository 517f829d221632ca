/** Checks the files of docs/permissions against every call that a rehearsal's stack made. */
import { readFile } from "node:fs/promises";
import path from "node:path";
import type { StackCall } from "../cloud/endpoint/stack-calls.ts";
import { messageOf } from "../cluster/errors.ts";
import { layoutOf, logOf } from "../cluster/layout.ts";
import { STACK_USER } from "../cluster/pki.ts";
import type { Comparison } from "../permissions/comparison.ts";
import { compareIam } from "../permissions/iam.ts";
import { compareRbac } from "../permissions/rbac.ts";
import { readAudit } from "../watch/audit.ts";
import type { Bench } from "./bench.ts";
import type { Report } from "./report.ts";
import { INGRESS } from "./vpc-workload.ts";

export interface PermissionFiles {
  readonly prefix: string;
  /** Replaces the example's names, as a user would. */
  readonly adapt: (text: string) => string;
  readonly onOld?: (call: StackCall) => boolean;
  /** The files for `up` need not allow the calls of previews and `make adopt`. */
  readonly upAlone?: boolean;
}

const filesOf = (plan: string): PermissionFiles => ({
  prefix: plan === "upgrade" ? "" : `${plan}-`,
  adapt: (text) =>
    text.replaceAll("ingress-nginx-controller", INGRESS.name).replaceAll("ingress-nginx", INGRESS.namespace),
});

/** Adds one step for each file to the report. A missing permission fails it; unused ones are listed in `report.unused`. */
export async function checkPermissions(
  bench: Bench,
  report: Report,
  { prefix, adapt, onOld, upAlone = false } = filesOf(String(bench.config["plan"])),
): Promise<void> {
  const check = async <Call>(
    name: string,
    calls: readonly Call[],
    compare: (text: string, calls: readonly Call[]) => Comparison,
  ): Promise<void> => {
    const file = `${prefix}${name}`;
    const text = adapt(await readFile(path.join(bench.options.project, "docs/permissions", file), "utf8"));
    await report.step("permissions", `${file} allows every call`, () => {
      const { missing, unused } = compare(text, calls);
      report.unused.set(file, unused);
      if (missing.length > 0) throw new Error(`${file} lacks:\n${missing.join("\n")}`);
      return Promise.resolve(`${calls.length} calls; ${unused.length} permissions were not needed`);
    });
  };

  const events = await readAudit(logOf(layoutOf(bench.lab.dir), "audit"), 0, `"${STACK_USER}"`);
  // The Kubernetes provider goes on when a preview's dry run is denied.
  const previewed = events.filter(
    ({ requestReceivedTimestamp = "", requestURI = "" }) =>
      bench.wasReadOnlyAt(Date.parse(requestReceivedTimestamp)) && !requestURI.includes("dryRun=All"),
  );
  const inUp = (time: number): boolean => !upAlone || !bench.wasReadOnlyAt(time);
  const applied = events.filter(({ requestReceivedTimestamp = "" }) =>
    inUp(Date.parse(requestReceivedTimestamp)),
  );
  const checks = [check("up.yaml", applied, compareRbac)];
  if (previewed.length > 0) checks.push(check("preview.yaml", previewed, compareRbac));
  const calls = bench.awsCalls.filter(({ at }) => inUp(at));
  const read = bench.awsCalls.filter(({ at }) => bench.wasReadOnlyAt(at));
  if (calls.length > 0) checks.push(check("aws-up.json", calls, (text) => compareIam(text, calls, onOld)));
  if (read.length > 0) checks.push(check("aws-preview.json", read, compareIam));
  const failures = (await Promise.allSettled(checks)).filter((one) => one.status === "rejected");
  if (failures.length > 0) throw new Error(failures.map(({ reason }) => messageOf(reason)).join("\n"));
}
