/** Reads what `make adopt` needs from Kubernetes. */
import type {
  V1EndpointSlice,
  V1Ingress,
  V1Node,
  V1Pod,
  V1Service,
  V1ServiceCIDR,
} from "@kubernetes/client-node";
import type { ClusterSurvey, Program } from "../analysis/discovery/survey.ts";
import { plainName } from "../analysis/support/hosts.ts";
import { ApiError, type Api } from "./api.ts";
import { nodeFacts } from "./inventory.ts";
import { serviceFacts } from "./services.ts";

const NETWORKING = "/apis/networking.k8s.io/v1";
const PROGRAMS = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-proxy"];

export async function surveyCluster(api: Api): Promise<ClusterSurvey> {
  const list = async <T>(path: string): Promise<T[]> => (await api.list<T>(path)).items;
  const [version, nodes, allPods, services, ingresses, slices, serviceCidrs] = await Promise.all([
    api.get<{ gitVersion?: string }>("/version"),
    list<V1Node>("/api/v1/nodes"),
    list<V1Pod>("/api/v1/pods"),
    list<V1Service>("/api/v1/services"),
    list<V1Ingress>(`${NETWORKING}/ingresses`),
    list<V1EndpointSlice>("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"),
    // This API exists from Kubernetes 1.33, and is only one of the sources of the Service CIDR.
    list<V1ServiceCIDR>(`${NETWORKING}/servicecidrs`).catch((error: unknown) => {
      if (error instanceof ApiError && [403, 404].includes(error.status)) return [];
      throw error;
    }),
  ]);
  const pods = allPods.filter(({ status }) => !["Succeeded", "Failed"].includes(status?.phase ?? ""));
  const system = pods.filter(({ metadata }) => metadata?.namespace === "kube-system");
  return {
    server: api.server,
    version: version.gitVersion ?? "",
    nodes: nodes.map(nodeFacts),
    services: services.map(serviceFacts),
    pods: pods.map(({ metadata, spec, status }) => ({
      namespace: metadata?.namespace ?? "",
      labels: metadata?.labels ?? {},
      nodeName: spec?.nodeName ?? null,
      address: status?.podIP,
      ports: (spec?.containers ?? []).flatMap(({ ports = [] }) => ports),
    })),
    programs: system.flatMap(programsOf),
    hosts: [
      ...ingresses.flatMap((one) =>
        hostsOf(
          one,
          (one.spec?.rules ?? []).flatMap(({ host }) => host ?? []),
        ),
      ),
      ...services.filter(({ spec }) => spec?.type === "LoadBalancer").flatMap((one) => hostsOf(one, [])),
    ],
    podAddresses: pods.flatMap(({ spec, status }) =>
      spec?.hostNetwork === true ? [] : (status?.podIP ?? []),
    ),
    serviceAddresses: services.flatMap(({ spec }) => spec?.clusterIP ?? []),
    serviceCidrs: serviceCidrs.flatMap(({ spec }) => spec?.cidrs ?? []),
    apiAddresses: slices
      .filter(({ metadata }) => metadata?.name === "kubernetes")
      .flatMap(({ endpoints }) => (endpoints ?? []).flatMap(({ addresses }) => addresses)),
    vpcCni: system.some(({ metadata }) => metadata?.labels?.["k8s-app"] === "aws-node"),
  };
}

/** Also finds flags in a shell's command line. */
export const programsOf = ({ spec }: V1Pod): Program[] =>
  (spec?.containers ?? [])
    .filter(({ name }) => PROGRAMS.includes(name))
    .map(({ name, command = [], args = [] }) => ({
      name,
      node: spec?.nodeName ?? "",
      flags: Object.fromEntries(
        [...[...command, ...args].join(" ").matchAll(/(?:^|\s)--([a-z-]+)[= ]["']?([^\s"'-][^\s"']*)/g)].map(
          ([, flag = "", value = ""]) => [flag, value],
        ),
      ),
    }));

function hostsOf(
  { metadata, status }: V1Ingress | V1Service,
  own: readonly string[],
): ClusterSurvey["hosts"] {
  const annotated =
    metadata?.annotations?.["external-dns.alpha.kubernetes.io/hostname"]?.match(/[^\s,]+/g) ?? [];
  const balancers = (status?.loadBalancer?.ingress ?? [])
    .flatMap(({ hostname }) => hostname ?? [])
    .map(plainName);
  return [...own, ...annotated].map((name) => ({ name: plainName(name), balancers }));
}
