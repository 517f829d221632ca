/**
 * V5: before externalTrafficPolicy goes to `Local` the targets without an ingress pod are deregistered and drained, since
 * their nodes drop what arrives from that moment on; afterwards all are registered again, and the health checks decide.
 * Sources: Kubernetes docs, "Traffic policies"; ELB API reference, DeregisterTargets and RegisterTargets.
 */
import type { V1Node, V1Pod, V1Service } from "@kubernetes/client-node";
import { z } from "zod";
import type { TargetFacts } from "../../analysis/aws.ts";
import { isServing, servicePods } from "../../analysis/conditions/services.ts";
import type { Finding } from "../../analysis/finding.ts";
import { instanceIdOf } from "../../analysis/vpc/select.ts";
import { AwsAccess } from "../../cluster/aws/access.ts";
import { AwsError } from "../../cluster/aws/error.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { nodeFacts, podFacts } from "../../cluster/inventory.ts";
import { inServiceOf, targetGroupNamed, withAws } from "../runtime/aws.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { pause } from "../../cluster/interrupt.ts";
import { patiently } from "../../cluster/patience.ts";

const Spec = z.strictObject({
  aws: AwsAccess,
  /** Its name. */
  targetGroup: z.string(),
  namespace: z.string(),
  service: z.string(),
  /** For the deregistration delay, and for a target to be healthy. */
  timeoutSeconds: z.number().positive(),
});
export type TargetsSpec = z.output<typeof Spec>;

const LOOK_MS = 2_000;
/** An instance may end between the look and the call: AWS then registers none of them (ELB API reference, RegisterTargets). */
const NOT_RUNNING = new Set(["InvalidTarget", "InvalidTargetException"]);

export const narrowTargets = defineCommand({
  spec: Spec,
  mutates: true,
  run: (context, spec) => withAws(context, spec.aws, (aws) => narrow(context, spec, aws)),
});

export const widenTargets = defineCommand({
  spec: Spec,
  mutates: true,
  run: (context, spec) => withAws(context, spec.aws, (aws) => widen(context, spec, aws)),
});

interface Sorted {
  /** With a Ready pod of the Service on their node. */
  readonly keep: readonly TargetFacts[];
  readonly healthy: readonly TargetFacts[];
  /** Without, and registered. */
  readonly leave: readonly TargetFacts[];
  readonly draining: readonly TargetFacts[];
}

export async function narrow(
  context: Context,
  spec: TargetsSpec,
  aws: AwsSide,
  lookMs = LOOK_MS,
): Promise<Outcome> {
  const facts = await patiently(context, () => aws.facts(), lookMs);
  const group = targetGroupNamed(facts, spec.targetGroup);
  const deadline = context.now().getTime() + spec.timeoutSeconds * 1_000;
  const deregistered = new Map<string, string>();
  let told = "";
  for (;;) {
    const look = async (): Promise<Sorted> => sort(context, spec, await aws.targets(group.arn));
    const sorted = await patiently(context, look, lookMs);
    const { keep, healthy, leave, draining } = sorted;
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
    // The policy still is Cluster, so that every node can serve: those that were sent away have to.
    if (healthy.length === 0) {
      const back = await patiently(
        context,
        () => registerMissing(aws, group.arn, [...keep, ...leave]),
        lookMs,
      );
      for (const id of back) deregistered.delete(id);
      if (back.length > 0)
        context.progress(`no target with a pod is healthy; registered again: ${back.join(", ")}`);
    }
    if (context.now().getTime() > deadline) {
      const finding = keep.length === 0 ? noTarget(spec, sorted) : late(spec, sorted);
      throw new Refusal(`${deregistered.size} targets were deregistered`, [finding], seen);
    }
    // Looked at just before: what is left serves by itself, without those that go.
    if (leave.length > 0 && healthy.length > 0) {
      await patiently(context, () => aws.deregister(group.arn, leave), lookMs);
      for (const { id } of leave) deregistered.set(id, context.now().toISOString());
      context.progress(`deregistered: ${leave.map(({ id }) => id).join(", ")}`);
    }
    const line = waitingFor(sorted, group.deregistrationDelaySeconds);
    if (line !== told) context.progress(line);
    told = line;
    await pause(lookMs, context.signal);
  }
}

/** Registers what is missing, and leaves the rest to health checks. */
export async function widen(
  context: Context,
  spec: TargetsSpec,
  aws: AwsSide,
  lookMs = LOOK_MS,
): Promise<Outcome> {
  const facts = await patiently(context, () => aws.facts(), lookMs);
  const { arn } = targetGroupNamed(facts, spec.targetGroup);
  const deadline = context.now().getTime() + spec.timeoutSeconds * 1_000;
  const registered = new Set<string>();
  for (;;) {
    const targets = await patiently(context, () => aws.targets(arn), lookMs);
    const there = targets.filter(isRegistered);
    const missing = await patiently(context, () => registerMissing(aws, arn, there), lookMs);
    const seen = { targetGroup: spec.targetGroup, registered: [...registered], targets: there };
    if (missing.length === 0) {
      return {
        summary:
          `target group ${spec.targetGroup}: all instances of its groups are among its ${there.length} targets, ` +
          `${registered.size} registered again`,
        seen,
      };
    }
    if (context.now().getTime() > deadline) {
      const findings = missing.map((id) => notATarget(spec, id));
      throw new Refusal("some instances are no targets", findings, seen);
    }
    const fresh = missing.filter((id) => !registered.has(id));
    if (fresh.length > 0) context.progress(`registered: ${fresh.join(", ")}`);
    for (const id of fresh) registered.add(id);
    await pause(lookMs, context.signal);
  }
}

/** @returns instances in service of the target group's groups that were no targets: they have been registered */
async function registerMissing(
  aws: AwsSide,
  arn: string,
  registered: readonly TargetFacts[],
): Promise<readonly string[]> {
  const there = new Set(registered.map(({ id }) => id));
  const missing = inServiceOf(await aws.groups(), arn).filter((id) => !there.has(id));
  return missing.length === 0 ? [] : await registerRunning(aws, arn, missing);
}

/** One that has ended since the look must not keep the others out. @returns those that were taken */
async function registerRunning(
  aws: AwsSide,
  arn: string,
  ids: readonly string[],
): Promise<readonly string[]> {
  const isEnded = (error: unknown): boolean => error instanceof AwsError && NOT_RUNNING.has(error.code);
  try {
    await aws.register(arn, ids);
    return ids;
  } catch (error) {
    if (!isEnded(error)) throw error;
  }
  const done: string[] = [];
  for (const id of ids) {
    try {
      await aws.register(arn, [id]);
      done.push(id);
    } catch (error) {
      if (!isEnded(error)) throw error;
    }
  }
  return done;
}

/** One may be registered and `unused` for other reasons, such as a zone that the load balancer is not in. */
export const isRegistered = ({ state, reason }: TargetFacts): boolean =>
  state !== "draining" && !(state === "unused" && reason === "Target.NotRegistered");

async function sort(context: Context, spec: TargetsSpec, targets: readonly TargetFacts[]): Promise<Sorted> {
  const { api } = context;
  const { namespace, service } = spec;
  const [found, nodes, pods] = await Promise.all([
    api.find<V1Service>(`/api/v1/namespaces/${namespace}/services/${service}`),
    api.list<V1Node>("/api/v1/nodes"),
    api.list<V1Pod>(`/api/v1/namespaces/${namespace}/pods`),
  ]);
  if (found === null) throw new Refusal("nothing more was changed", [serviceAbsent(spec)]);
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

function waitingFor({ keep, healthy, leave, draining }: Sorted, delaySeconds: number): string {
  if (healthy.length === 0)
    return `waiting: none of the ${keep.length} targets with a pod is healthy (${stateText(keep)}); ${leave.length} others stay registered until then`;
  return `${healthy.length} of ${keep.length} targets with a pod are healthy; ${draining.length + leave.length} are draining (up to ${delaySeconds} s)`;
}

const stateText = (targets: readonly TargetFacts[]): string =>
  targets.map(({ id, state, reason }) => `${id} ${state}${reason === null ? "" : ` ${reason}`}`).join(", ");

const RULE = "never below one healthy target with a Ready pod on its node";

function noTarget({ targetGroup, namespace, service }: TargetsSpec, { leave }: Sorted): Finding {
  return {
    code: "TARGETS-NO-POD",
    severity: "refuse",
    subject: `target group ${targetGroup}`,
    message: `none of its ${leave.length} targets has a Ready pod of Service ${namespace}/${service} on its node`,
    rule: RULE,
    repair: `see where its pods run (kubectl -n ${namespace} get pods -o wide): at least one has to be on a node of a pool with ingress: true`,
  };
}

function late(
  { targetGroup, timeoutSeconds }: TargetsSpec,
  { keep, healthy, leave, draining }: Sorted,
): Finding {
  const unhealthy = healthy.length === 0;
  return {
    code: unhealthy ? "TARGETS-UNHEALTHY" : "TARGETS-LEFT",
    severity: "refuse",
    subject: `target group ${targetGroup}`,
    message: unhealthy
      ? `after ${timeoutSeconds} s no target with a pod is healthy: ${stateText(keep)}`
      : `after ${timeoutSeconds} s there still are targets without a pod: ${stateText([...leave, ...draining])}`,
    rule: unhealthy ? RULE : "a target that is deregistered is gone after the deregistration delay",
    repair: "aws elbv2 describe-target-health says why; then `pulumi up` again",
  };
}

const serviceAbsent = ({ namespace, service }: TargetsSpec): Finding => ({
  code: "SERVICE-ABSENT",
  severity: "refuse",
  subject: `Service ${namespace}/${service}`,
  message: "is not there",
  rule: "targets are kept by the pods of this Service",
  repair: "name it in the config as kubectl get services -A shows it",
});

const notATarget = ({ targetGroup }: TargetsSpec, id: string): Finding => ({
  code: "TARGET-MISSING",
  severity: "refuse",
  subject: `instance ${id}`,
  message: `was registered with target group ${targetGroup} several times, and is no target`,
  rule: "every instance in service of the groups attached to a target group is its target",
  repair: "look at what deregisters it, then `pulumi up` again",
});
