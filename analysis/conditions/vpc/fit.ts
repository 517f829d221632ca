/** The conditions under which plan `vpc` fits a cluster. The first stage requires them. */
import { z } from "zod";
import { defineRule } from "../../finding.ts";
import { required } from "../../unread.ts";
import { Adopted, lostPortFindings, shapeFindings } from "../../vpc/fit/adoptable.ts";
import { unlistedBalancerFindings } from "../../vpc/fit/balancers.ts";
import { OldVpc, oldVpcFindings } from "../../vpc/fit/old-vpc.ts";
import { leave, LeftBehind, Mode } from "../../vpc/fit/ways-out.ts";
import { eksFindings, ungroupedFindings } from "../../vpc/fit/workers.ts";
import { vpcsNamed } from "../../vpc/select.ts";
import { dataOnNodes } from "../../workloads/node-data.ts";
import { condition } from "../condition.ts";
import { InVpc, onWorkers, vpcFindings } from "./selection.ts";
import { shortList } from "../../support/text.ts";

const OldWorkers = InVpc.extend({ leaveBehind: LeftBehind });

/** Every load balancer in front of the old workers is one of `balancers`, or is left behind. */
export const balancersListed = condition(
  OldWorkers.extend({ services: z.array(z.string()), balancers: z.array(z.string()), mode: Mode }),
  (world, params) =>
    onWorkers(world, params, ({ workers }) =>
      unlistedBalancerFindings(world.inventory, world.aws, workers, params),
    ),
  ["aws"],
);

const DATA_ON_NODE = defineRule({
  code: "DATA-ON-NODE",
  severity: "refuse",
  rule: "data on a worker's own disks is lost when the instance is terminated, and the plan does not copy it",
  repair: "move the data off the old workers, or list its pod or owner in vpc.leaveBehind.data",
});

/** No pod keeps data on an old worker's disks, unless it is left behind. */
export const dataMovable = condition(
  OldWorkers,
  (world, params) =>
    onWorkers(world, params, ({ workers }) => {
      const old = new Set(workers.map(({ node }) => node.name));
      return dataOnNodes(world.inventory, old, params.leaveBehind.data).map(
        ({ owner, nodes, what, rescue, certain }) =>
          DATA_ON_NODE(owner, `${certain ? "keeps" : "may keep"} data in ${what} on ${shortList(nodes, 3)}`, {
            severity: certain ? "refuse" : "warn",
            repair: `${rescue}. If it may be lost, or if you will move it before the drain, ${leave("data", owner)}; nothing protects it while it is listed`,
          }),
      );
    }),
  ["aws"],
);

/** Every worker is a selected instance of one of `groups`, or is left behind. */
export const workersGrouped = condition(
  OldWorkers.extend({ groups: z.array(z.string()), mode: Mode }),
  (world, params) => {
    const eks = eksFindings(world.inventory);
    if (eks.length > 0) return eks;
    return onWorkers(world, params, ({ workers }) =>
      ungroupedFindings(world.inventory, world.aws, workers, params),
    );
  },
  ["aws"],
);

/** The config describes the old VPC, and its routes allow a peering with the new one. */
export const oldVpcMatches = condition(
  OldVpc,
  ({ aws }, params) => {
    const found = vpcsNamed(aws, params.vpc);
    const [vpc] = found;
    return vpc === undefined || found.length > 1
      ? vpcFindings(found.length, params.vpc)
      : oldVpcFindings(aws, vpc, params);
  },
  ["aws"],
);

/** Adopt mode can move this ingress. A missing Service is reported by `service-present`. */
export const ingressAdoptable = condition(
  Adopted,
  ({ inventory, aws }, params) =>
    required(inventory.services)
      .filter(({ namespace, name }) => namespace === params.namespace && name === params.service)
      .flatMap((service) => [
        ...lostPortFindings(service, aws, params),
        ...(params.imports === undefined
          ? []
          : shapeFindings(service, aws, params.imports, params.leaveBehind)),
      ]),
  // Records are read only for the names of `dns`.
  ["aws", "dns"],
);
