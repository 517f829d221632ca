/** Confirms that the cluster, its nodes and its etcd are still the ones that were reviewed. */
import type { V1Node } from "@kubernetes/client-node";
import { BOUND_CLUSTER, BOUND_NODE } from "../../analysis/documents/bound.ts";
import type { CommandDocument } from "../../analysis/documents/command.ts";
import { defineRule, type Finding } from "../../analysis/finding.ts";
import type { Api } from "../../cluster/api.ts";
import { mapConcurrently } from "../../cluster/concurrency.ts";

const BOUND_INSTANCE = defineRule({
  code: "BOUND-INSTANCE",
  severity: "refuse",
  rule: "a plan is bound to the instances behind the nodes that it touches, because a new instance can take over a Node",
  repair: "run the preview again, and check which instance now backs the node",
});

const BOUND_ETCD = defineRule({
  code: "BOUND-ETCD",
  severity: "refuse",
  rule: "an irreversible step is bound to the etcd members that were reviewed, because a snapshot of another cluster cannot undo it",
  repair:
    "run the preview again, and check that the members are the expected ones: etcdctl member list -w table",
});

/** Hundreds of nodes may be bound. */
const REQUESTS_AT_ONCE = 16;

/** @param nodesMayBeGone  accept a missing node, but still report one with the same name and a different UID */
export async function identityFindings(
  api: Api,
  bound: CommandDocument["bound"],
  nodesMayBeGone = false,
): Promise<Finding[]> {
  const findings: Finding[] = [];
  if (bound.clusterUid !== null) {
    const system = await api.get<{ metadata?: { uid?: string } }>("/api/v1/namespaces/kube-system");
    const uid = system.metadata?.uid ?? "";
    if (uid !== bound.clusterUid) {
      findings.push(
        BOUND_CLUSTER(`cluster at ${api.server}`, `has UID ${uid}, but ${bound.clusterUid} was reviewed`),
      );
    }
  }
  const nodes = await mapConcurrently(Object.entries(bound.nodes), REQUESTS_AT_ONCE, async ([name, uid]) => ({
    name,
    uid,
    live: await api.find<V1Node>(`/api/v1/nodes/${name}`),
  }));
  for (const { name, uid, live } of nodes) {
    if (live === null && nodesMayBeGone) continue;
    if (live?.metadata?.uid === uid) {
      findings.push(...machineFindings(name, bound.instances?.[name], live.spec?.providerID));
      continue;
    }
    const message =
      live === null
        ? "was deleted after the review"
        : `was replaced after the review (UID ${live.metadata?.uid ?? "none"}, reviewed ${uid})`;
    findings.push(BOUND_NODE(`Node ${name}`, message));
  }
  return findings;
}

function machineFindings(name: string, reviewed: string | undefined, live: string | undefined): Finding[] {
  if (reviewed === undefined || reviewed === live) return [];
  return [
    BOUND_INSTANCE(
      `Node ${name}`,
      `now belongs to a different machine (${live ?? "none"}, reviewed ${reviewed})`,
    ),
  ];
}

/** The IDs are hexadecimal. */
export interface EtcdIdentity {
  readonly endpoint: string;
  readonly clusterId: string;
  readonly memberId: string;
}

/** @param live  the endpoints that answered. The gate checks that all of them do. */
export function etcdFindings(
  reviewed: CommandDocument["bound"]["etcd"],
  live: readonly EtcdIdentity[],
): Finding[] {
  if (reviewed === undefined) return [];
  return live
    .filter(
      ({ clusterId, memberId }) => clusterId !== reviewed.clusterId || !reviewed.members.includes(memberId),
    )
    .map(({ endpoint, clusterId, memberId }) =>
      BOUND_ETCD(
        `etcd ${endpoint}`,
        `is member ${memberId} of cluster ${clusterId}, but members ${reviewed.members.join(", ")} of ${reviewed.clusterId} were reviewed`,
      ),
    );
}
