/** What a preview says of creates that an earlier `up` left open. */
import { expect, test, vi } from "vitest";
import { ProcessError } from "../../cluster/process.ts";
import { PulumiError, type StackEngine } from "../../cluster/pulumi.ts";
import { readStackState } from "../../plans/state.ts";
import { COMMAND, FakeEngine, VPC, wire, type Wire } from "../commands/recover-kit.ts";

const pendingFindings = async (...args: Parameters<typeof readStackState>) =>
  (await readStackState(...args)).findings;
const engine = (...creating: Wire[]): FakeEngine => new FakeEngine([], creating, new Map());

test("one of AWS holds the next stage, and the command that helps is named", async () => {
  const found = await pendingFindings(engine(wire(COMMAND, "gate"), wire(VPC, "new-vpc")), "prod");
  expect(found).toMatchObject([{ code: "CREATES-PENDING", severity: "hold" }]);
  expect(found[0]?.message).toMatch(/while creating new-vpc$/);
  expect(found[0]?.repair).toContain("`make recover STACK=prod`");
});

test("many are counted, not listed", async () => {
  const many = Array.from({ length: 72 }, (_, index) => wire(VPC, `vpc-${index}`));
  const [found] = await pendingFindings(engine(...many), "prod");
  expect(found?.message).toMatch(/creating vpc-0, vpc-1, vpc-2, vpc-3, vpc-4, and 67 more$/);
});

test("commands and objects in the cluster may be made again: they hold nothing", async () => {
  const again = [wire(COMMAND, "gate"), wire("kubernetes:core/v1:ConfigMap", "record")];
  expect(await pendingFindings(engine(...again), "prod")).toEqual([]);
});

test("a stack that was never updated has none", async () => {
  const fresh = engine();
  fresh.exported = () => Promise.resolve('{"version":3,"deployment":null}');
  expect(await pendingFindings(fresh, "prod")).toEqual([]);
});

test("an unreadable state is refused, because adopted settings would be lost", async () => {
  const lost: Pick<StackEngine, "exported"> = {
    exported: () => Promise.reject(new ProcessError("'pulumi' cannot be started: spawn pulumi ENOENT")),
  };
  expect(await pendingFindings(lost, "prod")).toMatchObject([
    { code: "CREATES-UNKNOWN", severity: "refuse", repair: expect.stringMatching(/on PATH/) as string },
  ]);
});

test("a plan that can do without the state only warns if it is unreadable", async () => {
  const lost = { exported: () => Promise.reject(new ProcessError("'pulumi' cannot be started")) };
  expect(await pendingFindings(lost, "prod", false)).toMatchObject([
    { code: "CREATES-UNKNOWN", severity: "warn" },
  ]);
});

test("the attempt is the highest with which any command has run", async () => {
  const gates = [3, 7, 5].map((attempt) =>
    wire(COMMAND, `gate-${attempt}`, { inputs: { triggers: ["drain", attempt] } }),
  );
  const state = await readStackState(new FakeEngine([wire(VPC, "vpc"), ...gates], [], new Map()), "prod");
  expect(state.attempt).toBe(7);
});

test("an export that fails while the engine writes the state is repeated", async () => {
  const racing = engine();
  vi.spyOn(racing, "exported").mockRejectedValueOnce(new PulumiError("failed to load checkpoint: EOF"));
  expect(await pendingFindings(racing, "prod")).toEqual([]);
});

test("an export that keeps failing is reported with its cause", async () => {
  const denied = {
    exported: () => Promise.reject(new PulumiError("export failed:\n\nerror: AccessDenied\n")),
  };
  const [found] = await pendingFindings(denied, "prod");
  expect(found?.message).toMatch(/export failed: error: AccessDenied$/u);
});
