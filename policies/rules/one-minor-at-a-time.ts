import { z } from "zod";
import type { Finding } from "../../analysis/finding.ts";
import { VERSION_UNREADABLE } from "../../analysis/versions/skew.ts";
import { upgradePathFindings } from "../../analysis/versions/upgrade-path.ts";
import { isPreRelease, readVersion } from "../../analysis/versions/versions.ts";
import {
  commandsOf,
  requirementsOf,
  commandLabel,
  undecidedDocuments,
  type DocumentedCommand,
} from "../documents.ts";
import { read } from "../reading.ts";
import { undecided, violation, type Rule, type Verdict } from "../rule.ts";
import type { ResourceView, StackView } from "../view.ts";

export const oneMinorAtATime: Rule = {
  name: "one-minor-at-a-time",
  description:
    "All commands have the same valid target version, at most one minor above the version that was reviewed.",
  why: "API servers cannot skip a minor version or be downgraded (kubernetes/kubernetes#79704, kubernetes.io, Version skew policy)",
  repair:
    "set cluster-migration:upgrade.target to the next minor version, or to a later patch of the current one",
  stack: (stack) => {
    const targets = targetsOf(stack);
    const { facts, verdicts } = reviewedFacts(stack, targets);
    return [
      ...mismatchVerdicts(targets),
      ...targets.filter(isFirstUse).flatMap((target) => pathVerdicts(target, facts)),
      ...verdicts,
      ...undecidedDocuments(stack.resources),
    ];
  },
};

export const targetIsARelease: Rule = {
  name: "target-is-a-release",
  description: "The target of an upgrade is a release.",
  why: "alpha, beta and rc versions get no fixes and have no supported upgrade to the next release (kubernetes.io, Releases)",
  repair: "use a released version for a live cluster",
  stack: (stack) =>
    targetsOf(stack)
      .filter(isFirstUse)
      .filter(({ target }) => readVersion(target).ok && isPreRelease(target))
      .map(({ target, command }) =>
        violation(command.resource, `${commandLabel(command)}: the target ${target} is a pre-release`),
      ),
};

interface Target {
  readonly target: string;
  readonly command: DocumentedCommand;
}

/** Only live commands count, because earlier stages may have targeted an earlier patch. */
function targetsOf(stack: StackView): readonly Target[] {
  return commandsOf(stack)
    .filter(({ live }) => live)
    .flatMap((command) =>
      [
        command.document.spec["target"],
        ...requirementsOf(command).flatMap((requirement) => [
          requirement.with["target"],
          requirement.with["version"],
        ]),
      ]
        .filter((target) => typeof target === "string")
        .map((target) => ({ target, command })),
    );
}

const isFirstUse = ({ target }: Target, index: number, all: readonly Target[]): boolean =>
  all.findIndex((other) => other.target === target) === index;

function mismatchVerdicts(targets: readonly Target[]): Verdict[] {
  const [first, ...others] = targets.filter(isFirstUse);
  if (first === undefined) return [];
  return others.map(({ target, command }) =>
    violation(
      command.resource,
      `${commandLabel(command)} is for ${target}, while ${commandLabel(first.command)} is for ${first.target}`,
      "use one target for the whole plan: cluster-migration:upgrade.target",
    ),
  );
}

function pathVerdicts({ target, command }: Target, facts: Facts | null): Verdict[] {
  const findings: readonly Finding[] =
    facts === null
      ? // Without the cluster's version, only the target's syntax can be checked.
        upgradePathFindings({ current: target, target })
      : upgradePathFindings({
          current: facts.serverVersion,
          target,
          kubelets: facts.nodes.map(({ name, kubeletVersion }) => ({ name, version: kubeletVersion })),
        });
  return findings
    .filter(
      ({ severity, code }) => severity === "refuse" && (facts !== null || code === VERSION_UNREADABLE.code),
    )
    .map((finding) =>
      violation(command.resource, `${commandLabel(command)}: ${finding.message}`, finding.repair),
    );
}

/** The stack output in which the inventory records the versions. */
const Facts = z.object({
  serverVersion: z.string(),
  nodes: z.array(z.object({ name: z.string(), kubeletVersion: z.string() })),
});
type Facts = z.output<typeof Facts>;

function reviewedFacts(
  stack: StackView,
  targets: readonly Target[],
): { facts: Facts | null; verdicts: Verdict[] } {
  const root: ResourceView | undefined = stack.ofType("pulumi:pulumi:Stack")[0];
  if (root === undefined || targets.length === 0) return { facts: null, verdicts: [] };
  const reading = read(root, "facts");
  const parsed = reading.state === "known" ? Facts.safeParse(reading.value) : null;
  if (parsed?.success === true) return { facts: parsed.data, verdicts: [] };
  return {
    facts: null,
    verdicts: [undecided(root, reading.state === "unknown" ? reading.property : "facts")],
  };
}
