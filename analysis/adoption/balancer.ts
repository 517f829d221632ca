/** Compares the old load balancer with the config, from which the new one is created. */
import { defineRule, type Finding, type Severity } from "../finding.ts";

export const BALANCER_DIFFERS = defineRule({
  code: "BALANCER-DIFFERS",
  severity: "refuse",
  rule: "the new load balancer is created from the config alone, so the config must state the settings that clients rely on",
  repair: "set the key to the old load balancer's value",
});
const BALANCER_LISTENER = defineRule({
  code: "BALANCER-LISTENER",
  severity: "refuse",
  rule: "the new load balancer has a single TCP listener",
  repair: "change the old listener to TCP first, and let the targets terminate TLS",
});
const BALANCER_ZONAL = defineRule({
  code: "BALANCER-ZONAL",
  severity: "warn",
  rule: "without cross-zone balancing, when a zone's only API server moves, clients that have cached that zone's address get no answer until they resolve the name again",
  repair: "accept that, or turn on cross-zone balancing",
});
const BALANCER_PROTECTED = defineRule({
  code: "BALANCER-PROTECTED",
  severity: "refuse",
  rule: "the program never removes deletion protection that someone else set on a load balancer",
  repair: "turn off deletion protection before the stage that deletes the load balancer",
});

export interface ExistingBalancer {
  readonly arn: string;
  readonly name: string;
  /** The protocol of the listener on the configured port. */
  readonly protocol: string | undefined;
  readonly otherPorts: readonly number[];
  /** The attributes of the load balancer, that listener and its target group, under the keys of the Elastic Load Balancing API. */
  readonly attributes: Readonly<Record<string, string>>;
}

export interface BalancerConfig {
  readonly crossZone?: boolean | undefined;
  readonly idleTimeoutSeconds?: number | undefined;
  readonly preserveClientIp?: boolean | undefined;
  /** Only the ingress has this setting and `preserveClientIp`. */
  readonly proxyProtocol?: boolean | undefined;
}

/** Source: Elastic Load Balancing API, ListenerAttribute. */
export const DEFAULT_IDLE_SECONDS = 350;

/** @param path  the path of `config` in the stack's config */
export function newBalancerFindings(old: ExistingBalancer, config: BalancerConfig, path: string): Finding[] {
  const { name, attributes } = old;
  const differences: {
    key: keyof BalancerConfig;
    value: number | boolean;
    risk: string;
    severity?: Severity;
  }[] = [];
  const idle = Number(attributes["tcp.idle_timeout.seconds"]);
  if (config.idleTimeoutSeconds === undefined && idle > DEFAULT_IDLE_SECONDS)
    differences.push({
      key: "idleTimeoutSeconds",
      value: idle,
      risk: `a new listener drops connections that are idle for ${DEFAULT_IDLE_SECONDS} s`,
    });
  const zonal = attributes["load_balancing.cross_zone.enabled"] === "false";
  const isIngress = config.proxyProtocol !== undefined;
  if (config.proxyProtocol === false && attributes["proxy_protocol_v2.enabled"] === "true")
    differences.push({
      key: "proxyProtocol",
      value: true,
      risk: "an ingress that expects PROXY headers rejects connections without them",
    });
  if (
    isIngress &&
    config.preserveClientIp === undefined &&
    attributes["preserve_client_ip.enabled"] === "false"
  )
    differences.push({
      key: "preserveClientIp",
      value: false,
      risk: "a new target group preserves client addresses, which the workers' security group may not allow",
    });
  if (isIngress && zonal && config.crossZone === undefined && config.preserveClientIp !== false)
    differences.push({
      key: "crossZone",
      value: false,
      risk: "a new load balancer forwards across zones, so two connections of one client can collide on a target and be reset",
      severity: "warn",
    });
  return [
    ...listenerFindings(old),
    ...differences.map(({ key, value, risk, severity }) =>
      BALANCER_DIFFERS(
        `${path}.${key}`,
        `is ${config[key] ?? "not set"}, but load balancer ${name} has ${value}; ${risk}`,
        { severity, repair: `set it to ${value} to keep today's behaviour` },
      ),
    ),
    ...(zonal && !isIngress
      ? [
          BALANCER_ZONAL(`load balancer ${name}`, "does not forward across zones", {
            repair: `accept that, or run: ${modify(old.arn, "load_balancing.cross_zone.enabled", true)}`,
          }),
        ]
      : []),
  ];
}

function listenerFindings({ name, protocol = "TCP", otherPorts }: ExistingBalancer): Finding[] {
  const subject = `load balancer ${name}`;
  const findings = protocol === "TCP" ? [] : [BALANCER_LISTENER(subject, `has a ${protocol} listener`)];
  if (otherPorts.length > 0)
    findings.push(
      BALANCER_LISTENER(subject, `also listens on ${otherPorts.join(", ")}`, {
        severity: "warn",
        repair: "add these listeners to each new load balancer before the DNS names point to it",
      }),
    );
  return findings;
}

/** The engine deletes last, so AWS would refuse only after the stage has done everything else. */
export function protectionFindings(
  { name, arn, attributes }: ExistingBalancer,
  deletedAt: string,
  severity: Severity,
): Finding[] {
  if (attributes["deletion_protection.enabled"] !== "true") return [];
  return [
    BALANCER_PROTECTED(
      `load balancer ${name}`,
      `has deletion protection, but stage '${deletedAt}' deletes it`,
      {
        severity,
        repair: `before '${deletedAt}', run: ${modify(arn, "deletion_protection.enabled", false)}`,
      },
    ),
  ];
}

const modify = (arn: string, key: string, value: boolean): string =>
  `aws elbv2 modify-load-balancer-attributes --load-balancer-arn ${arn} --attributes Key=${key},Value=${value}`;
