/** What the new nodes may reach in the security groups of the old VPC and of the control plane. */
import type { AdmittedGroup, Traffic } from "../../../components/group-admission.ts";
import type { CopyConfig } from "../../../config/vpc-copy.ts";

const tcp = (fromPort: number, toPort: number): Traffic => ({ ipProtocol: "tcp", fromPort, toPort });
const ALL_TCP = tcp(1, 65_535);
const ALL_UDP = { ...ALL_TCP, ipProtocol: "udp" };

/**
 * kOps closes the peer and client ports of the etcd clusters main, events and leases to its nodes. Protocol 4 is IP-in-IP, for
 * Calico and kube-router (kubernetes/kops, awsmodel/firewall.go).
 */
const KOPS_NODES = [
  tcp(1, 2379),
  tcp(2382, 2382),
  tcp(2384, 4000),
  tcp(4003, 4003),
  tcp(4005, 65_535),
  ALL_UDP,
  { ipProtocol: "4", fromPort: -1, toPort: -1 },
];

/** `kops update --prune` revokes a rule for all protocols, but leaves these ranges (awstasks/securitygroup.go, PortRemovalRule). */
const KOPS_MEMBERS = [{ ipProtocol: "-1" }, ALL_TCP, ALL_UDP];

export const workersToMembers = ({ old }: CopyConfig) => (old.owner === "kops" ? KOPS_NODES : undefined);

export const membersToOldMembers = ({ old }: CopyConfig) => (old.owner === "kops" ? KOPS_MEMBERS : undefined);

type OldGroup = AdmittedGroup & { readonly securityGroupId: string };

/** The owner's security groups that allow the new workers at a stage. */
export function oldGroupsAt(config: CopyConfig, reached: (stage: string) => boolean): OldGroup[] {
  const { securityGroup: controlPlane, balancerSecurityGroups, apiPort: port } = config.controlPlane;
  // Workers, load balancer and control plane may share a group, and AWS rejects duplicate rules.
  const own = (ids: readonly string[]) => [...new Set(ids)].filter((id) => id !== controlPlane);
  const oldWorkers = reached("retire") ? [] : own(config.old.securityGroups);
  const groups: OldGroup[] = oldWorkers.map((id) => ({ name: id, securityGroupId: id }));
  if (reached("control-plane-retire")) return groups;
  if (controlPlane !== undefined)
    groups.push({
      name: "control-plane",
      securityGroupId: controlPlane,
      accepts: config.old.securityGroups.includes(controlPlane) ? undefined : workersToMembers(config),
      clients: { port, cidrs: config.new.cidrs },
    });
  // A load balancer answers only on its listeners, and kOps would prune a rule for port 443 alone (awsmodel/api_loadbalancer.go).
  for (const id of own(balancerSecurityGroups))
    groups.push({ name: `api-${id}`, securityGroupId: id, accepts: [ALL_TCP], sends: [] });
  return groups;
}
