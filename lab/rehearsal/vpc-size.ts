/** How large a rehearsal of plan `vpc` is. */

export interface PoolSize {
  readonly name: string;
  /** Instances per group. There is one group per zone. */
  readonly instances: number;
  readonly ingress: boolean;
}

export interface VpcSize {
  readonly zones: readonly string[];
  readonly pools: readonly PoolSize[];
  /** Applies to the ingress controller. */
  readonly ingressPods: number;
  /** Deployments of the application, and replicas of each. */
  readonly deployments: number;
  readonly replicas: number;
}

const ZONES = ["eu-central-1a", "eu-central-1b", "eu-central-1c"] as const;

/** 2 pools, 3 zones, 12 nodes, 60 pods. */
export const SMALL: VpcSize = {
  zones: ZONES,
  pools: [
    { name: "edge", instances: 2, ingress: true },
    { name: "general", instances: 2, ingress: false },
  ],
  ingressPods: 6,
  deployments: 9,
  replicas: 6,
};

/**
 * The scale that the plan is made for: 24 pools, 72 groups, 200 nodes (201, since groups of a pool are alike), 3,000 pods
 * in 150 Deployments of 20, as in the figure to beat.
 */
export const FULL: VpcSize = {
  zones: ZONES,
  pools: Array.from({ length: 24 }, (_, index) => ({
    name: index === 0 ? "edge" : `pool-${String(index).padStart(2, "0")}`,
    instances: index < 19 ? 3 : 2,
    ingress: index === 0,
  })),
  ingressPods: 9,
  deployments: 150,
  replicas: 20,
};

export const SIZES = { small: SMALL, full: FULL } as const;
export type SizeName = keyof typeof SIZES;

export const nodesOf = (size: VpcSize): number =>
  size.pools.reduce((sum, pool) => sum + pool.instances * size.zones.length, 0);

export const podsOf = (size: VpcSize): number => size.ingressPods + size.deployments * size.replicas;
