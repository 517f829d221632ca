import { stage } from "../stage.ts";
import { deletionVerifiedBy } from "../texts.ts";

export const finalNetwork = stage({
  name: "final-network",
  deletes: true,
  does: ({ config, deletesOldVpc }) =>
    deletesOldVpc
      ? `Deletes VPC ${config.old.name} with its subnets, routes and gateways, and the peering with ${config.new.name}.`
      : `Keeps VPC ${config.old.name} and its peering with ${config.new.name}, as configured.`,
  gate: ({ need, deletesOldVpc }) => [
    need.gone("migration"),
    ...(deletesOldVpc ? [need.oldVpcEmpty(), ...need.serving("final")] : []),
    need.etcdHealthy(),
  ],
  before: (run) => run.snapshot(),
  check: ({ need, deletesOldVpc }) => [
    ...(deletesOldVpc
      ? [need.groupNodesReady("final", { mayBeEmpty: true })]
      : [need.vpcAvailable("old"), need.peeringActive()]),
    ...need.serving("final"),
  ],
  sideEffects: ({ config, deletesOldVpc }) =>
    deletesOldVpc
      ? [
          `clients can no longer reach the cluster through ${config.old.name}`,
          ...(config.old.natGateways
            ? ["the addresses of its NAT gateways are released, so remove them from every IP allow-list"]
            : []),
          deletionVerifiedBy("finished"),
        ]
      : [],
  back: {
    impossible: ({ deletesOldVpc }) =>
      deletesOldVpc
        ? "the VPC was empty; it can be created again, with different IDs"
        : "nothing was changed in this stage",
  },
});
