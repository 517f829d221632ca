import { describe, expect, test } from "vitest";
import { removedApiFindings } from "../../analysis/versions/removed-apis.ts";

const object = (apiVersion: string, kind: string, more: object = {}): unknown => ({
  apiVersion,
  kind,
  metadata: { name: "web", namespace: "shop", ...more },
});
const live = { uid: "uid-web" };
const applied = (apiVersion: string, kind: string): object => ({
  ...live,
  annotations: {
    "kubectl.kubernetes.io/last-applied-configuration": `{"apiVersion":"${apiVersion}","kind":"${kind}","metadata":{}}\n`,
  },
});

describe("API versions that an upgrade takes away", () => {
  test.each<[string, unknown, string, string, string[]]>([
    ["a manifest", object("policy/v1beta1", "PodDisruptionBudget"), "v1.24.9", "v1.25.3", ["refuse"]],
    ["an Ingress", object("extensions/v1beta1", "Ingress"), "v1.21.9", "1.22", ["refuse"]],
    [
      "an object made by such a manifest",
      object("policy/v1", "PodDisruptionBudget", applied("policy/v1beta1", "PodDisruptionBudget")),
      "v1.24.9",
      "v1.25.3",
      ["warn"],
    ],
    [
      "an object of a kind that goes altogether",
      object("policy/v1beta1", "PodSecurityPolicy", live),
      "v1.24.9-eks-1",
      "v1.25.3",
      ["warn"],
    ],
    // and what must not be reported
    [
      "an object as an old client was given it",
      object("extensions/v1beta1", "Ingress", live),
      "v1.21.9",
      "v1.22.1",
      [],
    ],
    ["a manifest, one minor early", object("batch/v1beta1", "CronJob"), "v1.23.9", "v1.24.3", []],
    [
      "a manifest that has been refused for long",
      object("batch/v1beta1", "CronJob"),
      "v1.33.9",
      "v1.34.3",
      [],
    ],
    ["a manifest of the successor", object("batch/v1", "CronJob"), "v1.24.9", "v1.25.3", []],
    [
      "a custom resource's own v1beta1",
      object("monitoring.example.com/v1beta1", "Ingress"),
      "v1.21.9",
      "v1.22.1",
      [],
    ],
    ["no object", null, "v1.24.9", "v1.25.3", []],
  ])("%s", (_name, one, from, to, expected) => {
    expect(removedApiFindings({ from, to }, [one]).map(({ severity }) => severity)).toEqual(expected);
  });

  test("the finding names the object, its version and the one to write", () => {
    const [found] = removedApiFindings({ from: "v1.24.9", to: "v1.25.3" }, [
      object("policy/v1beta1", "PodDisruptionBudget"),
    ]);
    expect(found?.subject).toBe("PodDisruptionBudget shop/web");
    expect(found?.message).toContain("policy/v1beta1, which is removed in 1.25");
    expect(found?.repair).toContain("--output-version policy/v1,");
  });

  /** By the guide: gone in this minor of 1, and the successor is served since that one. */
  test.each<[number, string, string, string, number]>([
    [16, "extensions/v1beta1", "Deployment", "apps/v1", 9],
    [16, "apps/v1beta2", "StatefulSet", "apps/v1", 9],
    [22, "admissionregistration.k8s.io/v1beta1", "ValidatingWebhookConfiguration", "v1", 16],
    [22, "apiextensions.k8s.io/v1beta1", "CustomResourceDefinition", "v1", 16],
    [22, "apiregistration.k8s.io/v1beta1", "APIService", "v1", 10],
    [22, "certificates.k8s.io/v1beta1", "CertificateSigningRequest", "v1", 19],
    [22, "coordination.k8s.io/v1beta1", "Lease", "v1", 14],
    [22, "extensions/v1beta1", "Ingress", "networking.k8s.io/v1", 19],
    [22, "networking.k8s.io/v1beta1", "Ingress", "v1", 19],
    [22, "rbac.authorization.k8s.io/v1beta1", "Role", "v1", 8],
    [22, "scheduling.k8s.io/v1beta1", "PriorityClass", "v1", 14],
    [22, "storage.k8s.io/v1beta1", "CSIDriver", "v1", 19],
    [25, "batch/v1beta1", "CronJob", "v1", 21],
    [25, "discovery.k8s.io/v1beta1", "EndpointSlice", "v1", 21],
    [25, "events.k8s.io/v1beta1", "Event", "v1", 19],
    [25, "autoscaling/v2beta1", "HorizontalPodAutoscaler", "v2", 23],
    [25, "policy/v1beta1", "PodDisruptionBudget", "v1", 21],
    [25, "node.k8s.io/v1beta1", "RuntimeClass", "v1", 20],
    [26, "autoscaling/v2beta2", "HorizontalPodAutoscaler", "v2", 23],
    [26, "flowcontrol.apiserver.k8s.io/v1beta1", "FlowSchema", "v1beta2", 23],
    [27, "storage.k8s.io/v1beta1", "CSIStorageCapacity", "v1", 24],
    [29, "flowcontrol.apiserver.k8s.io/v1beta2", "FlowSchema", "v1beta3", 26],
    [32, "flowcontrol.apiserver.k8s.io/v1beta3", "FlowSchema", "v1", 29],
  ])("1.%i takes away %s %s, and the version before it serves %s", (gone, old, kind, successor, since) => {
    expect(since).toBeLessThan(gone);
    const written = successor.includes("/") ? successor : `${old.split("/")[0] ?? ""}/${successor}`;
    const found = removedApiFindings({ from: `v1.${gone - 1}.0`, to: `v1.${gone}.0` }, [object(old, kind)]);
    expect(found.map(({ repair }) => repair)).toEqual([
      expect.stringContaining(`before the upgrade with kubectl convert --output-version ${written},`),
    ]);
  });
});
