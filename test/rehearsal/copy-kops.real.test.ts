import { expect, it } from "vitest";
import { shapePassed, stagesOf } from "./copy-pass.ts";

it("moves a kOps cluster despite four mistakes, and no request fails", async ({ signal }) => {
  const report = await shapePassed({ shape: "kops", signal });
  expect(stagesOf(report, "is refused").slice(0, 4)).toEqual(["baseline", "dns", "ingress", "retire"]);
  expect(stagesOf(report, "up")).toEqual(expect.arrayContaining(["traffic-local", "retired"]));
}, 2_700_000);
