/** Where etcd is asked while its members move. */
import { expect, it } from "vitest";
import { EtcdAccess, EtcdTool } from "../../cluster/etcd/tool.ts";
import { withCleanup } from "../cluster/cleanup.ts";
import { FakeCluster } from "../cluster/fake-cluster.ts";
import { mustNotBeCalled, throttles } from "./aws-behaviours.ts";
import { ACCESS, FakeAws } from "./fake-aws.ts";

withCleanup();

const { signal } = new AbortController();
const MEMBERS = { aws: ACCESS, groups: ["cp-a", "cp-b"], scheme: "https", port: 2379 };
const FOLLOWING = EtcdAccess.parse({ endpoints: ["https://10.0.0.1:2379"], members: MEMBERS });

function machines(): FakeAws {
  const aws = new FakeAws(new FakeCluster());
  aws.worker("a", "old", { group: "cp-a", ip: "10.0.0.1", joined: false });
  aws.worker("b", "new", { group: "cp-b", ip: "10.1.0.2", joined: false });
  aws.worker("other", "new", { group: "general", ip: "10.1.0.9", joined: false });
  return aws;
}

it("is where the instances of its groups run, at each moment", async () => {
  const aws = machines();
  const tool = new EtcdTool(FOLLOWING, { signal, aws });
  expect(await tool.endpoints()).toEqual(["https://10.0.0.1:2379", "https://10.1.0.2:2379"]);
  aws.end("i-a");
  expect(await tool.endpoints()).toEqual(["https://10.1.0.2:2379"]);
  aws.worker("a2", "new", { group: "cp-a", ip: "10.1.0.1", joined: false });
  expect(await tool.endpoints()).toEqual(["https://10.1.0.1:2379", "https://10.1.0.2:2379"]);
});

it("is where the config says when its members do not move: AWS is not asked", async () => {
  const access = EtcdAccess.parse({ endpoints: ["https://10.0.0.1:2379"] });
  expect(await new EtcdTool(access, { signal, aws: mustNotBeCalled }).endpoints()).toEqual(access.endpoints);
});

it("is nowhere when none of them runs, or when AWS does not say", async () => {
  const aws = machines();
  const tool = new EtcdTool(FOLLOWING, { signal, aws });
  aws.onCall = throttles("instances");
  await expect(tool.endpoints()).rejects.toMatchObject({ finding: { code: "AWS-THROTTLED" } });
  aws.end("i-a");
  aws.end("i-b");
  await expect(tool.endpoints()).rejects.toThrow(
    "no instance is running in the Auto Scaling groups cp-a, cp-b",
  );
});
