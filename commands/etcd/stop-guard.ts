import { judge } from "../../analysis/conditions/index.ts";
import { inCluster } from "../../analysis/etcd/health.ts";
import type { Finding } from "../../analysis/finding.ts";
import { NO_INVENTORY } from "../../analysis/world.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { readEtcd } from "../../cluster/etcd/tool.ts";
import type { Context } from "../runtime/context.ts";
import { waitOrRefuse } from "../runtime/steady.ts";
import { FreshSnapshot } from "../snapshot/fresh.ts";
import type { Membership } from "./clusters.ts";
import type { ReleaseSpec } from "./member-specs.ts";

/** The conditions that must hold before the member is touched, and again before its instance is terminated. */
export class StopGuard {
  readonly #context: Context;
  readonly #spec: ReleaseSpec;
  readonly #aws: AwsSide;
  readonly #memberships: readonly Membership[];
  readonly #fresh: FreshSnapshot;
  /** The ID of the member that took over leadership of the main cluster. */
  handedTo: string | null = null;

  constructor(context: Context, spec: ReleaseSpec, aws: AwsSide, memberships: readonly Membership[]) {
    this.#context = context;
    this.#spec = spec;
    this.#aws = aws;
    this.#memberships = memberships;
    this.#fresh = new FreshSnapshot(context, spec.fresh);
  }

  /**
   * Throws Refusal unless the member can be stopped.
   * @param handOver  also transfer leadership, because the member is about to stop
   */
  async requireStoppable(handOver = false): Promise<void> {
    // A new snapshot can take a while, so the members are checked after it.
    await this.#fresh.ensure();
    const failure = `${this.#spec.member} was not stopped, because etcd cannot do without it now`;
    await waitOrRefuse(this.#context, this.#spec.steady, failure, () => this.#look());
    if (handOver) for (const one of this.#memberships) await this.#handOver(one);
  }

  async #look(): Promise<readonly Finding[]> {
    const { voters, group, from, mayBeDown } = this.#spec;
    const aws = await this.#aws.facts();
    const judging = this.#memberships.map(async ({ cluster, member, etcd }) => {
      const world = { inventory: NO_INVENTORY, aws, ...(await readEtcd(etcd, true)) };
      return inCluster(
        cluster,
        judge(world, { condition: "member-movable", with: { voters, member, group, from, mayBeDown } }),
      );
    });
    return (await Promise.all(judging)).flat();
  }

  /** If a leader simply stops, its followers and all writes wait for a whole election timeout. */
  async #handOver({ cluster, member, etcd }: Membership): Promise<void> {
    const status = await etcd.status();
    const own = (await etcd.members(status)).find(({ name }) => name === member)?.id;
    const leader = status.find(({ isLeader }) => isLeader);
    if (leader === undefined || leader.memberId !== own) return;
    // Choose the most up-to-date follower. One exists, because the other members were just seen to be healthy.
    const [next] = status
      .filter(({ memberId, isLearner, errors }) => memberId !== own && !isLearner && errors.length === 0)
      .sort((a, b) => b.raftIndex - a.raftIndex);
    if (next === undefined) return;
    this.#context.progress(
      `${member} is the leader; transferring leadership to the member at ${next.endpoint}`,
    );
    await etcd.moveLeader(leader.endpoint, next.memberId);
    if (cluster === undefined) this.handedTo = next.memberId;
  }
}
