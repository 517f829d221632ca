/** Who reaches the API server, and by which address: this program itself, and clients outside of the cluster. */
import { z } from "zod";
import { contains, parseRange } from "../vpc/ranges.ts";
import type { SecurityGroupFacts } from "../aws.ts";
import { condition, NOT_DECIDED } from "./condition.ts";

/** The kubeconfig names no address in these ranges: machines there are to go, and the program would be cut off half-way. */
export const apiStays = condition(
  z.strictObject({
    ranges: z.array(z.string()),
    /** To use instead. */
    url: z.string(),
  }),
  ({ server }, { ranges, url }) => {
    if (server === undefined) return NOT_DECIDED;
    const { hostname } = new URL(server);
    const address = parseRange(`${hostname}/32`);
    const within = ranges
      .map(parseRange)
      .find((range) => address !== null && range !== null && contains(range, address));
    if (within === undefined || within === null) return [];
    return [
      {
        code: "API-ADDRESS",
        severity: "refuse",
        subject: "kubeconfig",
        message: `calls the cluster at ${server}, an address in ${within.text}`,
        rule: "machines there are to go; whoever moves them reaches the API server by a name that goes with them",
        repair: `kubectl config set-cluster CLUSTER --server=${url} in that file`,
      },
    ];
  },
  ["server"],
);

/**
 * Whoever may call the API server now may do so afterwards: ranges that this group lets in at the port, by itself or by the groups that it
 * lets in (its load balancer's), are among these. Warns only: a range may be let in for no client that is left.
 */
export const apiClients = condition(
  z.strictObject({
    /** Id of the security group of the machines as they are. */
    securityGroup: z.string(),
    port: z.number(),
    ranges: z.array(z.string()),
    /** Where in the config more can be named. */
    setting: z.string(),
  }),
  ({ aws }, { securityGroup, port, ranges, setting }) => {
    if (aws === undefined) return NOT_DECIDED;
    const own = aws.securityGroups.find(({ id }) => id === securityGroup);
    if (own === undefined) return [];
    const behind = own.references.filter((one) => one.direction === "ingress" && isAt(one, port));
    const groups = [own, ...aws.securityGroups.filter(({ id }) => behind.some((one) => one.groupId === id))];
    const known = ranges.map(parseRange);
    const isKnown = (text: string): boolean => {
      const range = parseRange(text);
      return range !== null && known.some((one) => one !== null && contains(one, range));
    };
    const admitted = groups.flatMap(({ admits = [] }) => admits.filter((one) => isAt(one, port)));
    return [...new Set(admitted.map(({ range }) => range))]
      .filter((range) => !isKnown(range))
      .map((range) => ({
        code: "API-CLIENTS",
        severity: "warn" as const,
        subject: `clients in ${range}`,
        message: `may call the API server at port ${port} now, and will not be let in where it moves`,
        rule: "machines and load balancer in the new VPC let in both VPCs, and what the config names",
        repair: `add ${range}, or the part of it that has clients, to ${setting}`,
      }));
  },
  ["aws"],
);

const isAt = (
  { protocol, ports }: Pick<SecurityGroupFacts["references"][number], "protocol" | "ports">,
  port: number,
): boolean =>
  protocol === "-1" || (protocol === "tcp" && ports !== null && ports[0] <= port && port <= ports[1]);
