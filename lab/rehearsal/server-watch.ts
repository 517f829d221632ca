/** Observes the cluster from outside while plan `server` goes on: the API by its name, leader elections, sites, tokens. */
import { readFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { exchange, field, text } from "../cluster/api.ts";
import { pkiOf } from "../cluster/pki.ts";
import type { TalosLab } from "../talos/index.ts";
import { Probe, secondsOf } from "../talos/probe.ts";
import { PORTS } from "../talos/site.ts";
import { tokensOf } from "../talos/pods.ts";
import { NAMES } from "./server-config.ts";

const API_MS = 250;
const LEASE_MS = 200;
const SITE_MS = 400;
/** A visitor's timeout. On a busy machine, a valid response can take seconds. */
const VISITOR_MS = 5_000;
const TOKEN_MS = 3_000;
const LEASE = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
/** The program marks a stopped application with this. */
const STOPPED = "cluster-migration/stopped-at";

export interface Refused {
  readonly at: number;
  readonly pod: string;
}

export class ServerWatch {
  /** Probes the API by the endpoint's name, as outside clients do. */
  readonly api: Probe;
  /** A leader that renews its lease by KubePrism, as operators on the machines do. */
  readonly leases: Probe;
  /** Probes sites by name, as visitors do. A gap is downtime that the program did not announce. */
  readonly sites: Readonly<Record<string, Probe>>;
  readonly refused: Refused[] = [];
  readonly #tokens: Promise<void>;
  readonly #end = new AbortController();
  #looked = 0;

  private constructor(
    talos: TalosLab,
    addressOf: (name: string) => string | undefined,
    slower: number,
    look: () => Promise<boolean>,
  ) {
    this.api = new Probe(look, API_MS * slower);
    this.leases = new Probe(async () => {
      await talos.api.patch(`${LEASE}/rehearsal`, { spec: { renewTime: microTime() } });
      return true;
    }, LEASE_MS * slower);
    this.sites = Object.fromEntries(
      NAMES.sites.map(
        (name) => [name, new Probe(() => serves(talos, name, addressOf(name)), SITE_MS * slower)] as const,
      ),
    );
    this.#tokens = this.#lookAtTokens(talos);
  }

  /** @param slower  multiplies the time between two probes, to save processor time */
  static async start(
    talos: TalosLab,
    addressOf: (name: string) => string | undefined,
    slower = 1,
  ): Promise<ServerWatch> {
    const pki = pkiOf(talos.layout);
    const [ca, cert, key] = await Promise.all(
      [pki.ca.cert, pki.admin.cert, pki.admin.key].map((file) => readFile(file, "utf8")),
    );
    const trust = { ca: ca ?? "", cert: cert ?? "", key: key ?? "" };
    await talos.api.post(LEASE, { metadata: { name: "rehearsal" }, spec: { holderIdentity: "rehearsal" } });
    return new ServerWatch(talos, addressOf, slower, async () => {
      const url = `https://${addressOf(NAMES.api) ?? "0.0.0.0"}:${PORTS.api}/readyz`;
      return (await exchange(url, { trust, timeoutMs: VISITOR_MS })).status === 200;
    });
  }

  /** Tokens shown to the API server so far. */
  get tokens(): number {
    return this.#looked;
  }

  async stop(): Promise<void> {
    this.#end.abort();
    const probes = [this.api, this.leases, ...Object.values(this.sites)];
    await Promise.all([...probes.map((probe) => probe.stop()), this.#tokens]);
  }

  async #lookAtTokens(talos: TalosLab): Promise<void> {
    const { signal } = this.#end;
    while (!signal.aborted) {
      // The API may be down, which does not count as a refusal.
      for (const { pod, token, isThere } of await tokensOf(talos).catch(() => [])) {
        const accepted = await review(talos, token).catch(() => true);
        this.#looked += 1;
        // A token ends with its pod.
        if (!accepted && (await isThere().catch(() => false))) this.refused.push({ at: Date.now(), pod });
      }
      await sleep(TOKEN_MS, undefined, { signal }).catch(() => undefined);
    }
  }
}

const microTime = (): string => new Date().toISOString().replace("Z", "000Z");

async function serves(talos: TalosLab, name: string, address = "0.0.0.0"): Promise<boolean> {
  const [site = ""] = name.split(".");
  // Also checked beforehand, because the application may have started in between.
  const stopped = await isStopped(talos, site);
  const url = `http://${address}:${PORTS.sites}/${site}`;
  const answers = await exchange(url, { timeoutMs: VISITOR_MS }).then(
    ({ status }) => status === 200,
    () => false,
  );
  return answers || stopped || (await isStopped(talos, site));
}

/** Also false if the state is unknown. */
const isStopped = async (talos: TalosLab, site: string): Promise<boolean> =>
  await talos.api.get(`/apis/apps/v1/namespaces/${site}/deployments/${site}`).then(
    (deployment) => text(deployment, "metadata", "annotations", STOPPED) !== undefined,
    () => false,
  );

async function review(talos: TalosLab, token: string): Promise<boolean> {
  const answer = await talos.api.post("/apis/authentication.k8s.io/v1/tokenreviews", {
    apiVersion: "authentication.k8s.io/v1",
    kind: "TokenReview",
    spec: { token },
  });
  return field(answer, "status", "authenticated") === true;
}

/** Longest gap that began in this time, in seconds. */
export const longest = (probe: Probe, from: number, to: number): number =>
  Math.max(0, ...probe.gaps(from, to).map(secondsOf));
