import { expect, it } from "vitest";
import { groupNames } from "../../plans/vpc/fleet-settings.ts";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import { sampleConfig } from "../config/vpc-sample.ts";

it("what exists keeps its names, what is made beside it has them with the suffix", () => {
  const { old: before, migration: after, final } = resolveSettings(sampleConfig({ suffix: "-2" })).fleets;
  expect(before).toMatchObject({
    suffix: "",
    securityGroup: "prod-workers",
    loadBalancer: "prod-ingress",
    targetGroup: "prod-ingress",
  });
  expect(after).toMatchObject({
    suffix: "-2",
    securityGroup: "prod-workers-2",
    loadBalancer: "prod-ingress-2",
    targetGroup: "prod-ingress-2",
  });
  expect([before.vpc.name, after.vpc.name]).toEqual(["old", "new"]);
  expect(groupNames(after)).toEqual(groupNames(before).map((name) => `${name}-2`));
  // What is there in the end is called as what was there first, and is in the new VPC.
  expect(final).toEqual({ ...before, fleet: "final", vpc: after.vpc });
});
