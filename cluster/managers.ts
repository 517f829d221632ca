/** Recognises the tool that applies an object by the label or annotation that it leaves. */
import type { V1ObjectMeta } from "@kubernetes/client-node";

/**
 * Helm comes last, because the other tools also install charts.
 * Sources: the changelog of Flux's helm-controller; kOps, addonmanifests/remap.go; Helm, pkg/action/validate.go.
 */
const MARKS = [
  // Its value is APPLICATION:GROUP/KIND:NAMESPACE/NAME (Argo CD user guide, "Resource Tracking").
  ["argocd.argoproj.io/tracking-id", "Argo CD application"],
  // Before 3.0, its default mark is app.kubernetes.io/instance, which proves nothing because many charts set it too.
  ["argocd.argoproj.io/instance", "Argo CD application"],
  ["helm.toolkit.fluxcd.io/name", "Flux HelmRelease"],
  ["kustomize.toolkit.fluxcd.io/name", "Flux Kustomization"],
  ["addon.kops.k8s.io/name", "kOps addon"],
  ["meta.helm.sh/release-name", "Helm release"],
] as const;

export function managerOf(metadata: V1ObjectMeta | undefined): { readonly managedBy?: string } {
  for (const [key, tool] of MARKS) {
    const value = metadata?.annotations?.[key] ?? metadata?.labels?.[key];
    if (value !== undefined) return { managedBy: `${tool} ${value.replace(/:.*/, "")}` };
  }
  return {};
}
