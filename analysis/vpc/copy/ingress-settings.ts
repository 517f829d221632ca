/** Compares the settings of an old load balancer with the config of its replacement. */
import { BALANCER_DIFFERS, DEFAULT_IDLE_SECONDS } from "../../adoption/balancer.ts";
import { defineRule, type Finding, type Severity } from "../../finding.ts";
import { listedListeners, type ListedListener, type OldIngress } from "./ingress.ts";

const INGRESS_ADDRESSES = defineRule({
  code: "INGRESS-ADDRESSES",
  severity: "warn",
  rule: "the new load balancer has new addresses, and only IPv4 ones",
  repair: "make sure that clients use the DNS names, and update any firewall that lists the old addresses",
});

const INGRESS_PROXY = defineRule({
  code: "INGRESS-PROXY",
  severity: "warn",
  rule: "the new load balancer sends version 2 of the PROXY protocol, from other addresses; TCP health checks pass even if the pods reject it",
  repair:
    "make sure that the ingress controller accepts version 2 from the new VPC's and the pod network's CIDRs, and send a request to the new load balancer before stage 'dns'",
});

interface Difference {
  readonly path: string;
  readonly configured: unknown;
  /** Undefined if the old load balancer does not have the setting. */
  readonly actual: unknown;
  readonly risk: string;
  readonly severity?: Severity;
}

export function settingFindings(old: OldIngress): Finding[] {
  const { name, elasticIps, dualStack } = old.balancer;
  const subject = `load balancer ${name}`;
  const listed = listedListeners(old);
  const show = (value: unknown, absent: string): string =>
    value === undefined ? absent : JSON.stringify(value);
  const findings = [...balancerDifferences(old), ...listed.flatMap((one) => listenerDifferences(old, one))]
    .filter(({ configured, actual }) => show(configured, "") !== show(actual, ""))
    .map(({ path, configured, actual, risk, severity }) =>
      BALANCER_DIFFERS(
        path,
        `is ${show(configured, "not set")}, but ${subject} has ${show(actual, "none")}; ${risk}`,
        {
          severity,
          repair: actual === undefined ? "remove it" : `set it to ${JSON.stringify(actual)}`,
        },
      ),
    );
  const [version] = listed.flatMap(({ listener }) => listener.target?.proxyProtocol ?? []);
  if (version !== undefined)
    findings.push(INGRESS_PROXY(subject, `sends version ${version} of the PROXY protocol`));
  if (elasticIps.length > 0)
    findings.push(INGRESS_ADDRESSES(subject, `has Elastic IPs that do not move: ${elasticIps.join(", ")}`));
  if (dualStack)
    findings.push(
      INGRESS_ADDRESSES(subject, "also serves IPv6", { repair: "make sure that all clients can use IPv4" }),
    );
  return [...findings, ...listed.flatMap((one) => classicTlsFindings(old, one))];
}

function balancerDifferences(old: OldIngress): Difference[] {
  const { config, balancer } = old;
  const listeners = listedListeners(old).map(({ listener }) => listener);
  const differences: Difference[] = [];
  const add = (key: keyof typeof config, actual: unknown, severity: Severity, risk: string): void => {
    differences.push({ path: `${config.setting}.${key}`, configured: config[key], actual, severity, risk });
  };
  add(
    "internal",
    balancer.internal,
    "refuse",
    `the ingress would become ${config.internal ? "private" : "public"}`,
  );

  const idle = Math.max(
    0,
    ...listeners.map((one) => (one.protocol === "TLS" ? 0 : (one.idleTimeoutSeconds ?? 0))),
  );
  if (idle > (config.idleTimeoutSeconds ?? DEFAULT_IDLE_SECONDS))
    add(
      "idleTimeoutSeconds",
      idle,
      config.idleTimeoutSeconds === undefined ? "refuse" : "warn",
      "idle connections would be dropped sooner",
    );

  // Source of the risks below: NLB guide, "Troubleshoot your Network Load Balancer".
  const { preserveClientIp: preserves = true, crossZone = true } = config;
  if (listeners.some(({ target }) => target?.preserveClientIp === !preserves)) {
    const loops = config.internal && config.preserveClientIp === undefined;
    const risk = loops
      ? "a node's connection fails if the load balancer sends it back to that node"
      : "the nodes would see other source addresses";
    add("preserveClientIp", !preserves, loops ? "refuse" : "warn", risk);
  }
  if (!crossZone && listeners.some((one) => one.crossZone))
    add("crossZone", true, "warn", "a zone with few targets could be overloaded");
  return differences;
}

function listenerDifferences(
  { balancer }: OldIngress,
  { listener, port, path }: ListedListener,
): Difference[] {
  const { target, certificates, protocol } = listener;
  if (target === null || protocol.startsWith("HTTP")) return [];
  const at = (key: string, configured: unknown, actual: unknown, risk: string): Difference => ({
    path: `${path}.${key}`,
    configured,
    actual,
    risk,
  });
  const fails = "every connection would fail";
  const proxy = at("proxyProtocol", port.proxyProtocol, target.proxyProtocol !== null, fails);
  const { tls } = port;
  if (tls === undefined || protocol !== "TLS")
    return [proxy, at("tls", tls, protocol === "TLS" ? { certificates } : undefined, fails)];
  const defaultFirst = (arns: readonly string[]) => [...new Set([arns[0], ...[...arns].sort()])];
  const handshake = "clients would get a different TLS handshake";
  return [
    proxy,
    at("tls.certificates", defaultFirst(tls.certificates), defaultFirst(certificates), handshake),
    at("tls.reencrypt", tls.reencrypt, target.protocol === "TLS", fails),
    at("tls.alpn", tls.alpn ?? "None", listener.alpn ?? "None", handshake),
    ...(balancer.kind === "classic" || listener.tlsPolicy === null
      ? []
      : [at("tls.policy", tls.policy, listener.tlsPolicy, handshake)]),
  ];
}

/** A Classic Load Balancer can have custom ciphers and a longer idle timeout, which a new TLS listener cannot copy. */
function classicTlsFindings({ balancer }: OldIngress, { listener, port, path }: ListedListener): Finding[] {
  if (balancer.kind !== "classic" || listener.protocol !== "TLS" || port.tls === undefined) return [];
  const findings: Finding[] = [];
  const { policy } = port.tls;
  if (policy !== listener.tlsPolicy)
    findings.push(
      BALANCER_DIFFERS(
        `${path}.tls.policy`,
        `is ${policy ?? "not set"}, but load balancer ${balancer.name} has ${listener.tlsPolicy ?? "a custom policy"}`,
        {
          severity: "warn",
          repair:
            "choose the closest policy from `aws elbv2 describe-ssl-policies --load-balancer-type network`",
        },
      ),
    );
  const idle = listener.idleTimeoutSeconds ?? 0;
  if (idle > DEFAULT_IDLE_SECONDS)
    findings.push(
      BALANCER_DIFFERS(
        `${path}.tls`,
        `has a fixed idle timeout of ${DEFAULT_IDLE_SECONDS} s, but load balancer ${balancer.name} has ${idle} s`,
        {
          severity: "warn",
          repair: "send keepalives on long-lived connections",
        },
      ),
    );
  return findings;
}
