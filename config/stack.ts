/** The whole config of a stack: which plan, which stage, which cluster, and the plan's own settings. */
import { z } from "zod";
import { blocks, defineRule, type Finding } from "../analysis/finding.ts";
import { parseJson } from "../analysis/support/json.ts";
import { show } from "../analysis/support/show.ts";
import { SERVER_RULES } from "../analysis/server/config-findings.ts";
import { vpcConfigRules } from "../analysis/vpc/config-findings.ts";
import { PolicySettings } from "./policies.ts";
import { CONFIG_MISSING, CONFIG_UNKNOWN_KEY, CONFIG_VALUE, parseStrict, unknownKey } from "./problems.ts";
import { FilePath, ruled } from "./scalars.ts";
import { ServerConfig } from "./server.ts";
import { partialConfigFindings } from "./partial.ts";
import { UpgradeConfig } from "./upgrade.ts";
import { COPY_RULES } from "../analysis/vpc/copy/config-findings.ts";
import { CopyConfig } from "./vpc-copy.ts";
import { meansCopy } from "./vpc-mode.ts";
import { VpcConfig } from "./vpc.ts";

const CONFIG_SECRET = defineRule({
  code: "CONFIG-SECRET",
  severity: "refuse",
  rule: "no setting may be a secret, because previews, the stack's state and evidence show settings in plain text",
  repair: "name a file that holds the secret (as for kubeconfig and keys), and set the rest without --secret",
});

/** Each plan's settings are under the key with the plan's name. */
const PLANS = ["server", "upgrade", "vpc"] as const;
export type PlanName = (typeof PLANS)[number];

const Cluster = z.strictObject({
  /** The cluster's name. It is also the Kubernetes provider's cluster identifier, so that a moved endpoint replaces nothing. */
  name: ruled(
    z.string().regex(/^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/),
    "a short name of a-z, 0-9 and '-'",
    "name the cluster",
  ),
  kubeconfig: FilePath,
  context: ruled(
    z.string().min(1),
    "the name of a context in the kubeconfig; the current context is never used implicitly",
    "see `kubectl config get-contexts -o name`",
  ),
});
export type ClusterConfig = z.output<typeof Cluster>;

const Common = z.strictObject({
  plan: ruled(z.enum(PLANS), `one of: ${PLANS.join(", ")}`, "name the plan of this stack"),
  stage: ruled(
    z.string().min(1),
    "the name of a stage of the plan",
    "a new stack begins with the plan's first stage",
  ),
  cluster: Cluster,
  /** Where artefacts and evidence go. */
  out: FilePath.default("out"),
  /** The policy pack reads these settings itself. */
  policies: PolicySettings.optional(),
  server: ServerConfig.optional(),
  upgrade: UpgradeConfig.optional(),
  vpc: VpcConfig.optional(),
});

interface CommonConfig {
  readonly stage: string;
  readonly cluster: ClusterConfig;
  readonly out: string;
  readonly policies?: PolicySettings | undefined;
}

export interface ServerStackConfig extends CommonConfig {
  readonly plan: "server";
  readonly server: ServerConfig;
}

export interface UpgradeStackConfig extends CommonConfig {
  readonly plan: "upgrade";
  readonly upgrade: UpgradeConfig;
}

export interface VpcStackConfig extends CommonConfig {
  readonly plan: "vpc";
  readonly vpc: VpcConfig | CopyConfig;
}

export type StackConfig = ServerStackConfig | UpgradeStackConfig | VpcStackConfig;

export type ParsedConfig =
  | { readonly ok: true; readonly config: StackConfig }
  | { readonly ok: false; readonly problems: readonly Finding[] };

/** Keys whose value is an object. The engine passes them as JSON. */
const OBJECTS: ReadonlySet<string> = new Set(["cluster", "policies", ...PLANS]);

/**
 * Parses the stack's config in the form that the engine passes it.
 * @param raw   all config of the stack, `namespace:key` to text (objects as JSON)
 * @param namespace  the project's name; other namespaces belong to providers and are left alone
 * @param secrets  full keys of the encrypted values, which are refused and never shown
 */
export function parseStackConfig(
  raw: Readonly<Record<string, string>>,
  namespace: string,
  secrets: readonly string[] = [],
): ParsedConfig {
  const input: Record<string, unknown> = {};
  const problems: Finding[] = [];
  for (const [fullKey, text] of Object.entries(raw)) {
    const colon = fullKey.indexOf(":");
    if (fullKey.slice(0, colon) !== namespace) continue;
    const key = fullKey.slice(colon + 1);
    if (!Object.hasOwn(Common.shape, key))
      problems.push(setWithoutPath(fullKey, key) ?? unknownKey(fullKey, key, Object.keys(Common.shape)));
    else if (secrets.includes(fullKey))
      problems.push(CONFIG_SECRET(fullKey, "is encrypted, or a part of it is"));
    else if (OBJECTS.has(key)) {
      const json = parseJson(text);
      if (json.ok) input[key] = json.value;
      else problems.push(notAnObject(fullKey, text));
    } else input[key] = text;
  }
  const broken = new Set(problems.map((problem) => problem.subject));
  const copies = meansCopy(input["vpc"]);
  const parsed = parseStrict(copies ? Common.extend({ vpc: CopyConfig }) : Common, input, "");
  if (!parsed.ok) {
    problems.push(
      ...parsed.problems
        .map((problem) => ({ ...problem, subject: `${namespace}:${problem.subject}` }))
        .filter((problem) => !broken.has(problem.subject)),
    );
  }
  // Report missing plan settings together with any other problems.
  const plan = PLANS.find((name) => name === input["plan"]);
  if (plan !== undefined && input[plan] === undefined && !broken.has(`${namespace}:${plan}`)) {
    const [given, ...more] = PLANS.filter((name) => input[name] !== undefined);
    const meant =
      given === undefined || more.length > 0
        ? ""
        : `did you mean plan '${given}', whose settings are present? Otherwise `;
    problems.push(
      CONFIG_MISSING(`${namespace}:${plan}`, "is not set", {
        rule: "the settings of the plan that the stack names",
        repair: `${meant}see docs/${plan}.md for a complete example`,
      }),
    );
  }
  if (problems.length > 0 || !parsed.ok) {
    // For a well-formed config, the plan applies these rules itself and also reports their warnings.
    const acrossSettings =
      plan === "vpc"
        ? copies
          ? partialConfigFindings(CopyConfig, input[plan], COPY_RULES)
          : partialConfigFindings(VpcConfig, input[plan], vpcConfigRules())
        : plan === "server"
          ? partialConfigFindings(ServerConfig, input[plan], SERVER_RULES)
          : [];
    return { ok: false, problems: [...problems, ...acrossSettings.filter(blocks)] };
  }
  const { server, upgrade, vpc, ...common } = parsed.value;
  if (common.plan === "server" && server !== undefined)
    return { ok: true, config: { ...common, plan: common.plan, server } };
  if (common.plan === "upgrade" && upgrade !== undefined)
    return { ok: true, config: { ...common, plan: common.plan, upgrade } };
  if (common.plan === "vpc" && vpc !== undefined)
    return { ok: true, config: { ...common, plan: common.plan, vpc } };
  return { ok: false, problems };
}

/** Detects `pulumi config set upgrade.target …` without `--path`, which makes the dot part of the key. */
function setWithoutPath(subject: string, key: string): Finding | null {
  const [group = ""] = key.split(/[.[]/);
  if (group === key || !OBJECTS.has(group)) return null;
  return CONFIG_UNKNOWN_KEY(subject, `is a top-level key, not part of '${group}'`, {
    rule: "`pulumi config set` needs --path to set a value inside a group",
    repair: `pulumi config rm '${key}', then pulumi config set --path '${key}' …`,
  });
}

function notAnObject(subject: string, text: string): Finding {
  return CONFIG_VALUE(subject, `${show(text)} is not an object`, {
    rule: "a group of settings",
    repair: `set its keys: pulumi config set --path '${subject.slice(subject.indexOf(":") + 1)}.NAME' VALUE`,
  });
}
