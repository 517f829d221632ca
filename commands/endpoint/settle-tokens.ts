/** After the issuer has changed, waits until the kubelet has renewed every pod's token or the pod was restarted. */
import { z } from "zod";
import { judge } from "../../analysis/conditions/index.ts";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { refuse, type Finding } from "../../analysis/finding.ts";
import { Owners } from "../../analysis/workloads/owners.ts";
import { ALLOW_RESTART, RENEWAL_RULE } from "../../analysis/server/token-life.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { patiently } from "../../cluster/patience.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import { SteadySpec } from "../../analysis/documents/steady.ts";
import { TalosAccess, Talosctl } from "../../cluster/talos/talosctl.ts";
import { restartOwners } from "../workloads/restart.ts";
import { readTokens, type PodToken } from "../../cluster/talos/tokens.ts";

export const TokensSpec = z.strictObject({
  talos: TalosAccess,
  /** Node to address of its machine. */
  machines: z.record(z.string(), z.string()),
  issuer: z.string(),
  /** Do not wait for the kubelet: tokens of the former issuer are refused already. */
  restart: z.boolean(),
  /** Restart the pods whose tokens the kubelet would renew only after the time limit. */
  restartSlow: z.boolean().optional(),
  since: z.number().int(),
  steady: SteadySpec,
});
type Spec = z.output<typeof TokensSpec>;

export const settleTokens = defineCommand({ spec: TokensSpec, mutates: true, run: renewTokens });

export async function renewTokens(context: Context, spec: Spec): Promise<Outcome> {
  const talos = new Talosctl(spec.talos, { signal: context.signal });
  const look = (): Promise<readonly PodToken[]> => readTokens(context.api, talos, spec.machines);
  const before = await patiently(context, look);
  const old = before.filter((one) => one.issuer !== spec.issuer || !one.accepted);
  const refused = before.filter((one) => !one.accepted);
  context.progress(`${before.length} tokens, ${old.length} of the former issuer, ${refused.length} refused`);

  const deadline = context.now().getTime() + spec.steady.timeoutSeconds * 1_000;
  const slow = old.filter(({ renewsAt }) => renewsAt !== undefined && Date.parse(renewsAt) > deadline);
  const mayRestart = spec.restart || spec.restartSlow === true;
  const restarted = mayRestart
    ? await patiently(context, () => restartPods(context, spec.restart ? old : slow, spec.since))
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
    throw new Refusal(`${findings.length} tokens are still of the former issuer`, findings, seen);
  return { summary: `all ${last.length} tokens are of ${spec.issuer}, and accepted`, seen };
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
  refuse(
    "TOKEN-SLOW",
    `Pod ${pod}`,
    `keeps its token of ${issuer} until ${renewsAt}`,
    RENEWAL_RULE,
    mayRestart
      ? "run pulumi up again after that time, or replace the pod yourself: it belongs to no Deployment, StatefulSet or DaemonSet"
      : `run pulumi up again after that time, or let the stage restart the pod: ${ALLOW_RESTART}`,
  );
