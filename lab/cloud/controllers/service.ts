/** What a Service asks of its load balancer (kubernetes/cloud-provider-aws, pkg/providers/v1/aws.go, EnsureLoadBalancer). */
import { field, list, text, type Json } from "../../cluster/api.ts";
import type { MotoClients } from "../endpoint/clients.ts";
import type { CloudView } from "../view.ts";

export interface Wanted {
  readonly namespace: string;
  readonly service: string;
  /** The load balancer's name (k8s.io/cloud-provider, DefaultLoadBalancerName). */
  readonly name: string;
  readonly network: boolean;
  readonly internal: boolean;
  readonly crossZone: boolean;
  readonly sourceRanges: readonly string[];
  readonly ports: readonly {
    readonly port: number;
    readonly nodePort: number;
    readonly certificate: string | undefined;
  }[];
  /** Set if the traffic policy is Local. */
  readonly healthPort: number | undefined;
}

/** Where the controller works. */
export interface Account {
  readonly aws: MotoClients;
  readonly view: CloudView;
  readonly vpcId: string;
  readonly clusterName: string;
}

/** One kind of load balancer. Each step can be repeated. */
export interface Kind {
  ensure(account: Account, wanted: Wanted, subnets: string[]): Promise<void>;
  setInstances(account: Account, wanted: Wanted, ids: readonly string[]): Promise<void>;
  remove(account: Account, wanted: Wanted): Promise<void>;
}

/** Returns null if the Service needs no load balancer from this controller. */
export function wantedBy(service: Json): Wanted | null {
  const annotation = (name: string): string | undefined =>
    text(service, "metadata", "annotations", `service.beta.kubernetes.io/aws-load-balancer-${name}`);
  const spec = field(service, "spec");
  const type = annotation("type");
  const others = type === "external" || type === "nlb-ip" || text(spec, "loadBalancerClass") !== undefined;
  if (text(spec, "type") !== "LoadBalancer" || others) return null;
  const secure = (annotation("ssl-ports") ?? "*").split(",");
  const ranges = list(spec, "loadBalancerSourceRanges").filter((one) => typeof one === "string");
  const healthPort = field(spec, "healthCheckNodePort");
  return {
    namespace: text(service, "metadata", "namespace") ?? "",
    service: text(service, "metadata", "name") ?? "",
    name: `a${text(service, "metadata", "uid") ?? ""}`.replaceAll("-", "").slice(0, 32),
    network: type === "nlb",
    internal: !["", "false"].includes(annotation("internal") ?? ""),
    crossZone: annotation("cross-zone-load-balancing-enabled") === "true",
    sourceRanges: ranges.length > 0 ? ranges : ["0.0.0.0/0"],
    ports: list(spec, "ports").map((one) => {
      const port = Number(field(one, "port"));
      const tls = secure.some((entry) => ["*", String(port), text(one, "name")].includes(entry));
      return {
        port,
        nodePort: Number(field(one, "nodePort")),
        certificate: tls ? annotation("ssl-cert") : undefined,
      };
    }),
    healthPort: typeof healthPort === "number" ? healthPort : undefined,
  };
}

export const clusterKey = ({ clusterName }: Account): string => `kubernetes.io/cluster/${clusterName}`;

export const tagsOf = (account: Account, { namespace, service }: Wanted) => [
  { Key: "kubernetes.io/service-name", Value: `${namespace}/${service}` },
  { Key: clusterKey(account), Value: "owned" },
];

export const balancerIn = ({ view }: Account, { name }: Wanted) =>
  view.loadBalancers().find((one) => one.name === name);

/** The instances to add to a target group and to remove from it. */
export function difference({ view }: Account, arn: string, ids: readonly string[]) {
  const present =
    view
      .targetGroups()
      .find((one) => one.arn === arn)
      ?.targets.map(({ id }) => id) ?? [];
  return { add: ids.filter((id) => !present.includes(id)), drop: present.filter((id) => !ids.includes(id)) };
}
