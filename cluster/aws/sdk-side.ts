/** Implements `AwsSide` with the AWS SDK. */
import {
  CreateOrUpdateTagsCommand,
  DeleteTagsCommand,
  ResumeProcessesCommand,
  SetDesiredCapacityCommand,
  SuspendProcessesCommand,
  TerminateInstanceInAutoScalingGroupCommand,
  UpdateAutoScalingGroupCommand,
} from "@aws-sdk/client-auto-scaling";
import { DeregisterTargetsCommand, RegisterTargetsCommand } from "@aws-sdk/client-elastic-load-balancing-v2";
import type {
  AwsFacts,
  EbsVolumeFacts,
  GroupFacts,
  InstanceFacts,
  LoadBalancerFacts,
  RecordFacts,
  TargetFacts,
  TargetGroupFacts,
  VpcFacts,
} from "../../analysis/aws.ts";
import type { AwsAccess } from "./access.ts";
import { NO_TARGET_GROUP, readLoadBalancers, readTargetGroups, readTargets } from "./balancers.ts";
import { AwsError, orNone } from "./error.ts";
import { readVpcs } from "./network.ts";
import { readFacts } from "./read.ts";
import { AwsSession } from "./session.ts";
import type { AwsSide, TargetRef } from "./side.ts";
import { readGroups, readInstances, readVolumes } from "./workers.ts";
import { readRecords } from "./zones.ts";

/** The API reference names no limit. cloud-provider-aws sends this many (aws_loadbalancer.go, defaultDeregisterTargetsChunkSize). */
const TARGETS_PER_CALL = 100;

export class SdkSide implements AwsSide {
  readonly access: AwsAccess;
  readonly #session: AwsSession;
  /** Cached, because no VPC is created or deleted while a command runs. */
  #vpcIds: Promise<readonly string[]> | undefined;

  constructor(access: AwsAccess, signal: AbortSignal) {
    this.access = access;
    this.#session = new AwsSession(access, signal);
  }

  async facts(): Promise<AwsFacts> {
    return await readFacts(this.#session, []);
  }

  async instances(): Promise<InstanceFacts[]> {
    return await readInstances(this.#session, await this.#ids());
  }

  async groups(): Promise<GroupFacts[]> {
    return await readGroups(this.#session);
  }

  async targetGroups(): Promise<TargetGroupFacts[]> {
    return await readTargetGroups(this.#session, await this.#ids());
  }

  async targets(arn: string): Promise<TargetFacts[]> {
    return await readTargets(this.#session, arn);
  }

  async classicTargets(name: string): Promise<readonly TargetFacts[]> {
    const { readClassicTargets } = await import("./classic-targets.ts");
    return await readClassicTargets(this.#session, name);
  }

  async loadBalancers(): Promise<LoadBalancerFacts[]> {
    return await readLoadBalancers(this.#session, await this.#ids());
  }

  async records(names: readonly string[]): Promise<RecordFacts[]> {
    return await readRecords(this.#session, this.access.zoneIds, names);
  }

  async volumes(): Promise<EbsVolumeFacts[]> {
    return await readVolumes(this.#session, this.access.volumeIds ?? []);
  }

  async deregister(arn: string, targets: readonly TargetRef[]): Promise<void> {
    for (const batch of batches(targets)) {
      const Targets = batch.map(({ id, port }) => ({ Id: id, Port: port }));
      const call = this.#session.call("elasticloadbalancing:DeregisterTargets", (options) =>
        this.#session.elb.send(new DeregisterTargetsCommand({ TargetGroupArn: arn, Targets }), options),
      );
      // One instance that no longer exists can fail the whole call (ELB API reference, DeregisterTargets, "Errors").
      const answer = await orNone([NO_TARGET_GROUP, "InvalidTargetException"], call);
      if (answer === null && batch.length > 1)
        for (const target of batch) await this.deregister(arn, [target]);
    }
  }

  async deregisterClassic(name: string, instanceId: string): Promise<void> {
    const { deregisterClassic } = await import("./classic-targets.ts");
    await deregisterClassic(this.#session, name, instanceId);
  }

  async register(arn: string, instanceIds: readonly string[]): Promise<void> {
    for (const Targets of batches(instanceIds.map((Id) => ({ Id })))) {
      await this.#session.call("elasticloadbalancing:RegisterTargets", (options) =>
        this.#session.elb.send(new RegisterTargetsCommand({ TargetGroupArn: arn, Targets }), options),
      );
    }
  }

  async terminate(instanceId: string): Promise<void> {
    await this.#session.call("autoscaling:TerminateInstanceInAutoScalingGroup", (options) =>
      this.#session.autoScalingOnce.send(
        new TerminateInstanceInAutoScalingGroupCommand({
          InstanceId: instanceId,
          ShouldDecrementDesiredCapacity: true,
        }),
        options,
      ),
    );
  }

  async suspend(group: string, processes: readonly string[]): Promise<void> {
    await this.#session.call("autoscaling:SuspendProcesses", (options) =>
      this.#session.autoScaling.send(
        new SuspendProcessesCommand({ AutoScalingGroupName: group, ScalingProcesses: [...processes] }),
        options,
      ),
    );
  }

  async resume(group: string, processes: readonly string[]): Promise<void> {
    await this.#session.call("autoscaling:ResumeProcesses", (options) =>
      this.#session.autoScaling.send(
        new ResumeProcessesCommand({ AutoScalingGroupName: group, ScalingProcesses: [...processes] }),
        options,
      ),
    );
  }

  async setMinimum(group: string, instances: number): Promise<void> {
    await this.#session.call("autoscaling:UpdateAutoScalingGroup", (options) =>
      this.#session.autoScaling.send(
        new UpdateAutoScalingGroupCommand({ AutoScalingGroupName: group, MinSize: instances }),
        options,
      ),
    );
  }

  async tagGroup(group: string, key: string, value: string | null): Promise<void> {
    const { autoScaling } = this.#session;
    const tag = { ResourceId: group, ResourceType: "auto-scaling-group", Key: key };
    if (value === null) {
      await this.#session.call("autoscaling:DeleteTags", (options) =>
        autoScaling.send(new DeleteTagsCommand({ Tags: [tag] }), options),
      );
      return;
    }
    const Tags = [{ ...tag, Value: value, PropagateAtLaunch: false }];
    await this.#session.call("autoscaling:CreateOrUpdateTags", (options) =>
      autoScaling.send(new CreateOrUpdateTagsCommand({ Tags }), options),
    );
  }

  async resize(group: string, instances: number): Promise<void> {
    await this.#session.call("autoscaling:SetDesiredCapacity", (options) =>
      this.#session.autoScaling.send(
        new SetDesiredCapacityCommand({ AutoScalingGroupName: group, DesiredCapacity: instances }),
        options,
      ),
    );
  }

  close(): void {
    this.#session.close();
  }

  async #ids(): Promise<readonly string[]> {
    this.#vpcIds ??= readVpcs(this.#session).then((vpcs: readonly VpcFacts[]) => vpcs.map(({ id }) => id));
    return await this.#vpcIds.catch((error: unknown) => {
      // Do not cache a failure, which may be transient.
      if (error instanceof AwsError) this.#vpcIds = undefined;
      throw error;
    });
  }
}

const batches = <T>(all: readonly T[]): T[][] =>
  Array.from({ length: Math.ceil(all.length / TARGETS_PER_CALL) }, (_, index) =>
    all.slice(index * TARGETS_PER_CALL, (index + 1) * TARGETS_PER_CALL),
  );
