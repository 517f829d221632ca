/** The Kubernetes objects of a shape. Each application has a namespace of the same name. */
import type { Api } from "../../cluster/api.ts";
import { budget, create, deployment } from "../rehearsal/vpc-workload.ts";

export const BALANCER_ANNOTATION = "service.beta.kubernetes.io/aws-load-balancer";
export const HTTP = { name: "http", port: 80, targetPort: "http" };
export const HTTPS = { name: "https", port: 443, targetPort: "https" };

export async function patch(api: Api, at: string, body: unknown): Promise<void> {
  await api.request(at, { method: "PATCH", contentType: "application/merge-patch+json", body });
}

interface App {
  readonly name: string;
  readonly replicas: number;
  readonly pod?: object;
  readonly container?: object;
}

export async function createApp(api: Api, { name, replicas, pod, container }: App): Promise<void> {
  await create(api, "/api/v1/namespaces", { metadata: { name } });
  const made = deployment(name, replicas, "kubernetes.io/hostname", container);
  Object.assign(made.spec.template.spec, pod);
  await create(api, `/apis/apps/v1/namespaces/${name}/deployments`, made);
  if (replicas > 1)
    await create(api, `/apis/policy/v1/namespaces/${name}/poddisruptionbudgets`, budget(name, 1));
}

interface Ingress extends Pick<App, "name" | "pod"> {
  readonly annotations?: object;
  readonly service: object;
}

/** Creates two pods and their Service, whose type is LoadBalancer by default. */
export async function createIngress(api: Api, { annotations, service, ...app }: Ingress): Promise<void> {
  const { name } = app;
  const ports = [
    { name: "http", containerPort: 8_080 },
    { name: "https", containerPort: 8_443 },
  ];
  await createApp(api, { ...app, replicas: 2, container: { ports } });
  await create(api, `/api/v1/namespaces/${name}/services`, {
    metadata: { name, annotations },
    spec: { type: "LoadBalancer", selector: { app: name }, ...service },
  });
}
