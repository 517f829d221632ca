import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import type { AwsFacts } from "../../analysis/aws.ts";
import { judge, type Requirement } from "../../analysis/conditions/index.ts";
import { HELD_PROCESSES, HOLD_TAG } from "../../analysis/vpc/copy/hold.ts";
import type { Handover } from "../../analysis/vpc/copy/owner-report.ts";
import { withClusterGroups } from "../../analysis/vpc/select.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { setHolds, type HoldSpec } from "../../commands/owner/hold-groups.ts";
import { report } from "../../commands/owner/owner-report.ts";
import { SUSPENDED_FOR_DRAIN } from "../../plans/vpc/processes.ts";
import { withCertificates } from "../cluster/fake-server.ts";
import { testContext } from "./context.ts";
import { refusal } from "./drain-kit.ts";
import { ACCESS } from "./fake-aws.ts";
import { world } from "./vpc-kit.ts";

withCertificates();

const GROUPS = { groups: ["old-a", "deleted"] };
const OWNED = { ...GROUPS, owner: "kops" } as const;
const HANDOVER: Handover = {
  ...OWNED,
  vpc: "old",
  newVpc: "new",
  securityGroups: [],
  routeTables: [],
  peered: true,
  ingresses: [
    {
      namespace: "edge",
      service: "nginx",
      twin: "nginx-2",
      oldBalancer: "ingress-old",
      loadBalancer: "ingress-new",
      names: ["*.example.com"],
    },
  ],
};

async function owned() {
  const { fake, aws } = await world();
  const original = aws.group("old-a", {
    min: 2,
    suspended: ["AZRebalance"],
    tags: { "kops.k8s.io/instancegroup": "nodes" },
  });
  let context = testContext(fake.server.api);
  return {
    aws,
    original,
    loseOut: () => {
      context = testContext(fake.server.api);
    },
    run: (hold: HoldSpec["hold"], mayLaunch?: boolean) =>
      setHolds(context, { aws: ACCESS, ...GROUPS, hold, mayLaunch }, aws, 1),
    findings: async (
      condition: Requirement["condition"],
      params: Record<string, unknown>,
      more: Partial<AwsFacts> = {},
    ) => {
      const seen = { inventory: await readInventory(context.api), aws: { ...(await aws.facts()), ...more } };
      return judge({ ...seen, now: "2026-01-01T00:00:00Z" }, { condition, with: params } as Requirement);
    },
    text: async (more: Partial<Handover> = {}) => {
      await report(context, { ...HANDOVER, ...more }, aws);
      return readFileSync(path.join(context.out, "OWNER.md"), "utf8");
    },
  };
}

describe.concurrent("hold-groups", () => {
  it("covers the processes that a drain suspends", () => {
    expect(HELD_PROCESSES).toEqual(expect.arrayContaining([...SUSPENDED_FOR_DRAIN]));
  });

  it("records before each change, and makes none twice", async () => {
    const { aws, run } = await owned();
    expect((await run("launches")).summary).toContain("not found: deleted");
    expect(aws.group("old-a").min).toBe(2);
    await run("shrink");
    await run("shrink");
    expect(aws.log).toEqual(["tagGroup old-a", "suspend old-a", "tagGroup old-a", "setMinimum old-a"]);
    expect(aws.group("old-a").tags[HOLD_TAG]).toMatch(/^[\w +=.:/@-]{1,256}$/);
  });

  it.each([0, 1, 2, 3, 4, 5, 6])(
    "restores the group after a crash at change %i that loses the journal",
    async (changes) => {
      const { aws, run, loseOut, original } = await owned();
      let crashes = 0;
      aws.onCall = () => {
        if (aws.log.length === changes && crashes++ === 0) throw new Error("killed");
      };
      for (const hold of ["shrink", "none"] as const)
        await run(hold).catch(() => {
          loseOut();
          return run(hold);
        });
      expect(crashes).toBeGreaterThan(0);
      expect(aws.group("old-a")).toEqual(original);
    },
  );

  it("uses the journal if the owner's tool removed the tag", async () => {
    const { aws, run, original } = await owned();
    await run("shrink");
    aws.group("old-a", { tags: original.tags });
    await run("none");
    expect(aws.group("old-a")).toEqual(original);
  });

  it.each([
    [{ desired: 0, instances: [] }, false, 0],
    [{ desired: 0, instances: [] }, true, 2],
    [{ desired: 0, max: 0, instances: [] }, true, 0],
    [{ min: 1 }, false, 1],
  ])("releases a group with %j and mayLaunch %s at minimum %i", async (state, mayLaunch, min) => {
    const { aws, run } = await owned();
    await run("shrink");
    aws.group("old-a", state);
    await run("none", mayLaunch);
    expect(aws.group("old-a")).toMatchObject({ min, suspended: ["AZRebalance"] });
  });

  it("refuses an edited tag", async () => {
    const { aws, run } = await owned();
    aws.group("old-a", { tags: { [HOLD_TAG]: "since=2026-01-01 size=1/1/1 min=0 resume=Terminate" } });
    expect((await refusal(run("none"))).findings).toMatchObject([{ code: "HOLD-UNREADABLE" }]);
    expect(aws.log).toEqual([]);
  });

  it("stops if a controller keeps resuming the processes", async () => {
    const { aws, run } = await owned();
    aws.onCall = () => void aws.group("old-a", { suspended: [] });
    expect((await refusal(run("launches"))).findings).toMatchObject([{ code: "GROUP-NOT-HELD" }]);
  });
});

describe.concurrent("the owner's resources", () => {
  it("are reported if the tool reverts a hold", async () => {
    const { aws, run, findings, original } = await owned();
    await run("launches");
    expect(await findings("groups-held", OWNED)).toEqual([]);
    expect(await findings("groups-released", GROUPS)).toMatchObject([{ code: "GROUP-STILL-HELD" }]);
    aws.group("old-a", original);
    const [finding] = await findings("groups-held", OWNED);
    expect(finding?.repair).toMatch(
      /resume=Launch\+Alarm.* && .*name old-a --scaling-processes Launch Alarm/,
    );
    expect(await findings("groups-released", GROUPS)).toEqual([]);
  });

  it.each([
    ["kops", "kops edit instancegroup nodes"],
    ["cluster-api", "delete machinepool"],
    ["terraform", "max_size"],
    ["elsewhere", "name old-a"],
  ])("are given up in the terms of %s", async (owner, words) => {
    const { aws, findings } = await owned();
    aws.group("old-a", { min: 0, desired: 0, max: 1 });
    expect((await findings("groups-given-up", { ...GROUPS, owner }))[0]?.repair).toContain(words);
    expect((await findings("groups-given-up", { ...GROUPS, owner }))[0]?.repair).toContain("kubectl drain");
    aws.group("old-a", { max: 0 });
    expect(await findings("groups-given-up", { ...GROUPS, owner })).toEqual([]);
    expect(await findings("owner-paused", { ...GROUPS, owner })).toMatchObject([{ severity: "warn" }]);
  });

  it.each([
    ["ingress", "pcx-1", []],
    ["egress", "pcx-1", ["security group nodes (sg-1)"]],
    ["ingress", "nat-1", ["route table rtb-1"]],
  ] as const)(
    "with an %s rule and a route over %s lack entries in %j",
    async (direction, target, subjects) => {
      const { findings } = await owned();
      const found = await findings(
        "rules-kept",
        {
          owner: "terraform",
          securityGroups: ["sg-1"],
          newVpc: "new",
          newGroup: "workers",
          routeTables: ["rtb-1"],
          newCidrs: ["10.1.0.0/16"],
        },
        {
          securityGroups: [
            {
              id: "sg-1",
              name: "nodes",
              vpcId: "vpc-old",
              references: [{ groupId: "sg-2", direction, protocol: "-1", ports: null }],
            },
            { id: "sg-2", name: "workers", vpcId: "vpc-new", references: [] },
          ],
          routeTables: [
            {
              id: "rtb-1",
              vpcId: "vpc-old",
              main: true,
              subnetIds: [],
              routes: [{ destination: "10.1.0.0/16", target, active: true }],
            },
          ],
        },
      );
      expect(found.map(({ subject }) => subject)).toEqual(subjects);
    },
  );

  it("count as the cluster's only if their group is listed", async () => {
    const { aws } = await owned();
    const { groups, instances } = withClusterGroups(await aws.facts(), { clusterTag: "mine", ...GROUPS });
    expect(
      [...groups, ...instances].filter(({ tags }) => tags["KubernetesCluster"] === "mine"),
    ).toMatchObject([{ name: "old-a" }, { id: "i-old-1" }, { id: "i-old-2" }]);
  });
});

describe.concurrent("owner-report", () => {
  it("calls a group restored only if AWS shows it", async () => {
    const { aws, run, text, loseOut } = await owned();
    await run("shrink");
    loseOut();
    expect(await text()).toContain("**Not restored:** Launch is suspended");
    aws.group("old-a", { desired: 0, max: 0 });
    await run("none");
    expect(await text()).toMatch(/`old-a`: .* from \S+Z to \S+Z \(.* min\)\. Restored\./);
    expect(await text()).toContain("size is 0/0/0 and was 2/2/10");
  });

  it("publishes the new address before it removes the old load balancer", async () => {
    const { text } = await owned();
    expect(await text()).toMatch(/1\. .*target=new\.elb\.example.*\n2\. Remove load balancer `ingress-old`/);
  });

  it("covers a control plane without a load balancer", async () => {
    const { text } = await owned();
    const moved = await text({
      controlPlane: { groups: ["masters"], securityGroup: "sg-1", names: [] },
      peered: false,
    });
    expect(moved).toContain("The etcd volumes");
    expect(moved).not.toMatch(/API load balancer|peering connection/);
  });

  it("keeps a name inside its code span", async () => {
    const { text } = await owned();
    expect(await text({ vpc: "a`\n# b" })).toContain("VPC `` a` # b ``\n");
  });
});
