/** Settings of the plan `server`. Rules that join several of them are in analysis/server/config-findings.ts. */
import { z } from "zod";
import { LONGEST_AGE_MINUTES } from "../analysis/etcd/snapshot.ts";
import { milliValue, wholeValue } from "../cluster/quantity.ts";
import { Drain, Verify } from "./parts.ts";
import { Day, FilePath, LabelKey, LabelValue, NodeName, PodRef, ruled, Seconds, webUrl } from "./scalars.ts";
import { domainName, Port, Region, Ttl, ZoneId } from "./vpc-scalars.ts";

const Address = ruled(
  z.ipv4(),
  "an IPv4 address",
  "write the machine's address as `talosctl get addresses` shows it",
);

const Host = ruled(
  domainName(""),
  "a domain name in lower case, without a final dot",
  "write it as api.example.com",
);

function quantity(parse: (text: string) => number, example: string) {
  const rule = `a quantity as Kubernetes writes them, in quotes, such as "${example}"`;
  const fits = (text: string): boolean => {
    try {
      return parse(text) > 0;
    } catch {
      return false;
    }
  };
  return ruled(z.string().refine(fits, { error: rule }), rule, `write it as "${example}"`);
}

const Bytes = quantity(wholeValue, "64Gi");

const Machine = z.strictObject({
  /** Its Node, which is also its name in etcd. */
  node: NodeName,
  /** Where its Talos API is, and its API server. */
  address: Address,
});

const Talos = z.strictObject({
  /** Of the cluster, of `talosctl`, and of the new machine's image: one and the same. */
  version: ruled(
    z.string().regex(/^v\d+\.\d+\.\d+(-(alpha|beta|rc)\.\d+)?$/),
    "a release of Talos Linux, such as v1.13.9",
    "write it as `talosctl version` shows it behind Tag",
  ),
  /** As `talosctl` reads it. */
  config: FilePath,
  /** Default: the one that the file has as its current. */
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
    /** What was ordered. The machine itself is looked at when it has joined. */
    cpu: quantity(milliValue, "16"),
    memory: Bytes,
    /** For volumes: the disk that `volumes.storageClass` takes them from. */
    disk: Bytes,
    /** Its whole machine config. Holds every key of the cluster. */
    config: FilePath,
  }),
});

const Endpoint = z.strictObject({
  /** What the cluster will be called by: in the API's certificate already. */
  name: Host,
  port: Port.default(6443),
  /** Try mode rolls the change back by itself after so long. */
  tryMinutes: ruled(z.number().min(0.5).max(30), "minutes, 0.5 to 30", "give a number of minutes").default(3),
  /**
   * `overlap`: API servers go on accepting tokens of the former issuer while the new one signs (Talos 1.13 and later). `restart`: they
   * do not, and all pods with a token are restarted at once.
   */
  issuers: ruled(
    z.enum(["overlap", "restart"]),
    "overlap, or restart where Talos is older than 1.13",
    "give one of the two",
  ).default("overlap"),
  /** Stage `settle` restarts pods whose tokens the kubelet would not renew while the stage waits. */
  restartSlowPods: ruled(z.boolean(), "true or false", "write it without quotes").default(false),
});

const Dns = z.strictObject({
  /** Of the Route 53 zone with the records. Left out: they are elsewhere, and you change them when the stage asks for it. */
  zoneId: ZoneId.optional(),
  region: Region.default("us-east-1"),
  /** Of Route 53: a lab, or a gateway. Default: AWS's own. */
  endpoint: webUrl("Route 53's API", "leave it out for AWS's own endpoint").optional(),
  /** Of the records as they are. */
  ttlSeconds: Ttl.default(60),
  resolvers: ruled(
    z.array(ruled(z.string().regex(/^[^\s:]+:\d{1,5}$/), "a resolver as host:port", "such as 10.0.0.2:53")),
    "a list of resolvers",
    'write it as ["10.0.0.2:53"]',
  ).default([]),
});

const Prometheus = z.strictObject({
  url: webUrl(
    "Prometheus",
    "write it as http://prometheus.example.com:9090; a bearer token belongs into the file that tokenFile names",
  ),
  /** A file with a bearer token. */
  tokenFile: FilePath.optional(),
  /** What the old machines use together. `{instances}` becomes a regular expression of their addresses. */
  memory: ruled(
    z.string().min(1),
    "a PromQL expression of one value, in bytes",
    "try it in Prometheus first",
  ).default(
    'sum(node_memory_MemTotal_bytes{instance=~"{instances}"} - node_memory_MemAvailable_bytes{instance=~"{instances}"})',
  ),
  cpu: ruled(
    z.string().min(1),
    "a PromQL expression of one value, in cores",
    "try it in Prometheus first",
  ).default('sum(rate(node_cpu_seconds_total{instance=~"{instances}",mode!~"idle|iowait"}[5m]))'),
  /** Part of the new machine that has to stay free at the peak. */
  reservePercent: ruled(z.number().min(0).max(90), "percent, 0 to 90", "give a number of percent").default(
    20,
  ),
});

/** The identity of Talos's own releases: the workflow that builds them, at the release's tag. */
export const RELEASE_ISSUER = "https://token.actions.githubusercontent.com";
export const releaseIdentity = (version: string): string =>
  `https://github.com/siderolabs/talos/.github/workflows/ci.yaml@refs/tags/${version}`;

const Image = z.strictObject({
  /** Of an official release; what the new machine was, or will be, started from. */
  file: FilePath,
  /** `sha256sum.txt` of the release. */
  checksums: FilePath,
  /** Cosign's bundle for `checksums`. */
  bundle: FilePath,
  /** Public key of who signed; default: Talos's release workflow, by its identity. */
  key: FilePath.optional(),
  /** Of who signed without a key, where it is another. */
  identity: ruled(
    z.string().min(1),
    "an identity as cosign prints it",
    "leave it out for a release of siderolabs/talos",
  ).optional(),
});

const Pin = z.strictObject({
  /** Label of nodes by which applications are pinned to them. */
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
  /** What uses it, and is stopped while it is copied. */
  application: ruled(
    z.string().regex(/^[a-z0-9-]{1,63}\/(Deployment|StatefulSet)\/[a-z0-9][a-z0-9.-]{0,252}$/),
    "a workload as namespace/Deployment/name or namespace/StatefulSet/name",
    "write it as shop/Deployment/cart",
  ),
});

const Copy = z.strictObject({
  /** With sh, find, sort, stat, tar, sha256sum, as busybox and GNU have them. */
  image: ruled(
    z.string().regex(/^[^\s@]+@sha256:[0-9a-f]{64}$/),
    "an image with its digest: what sees all your data is no moving tag",
    "write it as docker.io/library/busybox@sha256:…",
  ),
  /** For one volume, application stopped. */
  timeoutSeconds: Seconds.default(14_400),
});

const Keep = z.strictObject({
  /** The old machines' disks stay untouched until then. */
  until: Day,
  /** Volumes on old machines whose copy there may be lost with the system's own partitions. */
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
  /** Names of the sites, on the old machines' addresses today. */
  sites: ruled(z.array(Host), "a list of domain names", 'write it as ["shop.example.com"]').default([]),
  /** Where the ingress takes their visitors' connections, on every machine. */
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
  /** Pods without a controller, or with an emptyDir, that may be lost when machines are emptied or pods restarted. */
  acknowledge: ruled(
    z.array(PodRef),
    "a list of pods or owners of pods",
    'write it as ["shop/debug-shell"]',
  ).default([]),
  drain: Drain.omit({ acknowledge: true }).prefault({}),
  keep: Keep,
  /** A snapshot older than this is not fresh. */
  maxSnapshotAgeMinutes: ruled(
    z.number().positive().max(LONGEST_AGE_MINUTES),
    `minutes, above 0 and at most ${LONGEST_AGE_MINUTES}`,
    "give a number of minutes",
  ).default(30),
  verify: Verify.prefault({}),
});
export type ServerConfig = z.output<typeof ServerConfig>;
