/** Every condition of the registry: when it holds, when it does not, and when it was not given what it looks at. */
import { describe, expect, it } from "vitest";
import {
  CONDITIONS,
  judge,
  needsOf,
  type ConditionName,
  type ConditionCall,
} from "../../analysis/conditions/index.ts";
import { world, type Case } from "./case.ts";
import { apiServerCases } from "./api-server-cases.ts";
import { memberCases } from "./member-cases.ts";
import { nodeCases } from "./node-cases.ts";
import { serverCases } from "./server-cases.ts";
import { serverPodCases } from "./server-pod-cases.ts";
import { serverVolumeCases } from "./server-volume-cases.ts";
import { awsCases } from "./vpc-aws-cases.ts";
import { controlPlaneCases } from "./vpc-control-plane-cases.ts";
import { copyCases } from "./vpc-copy-cases.ts";
import { dnsCases } from "./vpc-dns-cases.ts";
import { ingressCases } from "./vpc-ingress-cases.ts";
import { fitCases } from "./vpc-fit-cases.ts";
import { nameCases } from "./vpc-name-cases.ts";
import { leftoverCases } from "./vpc-leftover-cases.ts";
import { foreignTargetCases } from "./vpc-foreign-target-cases.ts";
import { podTrafficCases } from "./vpc-pod-traffic-cases.ts";
import { processCases } from "./vpc-process-cases.ts";
import { reachCases } from "./vpc-reach-cases.ts";
import { securityGroupCases } from "./vpc-security-group-cases.ts";
import { serviceBalancerCases } from "./vpc-service-balancer-cases.ts";
import { trafficCases } from "./vpc-traffic-cases.ts";
import { workerCases } from "./vpc-worker-cases.ts";
import { workloadCases } from "./workload-cases.ts";

const cases: readonly Case[] = [
  ...apiServerCases,
  ...memberCases,
  ...nodeCases,
  ...workloadCases,
  ...serverCases,
  ...serverPodCases,
  ...serverVolumeCases,
  ...awsCases,
  ...leftoverCases,
  ...processCases,
  ...reachCases,
  ...foreignTargetCases,
  ...securityGroupCases,
  ...serviceBalancerCases,
  ...trafficCases,
  ...ingressCases,
  ...controlPlaneCases,
  ...copyCases,
  ...dnsCases,
  ...fitCases,
  ...podTrafficCases,
  ...nameCases,
  ...workerCases,
];

describe("each condition", () => {
  it.each(cases.map((one) => [one.says, one] as const))("%s", (_, one) => {
    const found = judge(one.world, one.demand);
    const seen = found.map((finding) => `${finding.severity} ${finding.code}`);
    const [wanted] = one.finds;
    if (wanted === "*") expect(found.filter((finding) => finding.severity !== "warn")).not.toEqual([]);
    else if (wanted === "~warn") expect(seen.filter((text) => !text.startsWith("warn"))).toEqual([]);
    else if (wanted === "refuse") expect(seen.join()).toContain("refuse ");
    else expect(seen).toEqual(one.finds);
    if (one.names !== undefined) {
      const [first] = found;
      expect(`${first?.subject ?? ""} ${first?.message ?? ""}`).toContain(one.names);
    }
    for (const finding of found) {
      expect([finding.subject, finding.message, finding.rule, finding.repair]).not.toContain("");
    }
  });

  it("is tried here, holding and not holding", () => {
    const tried = (holds: boolean): string[] => [
      ...new Set(
        cases.filter((one) => (one.finds.length === 0) === holds).map((one) => one.demand.condition),
      ),
    ];
    // `owner-paused` cannot hold: it always warns, because nothing shows whether the owner's tool is paused.
    expect([...tried(true), "owner-paused"].sort()).toEqual(Object.keys(CONDITIONS).sort());
    expect(tried(false).sort()).toEqual(Object.keys(CONDITIONS).sort());
  });
});

describe("the registry", () => {
  it("holds these conditions and no others: gates of stacks under way refer to them by name", () => {
    expect(Object.keys(CONDITIONS)).toEqual([
      "api-allows-workers",
      "api-balancer-matches",
      "api-clients",
      "api-served",
      "api-stays",
      "applications-pinned",
      "artefact",
      "attachments-gone",
      "aws-gone",
      "balancer-idle",
      "balancer-serving",
      "balancers-listed",
      "budget-present",
      "budgets-healthy",
      "called-by",
      "capacity-fits",
      "certificate-names",
      "claims-free",
      "claims-on",
      "control-plane-version",
      "copies-kept",
      "cordoned",
      "data-movable",
      "drain-allowed",
      "endpoint-set",
      "etcd-healthy",
      "etcd-members",
      "etcd-volumes-listed",
      "foreign-targets-none",
      "group-nodes-ready",
      "groups-copyable",
      "groups-empty",
      "groups-given-up",
      "groups-held",
      "groups-quiet",
      "groups-released",
      "ingress-adoptable",
      "ingress-matches",
      "join-config-fits",
      "kept-until",
      "kops-names-follow",
      "kube-prism-on",
      "kubelet-version",
      "machine-fits",
      "machine-listens",
      "member-drainable",
      "member-may-join",
      "member-movable",
      "member-volume",
      "members-copyable",
      "members-in",
      "names-gone",
      "names-lead-to",
      "names-on",
      "names-switchable",
      "namespace-own",
      "node-empty",
      "node-size",
      "nodes-as-reviewed",
      "nodes-exist",
      "nodes-gone",
      "nodes-labelled",
      "nodes-ready",
      "nodes-tainted",
      "old-address-unused",
      "old-vpc-matches",
      "only-cordoned",
      "other-etcd-members",
      "other-member-movable",
      "owner-paused",
      "peering-active",
      "peering-gone",
      "peering-unused",
      "pods-reachable",
      "pinned-moved",
      "processes-active",
      "records-point-to",
      "rules-kept",
      "security-group-free",
      "security-group-there",
      "service-balancers-moved",
      "service-balancers-pinned",
      "service-pods-in",
      "service-present",
      "skew-supported",
      "talos-version",
      "targets-healthy",
      "targets-local",
      "targets-none",
      "tokens-renewed",
      "tokens-short-lived",
      "traffic-policy",
      "two-voters",
      "upgrade-path",
      "volume-zones",
      "volumes-fit",
      "volumes-follow",
      "volumes-listed",
      "volumes-retained",
      "vpc-available",
      "vpc-empty",
      "warm-pools-none",
      "workers-drainable",
      "workers-empty",
      "workers-grouped",
      "workload-ready",
      "workloads-ready",
      "zones-associated",
    ]);
  });

  const demandOf = (name: ConditionName): ConditionCall => {
    const found = cases.find((one) => one.demand.condition === name);
    if (found === undefined) throw new Error(`no case of ${name}`);
    return found.demand;
  };

  const demands = new Map(cases.map((one) => [one.demand.condition, one.demand.with]));

  it.each(Object.keys(CONDITIONS) as ConditionName[])(
    "%s takes no parameter that it does not know",
    (name) => {
      const { params } = CONDITIONS[name];
      expect(params.safeParse(demands.get(name)).success).toBe(true);
      expect(params.safeParse({ ...demands.get(name), extra: 1 }).success).toBe(false);
    },
  );

  it("says what has to be read for a condition, and for several together", () => {
    const tainted = demandOf("nodes-tainted");
    const pointing = demandOf("records-point-to");
    expect([...needsOf([tainted])]).toEqual(["aws"]);
    expect([...needsOf([tainted, pointing, demandOf("nodes-ready")])].sort()).toEqual(["aws", "dns"]);
    expect([...needsOf([demandOf("etcd-healthy"), demandOf("artefact")])].sort()).toEqual([
      "artefacts",
      "etcd",
    ]);
  });

  it("asks for all that a condition looks at: without any of it nothing is decided", () => {
    for (const one of cases.filter(({ finds }) => finds.length === 0)) {
      const needs = [...needsOf([one.demand])];
      // `kubeadm` is the only optional need.
      for (const need of needs.filter((name) => name !== "kubeadm")) {
        const { [need]: _left, ...rest } = one.world;
        expect(judge(rest, one.demand), `${one.says}, without ${need}`).toMatchObject([
          { code: "NOT-DECIDED" },
        ]);
      }
      const bare = {
        inventory: one.world.inventory,
        ...Object.fromEntries(needs.map((need) => [need, one.world[need]])),
      };
      expect(judge(bare, one.demand), one.says).toEqual([]);
    }
  });

  it("throws for bad parameters instead of taking them for a condition that holds", () => {
    expect(() => judge(world(), { condition: "cordoned", with: { node: ["a"] } } as never)).toThrow();
  });
});
