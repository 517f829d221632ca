/** The preview of a drain against the command that runs it. */
import { expect, it } from "vitest";
import { durationText } from "../../analysis/drain/forecast-text.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import { withCertificates } from "../cluster/fake-server.ts";
import { drainContext, drainOld, world } from "../commands/vpc-kit.ts";
import { sampleConfig } from "../config/vpc-sample.ts";
import { stageOf } from "./vpc-kit.ts";

withCertificates();

it("shows the order and the time of the command", async () => {
  const here = await world(3);
  const { fake, aws } = here;
  fake.workload("quick", 2, ["old-1", "old-2"], 0);
  fake.workload("slow", 3, ["old-3"], 2);
  aws.target("old", "old-1");
  const drain = { maxNodesAtOnce: 2, readySeconds: 20, terminationSeconds: 5 };
  const settings = resolveSettings(sampleConfig({ drain }));
  const seen = { inventory: await readInventory(fake.server.api), aws: await aws.facts() };
  const preview = stageOf(settings, "drain").forecast?.(seen).join("\n");
  const outcome = await drainOld(drainContext(here), here, drain);
  expect(fake.evicted.indexOf("slow-0")).toBeLessThan(fake.evicted.indexOf("quick-1"));
  expect(preview).toContain("1. old-3");
  expect(preview).toContain(`evictions: ${durationText(Number(outcome.seen["forecastSeconds"]))} (`);
  expect(preview).toContain("then up to 5 min of deregistration delay");
});
