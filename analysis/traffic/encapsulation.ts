/**
 * Pods of two VPCs reach each other over a peering only in packets between their nodes: AWS drops what comes from, or goes to, an
 * address of neither VPC. A pod network that routes plain packets works within one subnet, and stops at the peering.
 */
import { z } from "zod";
import { refuse, type Finding } from "../finding.ts";

const Named = z.object({ metadata: z.object({ name: z.string() }) });

/** Calico's. A pool that says nothing has neither. */
const IpPool = Named.extend({
  kind: z.literal("IPPool"),
  spec: z.object({
    ipipMode: z.string().default("Never"),
    vxlanMode: z.string().default("Never"),
    disabled: z.boolean().default(false),
    /** Pods are `Workload`; others have the addresses of load balancers or tunnels alone. */
    allowedUses: z.array(z.string()).default(["Workload"]),
  }),
});

const ConfigMap = Named.extend({
  kind: z.literal("ConfigMap"),
  data: z.record(z.string(), z.string()).default({}),
});

/** @param objects as the API gives them */
export const encapsulationFindings = (objects: readonly unknown[]): Finding[] =>
  objects.flatMap((object) => {
    const found = poolOf(object) ?? settingOf(object);
    if (found === null) return [];
    return [
      refuse(
        "PODS-UNREACHABLE",
        found.subject,
        `${found.setting}: pods send plain packets, and these stop at the peering`,
        "a VPC peering carries addresses of its two VPCs only (VPC peering guide)",
        found.repair,
      ),
    ];
  });

interface Plain {
  readonly subject: string;
  readonly setting: string;
  readonly repair: string;
}

function poolOf(object: unknown): Plain | null {
  const { data } = IpPool.safeParse(object);
  if (data === undefined || data.spec.disabled || !data.spec.allowedUses.includes("Workload")) return null;
  const { ipipMode, vxlanMode } = data.spec;
  if (ipipMode !== "Never" || vxlanMode !== "Never") return null;
  return {
    subject: `IPPool ${data.metadata.name}`,
    setting: "ipipMode and vxlanMode are Never",
    repair:
      "set one of them to CrossSubnet, and let the nodes' security groups admit it (IP protocol 4, or UDP 4789)",
  };
}

function settingOf(object: unknown): Plain | null {
  const { data: map } = ConfigMap.safeParse(object);
  if (map === undefined) return null;
  const subject = `ConfigMap ${map.metadata.name}`;
  if (map.metadata.name === "cilium-config") {
    const { "routing-mode": mode, tunnel, ipam } = map.data;
    // With ENI pods have addresses of their VPC.
    if ((mode !== "native" && tunnel !== "disabled") || ipam === "eni") return null;
    return {
      subject,
      setting: mode === undefined ? "tunnel is disabled" : `routing-mode is ${mode}`,
      repair: "set routing-mode to tunnel, and let the nodes' security groups admit UDP 8472",
    };
  }
  if (map.metadata.name !== "kube-flannel-cfg") return null;
  const backend = /"Type"\s*:\s*"([^"]+)"/.exec(map.data["net-conf.json"] ?? "")?.[1] ?? "";
  if (backend !== "host-gw") return null;
  return {
    subject,
    setting: `the backend is ${backend}`,
    repair: "set it to vxlan, and let the nodes' security groups admit UDP 8472",
  };
}
