/** What the commands on members of the control plane are given. */
import { z } from "zod";
import { MemberGroups } from "../../analysis/etcd/machines.ts";
import { AwsAccess } from "../../cluster/aws/access.ts";
import { EtcdAccess } from "../../cluster/etcd/tool.ts";
import { FreshSpec } from "./fresh-snapshot.ts";
import { SteadySpec } from "../../analysis/documents/steady.ts";

/** One member: its Auto Scaling groups, each of one instance, and the volume with its data. */
const Member = z.strictObject({
  aws: AwsAccess,
  /** Its name in `etcdctl member list`. */
  member: z.string(),
  ...MemberGroups.shape,
  volume: z.string(),
});

export const ReleaseSpec = Member.extend({
  /** The VPC that it leaves, by its tag `Name`. An instance that runs in another one has moved already, and is left alone. */
  from: z.string(),
  /** All voters of etcd, this one too. */
  voters: z.number().int().min(1),
  /** On the way back: one that does not come up where it is may leave all the same. */
  mayBeDown: z.boolean(),
  fresh: FreshSpec,
  /** Pods on its node that may be lost for good, as for a drain. */
  acknowledge: z.array(z.string()),
  /** How the other members are believed to be healthy. */
  steady: SteadySpec,
  /** For the drain, the end of the instance, and the volume. */
  timeoutSeconds: z.number().positive(),
  /** First attempt at the stage: a run after an interruption goes on in the same journal. */
  since: z.number().int(),
});
export type ReleaseSpec = z.output<typeof ReleaseSpec>;

export const SettleMemberSpec = Member.extend({
  /** Where it has to be, by the VPC's tag `Name`. */
  vpc: z.string(),
  etcd: EtcdAccess,
  /** Its API server; `serverName`: a name in its certificate, where that lacks the machine's address. */
  api: z.strictObject({
    port: z.number().int().min(1).max(65_535),
    serverName: z.string().optional(),
  }),
  /** Machines with an API server are Nodes too. */
  isNode: z.boolean(),
  /** How it is believed to be healthy and in sync; its time limit begins when the instance runs. */
  steady: SteadySpec,
  /** For the instance to run, with its volume. */
  timeoutSeconds: z.number().positive(),
});
export type SettleMemberSpec = z.output<typeof SettleMemberSpec>;
