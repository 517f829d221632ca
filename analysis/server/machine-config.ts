/** Decides whether the new machine's config fits this cluster's control plane, before it is applied. */
import { defineRule, type Finding } from "../finding.ts";
import { configFormFindings } from "./config-form.ts";
import type { MachineConfigFacts } from "./facts.ts";
import { ETCD_URL_ARGS, ownAddressFindings, type Addresses } from "./own-addresses.ts";

export interface JoinQuestion {
  /** The config of the running control plane. */
  readonly old: MachineConfigFacts;
  readonly candidate: MachineConfigFacts;
  /** The name that the new machine must have. */
  readonly node: string;
  /** Names of the other machines. */
  readonly taken: readonly string[];
  /** The Talos release of all machines. */
  readonly release: string;
  readonly addresses: Addresses;
}

const SUBJECT = "machines.new.config";

/** Machines that differ here are in two clusters, or cannot read each other's data. */
const IDENTITY = [
  "machine.token",
  "machine.ca",
  "cluster.id",
  "cluster.secret",
  "cluster.token",
  "cluster.ca",
  "cluster.aggregatorCA",
  "cluster.serviceAccount",
  "cluster.secretboxEncryptionSecret",
  "cluster.aescbcEncryptionSecret",
  "cluster.etcd",
  "cluster.network",
  "cluster.controlPlane",
  "cluster.apiServer.extraArgs.service-account-issuer",
  "cluster.apiServer.extraArgs.api-audiences",
  "DiscoveryIdentityConfig",
  "KubeAPIServerCAConfig",
  "KubeAggregatorCAConfig",
  "KubeEtcdEncryptionConfig",
  "KubeNetworkConfig",
];

/** These settings describe one machine, although they are in the section `cluster` (Talos Linux, v1alpha1_types.go). */
const PER_MACHINE = [
  "cluster.allowSchedulingOnControlPlanes",
  "cluster.allowSchedulingOnMasters",
  "cluster.apiServer.certSANs",
  "cluster.apiServer.extraArgs.advertise-address",
  "cluster.etcd.subnet",
  "cluster.etcd.advertisedSubnets",
  "cluster.etcd.listenSubnets",
  ...ETCD_URL_ARGS.map((name) => `cluster.etcd.extraArgs.${name}`),
];

const isBelow = (roots: readonly string[], path: string): boolean =>
  roots.some((root) => `${path}.`.startsWith(`${root}.`));

export const joinConfigFindings = (question: JoinQuestion): Finding[] => [
  ...validityFindings(question),
  ...configFormFindings(SUBJECT, question.candidate),
  ...differenceFindings(question),
  ...roleFindings(question.candidate),
  ...nameFindings(question),
  ...ownAddressFindings(SUBJECT, question.old, question.candidate, question.addresses),
  ...installerFindings(question),
];

const JOIN_HOSTNAME = defineRule({
  code: "JOIN-HOSTNAME",
  severity: "refuse",
  rule: "Talos refuses a config that sets the hostname in two ways (Talos Linux, config/types/network/hostname.go)",
  repair: "set the hostname only in the HostnameConfig document",
});

const JOIN_INVALID = defineRule({
  code: "JOIN-INVALID",
  severity: "refuse",
  rule: "a machine accepts only a valid config",
  repair: "run talosctl validate on the config and fix what it reports",
});

function validityFindings({
  candidate: { hostnameConflict = [], invalidFile },
  node,
}: JoinQuestion): Finding[] {
  if (hostnameConflict.length > 0)
    return [
      JOIN_HOSTNAME(SUBJECT, `has ${hostnameConflict.join(" and ")}`, {
        repair: `set hostname: ${node} in the HostnameConfig document; remove its auto, machine.network.hostname and machine.features.stableHostname`,
      }),
    ];
  if (invalidFile === undefined) return [];
  return [
    JOIN_INVALID(
      SUBJECT,
      "is rejected by talosctl validate. The reason is not shown here, because it may quote keys",
      { repair: `run talosctl validate --mode=cloud --config='${invalidFile}' and fix what it reports` },
    ),
  ];
}

const JOIN_OTHER_CLUSTER = defineRule({
  code: "JOIN-OTHER-CLUSTER",
  severity: "refuse",
  rule: "a second control plane must have the same keys, endpoint, network and etcd settings as the first (Talos Linux, machine configuration)",
  repair:
    "copy the old machine's config (talosctl get machineconfig v1alpha1) and change only the machine's own settings (docs/server.md)",
});

const JOIN_DIFFERS = defineRule({
  code: "JOIN-DIFFERS",
  severity: "warn",
  rule: "both control planes should have the same cluster-wide settings (Talos Linux, machine configuration)",
  repair: JOIN_OTHER_CLUSTER.repair,
});

function differenceFindings({ old, candidate }: JoinQuestion): Finding[] {
  const difference = (path: string): string =>
    candidate.shared[path] === undefined
      ? `has no ${path}`
      : old.shared[path] === undefined
        ? `has ${path}, which the running control plane does not have`
        : `differs from the running control plane in ${path}`;
  return Object.keys({ ...old.shared, ...candidate.shared })
    .sort()
    .filter((path) => !isBelow(PER_MACHINE, path) && old.shared[path] !== candidate.shared[path])
    .map((path) => (isBelow(IDENTITY, path) ? JOIN_OTHER_CLUSTER : JOIN_DIFFERS)(SUBJECT, difference(path)));
}

const NO_BALANCER = "node.kubernetes.io/exclude-from-external-load-balancers";

const JOIN_TYPE = defineRule({
  code: "JOIN-TYPE",
  severity: "refuse",
  rule: "the new machine must be installed as a control plane, because its type is not changed later",
  repair: "set machine.type: controlplane",
});

const JOIN_NO_PODS = defineRule({
  code: "JOIN-NO-PODS",
  severity: "refuse",
  rule: "Talos taints control planes unless their config says otherwise (cluster.allowSchedulingOnControlPlanes)",
  repair: "set cluster.allowSchedulingOnControlPlanes: true in the new machine's config",
});

const JOIN_NO_BALANCER = defineRule({
  code: "JOIN-NO-BALANCER",
  severity: "warn",
  rule: `load balancers skip nodes with the label ${NO_BALANCER}, which talosctl gen config gives every control plane (Talos Linux, pkg/machinery/config/generate)`,
  repair: "remove the label from the config if you use Services of type LoadBalancer",
});

function roleFindings({ type, takesPods, nodeLabels, kinds = [] }: MachineConfigFacts): Finding[] {
  const findings: Finding[] = [];
  if (type !== "controlplane") findings.push(JOIN_TYPE(SUBJECT, `is for a machine of type '${type}'`));
  if (!takesPods) {
    const repair = kinds.includes("KubeNodeConfig")
      ? "remove node-role.kubernetes.io/control-plane from the taints of its KubeNodeConfig"
      : undefined;
    findings.push(
      JOIN_NO_PODS(SUBJECT, "keeps pods off the new machine, which must run them all", { repair }),
    );
  }
  if (NO_BALANCER in nodeLabels)
    findings.push(
      JOIN_NO_BALANCER(SUBJECT, `sets the label ${NO_BALANCER} on the only node that will remain`),
    );
  return findings;
}

const JOIN_NAME = defineRule({
  code: "JOIN-NAME",
  severity: "refuse",
  rule: "the new Node and etcd member must both be named machines.new.node, and no old machine may have that name. Talos removes a member of the same name when the new one joins, even the only voter (Talos Linux, services/etcd.go)",
  repair: "make machines.new.node equal to the hostname without its domain",
});

const withoutDomain = (hostname: string): string => hostname.replace(/\..*/, "");

/**
 * The etcd member is named after the hostname without its domain (controllers/etcd/spec.go). So is the Node, unless `registerWithFQDN` is
 * set (controllers/k8s/nodename.go).
 */
function nameFindings({ candidate: { hostname, registersWithFqdn }, node, taken }: JoinQuestion): Finding[] {
  if (hostname === null)
    return [JOIN_NAME(SUBJECT, "gives the machine no hostname", { repair: `set its hostname to ${node}` })];
  const member = withoutDomain(hostname);
  if (taken.map(withoutDomain).includes(member))
    return [
      JOIN_NAME(SUBJECT, `names the machine '${member}', which is the name of an old machine`, {
        repair:
          "give it a hostname that differs before the first dot, and set machines.new.node to that part",
      }),
    ];
  if (registersWithFqdn === true && member !== hostname)
    return [
      JOIN_NAME(SUBJECT, `names the Node '${hostname}' and the etcd member '${member}'`, {
        repair: `remove registerWithFQDN, and set machines.new.node to ${member}`,
      }),
    ];
  return member === node ? [] : [JOIN_NAME(SUBJECT, `names the machine '${member}', not '${node}'`)];
}

const JOIN_VERSION = defineRule({
  code: "JOIN-VERSION",
  severity: "refuse",
  rule: "all machines must run the same Talos release while one joins",
  repair: "set machine.install.image to an installer of the cluster's release",
});

const JOIN_VERSION_UNKNOWN = defineRule({
  code: "JOIN-VERSION-UNKNOWN",
  severity: "warn",
  rule: "all machines must run the same Talos release while one joins, and only the installer's tag shows its release",
  repair: "check which release the digest belongs to, then add the tag before the digest",
});

/** An image reference is `host[:port]/name[:tag][@digest]`. */
function installerFindings({ candidate: { installer }, release }: JoinQuestion): Finding[] {
  if (installer === null) return [];
  const [name = "", digest] = installer.split("@");
  const tag = /:([^:/]+)$/.exec(name)?.[1];
  if (tag === release) return [];
  if (tag === undefined && digest !== undefined)
    return [
      JOIN_VERSION_UNKNOWN(SUBJECT, `installs ${installer}, and a digest does not show the release`, {
        repair: `check that the digest belongs to ${release}, then write ${name}:${release}@${digest}`,
      }),
    ];
  return [JOIN_VERSION(SUBJECT, `installs ${installer}, but the cluster runs ${release}`)];
}
