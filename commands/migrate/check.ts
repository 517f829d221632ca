/** Answers one question from files: what is wrong with them first, since nothing can be judged by half a picture. */
import { answer, type Question } from "../../analysis/check/index.ts";
import type { AwsFacts } from "../../analysis/aws.ts";
import type { World } from "../../analysis/world.ts";
import { blocks, type Finding } from "../../analysis/finding.ts";
import { openCreateFindings } from "../../analysis/recovery/pending.ts";
import { CLUSTER_TAG } from "../../analysis/vpc/select.ts";
import { readFiles, type ReadFiles } from "../../cluster/files/index.ts";
import { Lines } from "../../cluster/files/lines.ts";
import type { GivenFile, Located, Place } from "../../cluster/files/place.ts";
import {
  parseStackConfig,
  type ParsedConfig,
  type StackConfig,
  type VpcStackConfig,
} from "../../config/stack.ts";
import type { SnapshotFacts } from "../../analysis/etcd/snapshot.ts";
import type { Report, Told } from "./report.ts";

/** What the program itself tells of a stage. */
export interface StageAnswer {
  readonly lines: readonly string[];
  readonly findings: readonly Finding[];
  readonly undecided: readonly Finding[];
}

export interface Check {
  readonly files: readonly GivenFile[];
  readonly snapshot?: SnapshotFacts | undefined;
  /** A kind of Kubernetes object that is in no file is not in the cluster either. */
  readonly complete: boolean;
  /** ISO 8601. */
  readonly now: string;
  readonly ask: Question | "config" | "stage";
  /** In the place of the one that the config names. */
  readonly stage?: string | undefined;
  /** Without a world: whether there is such a stage, and what is wrong with the settings. */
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
}: Check): Promise<Report> {
  const read = readFiles(files, { complete, now, ...(snapshot === undefined ? {} : { snapshot }) });
  const positions = new Lines(files);
  const asked = typeof ask === "string" ? ask : ask.action;
  const parsed = configIn(read, stage);
  const problems = parsed?.ok === false ? parsed.problems : [];
  const elsewhere = problems.filter(
    ({ code }) => code === "CONFIG-MISSING" && read.settings?.hasMore === true,
  );
  const wrong: readonly Finding[] = [
    ...read.problems,
    ...problems.filter((problem) => !elsewhere.includes(problem)),
    // One of the files that cannot be read may be it.
    ...(parsed === null && typeof ask === "string" && !read.problems.some(blocks) ? [NO_CONFIG] : []),
  ];
  const report = (
    findings: readonly Finding[],
    undecided: Report["undecided"],
    lines: readonly string[] = [],
  ): Report => ({
    asked,
    lines,
    findings: once([...wrong, ...findings].map((finding) => told(finding, read, positions))),
    undecided: [...elsewhere.map(({ subject }) => inEnvironment(subject)), ...undecided],
  });
  const config = parsed?.ok === true ? parsed.config : null;
  if (wrong.some(blocks)) return report([], []);
  // Whoever goes on with the stack has to know.
  const open =
    read.stack === null || (asked !== "stage" && asked !== "apply")
      ? []
      : openCreateFindings(read.stack.state, read.stack.name ?? "STACK");
  if (typeof ask === "object") {
    const { findings, undecided } = answer(withConfig(read.world, config), ask);
    return report([...open, ...findings], undecided);
  }
  if (config === null) return report([], []);
  if (ask === "config") return report((await askStage(config, null)).findings, []);
  const { lines, findings, undecided } = await askStage(config, withConfig(read.world, config));
  return report(
    [...open, ...findings],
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

/** What the config knows of the world; and of what AWS has, no more than the program would read. */
function withConfig(world: World, config: StackConfig | null): World {
  if (config?.plan !== "vpc") return world;
  return {
    ...world,
    ranges: config.vpc,
    ...(world.aws === undefined ? {} : { aws: ofCluster(world.aws, config.vpc) }),
  };
}

function ofCluster(aws: AwsFacts, { old: from, new: to, clusterTag, dns }: VpcStackConfig["vpc"]): AwsFacts {
  const vpcs = aws.vpcs.filter(({ name }) => name === from.name || name === to.name);
  // Without them nobody knows where anything is.
  const ids = aws.unread?.includes("vpcs") === true ? null : new Set(vpcs.map(({ id }) => id));
  const inside = ({ vpcId }: { readonly vpcId: string }): boolean => ids?.has(vpcId) ?? true;
  return {
    ...aws,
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
    records: aws.records.filter(({ zoneId }) => zoneId === dns.zoneId),
  };
}

const inEnvironment = (setting: string): Report["undecided"][number] => ({
  check: setting,
  missing: [
    "it is not in the stack's file, but may be in an environment that the file names; a preview has it, and judges it",
  ],
});

const NO_CONFIG: Finding = {
  code: "FILE-MISSING",
  severity: "refuse",
  subject: "Pulumi.STACK.yaml",
  message: "is not among the files",
  rule: "a stage, and settings, are judged by the stack's config",
  repair: "name the config file too, such as Pulumi.prod.yaml",
};

function told(finding: Finding, { placeOf }: ReadFiles, positions: Lines): Told {
  const { code, severity, subject, message, rule, repair } = finding;
  const place: Place | null = isLocated(finding) ? finding.place : placeOf(subject);
  return {
    code,
    severity,
    subject,
    message,
    rule,
    repair,
    file: place?.file ?? null,
    line: place === null ? null : positions.of(place),
  };
}

/** Two requirements of a gate may find the same. */
const once = (findings: readonly Told[]): Told[] => [
  ...new Map(findings.map((finding) => [JSON.stringify(finding), finding])).values(),
];

const isLocated = (finding: Finding): finding is Located => "place" in finding;
