/** The names that copy mode derives from the config. */
import { suffixed } from "../names.ts";

export const OWNERS = ["kops", "cluster-api", "terraform", "elsewhere"] as const;
export type Owner = (typeof OWNERS)[number];

/** The name of an Auto Scaling group's copy, and of the copy's launch template. */
export const copyName = (from: string, suffix: string): string => suffixed(from, suffix);

/** The NodePort Service behind a new load balancer, in the old Service's namespace. */
export const twinName = (service: string, suffix: string): string => suffixed(service, suffix);

export const targetGroupName = (loadBalancer: string, listener: number): string =>
  `${loadBalancer}-${listener}`;

/** This annotation marks a twin that was created with given NodePorts. */
export const PINNED_NODE_PORTS = "cluster-migration/pinned-node-ports";
