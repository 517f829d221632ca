/** Reads the SNAT settings of the AWS VPC CNI from its pod. Source: amazon-vpc-cni-k8s, pkg/networkutils/network.go. */
import type { V1Pod } from "@kubernetes/client-node";
import type { PodFacts } from "../analysis/inventory.ts";

export function vpcCniOf({ spec }: V1Pod): Pick<PodFacts, "vpcCni"> {
  const container = (spec?.containers ?? []).find(({ name }) => name === "aws-node");
  if (container === undefined) return {};
  const { env = [], envFrom = [] } = container;
  const settings = ["EXTERNALSNAT", "EXCLUDE_SNAT_CIDRS"].map((key) =>
    env.findLast(({ name }) => name === `AWS_VPC_K8S_CNI_${key}`),
  );
  const [external = "", excluded = ""] = settings.map((one) => one?.value);
  return {
    vpcCni: {
      externalSnat: /^(1|t|T|true|True|TRUE)$/.test(external),
      // The CNI ignores an entry with spaces.
      excludedCidrs: excluded.split(",").filter((cidr) => /^[\d./]+$/.test(cidr)),
      incomplete: settings.some((one) =>
        one === undefined ? envFrom.length > 0 : one.valueFrom !== undefined,
      ),
    },
  };
}
