/** Conditions on pods that do not follow a change of the endpoint. */
import type { ApiCaller } from "../../analysis/world.ts";
import { node, pod } from "../analysis/facts.ts";
import { world, type Case } from "./case.ts";

const calling = (says: string, more: Partial<ApiCaller>, finds: string[], nodes = [node("old")]): Case => ({
  says: `old-address-unused: ${says}`,
  demand: {
    condition: "old-address-unused",
    with: { address: "10.0.0.1", node: "old", newAddress: "10.0.0.2" },
  },
  world: {
    ...world({ nodes }),
    callers: [
      { pod: "kube-system/proxy", source: "kubeconfig-in-cluster", host: "127.0.0.1", stale: false, ...more },
    ],
  },
  finds,
});

const living = (tokenSeconds: number, finds: string[]): Case => ({
  says: `tokens-short-lived: a token of ${tokenSeconds} s`,
  demand: { condition: "tokens-short-lived", with: { seconds: 7_200, restarts: false } },
  world: world({ pods: [pod("web", { tokenSeconds }), pod("without")] }),
  finds,
});

export const serverPodCases: readonly Case[] = [
  calling("KubePrism", {}, []),
  calling("the old address", { host: "10.0.0.1" }, ["refuse ENDPOINT-IN-POD"]),
  calling("corrected, but not restarted", { stale: true }, ["hold ENDPOINT-IN-POD"]),
  calling("the old machine is gone", { host: "10.0.0.1" }, ["warn ENDPOINT-IN-POD"], []),
  calling(
    "its reset has begun",
    { stale: true },
    ["warn ENDPOINT-IN-POD"],
    [node("old", { annotations: { "cluster-migration/reset-at": "2026-01-01T00:00:00Z" } })],
  ),
  living(9_000, []),
  { ...living(86_400, ["warn TOKEN-SLOW"]), names: "19.2 hours" },
  { ...living(604_800, ["warn TOKEN-SLOW"]), names: "24.0 hours" },
];
