/** What the engine is about to do to what carries traffic or data, by public reports (PUL-06, PUL-14) and their kin. */
import { describe, expect, test } from "vitest";
import { stepFindings } from "../../../analysis/engine/steps.ts";
import type { EngineStep, StepState } from "../../../analysis/engine/step.ts";
import { stageDeletes } from "../../../plans/outline.ts";

const TARGET_GROUP = "aws:lb/targetGroup:TargetGroup";
const urn = (type: string, name: string): string => `urn:pulumi:prod::p::${type}::${name}`;

const state = (inputs: StepState["inputs"] = {}, retainOnDelete = false): StepState => ({
  inputs,
  retainOnDelete,
});

const step = (
  type: string,
  op: string,
  old: StepState | null,
  next: StepState | null = null,
  name = "ingress",
): EngineStep => ({ urn: urn(type, name), type, op, old, new: next });

const codes = (steps: readonly EngineStep[]): string[] =>
  stepFindings(steps, stageDeletes).map(({ severity, code }) => `${severity} ${code}`);

test.each([
  ["takes back what an autoscaler has added", { desiredCapacity: 3, maxSize: 12 }, ["warn ENGINE-SHRINKS"]],
  ["allows fewer than there are", { maxSize: 4 }, ["warn ENGINE-SHRINKS"]],
  ["grows", { desiredCapacity: 12, maxSize: 12 }, []],
  ["keeps its size", { maxSize: 10 }, []],
] as const)("an Auto Scaling group that %s", (_, inputs, expected) => {
  const old = { ...state({ desiredCapacity: 10, maxSize: 12 }), outputs: { desiredCapacity: 10 } };
  expect(codes([step("aws:autoscaling/group:Group", "update", old, state(inputs))])).toEqual(expected);
});

/** As the engine lists them when it deletes first, and when it creates first. */
const replaced = (
  type: string,
  old: StepState,
  next: StepState,
  order: "delete first" | "create first",
): EngineStep[] => {
  const made = [step(type, "create-replacement", old, next), step(type, "replace", old, next)];
  const gone = step(type, "delete-replaced", old);
  return order === "delete first" ? [gone, ...made] : [...made, gone];
};

describe("a replacement", () => {
  const old = state({ name: "ingress-tg", vpcId: "vpc-old" });
  const next = state({ name: "ingress-tg", vpcId: "vpc-new" });

  test("of a target group with a name of its own, into another VPC (PUL-06)", () => {
    const [finding, ...more] = stepFindings(replaced(TARGET_GROUP, old, next, "delete first"), stageDeletes);
    expect(more).toEqual([]);
    expect(finding).toMatchObject({
      code: "ENGINE-DELETE-FIRST",
      severity: "refuse",
      subject: "aws:lb/targetGroup:TargetGroup 'ingress'",
      repair: expect.stringContaining("under another name") as string,
    });
  });

  test("that would need a name that is taken", () => {
    expect(codes(replaced(TARGET_GROUP, old, next, "create first"))).toEqual(["refuse ENGINE-SAME-NAME"]);
    const service = (port: number) =>
      state({ metadata: { namespace: "shop", name: "web" }, spec: { ports: [{ port }] } });
    expect(codes(replaced("kubernetes:core/v1:Service", service(80), service(81), "create first"))).toEqual([
      "refuse ENGINE-SAME-NAME",
    ]);
  });

  test.each([
    "aws:lb/listener:Listener",
    "aws:alb/loadBalancer:LoadBalancer",
    "aws:route53/record:Record",
    "aws:ebs/volume:Volume",
    "aws:autoscaling/group:Group",
    "aws:ec2/instance:Instance",
    "aws:rds/instance:Instance",
    "aws:docdb/cluster:Cluster",
    "aws:elasticache/replicationGroup:ReplicationGroup",
    "aws:fsx/openZfsFileSystem:OpenZfsFileSystem",
    "aws:s3/bucketV2:BucketV2",
    "aws:eks/nodeGroup:NodeGroup",
    "kubernetes:core/v1:PersistentVolumeClaim",
  ])("of a %s ends the old one in the same up", (type) => {
    expect(codes(replaced(type, state(), state(), "create first"))).toEqual(["refuse ENGINE-REPLACES"]);
    expect(codes(replaced(type, state(), state(), "delete first"))).toEqual(["refuse ENGINE-DELETE-FIRST"]);
  });

  test.each([
    "command:local:Command",
    "aws:ec2/launchTemplate:LaunchTemplate",
    "aws:rds/parameterGroup:ParameterGroup",
    "aws:rds/subnetGroup:SubnetGroup",
    "aws:s3/bucketPolicy:BucketPolicy",
    "aws:eks/addon:Addon",
    "aws:dynamodb/tag:Tag",
    "kubernetes:core/v1:ConfigMap",
  ])("of a %s is nothing to fear", (type) => {
    expect(codes(replaced(type, old, next, "delete first"))).toEqual([]);
  });
});

describe("retainOnDelete counts as the state has it (PUL-14)", () => {
  const type = "aws:lb/loadBalancer:LoadBalancer";

  test.each([
    [
      "replaced, set only now",
      replaced(type, state(), state({}, true), "create first"),
      "refuse ENGINE-RETAIN-LATE",
    ],
    [
      "replaced, set before",
      replaced(type, state({}, true), state({}, true), "create first"),
      "warn ENGINE-LEAVES",
    ],
    ["removed, set before", [step(type, "delete", state({}, true))], "warn ENGINE-LEAVES"],
    ["removed, never set", [step(type, "delete", state())], "refuse ENGINE-DELETES"],
  ])("%s", (_, steps, wanted) => {
    expect(codes(steps)).toEqual([wanted]);
  });
});

describe("deletes that a stage is there for", () => {
  const record = (plan: string, stage: string, came: "forward" | "back"): EngineStep => {
    const text = JSON.stringify({ stack: "o/p/s", plan, stage, came, undone: [], attempt: 3, since: 3 });
    const map = state({ metadata: { name: "cluster-migration" }, data: { record: text } });
    return step("kubernetes:core/v1:ConfigMap", "update", map, map, "record");
  };
  const gone = step("aws:lb/loadBalancer:LoadBalancer", "delete", state());

  test.each([
    ["vpc", "retire", "forward", []],
    ["vpc", "api-name", "forward", []],
    ["vpc", "final-retire", "forward", []],
    ["vpc", "final-network", "forward", []],
    ["vpc", "workers", "back", []],
    ["vpc", "drain", "forward", ["refuse ENGINE-DELETES"]],
    ["upgrade", "retire", "forward", ["refuse ENGINE-DELETES"]],
  ] as const)("plan %s, stage %s, %s", (plan, stage, came, wanted) => {
    expect(codes([record(plan, stage, came), gone])).toEqual(wanted);
  });
});
