/** Conditions on machines with Talos Linux, on the endpoint of their cluster, and on its tokens. */
import { z } from "zod";
import { hold, refuse, warn, type Finding } from "../../finding.ts";
import { sameHost } from "../../support/hosts.ts";
import { capacityFindings } from "../../server/capacity.ts";
import { configFormFindings } from "../../server/config-form.ts";
import type { MachineConfigFacts, MachineFacts } from "../../server/facts.ts";
import { endpointPatch } from "../../server/issuers.ts";
import { joinConfigFindings } from "../../server/machine-config.ts";
import { atLeast, compareVersions } from "../../versions/versions.ts";
import { condition, NOT_DECIDED } from "../condition.ts";

const silent = (address: string): Finding =>
  hold(
    "TALOS-SILENT",
    `machine ${address}`,
    "does not answer talosctl",
    "a machine that cannot be asked is not known",
    `talosctl --nodes ${address} version`,
  );

/** What runs on each of these machines; one that does not say it is a finding. */
function eachConfig(
  machines: readonly MachineFacts[],
  addresses: readonly string[],
  look: (config: MachineConfigFacts, machine: MachineFacts) => readonly Finding[],
): Finding[] {
  return addresses.flatMap((address) => {
    const machine = machines.find((one) => one.address === address);
    if (machine?.running === null || machine === undefined) return [silent(address)];
    return look(machine.running, machine);
  });
}

/** These machines and `talosctl` itself are of this release, and their configs have a form that the plan can patch. */
export const talosVersion = condition(
  // Not `version`: that is Kubernetes's in all demands, and policies judge it as such.
  z.strictObject({ machines: z.array(z.string()), release: z.string() }),
  ({ talos }, { machines, release }) => {
    if (talos === undefined) return NOT_DECIDED;
    const rule =
      "talosctl, the cluster and the new machine's image are of one release: configs and defaults differ between releases (Talos Linux, Support matrix)";
    if (!atLeast(release, "1.11.0"))
      return [
        refuse(
          "TALOS-TOO-OLD",
          "cluster-migration:server.talos.version",
          `is ${release}`,
          "the plan needs etcd's version, which `talosctl etcd status` prints from v1.11 on (cmd/talosctl/cmd/talos/etcd.go)",
          "upgrade Talos first, to v1.13 if you can",
        ),
      ];
    const other = (text: string): boolean => compareVersions(text, release) !== 0;
    return [
      ...(other(talos.client)
        ? [
            refuse(
              "TALOS-CLIENT",
              "talosctl",
              `is ${talos.client}, and the cluster runs ${release}`,
              rule,
              `put the talosctl of release ${release} on PATH`,
            ),
          ]
        : []),
      ...machines.flatMap((address): Finding[] => {
        const machine = talos.machines.find((one) => one.address === address);
        const found = machine?.version ?? null;
        if (found === null) return [silent(address)];
        if (!other(found)) return configFormFindings(`machine ${address}`, machine?.running ?? null);
        return [
          refuse(
            "TALOS-VERSION",
            `machine ${address}`,
            `runs Talos ${found}, not ${release}`,
            rule,
            // internal/pkg/etcd/etcd.go, ValidateForUpgrade
            "upgrade it, or correct server.talos.version. Talos upgrades no control plane while etcd has two members: in that case go back to stage 'image' and install the right release",
          ),
        ];
      }),
    ];
  },
  ["talos"],
);

/** Each of these machines calls the cluster so, for good; those of the control plane sign tokens as this issuer. */
export const endpointSet = condition(
  z.strictObject({
    controlPlanes: z.array(z.string()),
    workers: z.array(z.string()),
    endpoint: z.string(),
    issuer: z.string(),
    /** No other is accepted any more. */
    alone: z.boolean(),
  }),
  ({ talos }, { controlPlanes, workers, endpoint, issuer, alone }) => {
    if (talos === undefined) return NOT_DECIDED;
    const rule = "all machines call the cluster by one endpoint, which is on disk, not only tried";
    const repair = "pulumi up again goes on from here; see talosctl get machineconfig";
    return eachConfig(talos.machines, [...controlPlanes, ...workers], (running, { address, persistent }) => {
      const subject = `machine ${address}`;
      const wrong = [running, ...(persistent === null ? [] : [persistent])].find(
        (one) => one.endpoint !== endpoint,
      );
      if (wrong !== undefined)
        return [
          hold("ENDPOINT-OTHER", subject, `has endpoint ${wrong.endpoint}, not ${endpoint}`, rule, repair),
        ];
      if (persistent === null)
        return [
          hold(
            "CONFIG-DISK-UNKNOWN",
            subject,
            "has tried a config since it booted and saved none, so the endpoint on its disk is unknown",
            rule,
            `save the running config with talosctl --nodes ${address} patch machineconfig --mode=no-reboot --patch '${JSON.stringify(endpointPatch(endpoint, null))}', or reboot the machine`,
          ),
        ];
      const [signing, ...others] = running.issuers;
      if (workers.includes(address) || (signing === issuer && !(alone && others.length > 0))) return [];
      return [
        hold(
          "ISSUER-OTHER",
          subject,
          `has the issuers ${running.issuers.join(", ")}, not ${issuer} ${alone ? "alone" : "as the first"}`,
          "the first issuer signs, all are accepted (kube-apiserver, --service-account-issuer)",
          repair,
        ),
      ];
    });
  },
  ["talos"],
);

/** What the API servers at these addresses serve has these names in it. */
export const certificateNames = condition(
  z.strictObject({ servers: z.array(z.string()), names: z.array(z.string()) }),
  ({ apiServers }, { servers, names }) => {
    if (apiServers === undefined) return NOT_DECIDED;
    return servers.flatMap((name): Finding[] => {
      const served = apiServers.find((one) => one.name === name)?.certificateNames;
      const subject = `API server ${name}`;
      if (served === undefined)
        return [
          hold(
            "CERT-UNREAD",
            subject,
            "serves no certificate: it does not answer",
            "its certificate is seen before clients call it by another name",
            "look at its log; try again",
          ),
        ];
      const missing = names.filter((wanted) => !served.some((one) => sameHost(one, wanted)));
      if (missing.length === 0) return [];
      return [
        refuse(
          "CERT-NAME",
          subject,
          `its certificate is for ${served.join(", ")}, not for ${missing.join(", ")}`,
          "a client refuses a server whose certificate has not the name that it was called by (kubeadm#1447)",
          `add it to cluster.apiServer.certSANs: talosctl patch machineconfig --mode=no-reboot --patch '{"cluster":{"apiServer":{"certSANs":[${missing.map((one) => JSON.stringify(one)).join(",")}]}}}'`,
        ),
      ];
    });
  },
  ["apiServers"],
);

/** Kubelets of these machines reach the API by KubePrism: one that changes its place is nothing to them. A warning only. */
export const kubePrismOn = condition(
  z.strictObject({ machines: z.array(z.string()) }),
  ({ talos }, { machines }) =>
    talos === undefined
      ? NOT_DECIDED
      : eachConfig(talos.machines, machines, ({ kubePrism }, { address }) =>
          kubePrism
            ? []
            : [
                warn(
                  "KUBEPRISM-OFF",
                  `machine ${address}`,
                  "reaches the API by the endpoint alone",
                  "with KubePrism a kubelet finds whichever API server answers (Talos Linux, KubePrism)",
                  `talosctl patch machineconfig --mode=no-reboot --patch '{"machine":{"features":{"kubePrism":{"enabled":true,"port":7445}}}}'`,
                ),
              ],
        ),
  ["talos"],
);

/** Somebody takes connections there. */
export const machineListens = condition(
  z.strictObject({ address: z.string(), port: z.number(), what: z.string() }),
  ({ listening }, { address, port, what }) => {
    const found = listening?.[`${address}:${port}`];
    if (found === undefined) return NOT_DECIDED;
    if (found) return [];
    return [
      hold(
        "MACHINE-SILENT",
        `${address}:${port}`,
        `nobody takes connections for ${what}`,
        "names lead only to where somebody serves",
        "have the ingress run there too: a DaemonSet, a host port or a NodePort",
      ),
    ];
  },
  ["listening"],
);

/** Every resolver asked leads these names to this address, and to no other. */
export const namesLeadTo = condition(
  z.strictObject({ names: z.array(z.string()), address: z.string() }),
  ({ dns }, { names, address }) => {
    if (dns === undefined) return NOT_DECIDED;
    return names.flatMap((name) => {
      const answers = dns.filter((one) => one.name === name);
      const repair = `lead ${name} to ${address} by an A record, and wait for the old one's TTL`;
      const rule = "whoever asks gets the one address that serves";
      if (answers.length === 0)
        return [
          hold("NAME-UNASKED", name, "no resolver was asked for it", rule, "name resolvers in the config"),
        ];
      return answers.flatMap(({ resolver, chain, error }) => {
        if (error !== null)
          return [hold("NAME-UNKNOWN", name, `${resolver} answers: ${error}`, rule, repair)];
        const found = chain.filter(({ type }) => type === "A").map(({ value }) => value);
        if (found.length > 0 && found.every((one) => one === address)) return [];
        return [
          hold(
            "NAME-ELSEWHERE",
            name,
            `${resolver} leads it to ${found.join(", ") || "no address"}, not to ${address}`,
            rule,
            repair,
          ),
        ];
      });
    });
  },
  ["dns"],
);

/** The API was asked by this name: what is stored of it outlives the old address. */
export const calledBy = condition(
  z.strictObject({ host: z.string(), port: z.number() }),
  ({ server }, { host, port }) => {
    if (server === undefined) return NOT_DECIDED;
    const url = new URL(server);
    if (sameHost(url.hostname, host) && Number(url.port === "" ? 443 : url.port) === port) return [];
    return [
      refuse(
        "KUBECONFIG-ADDRESS",
        "cluster-migration:cluster.kubeconfig",
        `calls the cluster ${server}, an address that will be gone`,
        "program and engine reach the cluster by the name that stays; the provider's identity is cluster.name, so nothing is replaced",
        `kubectl config set-cluster CLUSTER --server=https://${host}:${port} in that file`,
      ),
    ];
  },
  ["server"],
);

/** The last week's peaks fit this machine. */
export const machineFits = condition(
  z.strictObject({ cpuCores: z.number(), memoryBytes: z.number(), reservePercent: z.number() }),
  ({ load }, { reservePercent, ...size }) =>
    load === undefined ? NOT_DECIDED : capacityFindings(load, size, reservePercent),
  ["load"],
);

/** The config that the new machine is to get is one of this cluster's control plane. */
export const joinConfigFits = condition(
  z.strictObject({
    /** Of the control plane that there is. */
    machine: z.string(),
    node: z.string(),
    /** The address of the new machine. */
    address: z.string(),
    taken: z.array(z.string()),
    release: z.string(),
  }),
  ({ talos, candidate }, { machine, address, ...question }) => {
    if (talos === undefined || candidate === undefined) return NOT_DECIDED;
    return eachConfig(talos.machines, [machine], (old) =>
      joinConfigFindings({ old, candidate, addresses: { old: machine, new: address }, ...question }),
    );
  },
  ["candidate", "talos"],
);

/** One control plane, healthy; besides it nobody but the one that is to join, which an earlier attempt may have brought half-way. */
export const memberMayJoin = condition(
  z.strictObject({ stays: z.string(), joins: z.string(), address: z.string().optional() }),
  ({ members, etcd }, { stays, joins, address }) => {
    if (members === undefined || etcd === undefined) return NOT_DECIDED;
    // A member has no name until its etcd has started, and is listed by its address.
    const others = members.filter(({ name }) => ![stays, joins, address].includes(name));
    const rule =
      "etcd takes one new member at a time, and only while all others are well (etcd, runtime reconfiguration)";
    const own = members.find(({ name }) => name === stays);
    return [
      ...(others.length === 0
        ? []
        : [
            refuse(
              "JOIN-MORE",
              "etcd",
              `has other members already: ${others.map(({ name }) => name).join(", ")}`,
              "this plan goes from one control plane to one",
              "name the machine in the config, or let the others leave first",
            ),
          ]),
      ...(own?.healthy === true && own.alarm === undefined && !own.learner
        ? []
        : [
            hold(
              "ETCD-UNHEALTHY",
              `etcd ${stays}`,
              "is no healthy voter",
              rule,
              "talosctl etcd status; mend that first",
            ),
          ]),
    ];
  },
  ["etcd", "members"],
);

/** No pod has a token of another issuer, and the API server accepts them all. */
export const tokensRenewed = condition(
  z.strictObject({ issuer: z.string() }),
  ({ tokens }, { issuer }) => {
    if (tokens === undefined) return NOT_DECIDED;
    return tokens
      .filter((one) => one.issuer !== issuer || !one.accepted)
      .map((one) =>
        hold(
          "TOKEN-OLD",
          `Pod ${one.pod}`,
          one.accepted
            ? `has a token of ${one.issuer}`
            : `has a token that ${one.issuer === "" ? "talosctl cannot read" : "the API server refuses"}`,
          "the kubelet renews a token when 80 % of its time have passed, by default after 48 minutes (Kubernetes docs, Configure Service Accounts)",
          "wait, or restart the pod",
        ),
      );
  },
  ["tokens"],
);
