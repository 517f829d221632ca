/** Auto Scaling groups that an update makes smaller than they are by now, found in a preview. */
import { describe } from "vitest";
import { judged, type Case } from "./kit.ts";
import { apply, preview, type Step } from "./preview.ts";

describe("an Auto Scaling group that began with 3 instances, and may have 30", () => {
  const TYPE = "aws:autoscaling/group:Group";
  const arnIn = (region: string): string =>
    `arn:aws:autoscaling:${region}:111122223333:autoScalingGroup:0-1:autoScalingGroupName/workers`;
  const began = { name: "workers", desiredCapacity: 3, maxSize: 30 };
  const { desiredCapacity: _, ...unsized } = began;
  const update = (maxSize: number, outputs?: Step["inputs"], inputs: Step["inputs"] = began): Step => ({
    type: TYPE,
    name: "workers",
    op: "update",
    inputs: { ...inputs, maxSize },
    was: { inputs, ...(outputs === undefined ? {} : { outputs }) },
  });
  const live = (DesiredCapacity: number, region = "eu-central-1"): object => ({
    AutoScalingGroupName: "workers",
    AutoScalingGroupARN: arnIn(region),
    MinSize: 1,
    DesiredCapacity,
    MaxSize: 30,
  });
  const case_ = (name: string, says: RegExp | null, step: Step, ...groups: readonly object[]): Case => ({
    name,
    files: {
      ...(groups.length === 0 ? {} : { "groups.json": JSON.stringify({ AutoScalingGroups: groups }) }),
      ...preview(step),
    },
    ask: apply,
    expect: says === null ? "PROCEED" : "WARN",
    codes: says === null ? [] : ["ENGINE-SHRINKS"],
    says: says === null ? [] : [says],
  });
  judged([
    case_(
      "may have 10, and has 20 in AWS",
      /from 20 to 10 instances/,
      update(10, { desiredCapacity: 3 }),
      live(20),
    ),
    case_(
      "may have 10, and has 20 in the state",
      /from 20 to 10 instances/,
      update(10, { desiredCapacity: 20 }),
    ),
    case_(
      "may have 10, has 20, and the program never gave a size",
      /from 20 to 10 instances/,
      update(10, { desiredCapacity: 20 }, unsized),
    ),
    case_("may have 10, and nothing says how many it has", /current size is unknown/, update(10)),
    case_("may have 25, and has 20", null, update(25, { desiredCapacity: 3 }), live(20)),
    case_("may have 40, and nothing says how many it has", null, update(40)),
    case_("has 20, and keeps them with `ignoreChanges`", null, {
      ...update(30, { desiredCapacity: 20 }),
      diffs: ["tags"],
    }),
    case_("has 20, and is set back to 3", /from 20 to 3 instances/, {
      ...update(30, { desiredCapacity: 20 }),
      diffs: ["desiredCapacity"],
    }),
    case_(
      "may have 10 and has 5, and another region has 20 under its name",
      null,
      update(10, { desiredCapacity: 3, arn: arnIn("eu-central-1") }),
      live(20, "eu-west-1"),
      live(5),
    ),
  ]);
});
