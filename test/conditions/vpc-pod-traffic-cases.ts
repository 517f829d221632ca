import type { V1Container } from "@kubernetes/client-node";
import { podFacts } from "../../cluster/inventory.ts";
import { world, type Case } from "./case.ts";

const agent = (more: Partial<V1Container> = {}, phase = "Running") =>
  podFacts({
    metadata: { namespace: "kube-system", name: "aws-node-a" },
    spec: { containers: [{ name: "aws-node", ...more }] },
    status: { phase },
  });
const external = (value: string) => agent({ env: [{ name: "AWS_VPC_K8S_CNI_EXTERNALSNAT", value }] });
const excluding = (value: string) => agent({ env: [{ name: "AWS_VPC_K8S_CNI_EXCLUDE_SNAT_CIDRS", value }] });

const given = (says: string, pods: ReturnType<typeof agent>[], finds: string[] = [], more = {}): Case => ({
  says: `pods-reachable: ${says}`,
  demand: {
    condition: "pods-reachable",
    with: { cidrs: ["10.0.0.0/16", "10.1.0.0/16"], podsAreVpcAddresses: true, mode: "copy", ...more },
  },
  world: world({ pods }),
  finds,
});
const SNAT = ["refuse PODS-SNAT"];
const UNCHECKED = ["warn PODS-UNCHECKED"];

export const podTrafficCases: readonly Case[] = [
  given("the defaults", [agent()], SNAT),
  given("the defaults in adopt mode", [agent()], ["warn PODS-SNAT"], { mode: "adopt" }),
  given("external SNAT", [external("true"), agent({}, "Failed")]),
  given("an unfinished rollout", [external("true"), external("false")], SNAT),
  given("both VPCs", [excluding("10.0.0.0/16,10.1.0.0/16")]),
  given("a wider CIDR", [excluding("10.0.0.0/8")]),
  given("only the new VPC", [excluding("10.1.0.0/16")], SNAT),
  given("a space in the list", [excluding("10.0.0.0/16, 10.1.0.0/16")], SNAT),
  given("a ConfigMap", [agent({ envFrom: [{ configMapRef: { name: "cni" } }] })], UNCHECKED),
  given("another CNI with VPC addresses", [], UNCHECKED, { mode: "adopt" }),
  given("another CNI", [], UNCHECKED, { podsAreVpcAddresses: false }),
];
