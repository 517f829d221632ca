/** The requirements that gates and checks of the plan `upgrade` share. */
import type { RolloutStage } from "../../analysis/artefacts/rollout.ts";
import type { ArtefactExpectation } from "../../analysis/conditions/artefact.ts";
import type { Requirement } from "../../analysis/conditions/index.ts";
import { skipsEtcd } from "../../analysis/etcd/upgrade.ts";
import type { CarriedFacts } from "../facts.ts";
import { budgetsHealthy, drainAllowed, nodesReady, workloadsReady } from "../requirements.ts";
import { acceptedEtcd, type Settings } from "./settings.ts";

export type Requirements = ReturnType<typeof requirementsOf>;

export function requirementsOf({ config, controlPlane }: Settings, facts: CarriedFacts) {
  const { drill, target } = config;
  const flags = config.machine.kubeadmFlags;
  const skipEtcd = skipsEtcd(flags?.apply) && (controlPlane.length === 1 || skipsEtcd(flags?.node));
  return {
    nodesReady,
    workloadsReady,
    budgetsHealthy,
    nodesAsReviewed: {
      condition: "nodes-as-reviewed",
      with: { nodes: Object.fromEntries(facts.nodes.map((node) => [node.name, node.uid])), target },
      says: "the nodes match the inventory",
    },
    drillReady: {
      condition: "workload-ready",
      with: { namespace: drill.namespace, name: drill.name, kind: "Deployment", replicas: drill.replicas },
      says: `Deployment ${drill.namespace}/${drill.name} has ${drill.replicas} Ready pods`,
    },
    drillBudget: {
      condition: "budget-present",
      with: { namespace: drill.namespace, name: `${drill.name}-pdb`, minAvailable: drill.minAvailable },
      says: `PodDisruptionBudget ${drill.name}-pdb keeps ${drill.minAvailable} available`,
    },
    drillNodeEmpty: {
      condition: "node-empty",
      with: { nodes: [drill.node], acknowledge: config.drain.acknowledge },
      says: `nothing is left to evict on ${drill.node}`,
    },
    upgradePath: {
      condition: "upgrade-path",
      with: { target, ...(skipEtcd && { skipEtcd }), ...acceptedEtcd(config) },
      says: `the version-skew policy and etcd allow a direct upgrade to ${target}`,
    },
    etcdHealthy: {
      condition: "etcd-healthy",
      with: { endpoints: [...config.etcd.endpoints] },
      says: "every etcd member is a healthy voter of the same cluster",
    },
    skewSupported: {
      condition: "skew-supported",
      with: {},
      says: "every kubelet is within the version-skew policy",
    },
    noneCordoned: { condition: "only-cordoned", with: { allowed: [] }, says: "every node is schedulable" },
    onlyCordoned: (...allowed: string[]) => ({
      condition: "only-cordoned",
      with: { allowed },
      says: `no node except ${allowed.join(", ")} is cordoned`,
    }),
    artefact: (expectation: ArtefactExpectation) => ({
      condition: "artefact",
      with: expectation,
      says: `${expectation.name} exists and is correct`,
    }),
    drainAllowed: (nodes: readonly string[]) => drainAllowed(nodes, config.drain.acknowledge),
    apiServersUpgraded: (nodes: readonly string[]) => ({
      condition: "control-plane-version",
      with: { nodes: [...nodes], version: target },
      says: `the API server on ${nodes.join(", ")} is at ${target}`,
    }),
    kubeletsUpgraded: ({ stage, nodes }: RolloutStage) => ({
      condition: "kubelet-version",
      with: { nodes: [...nodes], version: target },
      says: `${stage} (${nodes.join(", ")}) reports kubelet ${target}`,
    }),
  } satisfies Record<string, Requirement | ((...args: never[]) => Requirement)>;
}
