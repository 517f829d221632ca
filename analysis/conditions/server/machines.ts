/** Conditions on Talos Linux machines, the cluster's endpoint, and service-account tokens. */
import { z } from "zod";
import { ETCD_UNHEALTHY } from "../../etcd/health.ts";
import { defineRule, type Finding } from "../../finding.ts";
import { sameHost } from "../../support/hosts.ts";
import { capacityFindings } from "../../server/capacity.ts";
import { configFormFindings } from "../../server/config-form.ts";
import type { MachineConfigFacts, MachineFacts } from "../../server/facts.ts";
import { ISSUER_ORDER } from "../../server/issuer-findings.ts";
import { endpointPatch } from "../../server/issuers.ts";
import { joinConfigFindings } from "../../server/machine-config.ts";
import { atLeast, compareVersions } from "../../versions/versions.ts";
import { required } from "../../unread.ts";
import { condition } from "../condition.ts";

const TALOS_SILENT = defineRule({
  code: "TALOS-SILENT",
  severity: "hold",
  rule: "every machine must answer talosctl, or its state is unknown",
  repair: "check the connection with talosctl version",
});

const noAnswer = (address: string): Finding =>
  TALOS_SILENT(`machine ${address}`, "does not answer talosctl", {
    repair: `talosctl --nodes ${address} version`,
  });

/** Calls `judge` with each machine's running config, and reports machines that do not answer. */
function eachConfig(
  machines: readonly MachineFacts[],
  addresses: readonly string[],
  judge: (config: MachineConfigFacts, machine: MachineFacts) => readonly Finding[],
): Finding[] {
  return addresses.flatMap((address) => {
    const machine = machines.find((one) => one.address === address);
    if (machine?.running === null || machine === undefined) return [noAnswer(address)];
    return judge(machine.running, machine);
  });
}

const TALOS_TOO_OLD = defineRule({
  code: "TALOS-TOO-OLD",
  severity: "refuse",
  rule: "the plan needs etcd's version, which `talosctl etcd status` prints only in v1.11 and later (cmd/talosctl/cmd/talos/etcd.go)",
  repair: "upgrade Talos first, to v1.13 if you can",
});

const TALOS_CLIENT = defineRule({
  code: "TALOS-CLIENT",
  severity: "refuse",
  rule: "talosctl must match the cluster's release, because configs and defaults differ between releases (Talos Linux, Support matrix)",
  repair: "put the talosctl of the cluster's release on PATH",
});

const TALOS_VERSION = defineRule({
  code: "TALOS-VERSION",
  severity: "refuse",
  rule: "all machines must run the same Talos release, because configs and defaults differ between releases (Talos Linux, Support matrix)",
  repair:
    "upgrade it, or correct server.talos.version. Talos does not upgrade a control plane while etcd has two members (internal/pkg/etcd/etcd.go, ValidateForUpgrade): in that case go back to stage 'image' and install the right release",
});

/** These machines and `talosctl` run this release, and the plan can patch their configs. */
export const talosVersion = condition(
  // The key is not `version`, because policies read that key as a Kubernetes version in every requirement.
  z.strictObject({ machines: z.array(z.string()), release: z.string() }),
  ({ talos }, { machines, release }) => {
    if (!atLeast(release, "1.11.0"))
      return [TALOS_TOO_OLD("cluster-migration:server.talos.version", `is ${release}`)];
    const differs = (text: string): boolean => compareVersions(text, release) !== 0;
    return [
      ...(differs(talos.client)
        ? [TALOS_CLIENT("talosctl", `is ${talos.client}, but the cluster runs ${release}`)]
        : []),
      ...machines.flatMap((address): Finding[] => {
        const machine = talos.machines.find((one) => one.address === address);
        const found = machine?.version ?? null;
        if (found === null) return [noAnswer(address)];
        if (differs(found))
          return [TALOS_VERSION(`machine ${address}`, `runs Talos ${found}, not ${release}`)];
        return configFormFindings(`machine ${address}`, machine?.running ?? null);
      }),
    ];
  },
  ["talos"],
);

const ENDPOINT_OTHER = defineRule({
  code: "ENDPOINT-OTHER",
  severity: "hold",
  rule: "all machines must use the same endpoint, both in the running config and on disk",
  repair: "run pulumi up again to resume; see talosctl get machineconfig",
});

export const CONFIG_DISK_UNKNOWN = defineRule({
  code: "CONFIG-DISK-UNKNOWN",
  severity: "hold",
  rule: "a machine's config on disk must be known: a reboot returns to it, and a patch saves the whole running config, which would make someone else's trial permanent",
  repair: "save the running config, or reboot the machine",
});

const ISSUER_OTHER = defineRule({
  code: "ISSUER-OTHER",
  severity: "hold",
  rule: `each control plane must have the stage's token issuers: ${ISSUER_ORDER}`,
  repair: ENDPOINT_OTHER.repair,
});

/** Each machine has saved this endpoint, and the control planes sign tokens as this issuer. */
export const endpointSet = condition(
  z.strictObject({
    controlPlanes: z.array(z.string()),
    workers: z.array(z.string()),
    endpoint: z.string(),
    issuer: z.string(),
    /** No other issuer may be accepted. */
    alone: z.boolean(),
  }),
  ({ talos }, { controlPlanes, workers, endpoint, issuer, alone }) =>
    eachConfig(talos.machines, [...controlPlanes, ...workers], (running, { address, persistent }) => {
      const subject = `machine ${address}`;
      const wrong = [running, ...(persistent === null ? [] : [persistent])].find(
        (one) => one.endpoint !== endpoint,
      );
      if (wrong !== undefined)
        return [ENDPOINT_OTHER(subject, `has endpoint ${wrong.endpoint}, not ${endpoint}`)];
      if (persistent === null)
        return [
          CONFIG_DISK_UNKNOWN(
            subject,
            "has tried a config since it booted and saved none, so the endpoint on its disk is unknown",
            {
              repair: `save the running config with talosctl --nodes ${address} patch machineconfig --mode=no-reboot --patch '${JSON.stringify(endpointPatch(endpoint, null))}', or reboot the machine`,
            },
          ),
        ];
      const [signing, ...others] = running.issuers;
      if (workers.includes(address) || (signing === issuer && !(alone && others.length > 0))) return [];
      const expected = alone ? `only ${issuer}` : `${issuer} first`;
      return [ISSUER_OTHER(subject, `has the issuers ${running.issuers.join(", ")}; expected ${expected}`)];
    }),
  ["talos"],
);

const CERT_UNREAD = defineRule({
  code: "CERT-UNREAD",
  severity: "hold",
  rule: "an API server's certificate must be checked before clients call it by a new name",
  repair: "check the API server's log, then try again",
});

export const CERT_NAME = defineRule({
  code: "CERT-NAME",
  severity: "refuse",
  rule: "a client rejects a server whose certificate lacks the name that the client used (kubeadm#1447)",
  repair: "add the name to the API server's certSANs",
});

/** The certificates of these API servers contain these names. */
export const certificateNames = condition(
  z.strictObject({ servers: z.array(z.string()), names: z.array(z.string()) }),
  ({ apiServers }, { servers, names }) =>
    servers.flatMap((name): Finding[] => {
      const served = apiServers.find((one) => one.name === name)?.certificateNames;
      const subject = `API server ${name}`;
      if (served === undefined)
        return [CERT_UNREAD(subject, "does not answer, so its certificate is unknown")];
      const missing = names.filter((wanted) => !served.some((one) => sameHost(one, wanted)));
      if (missing.length === 0) return [];
      return [
        CERT_NAME(subject, `its certificate is for ${served.join(", ")}, not for ${missing.join(", ")}`, {
          repair: `add it to cluster.apiServer.certSANs: talosctl patch machineconfig --mode=no-reboot --patch '{"cluster":{"apiServer":{"certSANs":${JSON.stringify(missing)}}}}'`,
        }),
      ];
    }),
  ["apiServers"],
);

const KUBEPRISM_OFF = defineRule({
  code: "KUBEPRISM-OFF",
  severity: "warn",
  rule: "with KubePrism a kubelet uses whichever API server answers, so a move does not affect it (Talos Linux, KubePrism)",
  repair: `talosctl patch machineconfig --mode=no-reboot --patch '{"machine":{"features":{"kubePrism":{"enabled":true,"port":7445}}}}'`,
});

/** Warns of machines without KubePrism. */
export const kubePrismOn = condition(
  z.strictObject({ machines: z.array(z.string()) }),
  ({ talos }, { machines }) =>
    eachConfig(talos.machines, machines, ({ kubePrism }, { address }) =>
      kubePrism ? [] : [KUBEPRISM_OFF(`machine ${address}`, "reaches the API only through the endpoint")],
    ),
  ["talos"],
);

export const MACHINE_SILENT = defineRule({
  code: "MACHINE-SILENT",
  severity: "hold",
  rule: "a machine must answer before DNS points to it. It must also answer to be retired, because an unreachable machine may come back with its kubelet and Node",
  repair: "check that the machine is up and reachable",
});

/** The address accepts connections on this port. */
export const machineListens = condition(
  z.strictObject({ address: z.string(), port: z.number(), what: z.string() }),
  ({ listening }, { address, port, what }) => {
    if (required(listening[`${address}:${port}`])) return [];
    return [
      MACHINE_SILENT(`${address}:${port}`, `accepts no connections for ${what}`, {
        repair: "run the ingress on that machine too, with a DaemonSet, a host port or a NodePort",
      }),
    ];
  },
  ["listening"],
);

const NAME_UNASKED = defineRule({
  code: "NAME-UNASKED",
  severity: "hold",
  rule: "each DNS name must be checked with at least one resolver",
  repair: "list resolvers in the config",
});

const NAME_UNKNOWN = defineRule({
  code: "NAME-UNKNOWN",
  severity: "hold",
  rule: "every resolver must resolve the name",
  repair: "create an A record for the name, and wait for the old answer's TTL",
});

export const NAME_ELSEWHERE = defineRule({
  code: "NAME-ELSEWHERE",
  severity: "hold",
  rule: "every resolver must return only the address that serves the name",
  repair: "point the name's A record to that address, and wait for the old record's TTL",
});

/** Every resolver returns this address for these names, and no other. */
export const namesLeadTo = condition(
  z.strictObject({ names: z.array(z.string()), address: z.string() }),
  ({ dns }, { names, address }) =>
    names.flatMap((name) => {
      const answers = dns.filter((one) => one.name === name);
      const repair = `point ${name} to ${address} with an A record, and wait for the old record's TTL`;
      if (answers.length === 0) return [NAME_UNASKED(name, "no resolver was asked for it")];
      return answers.flatMap(({ resolver, chain, error }) => {
        if (error !== null) return [NAME_UNKNOWN(name, `${resolver} answers: ${error}`, { repair })];
        const found = chain.filter(({ type }) => type === "A").map(({ value }) => value);
        if (found.length > 0 && found.every((one) => one === address)) return [];
        const message = `${resolver} resolves it to ${found.join(", ") || "no address"}, not to ${address}`;
        return [NAME_ELSEWHERE(name, message, { repair })];
      });
    }),
  ["dns"],
);

const KUBECONFIG_ADDRESS = defineRule({
  code: "KUBECONFIG-ADDRESS",
  severity: "refuse",
  rule: "the kubeconfig must use the endpoint's name, which outlives the old address. Changing it replaces no resource, because the provider's identity is cluster.name",
  repair: "point the kubeconfig to the endpoint's name with kubectl config set-cluster",
});

/** The kubeconfig uses this name, so the URL in the stack's state stays valid after the move. */
export const calledBy = condition(
  z.strictObject({ host: z.string(), port: z.number() }),
  ({ server }, { host, port }) => {
    const url = new URL(server);
    if (sameHost(url.hostname, host) && Number(url.port === "" ? 443 : url.port) === port) return [];
    return [
      KUBECONFIG_ADDRESS("cluster-migration:cluster.kubeconfig", `points to ${server}, which will go away`, {
        repair: `run kubectl config set-cluster CLUSTER --server=https://${host}:${port} on that file`,
      }),
    ];
  },
  ["server"],
);

/** Last week's peak load fits a machine of this size. */
export const machineFits = condition(
  z.strictObject({ cpuCores: z.number(), memoryBytes: z.number(), reservePercent: z.number() }),
  ({ load }, { reservePercent, ...size }) => capacityFindings(load, size, reservePercent),
  ["load"],
);

/** The new machine's config fits this cluster's control plane. */
export const joinConfigFits = condition(
  z.strictObject({
    /** The address of the old control plane. */
    machine: z.string(),
    node: z.string(),
    /** The address of the new machine. */
    address: z.string(),
    taken: z.array(z.string()),
    release: z.string(),
  }),
  ({ talos, candidate }, { machine, address, ...question }) =>
    eachConfig(talos.machines, [machine], (old) =>
      joinConfigFindings({ old, candidate, addresses: { old: machine, new: address }, ...question }),
    ),
  ["candidate", "talos"],
);

const JOIN_MORE = defineRule({
  code: "JOIN-MORE",
  severity: "refuse",
  rule: "plan `server` replaces a single control plane, so etcd must have no other members",
  repair: "name the machine in the config, or remove the other members first",
});

/** etcd has one healthy voter. The only other member allowed is the new one, which an earlier attempt may have added. */
export const memberMayJoin = condition(
  z.strictObject({ stays: z.string(), joins: z.string(), address: z.string().optional() }),
  ({ members }, { stays, joins, address }) => {
    // A member has no name until its etcd has started, and is listed by its address.
    const others = members.map(({ name }) => name).filter((name) => ![stays, joins, address].includes(name));
    const old = members.find(({ name }) => name === stays);
    const healthy = old?.healthy === true && old.alarm === undefined && !old.learner;
    const repair = "find the cause with talosctl etcd status, and fix it first";
    return [
      ...(others.length === 0 ? [] : [JOIN_MORE("etcd", `already has other members: ${others.join(", ")}`)]),
      ...(healthy ? [] : [ETCD_UNHEALTHY(`etcd ${stays}`, "is not a healthy voter", { repair })]),
    ];
  },
  ["etcd", "members"],
);

const TOKEN_OLD = defineRule({
  code: "TOKEN-OLD",
  severity: "hold",
  rule: "every pod needs a valid token from the signing issuer. The kubelet renews a token after 80 % of its lifetime, by default 48 minutes (Kubernetes docs, Configure Service Accounts)",
  repair: "wait, or restart the pod",
});

/** Every pod's token comes from this issuer, and the API server accepts it. */
export const tokensRenewed = condition(
  z.strictObject({ issuer: z.string() }),
  ({ tokens }, { issuer }) =>
    tokens
      .filter((one) => one.issuer !== issuer || !one.accepted)
      .map((one) =>
        TOKEN_OLD(
          `Pod ${one.pod}`,
          one.accepted
            ? `has a token from ${one.issuer}`
            : `has a token that ${one.issuer === "" ? "talosctl cannot read" : "the API server refuses"}`,
        ),
      ),
  ["tokens"],
);
