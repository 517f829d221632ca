/** Decides whether the new machine can carry the load of all old machines. */
import { defineRule, type Finding } from "../finding.ts";
import type { LoadFacts } from "./facts.ts";

export interface MachineSize {
  readonly cpuCores: number;
  readonly memoryBytes: number;
}

/** The share of hours that must have data. It allows for an hour at either end of the week, and for a restart of Prometheus. */
const MIN_COVERAGE = 0.95;

const LOAD_UNKNOWN = defineRule({
  code: "LOAD-UNKNOWN",
  severity: "hold",
  rule: "Prometheus must have data for the whole period, because a gap may hide the peak",
  repair:
    "wait until it has a full week of data for all old machines, or correct the expressions in the config",
});

const MACHINE_MEMORY = defineRule({
  code: "MACHINE-MEMORY",
  severity: "refuse",
  rule: "last week's peak memory use must fit the new machine, with a reserve",
  repair: "choose a larger machine, or reduce the load first",
});

const MACHINE_CPU = defineRule({
  code: "MACHINE-CPU",
  severity: "refuse",
  rule: "last week's peak CPU use must fit the new machine, with a reserve",
  repair: "choose a larger machine, or reduce the load first",
});

const GIB = 1024 ** 3;
export const gibibytes = (bytes: number): string => `${(bytes / GIB).toFixed(1)} GiB`;

/** @param reservePercent  the share of the machine that must stay free at the peak */
export function capacityFindings(load: LoadFacts, size: MachineSize, reservePercent: number): Finding[] {
  const usable = 1 - reservePercent / 100;
  const subject = "machines.new";
  const findings: Finding[] = [];
  if (load.hoursWithData < load.hours * MIN_COVERAGE)
    findings.push(
      LOAD_UNKNOWN("prometheus", `has data for ${load.hoursWithData} of the last ${load.hours} hours`),
    );
  const tooSmall = (peak: string, available: string): string =>
    `the old machines together used ${peak}, but it has ${available}, of which ${reservePercent} % must stay free`;
  if (load.memoryBytes > size.memoryBytes * usable)
    findings.push(
      MACHINE_MEMORY(
        subject,
        tooSmall(`${gibibytes(load.memoryBytes)} of memory`, gibibytes(size.memoryBytes)),
      ),
    );
  if (load.cpuCores > size.cpuCores * usable)
    findings.push(
      MACHINE_CPU(subject, tooSmall(`${load.cpuCores.toFixed(2)} cores`, `${size.cpuCores} cores`)),
    );
  return findings;
}
