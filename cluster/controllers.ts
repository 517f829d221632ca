/** Reads kube-controller-manager's rate limit from the flags of its pod. */
import type { V1Container, V1Pod } from "@kubernetes/client-node";

const PROGRAM = /(^|\/)kube-controller-manager$/;
const FLAG = /^--kube-api-qps(?:=(.*))?$/;
/** Source: kubernetes, pkg/controller/apis/config/v1alpha1/defaults.go. */
const DEFAULT_QPS = 20;

/**
 * The requests per second that each controller may make. Returns the lowest limit, because any manager may be the leader.
 * Undefined if no manager runs as a visible pod, as in a managed control plane.
 */
export function controllerQps(pods: readonly V1Pod[]): number | undefined {
  const limits = pods.flatMap(({ spec }) => (spec?.containers ?? []).flatMap((one) => limitOf(one) ?? []));
  return limits.length === 0 ? undefined : Math.min(...limits);
}

function limitOf({ command = [], args = [] }: V1Container): number | null {
  const words = [...command, ...args];
  if (!words.some((word) => PROGRAM.test(word))) return null;
  const at = words.findIndex((word) => FLAG.test(word));
  const value = Number(FLAG.exec(words[at] ?? "")?.[1] ?? words[at + 1]);
  return at === -1 || !(value > 0) ? DEFAULT_QPS : value;
}
