/** Opens the cluster that the config names, and turns connection errors into findings. */
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import path from "node:path";
import { defineRule, type Finding } from "../analysis/finding.ts";
import { nearest } from "../analysis/support/suggest.ts";
import { errorText } from "../analysis/support/text.ts";
import { Api, ApiError, UnreachableError } from "./api.ts";
import { newKubeConfig } from "./kube-config.ts";

const CLUSTER_KUBECONFIG = defineRule({
  code: "CLUSTER-KUBECONFIG",
  severity: "refuse",
  rule: "the config must name a kubeconfig that kubectl can read; no other kubeconfig is used",
  repair: "set the path of a kubeconfig, absolute or relative to the project's folder",
});
const CLUSTER_CONTEXT = defineRule({
  code: "CLUSTER-CONTEXT",
  severity: "refuse",
  rule: "the kubeconfig must contain the configured context and its cluster",
  repair: "pulumi config set --path cluster.context NAME",
});
const CLUSTER_UNREACHABLE = defineRule({
  code: "CLUSTER-UNREACHABLE",
  severity: "hold",
  rule: "nothing is planned or changed on a cluster that cannot be read",
  repair:
    "restore the connection to the API server (network, VPN, tunnel), then run again; nothing was changed",
});
const CLUSTER_DENIED = defineRule({
  code: "CLUSTER-DENIED",
  severity: "refuse",
  rule: "the context's user needs permission to read nodes, pods, PodDisruptionBudgets and workloads (docs/permissions.md)",
  repair: "grant the permissions, or choose a context that has them",
});

const KUBECONFIG_KEY = "cluster-migration:cluster.kubeconfig";
const CONTEXT_KEY = "cluster-migration:cluster.context";

export interface Access {
  /** Path; `~/` is the home folder. */
  readonly kubeconfig: string;
  readonly context: string;
}

/** The cluster or an external system could not be read. The finding explains why to the user. */
export class ConnectError extends Error {
  readonly finding: Finding;
  constructor(finding: Finding) {
    super(finding.message);
    this.name = "ConnectError";
    this.finding = finding;
  }
}

export function expandHome(file: string): string {
  return file === "~" || file.startsWith("~/") ? path.join(homedir(), file.slice(1)) : file;
}

/** Reads the kubeconfig without contacting the cluster. */
export function openCluster(access: Access): Api {
  const file = expandHome(access.kubeconfig);
  if (!existsSync(file))
    throw new ConnectError(CLUSTER_KUBECONFIG(KUBECONFIG_KEY, `there is no file '${access.kubeconfig}'`));
  const config = newKubeConfig();
  try {
    config.loadFromFile(file);
  } catch (error) {
    const message = `'${access.kubeconfig}' cannot be read as a kubeconfig: ${errorText(error)}`;
    const repair = "compare it with `kubectl config view --raw`";
    throw new ConnectError(CLUSTER_KUBECONFIG(KUBECONFIG_KEY, message, { repair }));
  }
  const contexts = config.getContexts().map((context) => context.name);
  if (!contexts.includes(access.context)) {
    const suggestion = nearest(access.context, contexts);
    const message = `'${access.context}' is not a context of '${access.kubeconfig}' (contexts: ${contexts.join(", ") || "none"})`;
    const repair =
      suggestion === null
        ? undefined
        : `did you mean '${suggestion}'? pulumi config set --path cluster.context ${suggestion}`;
    throw new ConnectError(CLUSTER_CONTEXT(CONTEXT_KEY, message, { repair }));
  }
  config.setCurrentContext(access.context);
  if (config.getCurrentCluster() === null) {
    const missing = config.getContextObject(access.context)?.cluster ?? "";
    const clusters = config.clusters.map((one) => one.name).join(", ") || "none";
    const message = `context '${access.context}' names cluster '${missing}', which is not in '${access.kubeconfig}' (clusters: ${clusters})`;
    const repair = "fix the kubeconfig (see `kubectl config view`), or choose another context";
    throw new ConnectError(CLUSTER_CONTEXT(CONTEXT_KEY, message, { repair }));
  }
  return new Api(config);
}

/** The server answered, but its certificate was rejected (Node.js, "OpenSSL error codes"). Waiting does not fix that. */
export const isUntrusted = (error: unknown): boolean =>
  error instanceof UnreachableError &&
  /CERT|SIGNATURE/u.test((error.cause as NodeJS.ErrnoException | undefined)?.code ?? "");

/** The finding for a call that got no answer or was denied; undefined for any other error. */
export function connectionFinding(error: unknown): Finding | undefined {
  if (error instanceof UnreachableError) {
    return CLUSTER_UNREACHABLE("cluster-migration:cluster", error.message, {
      repair: isUntrusted(error)
        ? "check the server's address and certificate authority in the kubeconfig, then run again"
        : undefined,
    });
  }
  if (error instanceof ApiError && (error.status === 401 || error.status === 403))
    return CLUSTER_DENIED(CONTEXT_KEY, error.message);
  return undefined;
}
