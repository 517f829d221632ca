import { stage } from "../stage.ts";

export const shared = stage({
  name: "shared",
  does: ({ config, fleets: { migration } }) => {
    const { securityGroup } = config.controlPlane;
    const controlPlane =
      securityGroup === undefined ? "" : `, and so do the new one and the control plane's, ${securityGroup}`;
    return `Creates the workers' shared resources in ${config.new.name}: security group ${migration.securityGroup}, load balancer ${migration.loadBalancer} and target group ${migration.targetGroup}. The old and new security groups allow each other${controlPlane}.`;
  },
  gate: ({ need }) => [need.peeringActive(), ...need.controlPlaneGroup()],
  conflicts: ({ conflicts }) =>
    conflicts.ingressBalancer("old", { deletedAt: "retire", ifProtected: "warn" }),
  check: ({ need }) => [need.peeringActive(), need.noTargets("migration")],
  sideEffects: ({ config }) => [
    `the workers in ${config.old.name} become reachable from ${config.new.name}`,
    ...(config.controlPlane.securityGroup === undefined
      ? []
      : [
          `the control plane's machines become reachable from the new workers on every port, and from all of ${config.new.cidrs.join(", ")} on port ${config.controlPlane.apiPort}`,
        ]),
  ],
  back: {
    does: "the new load balancer, target group and security group are deleted, with the rules that reference that security group",
    gate: ({ need }) => [need.securityGroupUnused("migration")],
  },
});
