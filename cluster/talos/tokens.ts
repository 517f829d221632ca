/**
 * Reads each pod's service account tokens from its machine, where the kubelet writes and renews them, and submits them to
 * the API server for review. No token leaves this file.
 */
import type { V1Node, V1Pod, V1TokenReview } from "@kubernetes/client-node";
import type { TokenFacts } from "../../analysis/server/facts.ts";
import { renewalSeconds } from "../../analysis/server/token-life.ts";
import type { Api } from "../api.ts";
import { mapConcurrently } from "../concurrency.ts";
import type { Talosctl } from "./talosctl.ts";

const AT_ONCE = 4;

export interface PodToken extends TokenFacts {
  /** When the kubelet will renew it (ISO 8601). Undefined if the token could not be read. */
  readonly renewsAt?: string;
}

interface TokenFile {
  readonly pod: string;
  readonly node: string;
  readonly machine: string;
  readonly file: string;
  readonly audience: string | undefined;
  readonly seconds: number;
}

/**
 * @param machines  machine addresses by node name
 * @returns an entry for each token of each running pod; an unreadable token counts as not accepted
 */
export async function readTokens(
  api: Api,
  talos: Talosctl,
  machines: Readonly<Record<string, string>>,
): Promise<readonly PodToken[]> {
  const { items } = await api.list<V1Pod>("/api/v1/pods");
  // DaemonSet pods stay Running for about a minute after their Node is deleted, until Kubernetes' pod garbage collector removes them.
  const nodes = new Set(
    (await api.list<V1Node>("/api/v1/nodes")).items.map(({ metadata }) => metadata?.name),
  );
  return await mapConcurrently(
    items.filter(({ spec }) => nodes.has(spec?.nodeName)).flatMap((pod) => tokenFilesOf(pod, machines)),
    AT_ONCE,
    async ({ pod, node, machine, file, audience, seconds }) => {
      const token = await talos.read(["read", file], machine);
      const issuer = token === null ? null : issuerOf(token);
      if (token === null || issuer === null) return { pod, node, issuer: "", accepted: false };
      const facts = { pod, node, issuer, accepted: await isAccepted(api, token.trim(), audience) };
      const { iat } = claimsOf(token);
      if (typeof iat !== "number") return facts;
      return { ...facts, renewsAt: new Date((iat + renewalSeconds(seconds)) * 1_000).toISOString() };
    },
  );
}

/** The kubelet projects tokens under its root directory (Kubernetes, pkg/volume/projected). */
function tokenFilesOf(pod: V1Pod, machines: Readonly<Record<string, string>>): TokenFile[] {
  const { metadata, spec, status } = pod;
  const machine = machines[spec?.nodeName ?? ""];
  if (machine === undefined || status?.phase !== "Running" || metadata?.deletionTimestamp !== undefined)
    return [];
  return (spec?.volumes ?? []).flatMap(({ name, projected }) =>
    (projected?.sources ?? []).flatMap(({ serviceAccountToken: token }) =>
      token === undefined
        ? []
        : [
            {
              pod: `${metadata?.namespace ?? ""}/${metadata?.name ?? ""}`,
              node: spec?.nodeName ?? "",
              machine,
              file: `/var/lib/kubelet/pods/${metadata?.uid ?? ""}/volumes/kubernetes.io~projected/${name}/${token.path}`,
              audience: token.audience,
              seconds: token.expirationSeconds ?? 3_600,
            },
          ],
    ),
  );
}

/** Null if the token is not a JWT. */
export function issuerOf(token: string): string | null {
  const { iss } = claimsOf(token);
  return typeof iss === "string" ? iss : null;
}

/** Empty if the token is not a JWT. */
export const audiencesOf = (token: string): readonly unknown[] => [claimsOf(token).aud ?? []].flat();

function claimsOf(token: string): { readonly iss?: unknown; readonly aud?: unknown; readonly iat?: unknown } {
  try {
    return JSON.parse(Buffer.from(token.split(".")[1] ?? "", "base64url").toString()) as object;
  } catch {
    return {};
  }
}

export async function isAccepted(api: Api, token: string, audience?: string): Promise<boolean> {
  const review = (await api.request("/apis/authentication.k8s.io/v1/tokenreviews", {
    method: "POST",
    body: {
      apiVersion: "authentication.k8s.io/v1",
      kind: "TokenReview",
      spec: { token, ...(audience === undefined ? {} : { audiences: [audience] }) },
    },
  })) as V1TokenReview;
  return review.status?.authenticated === true;
}
