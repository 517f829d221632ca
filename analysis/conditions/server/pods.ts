/** Conditions on pods that do not follow a change of the cluster's endpoint in time. */
import { z } from "zod";
import { defineRule } from "../../finding.ts";
import { ALLOW_RESTART, renewalSeconds } from "../../server/token-life.ts";
import { RESET_AT } from "./volumes.ts";
import { condition } from "../condition.ts";

export const TOKEN_SLOW = defineRule({
  code: "TOKEN-SLOW",
  severity: "warn",
  rule: "the kubelet renews a token after 80 % of its lifetime, or after 24 hours (Kubernetes, pkg/kubelet/token/token_manager.go)",
  repair: `allow time for the renewal between 'endpoint' and 'settle', or let 'settle' restart the pod: ${ALLOW_RESTART}`,
});

/** Warns of pods whose tokens are renewed later than the plan waits. */
export const tokensShortLived = condition(
  z.strictObject({ seconds: z.number(), restarts: z.boolean() }),
  ({ inventory }, { seconds, restarts }) =>
    inventory.pods.flatMap(({ namespace, name, phase, tokenSeconds = 0 }) => {
      const renewal = renewalSeconds(tokenSeconds);
      if (phase !== "Running" || renewal <= seconds) return [];
      const message = `gets a new token only every ${(renewal / 3_600).toFixed(1)} hours`;
      const repair = restarts
        ? "none if it belongs to a Deployment, StatefulSet or DaemonSet: the plan restarts those"
        : undefined;
      return TOKEN_SLOW(`Pod ${namespace}/${name}`, message, { repair });
    }),
);

const RESTART_PROXY = "kubectl -n kube-system rollout restart daemonset kube-proxy";

const ENDPOINT_IN_POD = defineRule({
  code: "ENDPOINT-IN-POD",
  severity: "refuse",
  rule: "a pod that calls the old machine loses the API at 'handover'. For kube-proxy and network agents, Services then stop following their pods",
  repair: "point the pod to the endpoint's name or to KubePrism, then restart it",
});

/** Neither kube-proxy nor a pod with its own KUBERNETES_SERVICE_HOST calls the API at this address. */
export const oldAddressUnused = condition(
  z.strictObject({ address: z.string(), node: z.string(), newAddress: z.string() }),
  ({ callers, inventory }, { address, node, newAddress }) => {
    // A hand-over that has begun cannot be undone, so a refusal would only delay its end.
    const old = inventory.nodes.find(({ name }) => name === node);
    const begun = old === undefined || RESET_AT in old.annotations;
    // Talos creates its manifests once (internal/app/machined/pkg/controllers/k8s/manifest_apply.go). upgrade-k8s syncs them.
    const repairs = {
      "kubeconfig-in-cluster": `talosctl --nodes ${begun ? newAddress : address} upgrade-k8s --to ${inventory.cluster.serverVersion.replace(/^v/, "")} (the current version), then ${RESTART_PROXY}`,
      KUBERNETES_SERVICE_HOST: "set it to the endpoint's name in the pod's workload, or use KubePrism",
    };
    return callers.flatMap(({ pod, source, host, stale }) => {
      if (host === address)
        return [
          ENDPOINT_IN_POD(`Pod ${pod}`, `calls the API at ${address}, set in ${source}`, {
            severity: begun ? "warn" : "refuse",
            repair: repairs[source],
          }),
        ];
      if (!stale) return [];
      const message = `started before ${source} last changed, so it may still call ${address}`;
      return [
        ENDPOINT_IN_POD(`Pod ${pod}`, message, { severity: begun ? "warn" : "hold", repair: RESTART_PROXY }),
      ];
    });
  },
  ["callers"],
);
