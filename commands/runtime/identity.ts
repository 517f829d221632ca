/** What was reviewed is what is changed: cluster and node identities are read again before a command does anything. */
import type { V1Node } from "@kubernetes/client-node";
import { refuse, type Finding } from "../../analysis/finding.ts";
import type { Api } from "../../cluster/api.ts";
import { sideBySide } from "../../cluster/side-by-side.ts";
import type { CommandDocument } from "../../analysis/documents/command.ts";

/** Hundreds of nodes may be bound. */
const REQUESTS_AT_ONCE = 16;

/** @param nodesMayBeGone  then only a node of the same name and another UID is a finding */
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
      findings.push({
        code: "BOUND-CLUSTER",
        severity: "refuse",
        subject: `cluster at ${api.server}`,
        message: `its identity is ${uid}, reviewed was ${bound.clusterUid}`,
        rule: "a plan is bound to the UID of the cluster's namespace kube-system",
        repair: "point cluster.kubeconfig and cluster.context to the cluster of this stack",
      });
    }
  }
  const nodes = await sideBySide(Object.entries(bound.nodes), REQUESTS_AT_ONCE, async ([name, uid]) => ({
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
    findings.push({
      code: "BOUND-NODE",
      severity: "refuse",
      subject: `Node ${name}`,
      message:
        live === null
          ? "is gone since the review"
          : `is another node than reviewed (UID ${live.metadata?.uid ?? "none"}, reviewed ${uid})`,
      rule: "a plan is bound to the UIDs of the nodes it touches: a name alone may be reused",
      repair: "review the plan again: the inventory no longer fits this cluster",
    });
  }
  return findings;
}

function machineFindings(name: string, reviewed: string | undefined, live: string | undefined): Finding[] {
  if (reviewed === undefined || reviewed === live) return [];
  return [
    refuse(
      "BOUND-INSTANCE",
      `Node ${name}`,
      `stands for another machine than reviewed (${live ?? "none"}, reviewed ${reviewed})`,
      "a plan is bound to the instances behind the nodes it touches: a new one may take over a Node",
      "preview again, and look at what the node has become",
    ),
  ];
}

/** Ids in hexadecimal. */
export interface EtcdIdentity {
  readonly endpoint: string;
  readonly clusterId: string;
  readonly memberId: string;
}

/** @param live  of every endpoint that answers; that all do is for the gate to say */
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
      refuse(
        "BOUND-ETCD",
        `etcd ${endpoint}`,
        `is member ${memberId} of cluster ${clusterId}, reviewed were ${reviewed.members.join(", ")} of ${reviewed.clusterId}`,
        "what cannot be undone is bound to the members of etcd: a snapshot of another cluster is no way back",
        "preview again, and see whether these are the members that should be there: etcdctl member list -w table",
      ),
    );
}
