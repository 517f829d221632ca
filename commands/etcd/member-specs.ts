/** The specs of the commands that move a control-plane member. */
import { z } from "zod";
import { SteadySpec } from "../../analysis/documents/steady.ts";
import { MemberGroups } from "../../analysis/etcd/machines.ts";
import { AwsAccess } from "../../cluster/aws/access.ts";
import { EtcdAccess } from "../../cluster/etcd/tool.ts";
import { FreshSpec } from "../snapshot/fresh.ts";

/** A member has Auto Scaling groups of one instance each, and a data volume. */
const Member = z.strictObject({
  aws: AwsAccess,
  /** Its name in `etcdctl member list`. */
  member: z.string(),
  ...MemberGroups.shape,
  volume: z.string(),
  /** Its name and volume in each of the other etcd clusters on its machine. */
  otherEtcd: z
    .array(z.strictObject({ cluster: z.string(), member: z.string(), volume: z.string(), etcd: EtcdAccess }))
    .optional(),
});
export type MemberSpec = z.output<typeof Member>;

export const ReleaseSpec = Member.extend({
  /**
   * The `Name` tag of the VPC that the member leaves. An instance in any other VPC has already moved and is left
   * alone.
   */
  from: z.string(),
  /** The group of the member's next machine. Default: `group`. */
  successor: z.string().optional(),
  /** The number of etcd voters, including this member. */
  voters: z.number().int().min(1),
  /** Set when going back, so that a member that failed to start can still be moved. */
  mayBeDown: z.boolean(),
  fresh: FreshSpec,
  /** Pods on its node that may be lost permanently, as in a drain. */
  acknowledge: z.array(z.string()),
  /** How steadily the other members must be healthy. */
  steady: SteadySpec,
  /** Covers the drain, the instance's termination and the volume's detachment. */
  timeoutSeconds: z.number().positive(),
  /** The first attempt at the stage. A resumed run continues the same journal. */
  since: z.number().int(),
});
export type ReleaseSpec = z.output<typeof ReleaseSpec>;

export const SettleMemberSpec = Member.extend({
  /** The `Name` tag of the VPC where the member must run. */
  vpc: z.string(),
  etcd: EtcdAccess,
  /** Its API server. `serverName` is a name in the certificate, needed if that lacks the machine's address. */
  api: z.strictObject({
    port: z.number().int().min(1).max(65_535),
    serverName: z.string().optional(),
  }),
  /** Whether machines with an API server are also Nodes. */
  isNode: z.boolean(),
  /** How steadily the member must be healthy and in sync. Its time limit is added to `timeoutSeconds`. */
  steady: SteadySpec,
  /** How long the instance may take to start and attach its volume. */
  timeoutSeconds: z.number().positive(),
});
export type SettleMemberSpec = z.output<typeof SettleMemberSpec>;
