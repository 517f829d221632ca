import { expect, it } from "vitest";
import { shapePassed, stagesOf } from "./copy-pass.ts";

it("refuses a Cluster API cluster until it is repaired, and leaves no trace on the way back", async ({
  signal,
}) => {
  const report = await shapePassed({ shape: "cluster-api", last: "workers", signal });
  expect(stagesOf(report, "is refused")).toEqual(["baseline"]);
  expect(stagesOf(report, "back")).toEqual(["shared", "network", "baseline"]);
}, 900_000);
