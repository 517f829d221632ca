/** A question is a planned action with the objects that it affects. The command-line options are derived from these schemas. */
import { z } from "zod";

const Names = z.array(z.string().min(1)).min(1);

/** These nodes are emptied through the eviction API. */
const Drain = z.strictObject({
  action: z.literal("drain"),
  nodes: Names,
  /** Pods (`namespace/name`) or owners (`namespace/Kind/name`) whose loss is accepted. */
  acknowledge: z.array(z.string()).default([]),
});

/** The instances of these nodes are terminated. */
const EndNodes = z.strictObject({ action: z.literal("end-nodes"), nodes: Names });

/** These PersistentVolumeClaims (`namespace/name`) are deleted, or recreated to get their old data back. */
const Claims = z.strictObject({
  action: z.enum(["delete-claims", "recreate-claims"]),
  claims: Names,
});

/** The control plane is upgraded. A number is accepted so that it can be reported: YAML reads an unquoted 1.30 as 1.3. */
const Upgrade = z.strictObject({
  action: z.literal("upgrade"),
  target: z.union([z.string(), z.number()]),
  /** Versions of the tools that would run the upgrade. */
  kubeadm: z.string().optional(),
  talosctl: z.string().optional(),
  talosNodes: z.array(z.string()).optional(),
});

/** Nodes of new pools join with these kubelet versions. */
const JoinPools = z.strictObject({
  action: z.literal("join-pools"),
  pools: z.array(z.strictObject({ name: z.string(), kubelet: z.string() })).min(1),
});

/** Members are added to etcd, in one step. `hostReady`: their processes start as soon as they are added. */
const AddMembers = z.strictObject({
  action: z.literal("add-members"),
  members: Names,
  learner: z.boolean().default(true),
  hostReady: z.boolean().default(false),
});

/** `inSync`: the leader says that the learner has caught up. */
const PromoteMember = z.strictObject({
  action: z.literal("promote-member"),
  member: z.string(),
  inSync: z.boolean().default(false),
});

/** A member leaves permanently, or stops and restarts on another machine with its data. */
const Member = z.strictObject({ action: z.enum(["leave-member", "move-member"]), member: z.string() });

/** The machine is wiped. `graceful`: it leaves etcd first. */
const ResetMember = z.strictObject({
  action: z.literal("reset-member"),
  member: z.string(),
  graceful: z.boolean().default(true),
});

/** The etcd snapshot will be the way back. */
const RelyOnSnapshot = z.strictObject({
  action: z.literal("rely-on-snapshot"),
  maxAgeMinutes: z.number().positive().default(60),
  /** Versions of the tools that would restore it. */
  etcdctl: z.string().optional(),
  etcdutl: z.string().optional(),
});

/** Clients switch to a new API endpoint. `from` and `to` are URLs. */
const ReplaceEndpoint = z.strictObject({
  action: z.literal("replace-endpoint"),
  from: z.string(),
  to: z.string(),
  /** The service-account issuers after this step, with the signing issuer first. Absent if they do not change. */
  issuers: z.array(z.string()).min(1).optional(),
  /** How long every API server has been signing with the new issuer. */
  signingHours: z.number().nonnegative().optional(),
});

/** Two VPCs are connected, using the CIDRs in the stack's config. */
const ConnectVpcs = z.strictObject({ action: z.literal("connect-vpcs") });

/** `pulumi up` with the resources that a preview has shown. */
const Apply = z.strictObject({ action: z.literal("apply") });

export const Question = z.discriminatedUnion("action", [
  Drain,
  EndNodes,
  Claims,
  Upgrade,
  JoinPools,
  AddMembers,
  PromoteMember,
  Member,
  ResetMember,
  RelyOnSnapshot,
  ReplaceEndpoint,
  ConnectVpcs,
  Apply,
]);

export type Question = z.output<typeof Question>;
export type Action = Question["action"];

type ByAction = { [Q in Question as Q["action"]]: Q };

export type QuestionFor<A extends Action> = ByAction[A];
