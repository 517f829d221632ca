/** `migrate check` in copy mode: what the files cannot show is not decided. */
import { expect, it } from "vitest";
import { check, type CheckRequest } from "../../commands/migrate/check.ts";
import { verdictOf } from "../../commands/migrate/report.ts";
import { askOffline } from "../../plans/offline.ts";
import { copyExample, page } from "../docs/example.ts";
import { list, node, VERSION } from "../files/samples.ts";

const name = "Pulumi.kops-example.yaml";
const { old, ingresses } = copyExample();

const ask = (more: Partial<CheckRequest>, texts: readonly string[] = []) =>
  check({
    files: [{ name, text: page(name) }, ...texts.map((text, index) => ({ name: `${index}.json`, text }))],
    ask: "stage",
    complete: texts.length > 0,
    now: "2026-01-01T00:00:00Z",
    askStage: (config, world) => askOffline({ config, world }),
    ...more,
  });

const exported = (more: object = {}): string[] => [
  list(node("old-1")),
  VERSION,
  JSON.stringify({
    Vpcs: [
      {
        VpcId: old.id,
        State: "available",
        CidrBlock: old.cidrs[0],
        Tags: [{ Key: "Name", Value: old.name }],
      },
    ],
    Subnets: [],
    RouteTables: [],
    VpcPeeringConnections: [],
    Reservations: [],
    AutoScalingGroups: [],
    TargetGroups: [],
    LoadBalancers: [],
    SecurityGroups: [],
    ...more,
  }),
];

it("passes the example's config, and refuses a mistake with its line", async () => {
  expect(verdictOf(await ask({ ask: "config" }))).toBe("passed");
  const text = page(name).replace("policy: Local", "policy: local");
  const line = text.split("\n").findIndex((one) => one.includes("policy: local")) + 1;
  const { findings } = await ask({ ask: "config", files: [{ name, text }] });
  expect(findings).toMatchObject([{ severity: "refuse", file: name, line }]);
});

it.each("baseline network shared workers dns taint ingress traffic-local drain retire retired".split(" "))(
  "does not decide stage %s from the config alone, and reports on it with exports",
  async (stage) => {
    expect(verdictOf(await ask({ stage }))).toBe("not decided");
    expect((await ask({ stage }, exported())).lines[0]).toContain(stage);
  },
);

const classic = {
  LoadBalancerDescriptions: [
    { LoadBalancerName: ingresses[0]?.oldBalancer, VPCId: old.id, Instances: [{ InstanceId: "i-1" }] },
  ],
};

it.each<[string, string, object]>([
  ["baseline", "launch template can be copied", classic],
  ["baseline", "can be switched", classic],
  ["baseline", "has a healthy target", classic],
  ["baseline", "has a healthy target", {}],
  ["baseline", "every load balancer in front", {}],
  ["taint", "connection", {}],
])("does not decide at %s: %s (%#)", async (stage, words, more) => {
  const { undecided } = await ask({ stage }, exported(more));
  expect(undecided.map((one) => one.check)).toContainEqual(expect.stringContaining(words));
});

it("decides once the files show that there is no Classic Load Balancer", async () => {
  const { findings } = await ask({}, exported({ LoadBalancerDescriptions: [] }));
  expect(findings.map(({ code }) => code)).toContain("BALANCER-NOT-SERVING");
});
