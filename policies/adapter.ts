/** Adapts rules to @pulumi/policy: converts its resources to views, and verdicts to its reports. */
import {
  Secret,
  type PolicyResource,
  type ReportViolation,
  type ResourceValidationArgs,
  type ResourceValidationPolicy,
  type StackValidationPolicy,
} from "@pulumi/policy";
import { isObject } from "../analysis/support/json.ts";
import { levelOf, type PackEntry, type Pack } from "./packs.ts";
import { messageOf, type RuleContext, type Verdict } from "./rule.ts";
import type { SecretPaths } from "./secrets.ts";
import { settingsFrom } from "./settings.ts";
import { StackView, type ResourceView } from "./view.ts";

type Policy = ResourceValidationPolicy | StackValidationPolicy;

/** @param env  the pack's environment, in which the engine passes the stack's config */
export function toPolicies({ members }: Pack, env: RuleContext["env"], now = new Date()): Policy[] {
  const views = new ViewBuilder();
  const context = { env, settings: settingsFrom(env, now) };
  return members.map((member) => toPolicy(member, context, views));
}

function toPolicy(member: PackEntry, context: RuleContext, views: ViewBuilder): Policy {
  const { rule, excusable = false } = member;
  const { resource, stack } = rule;
  const { settings } = context;
  const excused = (urn: string): boolean => excusable && settings.exceptionFor(rule.name, urn) !== null;
  const report = (evaluate: () => readonly Verdict[], reportViolation: ReportViolation): void => {
    for (const verdict of runRule(evaluate)) {
      if (verdict.kind === "failed") reportViolation(verdict.message);
      else if (verdict.kind === "violation" && !excused(verdict.urn))
        reportViolation(messageOf(rule, verdict), verdict.urn === "" ? undefined : verdict.urn);
    }
  };
  return {
    name: rule.name,
    description: rule.description,
    enforcementLevel: levelOf(member, settings),
    ...(resource !== undefined && {
      // Validations receive secrets unwrapped. Only a remediation can distinguish them from plain text, and the engine
      // calls it first for policies at this level. This remediation changes nothing, and violations count as mandatory.
      ...(rule.looksAtSecrets === true && {
        enforcementLevel: "remediate" as const,
        remediateResource: (args: ResourceValidationArgs): undefined => {
          views.rememberSecrets(args.urn, args.props);
        },
      }),
      validateResource: (args: ResourceValidationArgs, reportViolation: ReportViolation) => {
        report(() => resource(views.viewOfInputs(args), context), reportViolation);
      },
    }),
    ...(stack !== undefined && {
      validateStack: ({ resources }: { resources: PolicyResource[] }, reportViolation: ReportViolation) => {
        report(() => stack(new StackView(resources.map((one) => views.view(one))), context), reportViolation);
      },
    }),
  };
}

type Outcome = Verdict | { readonly kind: "failed"; readonly message: string };

/** A rule that throws counts as violated. The error's message is omitted because it may quote a secret. */
function runRule(evaluate: () => readonly Verdict[]): readonly Outcome[] {
  try {
    return evaluate();
  } catch (error) {
    const frame = error instanceof Error ? (/\n\s+at (.*)/.exec(error.stack ?? "")?.[1] ?? "") : "";
    const name = error instanceof Error ? error.name : typeof error;
    return [
      {
        kind: "failed",
        message: `the rule itself failed (${name} at ${frame}), so nothing was decided. Please report this bug`,
      },
    ];
  }
}

/** Builds views, and remembers between the engine's calls which inputs are secret. */
class ViewBuilder {
  readonly #secrets = new Map<string, SecretPaths>();

  rememberSecrets(urn: string, props: unknown): void {
    const paths = new Set<string>();
    // A future @pulumi/policy may hide its raw values. Rules about secrets then report "not decided".
    if (isObject(props) && unwrapped(props) !== props) {
      collectSecrets(unwrapped(props), [], paths);
      this.#secrets.set(urn, paths);
    }
  }

  viewOfInputs(args: ResourceValidationArgs): ResourceView {
    const { parent } = args.opts;
    return this.#view(args, { parent: parent ?? null, dependencies: [], propertyDependencies: {} });
  }

  view(one: PolicyResource): ResourceView {
    const urns = (list: readonly PolicyResource[]): string[] => list.map(({ urn }) => urn);
    return this.#view(one, {
      parent: one.parent?.urn ?? null,
      dependencies: urns(one.dependencies),
      propertyDependencies: Object.fromEntries(
        Object.entries(one.propertyDependencies).map(([property, list]) => [property, urns(list)]),
      ),
    });
  }

  #view(
    { urn, type, name, props, opts, provider }: PolicyResource | ResourceValidationArgs,
    relations: Pick<ResourceView, "parent" | "dependencies" | "propertyDependencies">,
  ): ResourceView {
    return {
      urn,
      type,
      name,
      custom: provider !== undefined,
      props,
      opts: {
        protect: opts.protect,
        ignoreChanges: opts.ignoreChanges,
        deleteBeforeReplace: opts.deleteBeforeReplace ?? false,
        additionalSecretOutputs: opts.additionalSecretOutputs,
      },
      ...relations,
      secrets: this.#secrets.get(urn) ?? null,
    };
  }
}

/** The raw value behind the proxies of @pulumi/policy. The property names come from its proxy.js and secret.js. */
function unwrapped(value: unknown): unknown {
  let inner = value;
  while (isProxied(inner)) inner = inner.__getSpecialProxyTarget;
  return inner;
}

function isProxied(value: unknown): value is { readonly __getSpecialProxyTarget: unknown } {
  return isObject(value) && value["__isSpecialProxy"] === true;
}

function collectSecrets(value: unknown, path: readonly string[], paths: Set<string>): void {
  if (value instanceof Secret) paths.add(path.join("."));
  else if (Array.isArray(value)) {
    for (const [index, item] of value.entries()) collectSecrets(item, [...path, String(index)], paths);
  } else if (isObject(value)) {
    for (const [key, item] of Object.entries(value)) collectSecrets(item, [...path, key], paths);
  }
}
