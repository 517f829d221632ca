import { stage } from "../stage.ts";

export const shared = stage({
  name: "shared",
  does: ({ config, ingresses }) =>
    [
      `Creates security group ${config.workers.securityGroup} in ${config.new.name}.`,
      ...ingresses.map(
        ({ namespace, twin, loadBalancer }) =>
          `Creates load balancer ${loadBalancer} and its Service ${namespace}/${twin}.`,
      ),
    ].join(" "),
  gate: ({ need }) => [need.peeringActive(), ...need.controlPlaneGroup(), need.ownerPaused()],
  check: ({ need }) => [need.rulesKept(), ...need.twinPolicies("Cluster")],
  sideEffects: [
    "the security groups of the old workers, the control plane and the API's load balancer allow the new workers; with kOps, etcd's ports stay closed",
  ],
  back: {
    does: "the new load balancers, Services and security group are deleted, with their rules in the owner's security groups",
    gate: ({ need }) => [need.securityGroupUnused()],
  },
});
