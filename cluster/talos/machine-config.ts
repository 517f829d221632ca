/**
 * Reads Talos machine configs into facts. A config holds every key of the cluster, so only fingerprints of keys leave this file.
 * Source paths refer to siderolabs/talos.
 */
import { createHash, createHmac, randomBytes } from "node:crypto";
import { z } from "zod";
import type { EncryptedDisk, MachineConfigFacts, MachineFacts } from "../../analysis/server/facts.ts";
import { ETCD_URL_ARGS } from "../../analysis/server/own-addresses.ts";
import { isObject } from "../../analysis/support/json.ts";
import { ConfigDocuments, type DocumentOf } from "./machine-config-documents.ts";
import { parseResources } from "./output.ts";

export interface MachineConfigs extends Pick<MachineFacts, "running" | "persistent"> {
  /** Talos has written a config to disk in this boot, and shows it as the resource `persistent`. */
  readonly savedSinceBoot: boolean;
}

/**
 * Reads `talosctl get machineconfig --output=json`. Each spec is the YAML text as it was applied.
 *
 * A machine that booted from its disk has no resource `persistent` (internal/app/machined/pkg/controllers/config/acquire.go). Version 1 of
 * the running config is then the config on disk. A later version comes from a trial or its rollback, which look alike: the disk is unknown.
 */
export function parseMachineConfigResources(json: string): MachineConfigs {
  const resources = parseResources(json, z.string());
  const [active, saved] = ["v1alpha1", "persistent"].map((id) =>
    resources.find((resource) => resource.id === id),
  );
  const running = active === undefined ? null : parseMachineConfig(active.spec);
  if (saved !== undefined)
    return { running, persistent: parseMachineConfig(saved.spec), savedSinceBoot: true };
  return { running, persistent: active?.version === 1 ? running : null, savedSinceBoot: false };
}

/** @throws Error if the text is not a machine config. The message contains none of its values. */
export function parseMachineConfig(text: string): MachineConfigFacts {
  const documents = new ConfigDocuments(text);
  const { machine, cluster } = documents.main;
  const endpoint = documents.of("KubeClusterConfig")[0]?.endpoint ?? cluster?.controlPlane?.endpoint;
  if (endpoint === undefined)
    throw new Error(
      "is not a machine config: it has neither cluster.controlPlane.endpoint nor a KubeClusterConfig",
    );
  // Only discovery needs a cluster id (v1alpha1_validation.go). Without one, the CA identifies the cluster.
  const id = documents.of("DiscoveryIdentityConfig")[0]?.clusterID ?? cluster?.id ?? machine.ca?.crt;
  if (id === undefined)
    throw new Error("is not a machine config: it has neither cluster.id nor machine.ca.crt");
  const args = (name: string): string[] => {
    const given = [cluster?.apiServer?.extraArgs?.[name] ?? []].flat();
    // The default is the endpoint (controllers/k8s/control_plane_static_pod.go).
    return given.length === 0 ? [endpoint] : given;
  };
  const kinds = documents.all.map(({ kind }) => kind);
  const [node] = documents.of("KubeNodeConfig");
  // `join` is the former name of `worker`, which is also the default (pkg/machinery/config/machine).
  const type = machine.type === undefined || machine.type === "join" ? "worker" : machine.type;
  const untainted =
    node === undefined
      ? (cluster?.allowSchedulingOnControlPlanes ?? cluster?.allowSchedulingOnMasters ?? false)
      : node.taints?.["node-role.kubernetes.io/control-plane"] === undefined;
  return {
    clusterId: createHash("sha256").update(id).digest("hex").slice(0, 16),
    type,
    kinds,
    hostname: machine.network?.hostname ?? documents.of("HostnameConfig")[0]?.hostname ?? null,
    hostnameConflict: hostnameConflict(documents),
    registersWithFqdn: (node ?? machine.kubelet)?.registerWithFQDN ?? false,
    endpoint,
    issuers: args("service-account-issuer"),
    audiences: args("api-audiences").flatMap((one) => one.split(",")),
    takesPods: type === "worker" || untainted,
    kubePrism: kinds.includes("KubePrismConfig") || machine.features?.kubePrism?.enabled === true,
    installer: documents.of("UnattendedInstallConfig")[0]?.installer?.image ?? machine.install?.image ?? null,
    nodeLabels: node?.labels ?? machine.nodeLabels ?? {},
    addresses: addresses(documents),
    subnets: {
      "cluster.etcd.subnet": [cluster?.etcd?.subnet ?? []].flat(),
      "cluster.etcd.advertisedSubnets": cluster?.etcd?.advertisedSubnets ?? [],
      "cluster.etcd.listenSubnets": cluster?.etcd?.listenSubnets ?? [],
      "machine.kubelet.nodeIP.validSubnets": machine.kubelet?.nodeIP?.validSubnets ?? [],
      "KubeNodeConfig.nodeIP.validSubnets": node?.nodeIP?.validSubnets ?? [],
    },
    encryptedDisks: encryptedDisks(documents),
    shared: shared(documents),
  };
}

/** Source: pkg/machinery/config/types/network/hostname.go, Validate and V1Alpha1ConflictValidate. */
function hostnameConflict(documents: ConfigDocuments): string[] {
  const [named] = documents.of("HostnameConfig");
  if (named === undefined) return [];
  const { network, features } = documents.main.machine;
  const legacy = [
    ...(network?.hostname === undefined ? [] : ["machine.network.hostname"]),
    ...(features?.stableHostname === true ? ["machine.features.stableHostname"] : []),
  ];
  if (legacy.length > 0) return [...legacy, "a HostnameConfig document"];
  const both = named.hostname !== undefined && (named.auto ?? "off") !== "off";
  return both ? ["HostnameConfig.hostname", "HostnameConfig.auto"] : [];
}

/** Wildcard, loopback and link-local addresses are the same on every machine. */
const ON_EVERY_MACHINE = /^(0|127|169\.254)\./;

function addresses(documents: ConfigDocuments): { path: string; address: string }[] {
  const { machine, cluster } = documents.main;
  const within = (path: string, values: string | readonly string[] = []) =>
    (
      [values]
        .flat()
        .join(" ")
        .match(/\b\d{1,3}(\.\d{1,3}){3}\b/g) ?? []
    )
      .filter((address) => !ON_EVERY_MACHINE.test(address))
      .map((address) => ({ path, address }));
  return [
    ...(machine.network?.interfaces ?? [])
      .flatMap((link) => [link, ...link.vlans])
      .flatMap((link) => within("machine.network.interfaces", link.addresses)),
    ...(["LinkConfig", "BondConfig", "BridgeConfig", "VLANConfig"] as const).flatMap((kind) =>
      documents
        .of(kind)
        .flatMap((link) => link.addresses)
        .flatMap(({ address }) => within(`${kind}.addresses`, address)),
    ),
    ...ETCD_URL_ARGS.flatMap((name) =>
      within(`cluster.etcd.extraArgs.${name}`, cluster?.etcd?.extraArgs?.[name]),
    ),
    ...within(
      "cluster.apiServer.extraArgs.advertise-address",
      cluster?.apiServer?.extraArgs?.["advertise-address"],
    ),
  ];
}

const KEY_TYPES = ["static", "nodeID", "kms", "tpm"] as const;

/** User and raw volumes are the only data volumes that Talos encrypts (controllers/block/internal/volumes/volumeconfig/user_volumes.go). */
function encryptedDisks(documents: ConfigDocuments): EncryptedDisk[] {
  const keysOf = ({ encryption }: DocumentOf<"UserVolumeConfig">): EncryptedDisk["keys"] =>
    (encryption?.keys ?? []).map((key) => ({
      slot: key.slot,
      type: KEY_TYPES.find((type) => (key[type] ?? null) !== null) ?? "unknown",
      lockedToState: key.lockToState ?? false,
    }));
  return [
    ...documents
      .of("UserVolumeConfig")
      .map((one) => ({ id: `u-${one.name}`, mountPath: `/var/mnt/${one.name}`, keys: keysOf(one) })),
    ...documents
      .of("RawVolumeConfig")
      .map((one) => ({ id: `r-${one.name}`, mountPath: null, keys: keysOf(one) })),
  ].filter(({ keys }) => keys.length > 0);
}

const SHARED_OF_MACHINE = /^machine\.(token|ca|acceptedCAs)(\.|$)/;
/** Talos 1.14 moves the section `cluster` into documents of these kinds. The excluded kinds come from the section `machine`. */
const SHARED_KINDS = /^(Discovery|Kube(?!let|Node|Prism|[Ss]pan|StaticPod|CredentialProvider))/;

const shared = ({ all }: ConfigDocuments): Record<string, string> =>
  Object.fromEntries(
    all.flatMap(({ kind, name, apiVersion: _, ...content }) => {
      if (SHARED_KINDS.test(kind)) return leaves(content, name === undefined ? kind : `${kind}.${name}`);
      if (kind !== "v1alpha1") return [];
      return [
        ...leaves(content["cluster"], "cluster"),
        ...leaves(content["machine"], "machine").filter(([path]) => SHARED_OF_MACHINE.test(path)),
      ];
    }),
  );

/**
 * Returns the path and fingerprint of every value. A list is one value, because its order matters. Empty values are left out, as Talos
 * does when it patches a config. A string equals a list of that one string (v1alpha1_types.go, Args.ToMap).
 */
function leaves(value: unknown, path: string): [string, string][] {
  if (value === undefined || value === null || value === "") return [];
  if (isObject(value)) return Object.entries(value).flatMap(([key, part]) => leaves(part, `${path}.${key}`));
  const items: unknown[] = [value].flat();
  return items.length === 0 ? [] : [[path, fingerprint(items)]];
}

/** Each process has a new key, so a fingerprint reveals nothing outside of it. */
const KEY = randomBytes(32);

const fingerprint = (value: unknown): string =>
  createHmac("sha256", KEY).update(canonical(value)).digest("hex");

const canonical = (value: unknown): string =>
  JSON.stringify(value, (_, part: unknown) =>
    isObject(part) ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1))) : part,
  );
