/** Formats the verdicts as a table. */
import type { Judged, Verdict } from "../../analysis/recovery/verdict.ts";

const LABELS: Readonly<Record<Verdict["kind"], string>> = {
  there: "there",
  remade: "there",
  noted: "in the state",
  absent: "not there",
  again: "runs again",
  undecided: "NOT DECIDED",
};

export function table(judged: readonly Judged[]): string[] {
  const rows = judged.map(({ create, verdict }) => [
    LABELS[verdict.kind],
    create.type.slice(create.type.lastIndexOf(":") + 1),
    create.name,
    detail(verdict),
  ]);
  const widths = [0, 1, 2].map((column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  return rows.map((row) => row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join("  "));
}

function detail(verdict: Verdict): string {
  switch (verdict.kind) {
    case "there":
      return `${verdict.importId}: will be imported${verdict.defaultEgress === undefined ? "" : ", without AWS's default egress rule"}`;
    case "remade":
      return `${verdict.importId}: recreated; the state will be updated`;
    case "noted":
      return "nothing to do";
    case "absent":
      return "the next `up` creates it";
    case "again":
    case "undecided":
      return verdict.why;
  }
}
