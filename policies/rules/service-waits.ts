import { compareVersions, readVersion } from "../../analysis/versions/versions.ts";
import { isObject } from "../../analysis/support/json.ts";
import { read, readText } from "../reading.ts";
import { violation, type Rule } from "../rule.ts";
import type { ResourceView, StackView } from "../view.ts";

/** The provider releases that stopped waiting for each kind of Service (changelog of pulumi-kubernetes). */
const FIXED = { headless: "3.30.0", empty: "4.17.0" } as const;

const WORKLOADS = new Set(["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Job"]);

export const serviceWaits: Rule = {
  name: "service-waits",
  description: "No Service keeps `pulumi up` waiting for pods that are created later or not at all.",
  why: "older providers wait for endpoints until they time out, and an interrupt leaves pending operations (pulumi/pulumi-kubernetes#1974, #799)",
  repair:
    'upgrade @pulumi/kubernetes, set the annotation `pulumi.com/skipAwait: "true"`, or set `customTimeouts`',
  limits: "pods that the stack does not declare",
  stack: (stack) => {
    const version = oldestProvider(stack);
    return stack
      .ofType("kubernetes:core/v1:Service")
      .filter((one) => !skipsWait(one))
      .flatMap((one) => {
        const wait = waitsFor(stack, one);
        if (wait === null || (version !== null && compareVersions(version, FIXED[wait.fixed]) >= 0))
          return [];
        const by = version === null ? "a provider of unknown version" : `the provider ${version}`;
        return [violation(one, `${by} may wait for Service '${one.name}' until it times out: ${wait.why}`)];
      });
  },
};

function waitsFor(
  stack: StackView,
  service: ResourceView,
): { readonly why: string; readonly fixed: keyof typeof FIXED } | null {
  if (readText(service, "spec", "type").text === "ExternalName") return null;
  const selector = read(service, "spec", "selector");
  if (readText(service, "spec", "clusterIP").text === "None")
    return selector.state === "absent"
      ? null
      : { why: "it is headless, and its pods are created after it", fixed: "headless" };
  if (selector.state === "unknown") return null;
  const wanted = selector.state === "known" && isObject(selector.value) ? selector.value : {};
  if (Object.keys(wanted).length === 0) return { why: "it selects no pods", fixed: "empty" };
  const selected = stack.resources.filter(
    (one) => WORKLOADS.has(one.type.split(":").at(-1) ?? "") && hasPodLabels(one, wanted),
  );
  return selected.some((one) => !stack.dependsOn(one, service))
    ? null
    : { why: "no pod that it selects is created before it", fixed: "empty" };
}

function hasPodLabels(workload: ResourceView, wanted: Readonly<Record<string, unknown>>): boolean {
  const labels = read(workload, "spec", "template", "metadata", "labels");
  if (labels.state !== "known" || !isObject(labels.value)) return labels.state === "unknown";
  const own = labels.value;
  return Object.entries(wanted).every(([key, value]) => own[key] === value);
}

function skipsWait(one: ResourceView): boolean {
  const annotations = read(one, "metadata", "annotations");
  return (
    annotations.state === "unknown" ||
    (annotations.state === "known" &&
      isObject(annotations.value) &&
      annotations.value["pulumi.com/skipAwait"] === "true")
  );
}

/** Null if any provider's version is unknown. */
function oldestProvider(stack: StackView): string | null {
  const versions = stack
    .ofType("pulumi:providers:kubernetes")
    .map((provider) => readText(provider, "version").text ?? "");
  if (versions.length === 0 || versions.some((version) => !readVersion(version).ok)) return null;
  return versions.sort(compareVersions)[0] ?? null;
}
