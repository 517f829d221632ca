/** After the issuer has changed, waits until the kubelet has renewed every pod's token or the pod was restarted. */
import { z } from "zod";
import { judge } from "../../analysis/conditions/index.ts";
import { TOKEN_SLOW } from "../../analysis/conditions/server/pods.ts";
import { SteadySpec } from "../../analysis/documents/steady.ts";
import type { Finding } from "../../analysis/finding.ts";
import { ALLOW_RESTART } from "../../analysis/server/token-life.ts";
import { Owners } from "../../analysis/workloads/owners.ts";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { withRetries } from "../../cluster/retry.ts";
import { TalosAccess, Talosctl } from "../../cluster/talos/talosctl.ts";
import { readTokens, type PodToken } from "../../cluster/talos/tokens.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import { restartOwners } from "../workloads/restart.ts";

export const TokensSpec = z.strictObject({
  talos: TalosAccess,
  /** Maps each node to its machine's address. */
  machines: z.record(z.string(), z.string()),
  issuer: z.string(),
  /** Restart pods without waiting for the kubelet, because tokens from the old issuer are already rejected. */
  restart: z.boolean(),
  /** Restart the pods whose tokens the kubelet would renew only after the time limit. */
  restartSlow: z.boolean().optional(),
  since: z.number().int(),
  steady: SteadySpec,
});
type Spec = z.output<typeof TokensSpec>;

export const settleTokens = defineCommand({
  name: "settle-tokens",
  effect: "changes",
  spec: TokensSpec,
  run: renewTokens,
});

export async function renewTokens(context: Context, spec: Spec): Promise<Outcome> {
  const talos = new Talosctl(spec.talos, { signal: context.signal });
  const look = (): Promise<readonly PodToken[]> => readTokens(context.api, talos, spec.machines);
  const before = await withRetries(context, look);
  const old = before.filter((one) => one.issuer !== spec.issuer || !one.accepted);
  const refused = before.filter((one) => !one.accepted);
  context.progress(`${before.length} tokens, ${old.length} from the old issuer, ${refused.length} rejected`);

  const deadline = context.now().getTime() + spec.steady.timeoutSeconds * 1_000;
  const slow = old.filter(({ renewsAt }) => renewsAt !== undefined && Date.parse(renewsAt) > deadline);
  const mayRestart = spec.restart || spec.restartSlow === true;
  const restarted = mayRestart
    ? await withRetries(context, () => restartPods(context, spec.restart ? old : slow, spec.since))
    : new Set();
  const late = slow.filter(({ pod }) => !restarted.has(pod)).map((token) => lateFinding(token, mayRestart));
  if (late.length > 0) throw new Refusal(`${late.length} tokens will not be renewed in time`, late);

  let last = before;
  const { findings, looks } = await holdsSteadily(context, spec.steady, async () => {
    last = await look();
    return judge(
      { inventory: NO_INVENTORY, tokens: last },
      { condition: "tokens-renewed", with: { issuer: spec.issuer } },
    );
  });
  const seen = {
    before: { all: before.length, old: old.length, refused: refused.length },
    looks,
    after: last,
  };
  if (findings.length > 0)
    throw new Refusal(`${findings.length} tokens are still from the old issuer`, findings, seen);
  return { summary: `all ${last.length} tokens are from ${spec.issuer} and are accepted`, seen };
}

/** @returns the pods that will be replaced, as `namespace/name` */
async function restartPods(
  context: Context,
  tokens: readonly PodToken[],
  since: number,
): Promise<ReadonlySet<string>> {
  const names = new Set(tokens.map(({ pod }) => pod));
  if (names.size === 0) return names;
  const inventory = await readInventory(context.api);
  const pods = inventory.pods.filter(({ namespace, name }) => names.has(`${namespace}/${name}`));
  const left = await restartOwners(context, pods, new Owners(inventory.workloads), new Date(since));
  for (const { namespace, name } of left) names.delete(`${namespace}/${name}`);
  return names;
}

const lateFinding = ({ pod, issuer, renewsAt = "" }: PodToken, mayRestart: boolean): Finding =>
  TOKEN_SLOW(`Pod ${pod}`, `keeps its token from ${issuer} until ${renewsAt}`, {
    severity: "refuse",
    repair: mayRestart
      ? "run `pulumi up` again after that time, or replace the pod yourself: it belongs to no Deployment, StatefulSet or DaemonSet"
      : `run \`pulumi up\` again after that time, or let the stage restart the pod: ${ALLOW_RESTART}`,
  });
