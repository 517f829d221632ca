/** The AWS reads and changes that commands use. Tests fake this interface, and `openAws` returns the real implementation. */
import type {
  AwsFacts,
  EbsVolumeFacts,
  GroupFacts,
  InstanceFacts,
  LoadBalancerFacts,
  RecordFacts,
  TargetFacts,
  TargetGroupFacts,
} from "../../analysis/aws.ts";
import type { AwsAccess } from "./access.ts";

/** Every read is fresh. Every call throws AwsError, or the signal's reason when the command is stopped. */
export interface AwsSide extends AwsActions {
  readonly access: AwsAccess;
  /** Everything except DNS records. */
  facts(): Promise<AwsFacts>;
  /** The instances in the VPCs of `access`, except terminated ones. */
  instances(): Promise<readonly InstanceFacts[]>;
  /** The Auto Scaling groups with the cluster's tag, and those that `access` names. */
  groups(): Promise<readonly GroupFacts[]>;
  /** All target groups of the VPCs, with target health. Each costs up to two calls. */
  targetGroups(): Promise<readonly TargetGroupFacts[]>;
  /** The targets of one target group, with their health. */
  targets(arn: string): Promise<readonly TargetFacts[]>;
  /** The instances of a Classic Load Balancer; none if it is gone. */
  classicTargets(name: string): Promise<readonly TargetFacts[]>;
  loadBalancers(): Promise<readonly LoadBalancerFacts[]>;
  /** The records of these names and of their CNAME targets. */
  records(names: readonly string[]): Promise<readonly RecordFacts[]>;
  /** The volumes that `access` names. */
  volumes(): Promise<readonly EbsVolumeFacts[]>;
  close(): void;
}

/** Must match the target group's listing exactly, or AWS silently ignores the target. */
export type TargetRef = Pick<TargetFacts, "id" | "port">;

/** All actions except `terminate` are idempotent. */
export interface AwsActions {
  /** Stops new connections to the targets; open ones continue for the deregistration delay. Skips a target or group that is gone. */
  deregister(targetGroupArn: string, targets: readonly TargetRef[]): Promise<void>;
  /** Like `deregister`, for a Classic Load Balancer. */
  deregisterClassic(name: string, instanceId: string): Promise<void>;
  /** Registers the instances on the target group's default port. */
  register(targetGroupArn: string, instanceIds: readonly string[]): Promise<void>;
  /**
   * Terminates an instance and decrements its Auto Scaling group's desired capacity, so that it is not replaced. Check its
   * lifecycle state first: a second call decrements again, and the group then terminates an undrained instance.
   */
  terminate(instanceId: string): Promise<void>;
  suspend(group: string, processes: readonly string[]): Promise<void>;
  resume(group: string, processes: readonly string[]): Promise<void>;
  /** A minimum above the desired capacity raises that too. */
  setMinimum(group: string, instances: number): Promise<void>;
  /** Sets a tag on the group only, not on its instances. A null value removes the tag. */
  tagGroup(group: string, key: string, value: string | null): Promise<void>;
  /** Sets the group's desired capacity. The group launches the missing instances. */
  resize(group: string, instances: number): Promise<void>;
}
