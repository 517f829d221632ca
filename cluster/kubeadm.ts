/** Reads the ClusterConfiguration that kubeadm keeps in the cluster (kubeadm.k8s.io v1beta3 and v1beta4). */
import { parse, YAMLError } from "yaml";
import { z } from "zod";
import type { KubeadmFacts } from "../analysis/etcd/facts.ts";
import { defineRule } from "../analysis/finding.ts";
import { ApiError, type Api } from "./api.ts";
import { ConnectError } from "./connect.ts";

const KUBEADM_CONFIG = defineRule({
  code: "KUBEADM-CONFIG",
  severity: "refuse",
  rule: "`kubeadm upgrade` takes the cluster's settings from the ConfigMap kubeadm-config, so it must be valid",
  repair: "correct it: kubectl -n kube-system edit configmap kubeadm-config",
});

/** A list in v1beta4, a map in v1beta3. */
const FlagNames = z.union([
  z.array(z.object({ name: z.string() }).transform(({ name }) => name)),
  z.record(z.string(), z.unknown()).transform((flags) => Object.keys(flags)),
]);

const ClusterConfiguration = z.object({
  kubernetesVersion: z.string().optional(),
  etcd: z
    .object({
      external: z.object({}).nullish(),
      local: z.object({ imageTag: z.string().nullish(), extraArgs: FlagNames.nullish() }).nullish(),
    })
    .nullish(),
});

/** Undefined if the ConfigMap is missing or this user may not read it. Throws ConnectError if it is malformed. */
export async function readKubeadmConfig(api: Api): Promise<KubeadmFacts | undefined> {
  try {
    const { data } = await api.get<{ data?: Record<string, string> }>(
      "/api/v1/namespaces/kube-system/configmaps/kubeadm-config",
    );
    // kubeadm only warns about a repeated key (cmd/kubeadm/app/util/config/cluster.go).
    const document: unknown = parse(data?.["ClusterConfiguration"] ?? "", { uniqueKeys: false });
    const { kubernetesVersion, etcd } = ClusterConfiguration.parse(document);
    const tag = etcd?.local?.imageTag ?? "";
    return {
      kubernetesVersion,
      externalEtcd: Boolean(etcd?.external),
      etcdImageTag: tag === "" ? undefined : tag,
      etcdFlags: etcd?.local?.extraArgs ?? [],
    };
  } catch (error) {
    if (error instanceof ApiError && [403, 404].includes(error.status)) return undefined;
    if (!(error instanceof YAMLError || error instanceof z.ZodError)) throw error;
    throw new ConnectError(
      KUBEADM_CONFIG(
        "ConfigMap kube-system/kubeadm-config",
        `its ClusterConfiguration cannot be read: ${parseProblem(error)}`,
      ),
    );
  }
}

const parseProblem = (error: YAMLError | z.ZodError): string =>
  error instanceof YAMLError
    ? (error.message.split("\n")[0] ?? "")
    : error.issues.map(({ path, message }) => `${path.join(".")}: ${message}`).join("; ");
