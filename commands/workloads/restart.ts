/** Restarts workloads as `kubectl rollout restart` does: by their own strategy, so that one that can stay available does. */
import { z } from "zod";
import { judge, type Demand } from "../../analysis/conditions/index.ts";
import { refuse, type Finding } from "../../analysis/finding.ts";
import type { PodFacts } from "../../analysis/inventory.ts";
import { Owners } from "../../analysis/workloads/owners.ts";
import { applicationOf } from "../../analysis/server/applications.ts";
import type { Api } from "../../cluster/api.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { defineCommand, Refusal, type Context } from "../runtime/context.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import { SteadySpec } from "../../analysis/documents/steady.ts";

/** Paths of the kinds that restart by their own strategy. */
const KINDS: Readonly<Record<string, string>> = {
  Deployment: "deployments",
  StatefulSet: "statefulsets",
  DaemonSet: "daemonsets",
};

/** Of the pod template: kubectl's own, so that `kubectl rollout history` tells it as one. */
const RESTARTED_AT = "kubectl.kubernetes.io/restartedAt";

export const workloadPath = (application: string): string | null => {
  const [namespace = "", kind = "", name = ""] = application.split("/");
  const plural = KINDS[kind];
  return plural === undefined ? null : `/apis/apps/v1/namespaces/${namespace}/${plural}/${name}`;
};

/**
 * @param at  the same for all attempts at one stage: a workload restarts once
 * @returns what of the pods belongs to no workload that could be restarted
 */
export async function restartOwners(
  context: Pick<Context, "api" | "progress">,
  pods: readonly PodFacts[],
  owners: Owners,
  at: Date,
): Promise<readonly PodFacts[]> {
  const left: PodFacts[] = [];
  const applications = new Set<string>();
  for (const pod of pods) {
    // Static pods are their machine's: its kubelet renews what they need.
    if (pod.mirror) continue;
    const application = applicationOf(pod, owners);
    if (application === null || workloadPath(application) === null) left.push(pod);
    else applications.add(application);
  }
  for (const application of applications) {
    if (await restart(context.api, application, at)) context.progress(`restarted: ${application}`);
  }
  return left;
}

interface Workload {
  readonly spec?: {
    readonly template?: { readonly metadata?: { readonly annotations?: Readonly<Record<string, string>> } };
  };
}

async function restart(api: Api, application: string, at: Date): Promise<boolean> {
  const path = workloadPath(application);
  const stamp = at.toISOString();
  const live = path === null ? null : await api.find<Workload>(path);
  if (path === null || live === null) return false;
  if (live.spec?.template?.metadata?.annotations?.[RESTARTED_AT] === stamp) return false;
  await api.request(path, {
    method: "PATCH",
    contentType: "application/strategic-merge-patch+json",
    body: { spec: { template: { metadata: { annotations: { [RESTARTED_AT]: stamp } } } } },
  });
  return true;
}

/** Pods that nobody makes anew: they are ended by hand, or named as ones that may be lost. */
export const orphanFindings = (pods: readonly PodFacts[]): Finding[] =>
  pods.map((pod) =>
    refuse(
      "POD-ORPHAN",
      `Pod ${pod.namespace}/${pod.name}`,
      "belongs to no Deployment, StatefulSet or DaemonSet: nobody would make it anew",
      "what is restarted comes back by itself",
      `end it when it suits you: kubectl -n ${pod.namespace} delete pod ${pod.name}; then pulumi up again`,
    ),
  );

const Spec = z.strictObject({
  /** Pods pinned by this label, on these nodes. */
  key: z.string(),
  value: z.string(),
  nodes: z.array(z.string()),
  /** First attempt at the stage, in milliseconds. */
  since: z.number().int(),
  steady: SteadySpec,
});

/** S5: a label that moves ends no pod; so the pods that it pinned are restarted. */
export const restartPinned = defineCommand({
  spec: Spec,
  mutates: true,
  run: async (context, { key, value, nodes, since, steady }) => {
    const inventory = await readInventory(context.api);
    const stayed = inventory.pods.filter(
      (pod) =>
        pod.nodeSelector?.[key] === value &&
        pod.nodeName !== null &&
        nodes.includes(pod.nodeName) &&
        pod.phase !== "Succeeded" &&
        pod.phase !== "Failed",
    );
    const left = await restartOwners(context, stayed, new Owners(inventory.workloads), new Date(since));
    if (left.length > 0) throw new Refusal("some pods cannot be restarted", orphanFindings(left));
    const demand: Demand = { condition: "pinned-moved", with: { key, value, nodes } };
    const { findings } = await holdsSteadily(context, steady, async () =>
      judge({ inventory: await readInventory(context.api) }, demand),
    );
    if (findings.length > 0) throw new Refusal("some pods did not move", findings);
    return {
      summary: `${stayed.length} pods left ${nodes.join(", ")}`,
      seen: { moved: stayed.map((pod) => `${pod.namespace}/${pod.name}`) },
    };
  },
});
