/** The config of one ingress, together with the Service and load balancer that serve it today. */
import { z } from "zod";
import type { BalancerSettings } from "../../balancers.ts";
import type { Inventory, ServiceFacts } from "../../inventory.ts";

const Texts = z.array(z.string());

export const IngressParams = z.strictObject({
  /** The config path of the ingress. */
  setting: z.string(),
  namespace: z.string(),
  service: z.string(),
  twin: z.string(),
  selector: z.record(z.string(), z.string()),
  policy: z.enum(["Cluster", "Local"]),
  oldBalancer: z.string(),
  loadBalancer: z.string().optional(),
  internal: z.boolean(),
  admits: Texts,
  ports: z.array(
    z.strictObject({
      listener: z.number(),
      targetPort: z.union([z.number(), z.string()]),
      tls: z
        .strictObject({
          certificates: Texts,
          policy: z.string().optional(),
          alpn: z.string().optional(),
          reencrypt: z.boolean(),
        })
        .optional(),
      proxyProtocol: z.boolean(),
    }),
  ),
  preserveClientIp: z.boolean().optional(),
  idleTimeoutSeconds: z.number().optional(),
  crossZone: z.boolean().optional(),
  leaveBehind: z.object({ services: Texts, balancers: Texts }),
});
export type IngressParams = z.output<typeof IngressParams>;

export interface OldIngress {
  readonly config: IngressParams;
  readonly inventory: Inventory;
  readonly service: ServiceFacts;
  readonly balancer: BalancerSettings;
}

export const serviceKey = ({ namespace, name }: ServiceFacts): string => `${namespace}/${name}`;

/** The old listeners that the config lists, each with its entry and that entry's config path. */
export const listedListeners = ({ config, balancer }: OldIngress) =>
  config.ports.flatMap((port, index) =>
    balancer.listeners
      .filter((listener) => listener.port === port.listener)
      .map((listener) => ({ listener, port, path: `${config.setting}.ports[${index}]` })),
  );
export type ListedListener = ReturnType<typeof listedListeners>[number];
