/** Settings of the plan `server`. Rules that span several of them are in analysis/server/config-findings.ts. */
import { z } from "zod";
import { milliValue, wholeValue } from "../cluster/quantity.ts";
import { Drain, MaxSnapshotAge, Verify } from "./parts.ts";
import { Day, FilePath, LabelKey, LabelValue, NodeName, PodRef, ruled, Seconds, webUrl } from "./scalars.ts";
import { hostName, Port, Region, Resolvers, Ttl, ZoneId } from "./vpc-scalars.ts";

const Address = ruled(
  z.ipv4(),
  "an IPv4 address",
  "write the machine's address as `talosctl get addresses` shows it",
);

const Host = hostName("api.example.com");

function quantity(parse: (text: string) => number, example: string) {
  const rule = `a Kubernetes quantity, in quotes, such as "${example}"`;
  const isPositive = (text: string): boolean => {
    try {
      return parse(text) > 0;
    } catch {
      return false;
    }
  };
  return ruled(z.string().refine(isPositive, { error: rule }), rule, `write it as "${example}"`);
}

const Bytes = quantity(wholeValue, "64Gi");

const Machine = z.strictObject({
  /** The name of its Node and of its etcd member. */
  node: NodeName,
  /** The address of its Talos API and its API server. */
  address: Address,
});

const Talos = z.strictObject({
  /** The cluster, `talosctl` and the new machine's image must all have this version. */
  version: ruled(
    z.string().regex(/^v\d+\.\d+\.\d+(-(alpha|beta|rc)\.\d+)?$/),
    "a release of Talos Linux, such as v1.13.9",
    "write it as `talosctl version` shows it after Tag",
  ),
  /** The talosconfig file. */
  config: FilePath,
  /** Default: the file's current context. */
  context: ruled(z.string().min(1), "the name of a context", "see `talosctl config contexts`").optional(),
});

const Machines = z.strictObject({
  controlPlane: Machine,
  workers: ruled(
    z.array(Machine),
    "a list of machines, each with node and address",
    "write it as [{ node: small-2, address: 203.0.113.11 }], or leave it out for none",
  ).default([]),
  new: Machine.extend({
    /** The size as ordered. The real size is verified after the machine joins. */
    cpu: quantity(milliValue, "16"),
    memory: Bytes,
    /** The size of the disk that volumes are provisioned from. */
    disk: Bytes,
    /** The complete machine config. It contains all of the cluster's keys. */
    config: FilePath,
  }),
});

const Endpoint = z.strictObject({
  /** The DNS name of the new endpoint. The API server's certificate must already include it. */
  name: Host,
  port: Port.default(6443),
  /** Try mode reverts the change automatically after this time. */
  tryMinutes: ruled(z.number().min(0.5).max(30), "minutes, 0.5 to 30", "give a number of minutes").default(3),
  /**
   * `overlap`: API servers keep accepting tokens from the old issuer while the new one signs (Talos 1.13 and later). `restart`: they
   * do not, and all pods with a token are restarted at once.
   */
  issuers: ruled(
    z.enum(["overlap", "restart"]),
    "overlap, or restart if Talos is older than 1.13",
    "give one of the two",
  ).default("overlap"),
  /** Stage `settle` restarts pods whose tokens the kubelet would not renew while the stage waits. */
  restartSlowPods: ruled(z.boolean(), "true or false", "write it without quotes").default(false),
});

const Dns = z.strictObject({
  /** The Route 53 zone of the records. If it is not set, you change the records when a stage asks you to. */
  zoneId: ZoneId.optional(),
  region: Region.default("us-east-1"),
  /** A custom Route 53 endpoint, such as a lab or a gateway. */
  endpoint: webUrl("Route 53's API", "leave it out for AWS's own endpoint").optional(),
  /** The records' current TTL. */
  ttlSeconds: Ttl.default(60),
  resolvers: Resolvers,
});

const Prometheus = z.strictObject({
  url: webUrl(
    "Prometheus",
    "write it as http://prometheus.example.com:9090; a bearer token belongs in the file that tokenFile names",
  ),
  /** A file with a bearer token. */
  tokenFile: FilePath.optional(),
  /** The combined usage of the old machines. `{instances}` becomes a regular expression of their addresses. */
  memory: ruled(
    z.string().min(1),
    "a PromQL expression that returns one value, in bytes",
    "try it in Prometheus first",
  ).default(
    'sum(node_memory_MemTotal_bytes{instance=~"{instances}"} - node_memory_MemAvailable_bytes{instance=~"{instances}"})',
  ),
  cpu: ruled(
    z.string().min(1),
    "a PromQL expression that returns one value, in cores",
    "try it in Prometheus first",
  ).default('sum(rate(node_cpu_seconds_total{instance=~"{instances}",mode!~"idle|iowait"}[5m]))'),
  /** The share of the new machine that must stay free at peak load. */
  reservePercent: ruled(z.number().min(0).max(90), "percent, 0 to 90", "give a percentage").default(20),
});

/** The identity of Talos's own releases: the workflow that builds them, at the release's tag. */
export const RELEASE_ISSUER = "https://token.actions.githubusercontent.com";
export const releaseIdentity = (version: string): string =>
  `https://github.com/siderolabs/talos/.github/workflows/ci.yaml@refs/tags/${version}`;

const Image = z.strictObject({
  /** The official release image that the new machine boots from. */
  file: FilePath,
  /** `sha256sum.txt` of the release. */
  checksums: FilePath,
  /** Cosign's bundle for `checksums`. */
  bundle: FilePath,
  /** The signer's public key; default: Talos's release workflow, by its identity. */
  key: FilePath.optional(),
  /** The identity of a different keyless signer. */
  identity: ruled(
    z.string().min(1),
    "an identity as cosign prints it",
    "leave it out for a release of siderolabs/talos",
  ).optional(),
});

const Pin = z.strictObject({
  /** The node label that pins applications to nodes. */
  key: LabelKey,
  value: LabelValue.default("true"),
});

const Claim = ruled(
  z.string().regex(/^[a-z0-9-]{1,63}\/[a-z0-9][a-z0-9.-]{0,252}$/),
  "a PersistentVolumeClaim as namespace/name",
  "see `kubectl get pvc --all-namespaces`",
);

const Volume = z.strictObject({
  claim: Claim,
  /** The workload that uses the claim. It is stopped during the copy. */
  application: ruled(
    z.string().regex(/^[a-z0-9-]{1,63}\/(Deployment|StatefulSet)\/[a-z0-9][a-z0-9.-]{0,252}$/),
    "a workload as namespace/Deployment/name or namespace/StatefulSet/name",
    "write it as shop/Deployment/cart",
  ),
});

const Copy = z.strictObject({
  /** Must contain the busybox or GNU versions of sh, find, sort, stat, tar and sha256sum. */
  image: ruled(
    z.string().regex(/^[^\s@]+@sha256:[0-9a-f]{64}$/),
    "an image pinned by digest, because it can read all your data",
    "write it as docker.io/library/busybox@sha256:…",
  ),
  /** Timeout for copying one volume while its application is stopped. */
  timeoutSeconds: Seconds.default(14_400),
});

const Keep = z.strictObject({
  /** The old machines' disks stay untouched until then. */
  until: Day,
  /** Claims whose copy on an old machine may be lost when the system partitions are wiped. */
  lose: ruled(
    z.array(Claim),
    "a list of claims, each as namespace/name",
    'write it as ["shop/cache"]',
  ).default([]),
});

export const ServerConfig = z.strictObject({
  talos: Talos,
  machines: Machines,
  endpoint: Endpoint,
  dns: Dns.prefault({}),
  /** The sites' DNS names, which now point to the old machines. */
  sites: ruled(z.array(Host), "a list of domain names", 'write it as ["shop.example.com"]').default([]),
  /** The port that the ingress listens on, on every machine. */
  sitePort: Port.default(443),
  prometheus: Prometheus,
  image: Image,
  pin: Pin,
  volumes: ruled(
    z.array(Volume),
    "a list of volumes, each with claim and application",
    "leave it out for none",
  ).default([]),
  copy: Copy,
  /** Pods without a controller, or with an emptyDir, that may be lost when machines are drained or pods restarted. */
  acknowledge: ruled(
    z.array(PodRef),
    "a list of pods or owners of pods",
    'write it as ["shop/debug-shell"]',
  ).default([]),
  drain: Drain.omit({ acknowledge: true }).prefault({}),
  keep: Keep,
  maxSnapshotAgeMinutes: MaxSnapshotAge,
  verify: Verify.prefault({}),
});
export type ServerConfig = z.output<typeof ServerConfig>;
