/**
 * Pod traffic crosses a VPC peering only if it is encapsulated between nodes, because AWS drops packets whose source or
 * destination is in neither VPC. Unencapsulated routing works within one subnet but stops at the peering.
 */
import { z } from "zod";
import { defineRule, type Finding } from "../finding.ts";

const PODS_UNREACHABLE = defineRule({
  code: "PODS-UNREACHABLE",
  severity: "refuse",
  rule: "a VPC peering carries only traffic between addresses of its two VPCs (VPC peering guide)",
  repair: "enable encapsulation in the CNI, and allow its protocol in the nodes' security groups",
});

const Named = z.object({ metadata: z.object({ name: z.string() }) });

/** Calico's IPPool. Both encapsulation modes are off by default. */
const IpPool = Named.extend({
  kind: z.literal("IPPool"),
  spec: z.object({
    ipipMode: z.string().default("Never"),
    vxlanMode: z.string().default("Never"),
    disabled: z.boolean().default(false),
    /** Only pools with `Workload` hold pod addresses. The others are for load balancers or tunnels. */
    allowedUses: z.array(z.string()).default(["Workload"]),
  }),
});

const ConfigMap = Named.extend({
  kind: z.literal("ConfigMap"),
  data: z.record(z.string(), z.string()).default({}),
});

/** @param objects raw Kubernetes API objects */
export const encapsulationFindings = (objects: readonly unknown[]): Finding[] =>
  objects.flatMap((object) => {
    const found = fromIpPool(object) ?? fromConfigMap(object);
    if (found === null) return [];
    return [
      PODS_UNREACHABLE(
        found.subject,
        `${found.setting}, so pod traffic is not encapsulated and stops at the peering`,
        { repair: found.repair },
      ),
    ];
  });

interface Unencapsulated {
  readonly subject: string;
  readonly setting: string;
  readonly repair: string;
}

function fromIpPool(object: unknown): Unencapsulated | null {
  const { data } = IpPool.safeParse(object);
  if (data === undefined || data.spec.disabled || !data.spec.allowedUses.includes("Workload")) return null;
  const { ipipMode, vxlanMode } = data.spec;
  if (ipipMode !== "Never" || vxlanMode !== "Never") return null;
  return {
    subject: `IPPool ${data.metadata.name}`,
    setting: "ipipMode and vxlanMode are Never",
    repair:
      "set one of them to CrossSubnet, and allow it in the nodes' security groups (IP protocol 4, or UDP 4789)",
  };
}

function fromConfigMap(object: unknown): Unencapsulated | null {
  const { data: map } = ConfigMap.safeParse(object);
  if (map === undefined) return null;
  const subject = `ConfigMap ${map.metadata.name}`;
  if (map.metadata.name === "cilium-config") {
    const { "routing-mode": mode, tunnel, ipam } = map.data;
    // In ENI mode, pods have VPC addresses.
    if ((mode !== "native" && tunnel !== "disabled") || ipam === "eni") return null;
    return {
      subject,
      setting: mode === undefined ? "tunnel is disabled" : `routing-mode is ${mode}`,
      repair: "set routing-mode to tunnel, and allow UDP 8472 in the nodes' security groups",
    };
  }
  if (map.metadata.name !== "kube-flannel-cfg") return null;
  const backend = /"Type"\s*:\s*"([^"]+)"/.exec(map.data["net-conf.json"] ?? "")?.[1] ?? "";
  if (backend !== "host-gw") return null;
  return {
    subject,
    setting: `the backend is ${backend}`,
    repair: "set it to vxlan, and allow UDP 8472 in the nodes' security groups",
  };
}
