import { describe, expect, it } from "vitest";
import { EXCLUDED } from "../../cluster/actions.ts";
import { mark, type MarkSpec } from "../../commands/nodes/mark-workers.ts";
import { readNodes } from "../../commands/nodes/taint-workers.ts";
import { withCertificates } from "../cluster/fake-server.ts";
import { testContext } from "./context.ts";
import { refusal } from "./drain-kit.ts";
import { ACCESS } from "./fake-aws.ts";
import { world, type World } from "./vpc-kit.ts";

withCertificates();

const taint = { key: "migration", value: "migration", effect: "NoSchedule" };
const SPEC = {
  aws: ACCESS,
  vpc: "new",
  groups: ["new-a"],
  taint,
  tainted: true,
  excluded: true,
  timeoutSeconds: 600,
};
const MARKED = ["cluster-migration", "migration"];

const run = ({ fake, aws }: World, more: Partial<MarkSpec> = {}) =>
  mark(testContext(fake.server.api), { ...SPEC, ...more }, aws, 5);

const marks = async ({ fake }: World) =>
  Object.fromEntries(
    (await readNodes(testContext(fake.server.api))).map(({ name, labels, taints }) => [
      name,
      [labels[EXCLUDED] ?? [], taints.map(({ key }) => key)].flat(),
    ]),
  );

describe.concurrent("mark-workers", () => {
  it("sets and removes only its own marks, and changes nothing in AWS", async () => {
    const here = await world(1);
    const node = {
      metadata: { name: "new-3", labels: { [EXCLUDED]: "" } },
      spec: { taints: [{ ...taint, key: "gpu" }] },
    };
    here.aws.worker("new-3", "new", { node });
    const before = await marks(here);
    await run(here);
    expect(await marks(here)).toEqual({
      "old-1": [],
      "new-1": MARKED,
      "new-2": MARKED,
      "new-3": ["", "gpu", "migration"],
    });
    expect((await run(here)).seen["changed"]).toEqual([]);
    await run(here, { tainted: false, excluded: false });
    expect(await marks(here)).toEqual(before);
    expect(here.aws.log).toEqual([]);
  });

  it("waits for a late node, and marks it before it has a provider ID", async () => {
    const here = await world(0);
    here.aws.worker("new-3", "new", { joined: false });
    let reads = 0;
    here.aws.onCall = (call) => {
      if (call === "groups" && ++reads === 3) here.fake.node("new-3");
    };
    await run(here);
    expect(await marks(here)).toMatchObject({ "new-3": MARKED });
  });

  it("names an instance that never joins, after marking the others", async () => {
    const here = await world(0);
    here.aws.worker("new-3", "new", { joined: false });
    const { findings } = await refusal(run(here, { groups: ["new-a", "typo"], timeoutSeconds: 0.01 }));
    expect(findings.map(({ message }) => message)).toEqual(["has 2 of 3 nodes", "does not exist"]);
    expect(findings[0]?.repair).toContain("--instance-id i-new-3");
    expect(await marks(here)).toEqual({ "new-1": MARKED, "new-2": MARKED });
  });

  it("does not overwrite another taint with its key", async () => {
    const here = await world(0);
    here.aws.worker("new-3", "new", { node: { spec: { taints: [{ ...taint, value: "other" }] } } });
    expect((await refusal(run(here))).findings).toMatchObject([{ code: "TAINT-OCCUPIED" }]);
  });
});
