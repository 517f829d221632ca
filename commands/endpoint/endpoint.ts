/**
 * Changes the cluster's endpoint, which is also the issuer and audience of its tokens (S2, S3). The change starts in
 * Talos's try mode, which rolls it back unless it is confirmed. It is confirmed only after the API server has signed a
 * token as the new issuer and accepted one from the old issuer.
 */
import { stringify as toYaml } from "yaml";
import { z } from "zod";
import { SteadySpec } from "../../analysis/documents/steady.ts";
import { defineRule, type Finding } from "../../analysis/finding.ts";
import type { MachineConfigFacts } from "../../analysis/server/facts.ts";
import { endpointPatch, issuerArgs, withIssuer, type Issuers } from "../../analysis/server/issuers.ts";
import { pause } from "../../cluster/interrupt.ts";
import { withRetries } from "../../cluster/retry.ts";
import { TalosAccess, Talosctl } from "../../cluster/talos/talosctl.ts";
import { audiencesOf, isAccepted, issuerOf } from "../../cluster/talos/tokens.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { waitOrRefuse, holdsSteadily } from "../runtime/steady.ts";
import { ConfigEditor } from "./config-editor.ts";
import { recallIssuers, rememberIssuers } from "./former-issuers.ts";
import { OutageWatch, outageText } from "./outages.ts";
import { renewTokens, TokensSpec } from "./settle-tokens.ts";

const TRIAL_SHORT = defineRule({
  code: "TRIAL-SHORT",
  severity: "refuse",
  rule: "a new endpoint is kept only if the API server is verified before the trial times out",
  repair:
    "give the trial more time: pulumi config set --path server.endpoint.tryMinutes 10; then run `pulumi up` again",
});

const ENDPOINT_NOT_KEPT = defineRule({
  code: "ENDPOINT-NOT-KEPT",
  severity: "refuse",
  rule: "a confirmed endpoint must be saved in the machine's config on disk",
  repair: "run `pulumi up` again: it waits for Talos to roll the trial back, and then retries",
});

const ISSUER_GIVEN = defineRule({
  code: "ISSUER-GIVEN",
  severity: "refuse",
  rule: "without an overlap, the token issuer must follow the endpoint (cluster.apiServer.extraArgs, service-account-issuer)",
  repair:
    "upgrade to Talos 1.13 or later and set server.endpoint.issuers to overlap, which keeps the configured issuer accepted",
});

const ISSUER_NOT_YET = defineRule({
  code: "ISSUER-NOT-YET",
  severity: "hold",
  rule: "the API server must sign tokens as its machine config specifies; its static pod restarts after a config change",
  repair: "wait for the API server to restart",
});

const ISSUER_NOT_ACCEPTED = defineRule({
  code: "ISSUER-NOT-ACCEPTED",
  severity: "refuse",
  rule: "the old issuer must stay accepted while the new one signs (kube-apiserver, --service-account-issuer)",
  repair: "check the API server's flags: talosctl get staticpods kube-apiserver -o yaml",
});

const Spec = z.strictObject({
  talos: TalosAccess,
  /** Machine addresses. They are changed in this order, and the workers last. */
  controlPlanes: z.array(z.string()).min(1),
  workers: z.array(z.string()),
  /** A URL. */
  endpoint: z.string(),
  /** Inserted at `place` among the machine's issuers and audiences. Only its config shows which ones are in use. */
  issuer: z.string(),
  place: z.enum(["first", "last", "only"]),
  /** The Node that stores the issuers that `only` drops, so that `first` can restore them. */
  keeper: z.string().optional(),
  /**
   * Whether tokens from the old issuer must stay valid. If false, the endpoint is the only issuer and `place` is
   * ignored.
   */
  overlap: z.boolean(),
  tryMinutes: z.number().positive(),
  steady: SteadySpec,
  /** Renew the pods' tokens afterwards. */
  tokens: TokensSpec.optional(),
});
type Spec = z.output<typeof Spec>;

/** Tries the change, and waits until Talos has rolled it back. */
export const tryEndpoint = defineCommand({
  name: "try-endpoint",
  effect: "changes",
  spec: Spec,
  run: (context, spec) => change(context, spec, false),
});

/** Tries the change, and then makes it permanent. */
export const setEndpoint = defineCommand({
  name: "set-endpoint",
  effect: "changes",
  spec: Spec,
  run: (context, spec) => change(context, spec, true),
});

/** Avoids YAML aliases, because people read these patches. */
const yaml = (value: unknown): string => toYaml(value, { aliasDuplicateObjects: false });

async function change(context: Context, spec: Spec, keep: boolean): Promise<Outcome> {
  const talos = new Talosctl(spec.talos, { signal: context.signal });
  const { keeper } = spec;
  const former =
    keeper !== undefined && spec.place === "first"
      ? await withRetries(context, () => recallIssuers(context.api, keeper), 500)
      : null;
  const watch = new OutageWatch(context.api);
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
  return {
    summary: `${keep ? "endpoint is" : "tried and automatically rolled back:"} ${spec.endpoint}; ${outageText(watch.outages)}`,
    seen,
  };
}

const TRIALS = 3;

/** Changes the endpoint on one control-plane machine. */
class Trial {
  readonly #context: Context;
  readonly #spec: Spec;
  readonly #editor: ConfigEditor;
  readonly #address: string;
  /** Issuers that were dropped earlier and must be accepted again. */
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
    this.#tooShort = TRIAL_SHORT(
      `machine ${address}`,
      `took longer than ${spec.tryMinutes} minutes to restart its API server, ${TRIALS} times`,
    );
  }

  async tryOut(): Promise<Readonly<Record<string, unknown>>> {
    const before = await this.#editor.waitForNoTrial();
    if (this.#spec.overlap) await this.#acceptNewIssuer(before);
    const seen = await this.#tryUntilVerified();
    this.#context.progress(`${this.#address}: waiting until Talos has rolled the change back`);
    await this.#waitForRollback();
    return seen;
  }

  async keep(): Promise<Readonly<Record<string, unknown>>> {
    const { running, persistent } = await this.#editor.read();
    if (persistent !== null && this.#isApplied(persistent) && running !== null && this.#isApplied(running)) {
      this.#context.progress(`${this.#address}: already has this endpoint`);
      return { already: true, issuers: running.issuers };
    }
    const seen = await this.#tryUntilVerified();
    // Applying the same patch outside try mode cancels the rollback and saves it to disk (v1alpha1_server.go,
    // ApplyConfiguration).
    await this.#editor.patch(this.#file, "no-reboot");
    const after = await this.#editor.read();
    if (after.persistent === null || !this.#isApplied(after.persistent)) {
      throw new Refusal(`the endpoint of ${this.#address} was not kept`, [
        ENDPOINT_NOT_KEPT(`machine ${this.#address}`, "has the new endpoint in memory only"),
      ]);
    }
    return seen;
  }

  /**
   * Permanently accepts the new issuer before the trial. A pod that gets a token during the trial keeps it for up to
   * an hour afterwards, and an API server that knew only the old issuers would reject it.
   */
  async #acceptNewIssuer(before: MachineConfigFacts): Promise<void> {
    const { issuer } = this.#spec;
    if (before.issuers.includes(issuer)) return;
    await this.#requireMatchesConfig(before);
    const all = withIssuer(before, issuer, "last");
    const patch = yaml(endpointPatch(before.endpoint, issuerArgs(all)));
    const file = await this.#context.artefact("issuers.patch.yaml", patch);
    this.#context.progress(
      `${this.#address}: accepts tokens from ${all.issuers.join(", ")} from now on; its API server restarts`,
    );
    await this.#editor.patch(file, "no-reboot");
    await this.#waitForRestart(all);
  }

  /**
   * The issuers in use are read from the config. If the API server signs as a different issuer, the first patch would
   * drop that issuer and lock out every pod.
   */
  async #requireMatchesConfig(config: MachineConfigFacts): Promise<void> {
    const { findings } = await holdsSteadily(this.#context, this.#spec.steady, () =>
      this.#signingFindings(config),
    );
    if (findings.length === 0) return;
    const repair = `check its flags: talosctl get staticpods kube-apiserver -o yaml. Make cluster.apiServer.extraArgs of ${this.#address} match them (service-account-issuer, api-audiences), then run \`pulumi up\` again`;
    throw new Refusal(
      `the API server does not match its config, so ${this.#address} was not changed`,
      findings.map((finding) => ({ ...finding, repair })),
    );
  }

  /** Without an issuer list, the issuer follows the endpoint unless the config sets a different one. */
  #requireDefaultIssuer({ endpoint, issuers }: MachineConfigFacts): void {
    const issuer = issuers.join(", ");
    if (issuer === endpoint || issuer === this.#spec.endpoint) return;
    throw new Refusal(`${this.#address} was not changed`, [
      ISSUER_GIVEN(
        `machine ${this.#address}`,
        `has the issuer ${issuer} in its config, which would keep signing tokens`,
      ),
    ]);
  }

  /**
   * Waits until its API server runs with these issuers.
   * @returns false if the machine's config changes first, which means that the trial has ended
   */
  async #waitForRestart(wanted: Issuers): Promise<boolean> {
    const { findings } = await holdsSteadily(this.#context, this.#spec.steady, async () => {
      const { running } = await this.#editor.read();
      if (running !== null && running.issuers.join(" ") !== wanted.issuers.join(" ")) return [this.#tooShort];
      return await this.#servingFindings(wanted);
    });
    if (findings.includes(this.#tooShort)) return false;
    if (findings.length > 0)
      throw new Refusal(
        "the API did not come back as expected; Talos rolls the trial back automatically",
        findings,
      );
    return true;
  }

  /** The accepted issuers cannot be queried, but a token requested without an audience lists all audiences. */
  async #signingFindings({ issuers: [signing = ""], audiences }: Issuers): Promise<readonly Finding[]> {
    const token = await newToken(this.#context);
    const [issuer, found] = [issuerOf(token) ?? "(none)", audiencesOf(token).join(", ")];
    const wanted = audiences.join(", ");
    if (issuer === signing && found === wanted) return [];
    const message = `signs tokens as ${issuer} for ${found}, not yet as ${signing} for ${wanted}`;
    return [ISSUER_NOT_YET(`API server ${this.#address}`, message)];
  }

  /**
   * Verification counts only while the trial lasts. It is retried, because a busy machine may start its API server too
   * late.
   */
  async #tryUntilVerified(): Promise<Readonly<Record<string, unknown>>> {
    for (let trial = 1; trial <= TRIALS; trial += 1) {
      // The trial of an interrupted run was never verified, so wait for its rollback first.
      const seen = await this.#try(await this.#editor.waitForNoTrial());
      const { running } = await this.#editor.read();
      if (seen !== null && running !== null && this.#isApplied(running)) return seen;
      this.#context.progress(`${this.#address}: the trial ended before the API server was verified`);
    }
    await this.#editor.waitForNoTrial();
    throw new Refusal(`${this.#address} keeps its old endpoint`, [this.#tooShort]);
  }

  /** Runs one trial and verifies the API server. Returns null if Talos rolls the trial back first. */
  async #try(before: MachineConfigFacts): Promise<Readonly<Record<string, unknown>> | null> {
    const { progress, api } = this.#context;
    const { endpoint, overlap, place, keeper } = this.#spec;
    if (overlap) await this.#requireMatchesConfig(before);
    else this.#requireDefaultIssuer(before);
    await this.#editor.exposeDiskConfig(before);
    const wanted = this.#wanted(before);
    // Releases that support only one issuer reject a list, and derive the issuer from the endpoint.
    const patch = yaml(endpointPatch(endpoint, overlap ? issuerArgs(wanted) : null));
    this.#file = await this.#context.artefact("endpoint.patch.yaml", patch);
    if (overlap && place === "only" && keeper !== undefined)
      await withRetries(this.#context, () => rememberIssuers(api, keeper, before), 500);
    const token = overlap ? await withRetries(this.#context, () => newToken(this.#context)) : null;
    const preview = await this.#editor.patch(this.#file, "try", ["--dry-run"]);
    // Print only the changed lines, because the surrounding machine config contains keys.
    for (const line of changedLines(preview)) progress(`  ${line}`);
    progress(
      `${this.#address}: trying the change for ${this.#spec.tryMinutes} minutes; its API server restarts`,
    );
    await this.#editor.patch(this.#file, "try");
    if (!(await this.#waitForRestart(wanted))) return null;
    const accepted =
      token === null ? null : await withRetries(this.#context, () => isAccepted(api, token), 500);
    if (accepted === false) {
      throw new Refusal(
        "a token from the old issuer was rejected; Talos rolls the trial back automatically",
        [
          ISSUER_NOT_ACCEPTED(
            `API server ${this.#address}`,
            "rejects a token that it signed just before the trial",
          ),
        ],
      );
    }
    return { formerTokenAccepted: accepted, issuers: wanted.issuers };
  }

  /** Waits until the API server has followed the rollback. Until then the trial's API server still answers. */
  async #waitForRollback(): Promise<void> {
    const before = await this.#editor.waitForNoTrial();
    await waitOrRefuse(this.#context, this.#spec.steady, "the API did not come back after the trial", () =>
      this.#servingFindings(before),
    );
  }

  /**
   * Checks that the API server is ready with these issuers. Without an overlap the audiences are neither patched nor
   * checked.
   */
  async #servingFindings(wanted: Issuers): Promise<readonly Finding[]> {
    const { api } = this.#context;
    await api.request("/readyz");
    if (this.#spec.overlap) return await this.#signingFindings(wanted);
    const [signing = ""] = wanted.issuers;
    const { issuer = "(none)" } = await api.get<{ issuer?: string }>("/.well-known/openid-configuration");
    return issuer === signing
      ? []
      : [ISSUER_NOT_YET(`API server ${this.#address}`, `signs as ${issuer}, not yet as ${signing}`)];
  }

  #isApplied(config: MachineConfigFacts): boolean {
    return (
      config.endpoint === this.#spec.endpoint &&
      config.issuers.join(" ") === this.#wanted(config).issuers.join(" ")
    );
  }

  /** Returns the issuers after the change. A config that already has them is unchanged. */
  #wanted({ issuers, audiences }: Issuers): Issuers {
    const { endpoint, issuer, place, overlap } = this.#spec;
    if (!overlap) return { issuers: [endpoint], audiences: [endpoint] };
    const { issuers: more = [], audiences: others = [] } = this.#former ?? {};
    return withIssuer(
      { issuers: [...issuers, ...more], audiences: [...audiences, ...others] },
      issuer,
      place,
    );
  }
}

/** Returns the added and removed lines of a diff that concern the patched settings. */
const changedLines = (diff: string): string[] =>
  diff
    .split("\n")
    .filter((line) => /^[+-]\s+(endpoint:|service-account-issuer:|api-audiences:|- ["']?https:)/.test(line));

/** Requests a token for an unprivileged account, with the minimum lifetime of ten minutes. */
async function newToken({ api }: Context): Promise<string> {
  const response = (await api.request("/api/v1/namespaces/kube-system/serviceaccounts/default/token", {
    method: "POST",
    body: { apiVersion: "authentication.k8s.io/v1", kind: "TokenRequest", spec: { expirationSeconds: 600 } },
  })) as { status?: { token?: string } };
  const token = response.status?.token;
  if (token === undefined) throw new Error("the API server returned no token");
  return token;
}

/** Their pods keep running. A kubelet without KubePrism gets the new endpoint (siderolabs/talos, controllers/secrets/kubelet.go). */
async function changeWorkers(context: Context, spec: Spec, talos: Talosctl): Promise<void> {
  if (spec.workers.length === 0) return;
  const file = await context.artefact("endpoint.worker.patch.yaml", yaml(endpointPatch(spec.endpoint, null)));
  for (const address of spec.workers) {
    if ((await talos.configs(address)).persistent?.endpoint === spec.endpoint) continue;
    context.progress(`${address}: changing this worker without a trial`);
    await talos.run(["patch", "machineconfig", `--patch=@${file}`, "--mode=no-reboot"], address);
    await pause(0, context.signal);
  }
}
