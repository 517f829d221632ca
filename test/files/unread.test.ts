/** A part that is in no file never counts as empty. */
import { expect, it } from "vitest";
import { judge } from "../../analysis/conditions/index.ts";
import { missingParts, sourceOf } from "../../analysis/parts.ts";
import { attempt, guarded, required } from "../../analysis/unread.ts";
import { readFiles } from "../../cluster/files/index.ts";
import { list, node } from "./samples.ts";

const { world } = readFiles([
  { name: "nodes.json", text: list(node("old-1")) },
  { name: "vpcs.json", text: '{"Vpcs": []}' },
]);
const { inventory, aws } = guarded(world);

it("decides an analysis that uses only parts that were read", () => {
  expect(attempt(() => [inventory.nodes.length, aws?.vpcs])).toEqual({ decided: true, value: [1, []] });
});

it("names the same sources for a used part as for a declared one", () => {
  const missing = ["pods: kubectl get pods -A -o json", "subnets: aws ec2 describe-subnets"];
  expect(attempt(() => [inventory.pods, aws?.subnets])).toEqual({ decided: false, missing });
  expect(missingParts(world, ["nodes", "pods", "aws.vpcs", "aws.subnets"])).toEqual(missing);
});

it("names every missing need of a condition", () => {
  expect(judge(world, { condition: "etcd-members", with: { voters: 3 } })).toMatchObject([
    { code: "NOT-DECIDED", repair: `provide ${sourceOf("etcd")}; ${sourceOf("members")}` },
  ]);
});

it("keeps a refusal that does not depend on the missing need", () => {
  const withoutAws = readFiles([], { complete: true }).world;
  const params = { vpc: "new", clusterTag: "prod", namespace: "shop", service: "web", atLeast: 1 };
  expect(judge(withoutAws, { condition: "service-pods-in", with: params })).toMatchObject([
    { code: "SERVICE-ABSENT" },
  ]);
});

it("takes undefined as unread, and null as a fact", () => {
  expect(attempt(() => required(world.talos))).toEqual({ decided: false, missing: [] });
  expect(attempt(() => required(null))).toEqual({ decided: true, value: null });
});

it("hides neither a bug nor a use outside an attempt", () => {
  expect(() => attempt(() => BigInt("bug"))).toThrow(SyntaxError);
  expect(() => inventory.pods).toThrow("not read: pods");
});
