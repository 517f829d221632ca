/** Pods in the two VPCs must reach each other across the peering. */
import { z } from "zod";
import { defineRule } from "../../finding.ts";
import { Mode } from "../../vpc/fit/ways-out.ts";
import { within } from "../../vpc/ranges.ts";
import { condition } from "../condition.ts";
import { shortList } from "../../support/text.ts";

/** Source: EKS user guide, "Enable outbound internet access for Pods". */
const PODS_SNAT = defineRule({
  code: "PODS-SNAT",
  severity: "refuse",
  rule: "the AWS VPC CNI applies SNAT to traffic that leaves its VPC, so pods on secondary network interfaces cannot be reached across a peering",
  repair: "list the CIDRs of both VPCs in AWS_VPC_K8S_CNI_EXCLUDE_SNAT_CIDRS",
});

const PODS_UNCHECKED = defineRule({
  code: "PODS-UNCHECKED",
  severity: "warn",
  rule: "pod traffic crosses a peering only if it is encapsulated, or if it uses VPC addresses without SNAT",
  repair:
    "make sure that the CNI encapsulates traffic between subnets: Calico with ipipMode or vxlanMode, flannel with vxlan, Cilium with routing-mode tunnel",
});

/** Only the AWS VPC CNI has its settings in its pods. The others keep them in objects that the plan may not read. */
export const podsReachable = condition(
  z.strictObject({
    /** The CIDRs of both VPCs. */
    cidrs: z.array(z.string()),
    podsAreVpcAddresses: z.boolean(),
    mode: Mode,
  }),
  ({ inventory }, { cidrs, podsAreVpcAddresses, mode }) => {
    const agents = inventory.pods.flatMap(({ name, namespace, phase, terminating, vpcCni }) =>
      vpcCni !== undefined && phase === "Running" && !terminating ? { name, namespace, ...vpcCni } : [],
    );
    const unchecked = (why: string, repair?: string) => [
      PODS_UNCHECKED("pod traffic across the peering", `was not checked, because ${why}`, { repair }),
    ];
    if (agents.length === 0 && podsAreVpcAddresses)
      return unchecked(
        "pods get VPC addresses from a CNI whose settings are not read",
        `make sure that the CNI does not masquerade traffic to ${cidrs.join(", ")}. With Cilium, cover them with ipv4-native-routing-cidr or the ip-masq-agent's nonMasqueradeCIDRs`,
      );
    if (agents.length === 0) return unchecked("the CNI's settings are not read");

    const lacking = (excluded: readonly string[]) =>
      cidrs.filter((cidr) => !excluded.some((one) => within(cidr, one)));
    const translating = agents.filter((one) => !one.externalSnat && lacking(one.excludedCidrs).length > 0);
    const [first] = translating;
    if (first === undefined) return [];
    const missing = lacking(first.excludedCidrs);
    if (translating.every(({ incomplete }) => incomplete))
      return unchecked("aws-node takes settings from a ConfigMap or Secret", PODS_SNAT.repair);
    return [
      PODS_SNAT(
        `AWS VPC CNI (${shortList(
          translating.map(({ name }) => name),
          3,
        )})`,
        `does not exclude ${missing.join(", ")} from SNAT`,
        {
          severity: mode === "copy" ? "refuse" : "warn",
          repair: `run \`kubectl -n ${first.namespace} set env daemonset/aws-node -c aws-node AWS_VPC_K8S_CNI_EXCLUDE_SNAT_CIDRS=${[...first.excludedCidrs, ...missing].join(",")}\`, and see that all its pods are replaced. Also set it in the tool that installs the CNI (kOps: spec.networking.amazonvpc.env)`,
        },
      ),
    ];
  },
);
