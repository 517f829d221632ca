/** Tokens as pods have them, read from their machines and shown to the API server. */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { Refusal } from "../../commands/runtime/context.ts";
import { settleTokens } from "../../commands/endpoint/settle-tokens.ts";
import { FakeCluster, PODS } from "../cluster/fake-cluster.ts";
import { ok, withCertificates } from "../cluster/fake-server.ts";
import { ignoringStalls, temporaryFolder, testContext } from "../commands/context.ts";
import { FakeTalosctl } from "./fake-talosctl.ts";

withCertificates();

const FORMER = "https://10.0.0.1:6443";
const NAMED = "https://api.lab.example:6443";
const MACHINE = "10.0.0.1";

/** Tokens live for a day, so kubelets renew them after 19.2 hours. */
const RENEWAL = 69_120;
const NOW = Math.floor(Date.now() / 1_000);

const token = (iss: string, iat = NOW - RENEWAL): string =>
  `h.${Buffer.from(JSON.stringify({ iss, iat, aud: [iss] })).toString("base64url")}.s`;

let fake: FakeTalosctl;
let cluster: FakeCluster;
let before: string | undefined;
let accepted: readonly string[];
beforeEach(async () => {
  fake = new FakeTalosctl(temporaryFolder());
  before = process.env["PATH"];
  process.env["PATH"] = `${fake.bin}:${before ?? ""}`;
  fake.machine(MACHINE, "");
  accepted = [NAMED, FORMER].map((iss) => token(iss));
  cluster = await FakeCluster.start();
  cluster.node("old");
  const made = cluster.pod("web-0", "old");
  const sources = [
    { serviceAccountToken: { path: "token", expirationSeconds: 86_400 } },
    { configMap: { name: "kube-root-ca.crt" } },
  ];
  cluster.put(PODS, {
    ...made,
    metadata: {
      ...made.metadata,
      ownerReferences: [
        { apiVersion: "apps/v1", kind: "StatefulSet", name: "web", uid: "uid-web", controller: true },
      ],
    },
    spec: { ...made.spec, volumes: [{ name: "kube-api-access", projected: { sources } }] },
  });
  cluster.onRequest = ({ path: asked, body }) =>
    asked.endsWith("/tokenreviews")
      ? ok({ status: { authenticated: accepted.includes((body as { spec: { token: string } }).spec.token) } })
      : undefined;
});
afterEach(() => {
  process.env["PATH"] = before;
});

const has = (iss: string, iat?: number): void => {
  const file = "tokens_var_lib_kubelet_pods_uid-web-0_volumes_kubernetes.io~projected_kube-api-access_token";
  writeFileSync(path.join(fake.folder, MACHINE, file), token(iss, iat));
};
const run = (restartSlow = false, timeoutSeconds = 0.1) =>
  settleTokens.run(ignoringStalls(testContext(cluster.server.api), 100), {
    restartSlow,
    talos: { config: "talosconfig", controlPlanes: [MACHINE], workers: [] },
    machines: { old: MACHINE },
    issuer: NAMED,
    restart: false,
    since: 1,
    steady: { successes: 1, intervalSeconds: 0.1, timeoutSeconds },
  });

it("waits until the kubelet has renewed them; no token is in what is kept", async () => {
  has(FORMER);
  const review = cluster.onRequest;
  let reviews = 0;
  cluster.onRequest = (asked) => {
    if (asked.path.endsWith("/tokenreviews") && ++reviews === 2) has(NAMED);
    return review(asked);
  };
  const outcome = await run(false, 20);
  expect(outcome.summary).toBe(`all 1 tokens are from ${NAMED} and are accepted`);
  expect(outcome.seen).toMatchObject({ before: { all: 1, old: 1, refused: 0 } });
  expect(JSON.stringify(outcome)).not.toContain(token(NAMED));
});

it("names the pod whose token is refused", async () => {
  has(NAMED);
  accepted = [];
  const refused = await run().then(
    () => null,
    (error: unknown) => error as Refusal,
  );
  expect(refused?.findings).toMatchObject([{ code: "TOKEN-OLD", subject: "Pod shop/web-0" }]);
});

it("stops at once, and says until when, if a token will not be renewed in time", async () => {
  has(FORMER, NOW);
  const message = `keeps its token from ${FORMER} until ${new Date((NOW + RENEWAL) * 1_000).toISOString()}`;
  await expect(run()).rejects.toMatchObject({ findings: [{ code: "TOKEN-SLOW", message }] });
  expect(cluster.server.asked.filter(({ method }) => method === "PATCH")).toEqual([]);
});

it("restarts the workload of such a token if that is allowed", async () => {
  has(FORMER, NOW);
  const review = cluster.onRequest;
  cluster.onRequest = (asked) => {
    if (!asked.path.endsWith("/shop/statefulsets/web")) return review(asked);
    if (asked.method === "PATCH") has(NAMED);
    return ok({});
  };
  expect((await run(true)).summary).toContain("all 1 tokens");
});

it("ignores a pod whose Node has been deleted", async () => {
  cluster.onRequest = ({ path: asked }) =>
    asked === "/api/v1/nodes" ? ok({ metadata: {}, items: [] }) : undefined;
  expect((await run()).seen).toMatchObject({ before: { all: 0 } });
});
