/** Refuses machine configs whose endpoint and issuers plan `server` cannot patch. */
import { defineRule, type Finding } from "../finding.ts";
import type { MachineConfigFacts } from "./facts.ts";

/** Documents of Talos 1.14, and the v1alpha1 fields that they replace (pkg/machinery/config/types/k8s, V1Alpha1ConflictValidate). */
const REPLACES = new Map([
  ["KubeClusterConfig", "cluster.controlPlane and cluster.clusterName"],
  ["KubeAPIServerConfig", "cluster.apiServer"],
  ["KubeServiceAccountConfig", "cluster.serviceAccount"],
]);

const CONFIG_FORM = defineRule({
  code: "CONFIG-FORM",
  severity: "refuse",
  rule: "the plan sets the endpoint and the token issuers in the v1alpha1 document, and Talos refuses a setting that is in two documents",
  repair: "move these settings to the v1alpha1 document, and check the result with talosctl validate",
});

export function configFormFindings(subject: string, config: MachineConfigFacts | null): Finding[] {
  const found = [...REPLACES].filter(([kind]) => config?.kinds?.includes(kind) === true);
  if (found.length === 0) return [];
  return [
    CONFIG_FORM(
      subject,
      `uses ${found.map(([kind]) => kind).join(", ")} of Talos 1.14, which this plan cannot change`,
      {
        repair: `move these settings to the v1alpha1 document: ${found.map(([kind, fields]) => `${kind} to ${fields}`).join("; ")}. Check the result with talosctl validate`,
      },
    ),
  ];
}
