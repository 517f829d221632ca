/**
 * S2, S3: the cluster is called by another endpoint, which is issuer and audience of its tokens too. First in Talos's try mode, which
 * takes the change back by itself when nobody confirms it; for good only after the API has shown that it signs by the new issuer and still
 * takes a token of the former one.
 */
import { stringify as toYaml } from "yaml";
import { z } from "zod";
import { refuse, type Finding } from "../../analysis/finding.ts";
import { endpointPatch, issuerArgs, placeIssuer, type Issuers } from "../../analysis/server/issuers.ts";
import type { MachineConfigFacts } from "../../analysis/server/facts.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { pause } from "../../cluster/interrupt.ts";
import { patiently } from "../../cluster/patience.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import { SteadySpec } from "../../analysis/documents/steady.ts";
import { TalosAccess, Talosctl } from "../../cluster/talos/talosctl.ts";
import { AwayWatch, awayText } from "./away.ts";
import { ConfigEditor } from "./config-editor.ts";
import { recallIssuers, rememberIssuers } from "./former-issuers.ts";
import { renewTokens, TokensSpec } from "./settle-tokens.ts";
import { audiencesOf, isAccepted, issuerOf } from "../../cluster/talos/tokens.ts";

const Spec = z.strictObject({
  talos: TalosAccess,
  /** Addresses; changed in this order, workers last. */
  controlPlanes: z.array(z.string()).min(1),
  workers: z.array(z.string()),
  /** URL. */
  endpoint: z.string(),
  /** What comes to its place among the issuers and audiences that the machine has: whose tokens are in use only its own config tells. */
  issuer: z.string(),
  place: z.enum(["first", "last", "only"]),
  /** Node that keeps what is dropped for `only`, and gives it back for `first`. */
  keeper: z.string().optional(),
  /** A token of the issuer until now has to be accepted afterwards. False: the endpoint is the one issuer, and `place` says nothing. */
  overlap: z.boolean(),
  tryMinutes: z.number().positive(),
  steady: SteadySpec,
  /** Renew the pods' tokens afterwards. */
  tokens: TokensSpec.optional(),
});
type Spec = z.output<typeof Spec>;

/** Only tries, and waits until everything is as it was. */
export const tryEndpoint = defineCommand({
  spec: Spec,
  mutates: true,
  run: (context, spec) => change(context, spec, false),
});

/** For good. */
export const setEndpoint = defineCommand({
  spec: Spec,
  mutates: true,
  run: (context, spec) => change(context, spec, true),
});

/** People read it: each list in full, though it is the same. */
const yaml = (value: unknown): string => toYaml(value, { aliasDuplicateObjects: false });

async function change(context: Context, spec: Spec, keep: boolean): Promise<Outcome> {
  const talos = new Talosctl(spec.talos, { signal: context.signal });
  const { keeper } = spec;
  const former =
    keeper !== undefined && spec.place === "first"
      ? await patiently(context, () => recallIssuers(context.api, keeper), 500)
      : null;
  const watch = new AwayWatch(context.api);
  const seen: Record<string, unknown> = {};
  try {
    for (const address of spec.controlPlanes) {
      const machine = new Trial(context, spec, talos, address, former);
      seen[address] = keep ? await machine.keep() : await machine.tryOut();
    }
    if (keep) await changeWorkers(context, spec, talos);
  } finally {
    seen["away"] = await watch.stop();
  }
  if (spec.tokens !== undefined) seen["tokens"] = (await renewTokens(context, spec.tokens)).seen;
  const absences = watch.absences;
  return {
    summary: `${keep ? "endpoint is" : "tried, and taken back by itself:"} ${spec.endpoint}; ${awayText(absences)}`,
    seen,
  };
}

const TRIALS = 3;

/** One machine of the control plane, while its API server changes. */
class Trial {
  readonly #context: Context;
  readonly #spec: Spec;
  readonly #editor: ConfigEditor;
  readonly #address: string;
  /** Accepted once, and again from now on. */
  readonly #former: Issuers | null;
  /** The patch that was tried last. */
  #file = "";
  readonly #tooShort: Finding;

  constructor(context: Context, spec: Spec, talos: Talosctl, address: string, former: Issuers | null) {
    this.#context = context;
    this.#spec = spec;
    this.#editor = new ConfigEditor(context, spec, talos, address);
    this.#address = address;
    this.#former = former;
    this.#tooShort = refuse(
      "TRIAL-SHORT",
      `machine ${address}`,
      `took longer than ${spec.tryMinutes} minutes to restart its API server, ${TRIALS} times`,
      "an endpoint is kept when the API has proven itself with it",
      "give the trial more time: pulumi config set --path server.endpoint.tryMinutes 10; then pulumi up again",
    );
  }

  async tryOut(): Promise<Readonly<Record<string, unknown>>> {
    const before = await this.#editor.atRest();
    if (this.#spec.overlap) await this.#acceptToo(before);
    const seen = await this.#prove();
    this.#context.progress(`${this.#address}: waiting until Talos has taken the change back`);
    await this.#rolledBack();
    return seen;
  }

  async keep(): Promise<Readonly<Record<string, unknown>>> {
    const { running, persistent } = await this.#editor.read();
    if (persistent !== null && this.#is(persistent) && running !== null && this.#is(running)) {
      this.#context.progress(`${this.#address}: has this endpoint already`);
      return { already: true, issuers: running.issuers };
    }
    const seen = await this.#prove();
    // The same patch again, out of try mode: cancels the way back and writes it to disk (v1alpha1_server.go, ApplyConfiguration).
    await this.#editor.patch(this.#file, "no-reboot");
    const after = await this.#editor.read();
    if (after.persistent === null || !this.#is(after.persistent)) {
      throw new Refusal(`the endpoint of ${this.#address} was not kept`, [
        refuse(
          "ENDPOINT-NOT-KEPT",
          `machine ${this.#address}`,
          "has the new endpoint in memory only",
          "what is tried is confirmed, or taken back by itself",
          "pulumi up again: it waits until Talos has taken the trial back, and tries anew",
        ),
      ]);
    }
    return seen;
  }

  /**
   * For good, and before anything is tried: pods that get a token during the trial keep it for up to an hour after its end, and an API
   * server that knows the former issuers alone would refuse it.
   */
  async #acceptToo(before: MachineConfigFacts): Promise<void> {
    const { issuer } = this.#spec;
    if (before.issuers.includes(issuer)) return;
    await this.#runsAs(before);
    const all = placeIssuer(before, issuer, "last");
    const patch = yaml(endpointPatch(before.endpoint, issuerArgs(all)));
    const file = await this.#context.artefact("issuers.patch.yaml", patch);
    this.#context.progress(
      `${this.#address}: accepts tokens of ${all.issuers.join(", ")} from now on; its API server restarts`,
    );
    await this.#editor.patch(file, "no-reboot");
    await this.#restarted(all);
  }

  /**
   * Whose tokens are in use is taken from the config. An API server that signs otherwise would lose its own issuer with the first patch,
   * and all pods their access.
   */
  async #runsAs(config: MachineConfigFacts): Promise<void> {
    const { findings } = await holdsSteadily(this.#context, this.#spec.steady, () => this.#signsAs(config));
    if (findings.length === 0) return;
    const repair = `see its flags: talosctl get staticpods kube-apiserver -o yaml; have cluster.apiServer.extraArgs of ${this.#address} say the same (service-account-issuer, api-audiences), then pulumi up again`;
    throw new Refusal(
      `the API server does not run as its config says: ${this.#address} was not changed`,
      findings.map((finding) => ({ ...finding, repair })),
    );
  }

  /** Without a list the issuer changes with the endpoint alone, and not where the config gives another one. */
  #demandFollows({ endpoint, issuers }: MachineConfigFacts): void {
    const issuer = issuers.join(", ");
    if (issuer === endpoint || issuer === this.#spec.endpoint) return;
    throw new Refusal(`${this.#address} was not changed`, [
      refuse(
        "ISSUER-GIVEN",
        `machine ${this.#address}`,
        `has the issuer ${issuer} in its config, which would go on to sign`,
        "without an overlap the endpoint is the issuer of tokens (cluster.apiServer.extraArgs, service-account-issuer)",
        "upgrade to Talos 1.13 or later, and set server.endpoint.issuers to overlap: it stays accepted then",
      ),
    ]);
  }

  /**
   * Waits until its API server runs with these issuers.
   * @returns false when the machine has another config before that: the trial is over
   */
  async #restarted(wanted: Issuers): Promise<boolean> {
    const { findings } = await holdsSteadily(this.#context, this.#spec.steady, async () => {
      const { running } = await this.#editor.read();
      if (running !== null && running.issuers.join(" ") !== wanted.issuers.join(" ")) return [this.#tooShort];
      return await this.#serves(wanted);
    });
    if (findings.includes(this.#tooShort)) return false;
    if (findings.length > 0)
      throw new Refusal(
        "the API did not come back as expected: Talos takes back by itself what was tried",
        findings,
      );
    return true;
  }

  /** Which issuers it accepts nobody can ask; but a token for nobody in particular is for all of its audiences. */
  async #signsAs({ issuers: [signing = ""], audiences }: Issuers): Promise<readonly Finding[]> {
    const token = await newToken(this.#context);
    const [issuer, found] = [issuerOf(token) ?? "nobody", audiencesOf(token).join(", ")];
    const wanted = audiences.join(", ");
    if (issuer === signing && found === wanted) return [];
    const message = `signs tokens as ${issuer} for ${found}, not as ${signing} for ${wanted} yet`;
    return [this.#waits("ISSUER-NOT-YET", message)];
  }

  /** What counts is shown while the trial lasts: a busy machine may need longer to start an API server. */
  async #prove(): Promise<Readonly<Record<string, unknown>>> {
    for (let trial = 1; trial <= TRIALS; trial += 1) {
      // What a run that was cut short has tried was not proven: it is taken back first.
      const seen = await this.#try(await this.#editor.atRest());
      const { running } = await this.#editor.read();
      if (seen !== null && running !== null && this.#is(running)) return seen;
      this.#context.progress(`${this.#address}: the trial was over before the API had proven itself`);
    }
    await this.#editor.atRest();
    throw new Refusal(`${this.#address} keeps the endpoint that it had`, [this.#tooShort]);
  }

  /** Tries it, and has the API prove it. What does not prove itself is taken back by Talos. Null: before that. */
  async #try(before: MachineConfigFacts): Promise<Readonly<Record<string, unknown>> | null> {
    const { progress, api } = this.#context;
    const { endpoint, overlap, place, keeper } = this.#spec;
    if (overlap) await this.#runsAs(before);
    else this.#demandFollows(before);
    await this.#editor.exposeDiskConfig(before);
    const wanted = this.#wanted(before);
    // Releases that know one issuer only take no list: theirs follows from the endpoint.
    const patch = yaml(endpointPatch(endpoint, overlap ? issuerArgs(wanted) : null));
    this.#file = await this.#context.artefact("endpoint.patch.yaml", patch);
    if (overlap && place === "only" && keeper !== undefined)
      await patiently(this.#context, () => rememberIssuers(api, keeper, before), 500);
    const token = overlap ? await patiently(this.#context, () => newToken(this.#context)) : null;
    const preview = await this.#editor.patch(this.#file, "try", ["--dry-run"]);
    // The machine config around these lines has keys in it.
    for (const line of changedLines(preview)) progress(`  ${line}`);
    progress(`${this.#address}: trying it for ${this.#spec.tryMinutes} minutes; its API server restarts`);
    await this.#editor.patch(this.#file, "try");
    if (!(await this.#restarted(wanted))) return null;
    const accepted =
      token === null ? null : await patiently(this.#context, () => isAccepted(api, token), 500);
    if (accepted === false) {
      throw new Refusal("a token of the former issuer is refused: Talos takes the change back by itself", [
        refuse(
          "ISSUER-NOT-ACCEPTED",
          `API server ${this.#address}`,
          "refuses a token that it signed a minute ago",
          "the former issuer stays accepted while the new one signs (kube-apiserver, --service-account-issuer)",
          "see the API server's flags: talosctl get staticpods kube-apiserver -o yaml",
        ),
      ]);
    }
    return { formerTokenAccepted: accepted, issuers: wanted.issuers };
  }

  /** Waits until the API server has followed the rollback. Until then the one of the trial still answers. */
  async #rolledBack(): Promise<void> {
    const before = await this.#editor.atRest();
    const { findings } = await holdsSteadily(this.#context, this.#spec.steady, () => this.#serves(before));
    if (findings.length > 0) throw new Refusal("the API did not come back after the trial", findings);
  }

  /** The API server is ready and runs with these issuers. Without an overlap the patch leaves audiences alone, so they are not checked. */
  async #serves(wanted: Issuers): Promise<readonly Finding[]> {
    const { api } = this.#context;
    await api.request("/readyz");
    if (this.#spec.overlap) return await this.#signsAs(wanted);
    const [signing = ""] = wanted.issuers;
    const { issuer = "nobody" } = await api.get<{ issuer?: string }>("/.well-known/openid-configuration");
    return issuer === signing
      ? []
      : [this.#waits("ISSUER-NOT-YET", `signs as ${issuer}, not as ${signing} yet`)];
  }

  #waits(code: string, message: string): Finding {
    return {
      code,
      severity: "hold",
      subject: `API server ${this.#address}`,
      message,
      rule: "its static pod restarts after the machine config has changed",
      repair: "wait",
    };
  }

  #is(config: MachineConfigFacts): boolean {
    return (
      config.endpoint === this.#spec.endpoint &&
      config.issuers.join(" ") === this.#wanted(config).issuers.join(" ")
    );
  }

  /** What this config becomes; of one that is there already: the same. */
  #wanted({ issuers, audiences }: Issuers): Issuers {
    const { endpoint, issuer, place, overlap } = this.#spec;
    if (!overlap) return { issuers: [endpoint], audiences: [endpoint] };
    const { issuers: more = [], audiences: others = [] } = this.#former ?? {};
    return placeIssuer(
      { issuers: [...issuers, ...more], audiences: [...audiences, ...others] },
      issuer,
      place,
    );
  }
}

/** Lines of a diff that were added or taken away, of the keys that are changed here. */
const changedLines = (diff: string): string[] =>
  diff
    .split("\n")
    .filter((line) => /^[+-]\s+(endpoint:|service-account-issuer:|api-audiences:|- ["']?https:)/.test(line));

/** Of an account that may do nothing, for ten minutes, the shortest time there is. */
async function newToken({ api }: Context): Promise<string> {
  const made = (await api.request("/api/v1/namespaces/kube-system/serviceaccounts/default/token", {
    method: "POST",
    body: { apiVersion: "authentication.k8s.io/v1", kind: "TokenRequest", spec: { expirationSeconds: 600 } },
  })) as { status?: { token?: string } };
  const token = made.status?.token;
  if (token === undefined) throw new Error("the API server gave no token");
  return token;
}

/** Their pods keep running. A kubelet without KubePrism gets the new endpoint (siderolabs/talos, controllers/secrets/kubelet.go). */
async function changeWorkers(context: Context, spec: Spec, talos: Talosctl): Promise<void> {
  if (spec.workers.length === 0) return;
  const file = await context.artefact("endpoint.worker.patch.yaml", yaml(endpointPatch(spec.endpoint, null)));
  for (const address of spec.workers) {
    if ((await talos.configs(address)).persistent?.endpoint === spec.endpoint) continue;
    context.progress(`${address}: a worker, changed at once`);
    await talos.run(["patch", "machineconfig", `--patch=@${file}`, "--mode=no-reboot"], address);
    await pause(0, context.signal);
  }
}
