import { stage } from "../stage.ts";

export const finished = stage({
  name: "finished",
  mayBeLast: true,
  does: ({ config, deletesOldVpc }) =>
    `Verifies that the migration has left nothing behind: no name with suffix ${config.suffix}${deletesOldVpc ? `, and no VPC ${config.old.name}` : ""}.`,
  gate: ({ need }) => [need.gone("migration"), need.suffixGone(), ...need.oldVpcGone()],
  check: ({ need }) => [
    need.gone("migration"),
    need.suffixGone(),
    ...need.oldVpcGone(),
    need.groupNodesReady("final", { mayBeEmpty: true }),
    need.trafficPolicy("Local"),
    ...need.serving("final"),
  ],
  back: { impossible: "nothing was changed in this stage" },
});
