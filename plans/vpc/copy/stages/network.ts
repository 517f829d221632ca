import { stage } from "../stage.ts";

export const network = stage({
  name: "network",
  does: ({ config }) =>
    `Creates VPC ${config.new.name} with its subnets and routes, and peers it with ${config.old.name}.`,
  gate: ({ need }) => [need.vpcAvailable("old"), need.ownerPaused()],
  check: ({ need }) => [need.vpcAvailable("new"), need.peeringActive()],
  sideEffects: ({ config }) => [
    `the owner's route tables ${config.old.routeTables.join(", ")} send ${config.new.cidrs.join(", ")} through the peering`,
  ],
  back: { does: ({ config }) => `VPC ${config.new.name}, the peering and its routes are deleted` },
});
