/** Conditions on how this program and external clients reach the API server. */
import { z } from "zod";
import { contains, parseRange } from "../vpc/ranges.ts";
import type { SecurityGroupFacts } from "../aws.ts";
import { defineRule } from "../finding.ts";
import { condition } from "./condition.ts";

export const API_ADDRESS = defineRule({
  code: "API-ADDRESS",
  severity: "refuse",
  rule: "the kubeconfig must use a name that moves with the API server, or the program loses access when the old machines are terminated",
  repair: "point the kubeconfig to the API server's DNS name with kubectl config set-cluster",
});

/** The kubeconfig's server is not an address in these CIDRs. */
export const apiStays = condition(
  z.strictObject({
    ranges: z.array(z.string()),
    /** The URL to use instead. */
    url: z.string(),
  }),
  ({ server }, { ranges, url }) => {
    const { hostname } = new URL(server);
    const address = parseRange(`${hostname}/32`);
    const within = ranges
      .map(parseRange)
      .find((range) => address !== null && range !== null && contains(range, address));
    if (within === undefined || within === null) return [];
    return [
      API_ADDRESS("kubeconfig", `points to ${server}, an address in ${within.text}`, {
        repair: `run kubectl config set-cluster CLUSTER --server=${url} on that file`,
      }),
    ];
  },
  ["server"],
);

const API_CLIENTS = defineRule({
  code: "API-CLIENTS",
  severity: "warn",
  rule: "the new machines and their load balancer allow only both VPCs and the CIDRs in the config",
  repair: "add the CIDR, or the part of it that has clients, to the config",
});

/**
 * `ranges` cover every CIDR that the security group allows on the port, directly or through a referenced group such as its load
 * balancer's. This only warns, because an allowed CIDR may no longer have clients.
 */
export const apiClients = condition(
  z.strictObject({
    /** The id of the old machines' security group. */
    securityGroup: z.string(),
    port: z.number(),
    ranges: z.array(z.string()),
    /** The config path at which more CIDRs can be added. */
    setting: z.string(),
  }),
  ({ aws }, { securityGroup, port, ranges, setting }) => {
    const own = aws.securityGroups.find(({ id }) => id === securityGroup);
    if (own === undefined) return [];
    const references = own.references.filter((one) => one.direction === "ingress" && coversPort(one, port));
    const groups = [
      own,
      ...aws.securityGroups.filter(({ id }) => references.some((one) => one.groupId === id)),
    ];
    const known = ranges.map(parseRange);
    const isKnown = (text: string): boolean => {
      const range = parseRange(text);
      return range !== null && known.some((one) => one !== null && contains(one, range));
    };
    const allowed = groups.flatMap(({ allows = [] }) => allows.filter((one) => coversPort(one, port)));
    return [...new Set(allowed.map(({ range }) => range))]
      .filter((range) => !isKnown(range))
      .map((range) =>
        API_CLIENTS(
          `clients in ${range}`,
          `may call the API server on port ${port} now, but not after it has moved`,
          { repair: `add ${range}, or the part of it that has clients, to ${setting}` },
        ),
      );
  },
  ["aws"],
);

const coversPort = (
  { protocol, ports }: Pick<SecurityGroupFacts["references"][number], "protocol" | "ports">,
  port: number,
): boolean =>
  protocol === "-1" || (protocol === "tcp" && ports !== null && ports[0] <= port && port <= ports[1]);
