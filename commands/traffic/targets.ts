/**
 * With externalTrafficPolicy `Local`, a node without an ingress pod drops traffic (V5). `narrow-targets` deregisters
 * and drains those nodes before the switch. `widen-targets` registers them again afterwards, and health checks take
 * over.
 * Sources: Kubernetes docs, "Traffic policies"; ELB API reference, DeregisterTargets and RegisterTargets.
 */
import type { V1Node, V1Pod, V1Service } from "@kubernetes/client-node";
import { z } from "zod";
import type { TargetFacts, TargetGroupFacts } from "../../analysis/aws.ts";
import { SERVICE_ABSENT } from "../../analysis/conditions/services.ts";
import { isServing, servicePods } from "../../analysis/workloads/service-pods.ts";
import { TARGETS_LEFT, TARGETS_UNHEALTHY } from "../../analysis/conditions/vpc/traffic.ts";
import { defineRule, type Finding } from "../../analysis/finding.ts";
import { instanceIdOf } from "../../analysis/vpc/select.ts";
import { AwsAccess } from "../../cluster/aws/access.ts";
import { AwsError } from "../../cluster/aws/error.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { pause } from "../../cluster/interrupt.ts";
import { nodeFacts, podFacts } from "../../cluster/inventory.ts";
import { withRetries } from "../../cluster/retry.ts";
import { inServiceOf, targetGroupNamed, withAws } from "../runtime/aws.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";

const TARGETS_NO_POD = defineRule({
  code: "TARGETS-NO-POD",
  severity: "refuse",
  rule: "a target group must always keep a healthy target with a Ready ingress pod on its node",
  repair: "run at least one ingress pod on a node of a pool with ingress: true",
});

const TARGET_MISSING = defineRule({
  code: "TARGET-MISSING",
  severity: "refuse",
  rule: "every in-service instance of an attached Auto Scaling group must be registered with the target group",
  repair: "find out what deregisters the instance, then run `pulumi up` again",
});

const Spec = z.strictObject({
  aws: AwsAccess,
  /** The target group's name. */
  targetGroup: z.string(),
  /** The target groups of the Service's other ports. */
  moreTargetGroups: z.array(z.string()).optional(),
  namespace: z.string(),
  service: z.string(),
  /** Covers the deregistration delay and the wait for a healthy target. */
  timeoutSeconds: z.number().positive(),
});
export type TargetsSpec = z.output<typeof Spec>;

const POLL_MS = 2_000;
/**
 * If one instance has terminated since it was listed, AWS rejects the whole call (ELB API reference, RegisterTargets).
 */
const NOT_RUNNING = new Set(["InvalidTarget", "InvalidTargetException"]);

export const narrowTargets = defineCommand({
  name: "narrow-targets",
  effect: "changes",
  spec: Spec,
  run: (context, spec) => withAws(context, spec.aws, (aws) => narrow(context, spec, aws)),
});

export const widenTargets = defineCommand({
  name: "widen-targets",
  effect: "changes",
  spec: Spec,
  run: (context, spec) => withAws(context, spec.aws, (aws) => widen(context, spec, aws)),
});

interface Classified {
  /** Registered targets whose node has a Ready pod of the Service. */
  readonly keep: readonly TargetFacts[];
  readonly healthy: readonly TargetFacts[];
  /** Registered targets without such a pod. */
  readonly leave: readonly TargetFacts[];
  readonly draining: readonly TargetFacts[];
}

/** Works on all target groups at once, so that their deregistration delays overlap. */
const onEachGroup =
  (work: typeof narrowGroup) =>
  async (context: Context, spec: TargetsSpec, aws: AwsSide, pollMs = POLL_MS): Promise<Outcome> => {
    const facts = await withRetries(context, () => aws.facts(), pollMs);
    const runs = [spec.targetGroup, ...(spec.moreTargetGroups ?? [])]
      .map((name) => targetGroupNamed(facts, name))
      .map((group) => work(context, { ...spec, targetGroup: group.name }, aws, group, pollMs));
    // No group may still be changing when another one's failure is reported.
    await Promise.allSettled(runs);
    const outcomes = await Promise.all(runs);
    const [first, ...more] = outcomes.map(({ seen }) => seen);
    const summary = outcomes.map((one) => one.summary).join(". ");
    return { summary, seen: { ...first, ...(more.length === 0 ? {} : { more }) } };
  };

export const narrow = onEachGroup(narrowGroup);
export const widen = onEachGroup(widenGroup);

async function narrowGroup(
  context: Context,
  spec: TargetsSpec,
  aws: AwsSide,
  group: TargetGroupFacts,
  pollMs: number,
): Promise<Outcome> {
  const deadline = context.now().getTime() + spec.timeoutSeconds * 1_000;
  const deregistered = new Map<string, string>();
  let reported = "";
  for (;;) {
    const look = async (): Promise<Classified> => classify(context, spec, await aws.targets(group.arn));
    const classified = await withRetries(context, look, pollMs);
    const { keep, healthy, leave, draining } = classified;
    const seen = {
      targetGroup: spec.targetGroup,
      deregistered: Object.fromEntries(deregistered),
      kept: keep,
      draining,
      leave,
    };
    if (leave.length === 0 && draining.length === 0 && healthy.length > 0) {
      return {
        summary:
          `target group ${spec.targetGroup}: ${keep.length} targets, each with a Ready pod of ` +
          `${spec.namespace}/${spec.service} on its node; ${deregistered.size} deregistered and drained`,
        seen,
      };
    }
    // The policy is still `Cluster`, so the deregistered nodes can serve, and now they are needed.
    if (healthy.length === 0) {
      const back = await withRetries(
        context,
        () => registerMissing(aws, group.arn, [...keep, ...leave]),
        pollMs,
      );
      for (const id of back) deregistered.delete(id);
      if (back.length > 0)
        context.progress(`no target with a pod is healthy; registered again: ${back.join(", ")}`);
    }
    if (context.now().getTime() > deadline) {
      const finding = keep.length === 0 ? noTarget(spec, classified) : timeoutFinding(spec, classified);
      throw new Refusal(`${deregistered.size} targets were deregistered`, [finding], seen);
    }
    // The latest poll showed that the remaining targets can serve alone.
    if (leave.length > 0 && healthy.length > 0) {
      await withRetries(context, () => aws.deregister(group.arn, leave), pollMs);
      for (const { id } of leave) deregistered.set(id, context.now().toISOString());
      context.progress(`deregistered: ${leave.map(({ id }) => id).join(", ")}`);
    }
    const line = waitingFor(classified, group.deregistrationDelaySeconds);
    if (line !== reported) context.progress(line);
    reported = line;
    await pause(pollMs, context.signal);
  }
}

/** Registers the missing instances. Health checks then decide which ones get traffic. */
async function widenGroup(
  context: Context,
  spec: TargetsSpec,
  aws: AwsSide,
  { arn }: TargetGroupFacts,
  pollMs: number,
): Promise<Outcome> {
  const deadline = context.now().getTime() + spec.timeoutSeconds * 1_000;
  const registered = new Set<string>();
  for (;;) {
    const targets = await withRetries(context, () => aws.targets(arn), pollMs);
    const current = targets.filter(isRegistered);
    const missing = await withRetries(context, () => registerMissing(aws, arn, current), pollMs);
    const seen = { targetGroup: spec.targetGroup, registered: [...registered], targets: current };
    if (missing.length === 0) {
      return {
        summary:
          `target group ${spec.targetGroup}: all instances of its Auto Scaling groups are among its ${current.length} targets, ` +
          `${registered.size} registered again`,
        seen,
      };
    }
    if (context.now().getTime() > deadline) {
      const findings = missing.map((id) => notATarget(spec, id));
      throw new Refusal("some instances are not registered as targets", findings, seen);
    }
    const added = missing.filter((id) => !registered.has(id));
    if (added.length > 0) context.progress(`registered: ${added.join(", ")}`);
    for (const id of added) registered.add(id);
    await pause(pollMs, context.signal);
  }
}

/** Registers the attached Auto Scaling groups' in-service instances that are not targets, and returns their IDs. */
async function registerMissing(
  aws: AwsSide,
  arn: string,
  registered: readonly TargetFacts[],
): Promise<readonly string[]> {
  const known = new Set(registered.map(({ id }) => id));
  const missing = inServiceOf(await aws.groups(), arn).filter((id) => !known.has(id));
  return missing.length === 0 ? [] : await registerRunning(aws, arn, missing);
}

/** Falls back to one call per instance, so a terminated one cannot block the others. Returns the accepted IDs. */
async function registerRunning(
  aws: AwsSide,
  arn: string,
  ids: readonly string[],
): Promise<readonly string[]> {
  const isNotRunning = (error: unknown): boolean => error instanceof AwsError && NOT_RUNNING.has(error.code);
  try {
    await aws.register(arn, ids);
    return ids;
  } catch (error) {
    if (!isNotRunning(error)) throw error;
  }
  const done: string[] = [];
  for (const id of ids) {
    try {
      await aws.register(arn, [id]);
      done.push(id);
    } catch (error) {
      if (!isNotRunning(error)) throw error;
    }
  }
  return done;
}

/** A registered target can be `unused` too, for example in a zone that the load balancer does not cover. */
export const isRegistered = ({ state, reason }: TargetFacts): boolean =>
  state !== "draining" && !(state === "unused" && reason === "Target.NotRegistered");

async function classify(
  context: Context,
  spec: TargetsSpec,
  targets: readonly TargetFacts[],
): Promise<Classified> {
  const { api } = context;
  const { namespace, service } = spec;
  const [found, nodes, pods] = await Promise.all([
    api.find<V1Service>(`/api/v1/namespaces/${namespace}/services/${service}`),
    api.list<V1Node>("/api/v1/nodes"),
    api.list<V1Pod>(`/api/v1/namespaces/${namespace}/pods`),
  ]);
  if (found === null)
    throw new Refusal("nothing more was changed", [
      SERVICE_ABSENT(`Service ${namespace}/${service}`, "does not exist"),
    ]);
  const selector = found.spec?.selector ?? {};
  const serving = new Set(
    servicePods({ pods: pods.items.map(podFacts) }, { namespace, selector })
      .filter(isServing)
      .map(({ nodeName }) => nodeName),
  );
  const local = new Set(
    nodes.items
      .map(nodeFacts)
      .filter(({ name }) => serving.has(name))
      .map(instanceIdOf),
  );
  const registered = targets.filter(isRegistered);
  const keep = registered.filter(({ id }) => local.has(id));
  return {
    keep,
    healthy: keep.filter(({ state }) => state === "healthy"),
    leave: registered.filter(({ id }) => !local.has(id)),
    draining: targets.filter(({ state }) => state === "draining"),
  };
}

function waitingFor({ keep, healthy, leave, draining }: Classified, delaySeconds: number): string {
  if (healthy.length === 0)
    return `waiting: none of the ${keep.length} targets with a pod is healthy (${stateText(keep)}); ${leave.length} others stay registered until then`;
  return `${healthy.length} of ${keep.length} targets with a pod are healthy; ${draining.length + leave.length} are draining (up to ${delaySeconds} s)`;
}

const stateText = (targets: readonly TargetFacts[]): string =>
  targets.map(({ id, state, reason }) => `${id} ${state}${reason === null ? "" : ` ${reason}`}`).join(", ");

function noTarget({ targetGroup, namespace, service }: TargetsSpec, { leave }: Classified): Finding {
  return TARGETS_NO_POD(
    `target group ${targetGroup}`,
    `none of its ${leave.length} targets has a Ready pod of Service ${namespace}/${service} on its node`,
    {
      repair: `check where the pods run (kubectl -n ${namespace} get pods -o wide); at least one must be on a node of a pool with ingress: true`,
    },
  );
}

function timeoutFinding(
  { targetGroup, timeoutSeconds }: TargetsSpec,
  { keep, healthy, leave, draining }: Classified,
): Finding {
  const [rule, problem] =
    healthy.length === 0
      ? [TARGETS_UNHEALTHY, `no target with a pod is healthy: ${stateText(keep)}`]
      : [TARGETS_LEFT, `there are still targets without a pod: ${stateText([...leave, ...draining])}`];
  return rule(`target group ${targetGroup}`, `after ${timeoutSeconds} s ${problem}`, {
    severity: "refuse",
    repair: "find the reason with aws elbv2 describe-target-health, then run `pulumi up` again",
  });
}

const notATarget = ({ targetGroup }: TargetsSpec, id: string): Finding =>
  TARGET_MISSING(
    `instance ${id}`,
    `was registered with target group ${targetGroup} several times, but is still not a target`,
  );
