/** Things that plan `vpc` does not move. Each blocks the first stage until it is named here. */
import { z } from "zod";
import { ruled } from "./scalars.ts";

const listOf = (pattern: RegExp, what: string, example: string) =>
  ruled(
    z.array(ruled(z.string().regex(pattern), what, `write it as ${example}`)),
    "a list",
    `write it as ["${example}"]`,
  ).default([]);

export const LeaveBehind = z.strictObject({
  services: listOf(
    /^[a-z0-9-]+\/[a-z0-9-]+(:\d{1,5})?$/,
    "a Service as namespace/name, or one of its ports as namespace/name:port",
    "monitoring/grafana",
  ),
  balancers: listOf(
    /^[A-Za-z0-9-]+(:\d{1,5})?$/,
    "a load balancer's name, or one of its listeners as name:port",
    "legacy-nlb:8443",
  ),
  data: listOf(
    /^[^/\s]+(\/[^/\s]+){1,2}$/,
    "a pod as namespace/name, or its owner as namespace/Kind/name",
    "ci/DaemonSet/cache",
  ),
  nodes: listOf(/^[a-z0-9.-]+$/, "a node's name", "ip-10-0-1-5.ec2.internal"),
  /** Private hosted zones that the new VPC does not need. Only copy mode checks them, at stage `workers`. */
  zones: listOf(/^[A-Z0-9]+$/, "a hosted zone's id", "Z0123456789ABCDEFGHIJ"),
});
export type LeaveBehindConfig = z.output<typeof LeaveBehind>;
