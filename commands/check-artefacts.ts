/**
 * `make check-artefacts` verifies that a run's artefacts exist, are valid, and match the evidence. It needs only the folder,
 * not the cluster: the evidence records the nodes, the requirements for each artefact, and the hash of each file.
 */
import { parseArgs } from "node:util";
import { z } from "zod";
import { ARTEFACT } from "../analysis/artefacts/artefacts.ts";
import { artefactFindings, ARTEFACT_NAMES, Expectation } from "../analysis/conditions/artefact.ts";
import { describe, type Finding } from "../analysis/finding.ts";
import { latestEvidence } from "./runtime/evidence.ts";
import { sha256 } from "./runtime/files.ts";
import { readArtefacts } from "../cluster/artefacts.ts";

const HELP = `Checks the artefacts of a run of plan upgrade.

  node commands/check-artefacts.ts [--out out]

Exit status 0: all artefacts exist, are valid, and are unchanged. 1: there are problems, and each one is listed.
`;

const Evidence = z.object({
  artefacts: z.record(z.string(), z.string()),
  spec: z.object({
    requirements: z.array(z.object({ condition: z.string(), with: z.unknown() })).default([]),
  }),
  seen: z.object({
    server: z.string().optional(),
    nodes: z.unknown().optional(),
  }),
});
const Nodes = z.array(z.object({ name: z.string(), kubeletVersion: z.string() }));

/** Every problem of every artefact; the subject begins with the artefact's name. */
export async function artefactFolderFindings(out: string): Promise<Finding[]> {
  const evidence = (await latestEvidence(out)).map((one) => ({
    file: one.file,
    ...Evidence.parse(one.body),
  }));
  const inventory = evidence.find(
    (one) => one.seen.server !== undefined && Nodes.safeParse(one.seen.nodes).success,
  );
  if (inventory === undefined) {
    return ARTEFACT_NAMES.map((name) =>
      ARTEFACT(name, `there is no evidence of a run in '${out}'`, {
        repair: "run the plan, or name its folder with --out",
      }),
    );
  }
  const nodes = Nodes.parse(inventory.seen.nodes);
  const live = {
    server: inventory.seen.server ?? null,
    nodes: Object.fromEntries(nodes.map((node) => [node.name, node.kubeletVersion])),
  };
  const expectations = evidence.flatMap((one) =>
    one.spec.requirements.flatMap((requirement) =>
      requirement.condition === "artefact" ? [Expectation.parse(requirement.with)] : [],
    ),
  );
  const found = await readArtefacts(out, ARTEFACT_NAMES);
  return ARTEFACT_NAMES.flatMap((name) => {
    const expectation = expectations.find((one) => one.name === name);
    if (expectation === undefined)
      return [
        ARTEFACT(name, "no check required it, because the stage that writes it was not applied", {
          repair: "continue the plan",
        }),
      ];
    const written = evidence.find((one) => name in one.artefacts)?.artefacts[name];
    const text = found[name]?.text;
    const changed = text !== undefined && written !== sha256(text);
    return [
      ...artefactFindings(found[name] ?? null, expectation, live),
      ...(changed
        ? [
            ARTEFACT(
              name,
              `is not what the run wrote (sha256 ${sha256(text)}, evidence says ${written ?? "nothing"})`,
              { repair: "restore it, or run its stage again" },
            ),
          ]
        : []),
    ];
  });
}

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: { out: { type: "string", default: "out" }, help: { type: "boolean", default: false } },
  });
  if (values.help) {
    process.stdout.write(HELP);
    return 0;
  }
  const findings = await artefactFolderFindings(values.out);
  for (const finding of findings) process.stdout.write(`${describe(finding)}\n`);
  const broken = ARTEFACT_NAMES.filter((name) =>
    findings.some((finding) => finding.subject.split(" ")[0] === name),
  );
  process.stdout.write(`${ARTEFACT_NAMES.length - broken.length} passed, ${broken.length} failed\n`);
  return findings.length === 0 ? 0 : 1;
}

if (import.meta.main) process.exitCode = await main();
