/** Answers one question from files. If the files have errors, it reports only those. */
import { answer, type Question } from "../../analysis/check/index.ts";
import type { AwsFacts } from "../../analysis/aws.ts";
import type { World } from "../../analysis/world.ts";
import { blocks, defineRule, type Finding } from "../../analysis/finding.ts";
import { pendingCreateFindings } from "../../analysis/recovery/pending.ts";
import { CLUSTER_TAG, withClusterGroups } from "../../analysis/vpc/select.ts";
import type { AwsAccess } from "../../cluster/aws/access.ts";
import { readFiles, type ReadFiles } from "../../cluster/files/index.ts";
import { Lines } from "../../cluster/files/lines.ts";
import type { InputFile, Located, FileLocation } from "../../cluster/files/location.ts";
import { parseStackConfig, type ParsedConfig, type StackConfig } from "../../config/stack.ts";
import type { SnapshotFacts } from "../../analysis/etcd/facts.ts";
import { stageDeletes } from "../../plans/outline.ts";
import { accessOf } from "../cli/stack-config.ts";
import type { Report, ReportedFinding } from "./report.ts";

const FILE_MISSING = defineRule({
  code: "FILE-MISSING",
  severity: "refuse",
  rule: "`check stage` and `check config` need the stack's config file",
  repair: "add the config file, such as Pulumi.prod.yaml",
});

/** The program's report on a stage. */
export interface StageAnswer {
  readonly lines: readonly string[];
  readonly findings: readonly Finding[];
  readonly undecided: readonly Finding[];
}

export interface CheckRequest {
  readonly files: readonly InputFile[];
  readonly snapshot?: SnapshotFacts | undefined;
  /** Treats a Kubernetes kind that is in no file as absent from the cluster. */
  readonly complete: boolean;
  /** ISO 8601. */
  readonly now: string;
  readonly ask: Question | "config" | "stage";
  /** Overrides the stage in the config. */
  readonly stage?: string | undefined;
  /** Without a world, it validates only the stage's name and the settings. */
  readonly askStage: (config: StackConfig, world: World | null) => Promise<StageAnswer>;
}

const PROJECT = "cluster-migration";

export async function check({
  files,
  ask,
  stage,
  askStage,
  complete,
  now,
  snapshot,
}: CheckRequest): Promise<Report> {
  const read = readFiles(files, { complete, now, ...(snapshot === undefined ? {} : { snapshot }) });
  const positions = new Lines(files);
  const asked = typeof ask === "string" ? ask : ask.action;
  const parsed = configIn(read, stage);
  const problems = parsed?.ok === false ? parsed.problems : [];
  const maybeInEnvironment = problems.filter(
    ({ code }) => code === "CONFIG-MISSING" && read.settings?.hasEnvironments === true,
  );
  const inputProblems: readonly Finding[] = [
    ...read.problems,
    ...problems.filter((problem) => !maybeInEnvironment.includes(problem)),
    // An unreadable file may be the config.
    ...(parsed === null && typeof ask === "string" && !read.problems.some(blocks) ? [NO_CONFIG] : []),
  ];
  const report = (
    findings: readonly Finding[],
    undecided: Report["undecided"],
    lines: readonly string[] = [],
  ): Report => ({
    asked,
    lines,
    findings: distinct(
      [...inputProblems, ...findings].map((finding) => withFileAndLine(finding, read, positions)),
    ),
    undecided: [...maybeInEnvironment.map(({ subject }) => inEnvironment(subject)), ...undecided],
  });
  const config = parsed?.ok === true ? parsed.config : null;
  if (inputProblems.some(blocks)) return report([], []);
  // Pending creates affect the actions that update the stack.
  const pending =
    read.stack === null || (asked !== "stage" && asked !== "apply")
      ? []
      : pendingCreateFindings(read.stack.state, read.stack.name ?? "STACK");
  if (typeof ask === "object") {
    const { findings, undecided } = answer(withConfig(read.world, config), ask, stageDeletes);
    return report([...pending, ...findings], undecided);
  }
  if (config === null) return report([], []);
  if (ask === "config") return report((await askStage(config, null)).findings, []);
  const { lines, findings, undecided } = await askStage(config, withConfig(read.world, config));
  return report(
    [...pending, ...findings],
    undecided.map(({ subject, repair }) => ({ check: subject, missing: [repair] })),
    lines,
  );
}

function configIn({ settings }: ReadFiles, stage: string | undefined): ParsedConfig | null {
  if (settings === null) return null;
  // A key without a namespace is the project's. Source: pulumi, sdk/go/common/workspace (stackConfigNamespacedWithProject).
  const full = (key: string): string => (key.includes(":") ? key : `${PROJECT}:${key}`);
  const values = Object.entries(settings.values).map(([key, value]) => [full(key), value] as const);
  const asked = stage === undefined ? {} : { [full("stage")]: stage };
  return parseStackConfig({ ...Object.fromEntries(values), ...asked }, PROJECT, settings.secrets.map(full));
}

/** Adds the configured CIDRs, and limits the AWS facts to the resources that the program would read. */
function withConfig(world: World, config: StackConfig | null): World {
  if (config?.plan !== "vpc") return world;
  return {
    ...world,
    ranges: config.vpc,
    ...(world.aws === undefined ? {} : { aws: ofCluster(world.aws, accessOf(config)) }),
  };
}

function ofCluster(all: AwsFacts, access: AwsAccess): AwsFacts {
  const { clusterTag, zoneIds } = access;
  const aws = withClusterGroups(all, access);
  const vpcs = aws.vpcs.filter(({ name }) => name !== null && access.vpcs.includes(name));
  // Without the list of VPCs, resources cannot be filtered by VPC.
  const ids = aws.unread?.includes("vpcs") === true ? null : new Set(vpcs.map(({ id }) => id));
  const inside = ({ vpcId }: { readonly vpcId: string }): boolean => ids?.has(vpcId) ?? true;
  return {
    ...aws,
    ...(access.classic === true &&
      aws.classicUnread === true && { unread: [...(aws.unread ?? []), "loadBalancers" as const] }),
    vpcs,
    subnets: aws.subnets.filter(inside),
    routeTables: aws.routeTables.filter(inside),
    peerings: aws.peerings.filter(
      ({ requesterVpcId, accepterVpcId }) =>
        inside({ vpcId: requesterVpcId }) || inside({ vpcId: accepterVpcId }),
    ),
    instances: aws.instances.filter(inside),
    groups: aws.groups.filter(({ tags }) => tags[CLUSTER_TAG] === clusterTag),
    targetGroups: aws.targetGroups.filter(inside),
    loadBalancers: aws.loadBalancers.filter(inside),
    securityGroups: aws.securityGroups.filter(inside),
    records: aws.records.filter(({ zoneId }) => zoneIds.includes(zoneId)),
  };
}

const inEnvironment = (setting: string): Report["undecided"][number] => ({
  check: setting,
  missing: [
    "it is not in the stack's file, but may be in an environment that the file imports; a preview reads and validates it",
  ],
});

const NO_CONFIG = FILE_MISSING("Pulumi.STACK.yaml", "is not among the files");

function withFileAndLine(finding: Finding, { locationOf }: ReadFiles, positions: Lines): ReportedFinding {
  const { code, severity, subject, message, rule, repair } = finding;
  const location: FileLocation | null = isLocated(finding) ? finding.location : locationOf(subject);
  // eslint-disable-next-line no-restricted-syntax -- This copies a finding with exactly the keys of the JSON report.
  return {
    code,
    severity,
    subject,
    message,
    rule,
    repair,
    file: location?.file ?? null,
    line: location === null ? null : positions.of(location),
  };
}

/** Two requirements of a gate may raise the same finding. */
const distinct = (findings: readonly ReportedFinding[]): ReportedFinding[] => [
  ...new Map(findings.map((finding) => [JSON.stringify(finding), finding])).values(),
];

const isLocated = (finding: Finding): finding is Located => "location" in finding;
