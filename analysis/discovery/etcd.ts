/** Finds etcd's client URLs, and says where its client certificate is. */
import { hostOf } from "../support/hosts.ts";
import { shellWord } from "../support/shell.ts";
import { decide, sortedSet } from "./draft.ts";
import type { Machines } from "./machines.ts";
import type { ClusterSurvey, Program } from "./survey.ts";

/** The folder `out` is not in git, and already holds secrets in its snapshots. */
const FILES = { cacert: "out/etcd/ca.crt", cert: "out/etcd/client.crt", key: "out/etcd/client.key" };
const FLAGS = { cacert: "etcd-cafile", cert: "etcd-certfile", key: "etcd-keyfile" };

/** Source: kOps, docs/operations/etcd_administration.md. */
const KOPS_PORT = 4001;
const KOPS_FILES = {
  cacert: "/srv/kubernetes/kube-apiserver/etcd-ca.crt",
  cert: "/srv/kubernetes/kube-apiserver/etcd-client.crt",
  key: "/srv/kubernetes/kube-apiserver/etcd-client.key",
};
/** Source: Kubernetes, "PKI certificates and requirements". */
const KUBEADM_FILES = {
  cacert: "/etc/kubernetes/pki/etcd/ca.crt",
  cert: "/etc/kubernetes/pki/apiserver-etcd-client.crt",
  key: "/etc/kubernetes/pki/apiserver-etcd-client.key",
};

export function draftEtcd({ programs }: ClusterSurvey, { owner, controlPlane }: Machines) {
  const kops = owner === "kops";
  const named = (wanted: string): Program[] => programs.filter(({ name }) => name === wanted);
  const urls = (program: string, flag: string): string[][] =>
    named(program).map(({ flags }) => flags[flag]?.split(",") ?? []);
  const members = urls("etcd", "advertise-client-urls").flatMap((own) => own.slice(0, 1));
  const external = urls("kube-apiserver", "etcd-servers")
    .flat()
    .filter((url) => !["127.0.0.1", "localhost", "::1", null].includes(hostOf(url)));
  const managed = kops ? controlPlane.map(({ privateIp }) => `https://${privateIp}:${KOPS_PORT}`) : [];
  const found = sortedSet([members, managed, external].find((list) => list.length > 0) ?? []);
  if (found.length > 0 && found.every((url) => url.startsWith("http:"))) return { endpoints: found };
  const flags = named("kube-apiserver")[0]?.flags ?? {};
  return {
    endpoints:
      found.length > 0
        ? decide(
            found,
            "The machine that runs Pulumi must reach these. Use a VPN or a machine in the VPC, and allow it in the members' security group.",
          )
        : decide(
            ["https://etcd.invalid:2379"],
            "No pod shows where etcd runs. Enter the client URL of every member, from `etcdctl member list`.",
          ),
    ...FILES,
    cacert: decide(
      FILES.cacert,
      "Snapshots need etcd's client certificate, which can read every Secret. Copy it from a control plane machine:",
      "  mkdir -p out/etcd && chmod 700 out/etcd",
      ...(["cacert", "cert", "key"] as const).map((file) => {
        const source = flags[FLAGS[file]] ?? (kops ? KOPS_FILES : KUBEADM_FILES)[file];
        // Both the local and the remote shell read the path.
        return `  ssh USER@MACHINE sudo cat ${shellWord(shellWord(source))} > ${FILES[file]}`;
      }),
    ),
  };
}
