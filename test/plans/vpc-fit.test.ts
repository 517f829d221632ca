/** The stages at which adopt mode refuses a cluster that does not fit. */
import { expect, it } from "vitest";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import { config } from "./control-plane-kit.ts";
import { stageOf } from "./vpc-kit.ts";

const FIT = ["ingress-adoptable", "balancers-listed", "workers-grouped", "data-movable", "old-vpc-matches"];
const settings = resolveSettings(config({}));
const OLD = settings.fleets.old.loadBalancer;

it.each([
  ["baseline", FIT],
  ["dns", ["ingress-adoptable"]],
  ["drain", ["data-movable"]],
])("%s requires %j only in its gate, which a stack at rest skips", (name, expected) => {
  const { gate, check } = stageOf(settings, name);
  const fit = (all: typeof gate) => all.map(({ condition }) => condition).filter((one) => FIT.includes(one));
  expect([fit(gate), fit(check)]).toEqual([expected, []]);
});

it.each<[string, number[], string[], string[]]>([
  ["baseline", [], [], ["ADOPT-PORT"]],
  ["baseline", [], [`${OLD}:8443`], []],
  ["dns", [], [], ["ADOPT-PORT"]],
  ["dns", [8_443], [], []],
])(
  "a second listener at %s, with %j added by hand and %j left behind: %j",
  async (stage, added, balancers, codes) => {
    const balancer = (name: string) =>
      Promise.resolve({
        arn: "arn",
        name,
        protocol: "TCP",
        otherPorts: name === OLD ? [8_443] : added,
        attributes: {},
      });
    const { conflicts } = stageOf(resolveSettings(config({ leaveBehind: { balancers } })), stage, {
      balancer,
    });
    const findings = await conflicts?.(new Set());
    expect(findings?.filter(({ severity }) => severity === "refuse").map(({ code }) => code)).toEqual(codes);
  },
);
