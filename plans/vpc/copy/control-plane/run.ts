/** The commands that move the control plane in copy mode. A stage receives them as `run`. */
import type { VpcSide } from "../../../../analysis/vpc/groups.ts";
import { MemberRun } from "../../control-plane/member-run.ts";
import { steadySpec } from "../../fleet-settings.ts";
import { Selection } from "../../selection.ts";
import { CopyRun } from "../run.ts";
import { groupsIn, type CopiedMember, type CopyMove } from "./settings.ts";

export class MoveRun extends MemberRun<CopyMove> {
  holdGroups(members: readonly CopiedMember[], hold: "shrink" | "none", { mayLaunch = false } = {}): void {
    this.next("hold-groups", {
      aws: this.moving.settings.aws,
      groups: groupsIn(members, "old"),
      hold,
      mayLaunch,
    });
  }

  switchDns(from: VpcSide, to: VpcSide): void {
    const { settings, api } = this.moving;
    if (api === undefined) return;
    this.next("switch-dns", {
      aws: settings.aws,
      switches: [{ zones: api.dns, from: api.balancers[from], to: api.balancers[to] }],
      steady: steadySpec(settings),
      since: this.frame.since,
    });
  }

  /** An interrupted move may have deregistered a machine that then stayed, and nothing else registers it again. */
  widenOldTargets(): void {
    const { aws } = this.frame.world;
    const balancer = aws?.loadBalancers.find(({ name }) => name === this.moving.api?.oldBalancer);
    const group = aws?.targetGroups.find(({ arn }) => balancer?.targetGroupArns.includes(arn));
    if (group !== undefined) this.widenTargets({ ...group, targetGroup: group.name });
  }

  reportToOwner({ peered }: { readonly peered: boolean }): void {
    const { settings, members, api } = this.moving;
    const controlPlane = {
      groups: groupsIn(members, "old"),
      securityGroup: settings.config.controlPlane.securityGroup,
      ...(api && { oldBalancer: api.oldBalancer, loadBalancer: api.loadBalancer }),
      names: api?.names ?? [],
    };
    new CopyRun(this.frame, settings, new Selection(settings, "old")).reportToOwner({ controlPlane, peered });
  }
}
