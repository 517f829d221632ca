/**
 * Restarts workloads like `kubectl rollout restart`. Each uses its update strategy, and stays available if that allows
 * it.
 */
import { z } from "zod";
import { judge, type ConditionCall } from "../../analysis/conditions/index.ts";
import { SteadySpec } from "../../analysis/documents/steady.ts";
import { defineRule, type Finding } from "../../analysis/finding.ts";
import type { PodFacts } from "../../analysis/inventory.ts";
import { applicationOf } from "../../analysis/server/applications.ts";
import { Owners } from "../../analysis/workloads/owners.ts";
import type { Api } from "../../cluster/api.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { defineCommand, Refusal, type Context } from "../runtime/context.ts";
import { waitOrRefuse } from "../runtime/steady.ts";

const POD_ORPHAN = defineRule({
  code: "POD-ORPHAN",
  severity: "refuse",
  rule: "a pod is restarted only if a Deployment, StatefulSet or DaemonSet will replace it",
  repair: "delete the pod when it suits you, then run `pulumi up` again",
});

/** The API resource of each kind that can be restarted. */
const KINDS: Readonly<Record<string, string>> = {
  Deployment: "deployments",
  StatefulSet: "statefulsets",
  DaemonSet: "daemonsets",
};

/** The pod template annotation that kubectl sets, so `kubectl rollout history` shows an ordinary restart. */
const RESTARTED_AT = "kubectl.kubernetes.io/restartedAt";

export const workloadPath = (application: string): string | null => {
  const [namespace = "", kind = "", name = ""] = application.split("/");
  const plural = KINDS[kind];
  return plural === undefined ? null : `/apis/apps/v1/namespaces/${namespace}/${plural}/${name}`;
};

/**
 * @param at  the same for all attempts at a stage, so that a workload restarts only once
 * @returns the pods that belong to no restartable workload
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
    // The kubelet manages static pods and renews what they need.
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

const orphanFindings = (pods: readonly PodFacts[]): Finding[] =>
  pods.map((pod) =>
    POD_ORPHAN(
      `Pod ${pod.namespace}/${pod.name}`,
      "belongs to no Deployment, StatefulSet or DaemonSet, so it would not be replaced",
      {
        repair: `delete it when it suits you: kubectl -n ${pod.namespace} delete pod ${pod.name}; then run \`pulumi up\` again`,
      },
    ),
  );

const Spec = z.strictObject({
  /** Selects the pods on `nodes` whose node selector has this label. */
  key: z.string(),
  value: z.string(),
  nodes: z.array(z.string()),
  /** First attempt at the stage, in milliseconds. */
  since: z.number().int(),
  steady: SteadySpec,
});

/** Restarts pinned pods, because moving a node label does not evict them (S5). */
export const restartPinned = defineCommand({
  name: "restart-pinned",
  effect: "changes",
  spec: Spec,
  run: async (context, { key, value, nodes, since, steady }) => {
    const inventory = await readInventory(context.api);
    const pinned = inventory.pods.filter(
      (pod) =>
        pod.nodeSelector?.[key] === value &&
        pod.nodeName !== null &&
        nodes.includes(pod.nodeName) &&
        pod.phase !== "Succeeded" &&
        pod.phase !== "Failed",
    );
    const left = await restartOwners(context, pinned, new Owners(inventory.workloads), new Date(since));
    if (left.length > 0) throw new Refusal("some pods cannot be restarted", orphanFindings(left));
    const requirement: ConditionCall = { condition: "pinned-moved", with: { key, value, nodes } };
    await waitOrRefuse(context, steady, "some pods did not move", async () =>
      judge({ inventory: await readInventory(context.api) }, requirement),
    );
    return {
      summary: `${pinned.length} pods left ${nodes.join(", ")}`,
      seen: { moved: pinned.map((pod) => `${pod.namespace}/${pod.name}`) },
    };
  },
});
