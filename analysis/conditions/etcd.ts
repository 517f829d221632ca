/** Conditions on etcd. */
import { z } from "zod";
import { ETCD_UNHEALTHY } from "../etcd/health.ts";
import { plainEndpoint } from "../support/hosts.ts";
import { condition } from "./condition.ts";

/** Every endpoint answers without errors, as a voter of the same cluster. */
export const etcdHealthy = condition(
  z.strictObject({ endpoints: z.array(z.string()) }),
  ({ etcd: members }, { endpoints }) => {
    // etcdctl echoes each endpoint as it was given, with or without a scheme.
    const answered = new Set(members.map((member) => plainEndpoint(member.endpoint)));
    const silent = endpoints.filter((endpoint) => !answered.has(plainEndpoint(endpoint)));
    const clusters = [...new Set(members.map((member) => member.clusterId))];
    return [
      ...silent.map((endpoint) => ETCD_UNHEALTHY(`etcd ${endpoint}`, "does not answer")),
      ...members
        .filter((member) => member.isLearner)
        .map((member) => ETCD_UNHEALTHY(`etcd ${member.endpoint}`, "is a learner")),
      ...members
        .filter((member) => member.errors.length > 0)
        .map((member) => ETCD_UNHEALTHY(`etcd ${member.endpoint}`, `reports ${member.errors.join("; ")}`)),
      ...(clusters.length > 1
        ? [ETCD_UNHEALTHY("etcd", `answers come from ${clusters.length} clusters: ${clusters.join(", ")}`)]
        : []),
    ];
  },
  ["etcd"],
);
