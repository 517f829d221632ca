/** A rehearsal's workload: an ingress controller behind a NodePort, and applications with PodDisruptionBudgets. */
import type { Api } from "../../cluster/api.ts";
import type { VpcSize } from "./vpc-size.ts";

export const INGRESS = { namespace: "ingress", name: "ingress", nodePort: 30_080 } as const;
/** Applications in each namespace: as clusters of many teams are. */
const DEPLOYMENTS_PER_NAMESPACE = 5;
const AT_ONCE = 16;
/** Of pods that nothing answers for; an ingress pod drains its connections within it. */
const GRACE_SECONDS = 10;

/** Creates the workload. Pods stay Pending until there are nodes. */
export async function createWorkload(api: Api, size: VpcSize): Promise<void> {
  const apps = Array.from({ length: size.deployments }, (_, index) => ({
    name: `app-${index}`,
    namespace: `team-${Math.floor(index / DEPLOYMENTS_PER_NAMESPACE)}`,
  }));
  const namespaces = [INGRESS.namespace, ...new Set(apps.map(({ namespace }) => namespace))];
  await inTurns(namespaces, (name) => create(api, "/api/v1/namespaces", { metadata: { name } }));
  await createIngress(api, size.ingressPods);
  await inTurns(apps, async ({ name, namespace }) => {
    await create(api, `/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets`, budget(name, "10%"));
    await create(
      api,
      `/apis/apps/v1/namespaces/${namespace}/deployments`,
      deployment(name, size.replicas, "topology.kubernetes.io/zone"),
    );
  });
}

async function createIngress(api: Api, replicas: number): Promise<void> {
  const { namespace, name, nodePort } = INGRESS;
  await create(api, `/api/v1/namespaces/${namespace}/services`, {
    metadata: { name },
    spec: {
      type: "NodePort",
      externalTrafficPolicy: "Local",
      selector: { app: name },
      ports: [{ name: "http", port: 80, targetPort: 8080, nodePort }],
    },
  });
  await create(api, `/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets`, budget(name, 1));
  const made = deployment(name, replicas, "kubernetes.io/hostname");
  made.spec.template.spec.nodeSelector = { pool: "edge" };
  await create(api, `/apis/apps/v1/namespaces/${namespace}/deployments`, made);
}

export async function create(api: Api, at: string, body: unknown): Promise<void> {
  await api.request(at, { method: "POST", body });
}

export const budget = (app: string, maxUnavailable: number | string) => ({
  metadata: { name: app },
  spec: { maxUnavailable, selector: { matchLabels: { app } } },
});

export function deployment(app: string, replicas: number, topologyKey: string, container: object = {}) {
  const labels = { app };
  const spec: { nodeSelector?: Record<string, string>; [key: string]: unknown } = {
    terminationGracePeriodSeconds: GRACE_SECONDS,
    topologySpreadConstraints: [
      {
        maxSkew: 1,
        topologyKey,
        whenUnsatisfiable: "ScheduleAnyway",
        labelSelector: { matchLabels: labels },
      },
    ],
    containers: [
      {
        name: app,
        image: "registry.k8s.io/pause:3.10",
        resources: { requests: { cpu: "50m", memory: "32Mi" } },
        ...container,
      },
    ],
  };
  return {
    metadata: { name: app, labels },
    spec: {
      replicas,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec },
    },
  };
}

async function inTurns<T>(items: readonly T[], each: (item: T) => Promise<unknown>): Promise<void> {
  for (let first = 0; first < items.length; first += AT_ONCE) {
    await Promise.all(items.slice(first, first + AT_ONCE).map(each));
  }
}
