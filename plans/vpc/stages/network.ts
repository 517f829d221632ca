import { stage } from "../stage.ts";

export const network = stage({
  name: "network",
  does: ({ config }) =>
    `Creates VPC ${config.new.name} with its subnets and routes, and peers it with ${config.old.name}, with DNS resolution and routes in both directions.`,
  gate: ({ need }) => [need.vpcAvailable("old"), need.recordsPointTo("old"), need.volumesCanMove()],
  check: ({ need }) => [need.vpcAvailable("new"), need.peeringActive()],
  sideEffects: ({ config }) => [
    `every route table of ${config.old.name} gets routes to ${config.new.cidrs.join(", ")}, so traffic to these CIDRs goes through the peering`,
  ],
  back: { does: ({ config }) => `VPC ${config.new.name} and the peering are deleted` },
});
