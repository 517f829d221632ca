/** The stages that move the control plane in copy mode. They follow `retired`. */
import type { StageDefinition, StageOutline } from "../../../stage.ts";
import { processesActive } from "../../processes.ts";
import { deletionVerifiedBy, restoresDns, switchesDns } from "../../texts.ts";
import type { CopyContext } from "../stage.ts";
import type { MoveRequirements } from "./requirements.ts";
import type { MoveRun } from "./run.ts";
import type { ApiSettings, CopiedMember, CopyMove } from "./settings.ts";

interface MoveContext extends CopyContext, CopyMove {
  readonly plane: MoveRequirements;
}

type MoveStage = StageDefinition<MoveContext, MoveRun>;

const controlPlane: MoveStage = {
  name: "control-plane",
  does: ({ config, move, api }) =>
    `Creates security group ${move.securityGroup}${api === undefined ? "" : ` and load balancer ${api.loadBalancer}`} in ${config.new.name}. The new, the old and the workers' security groups allow each other. No machine changes.`,
  gate: ({ need, controlPlaneFit }) => [
    ...controlPlaneFit,
    ...need.controlPlaneGroup(),
    need.etcdHealthy(),
    need.rulesKept({ oldWorkers: false }),
  ],
  check: ({ need, plane }) => [need.etcdHealthy(), ...plane.settled(0), plane.rulesKept()],
  back: { does: "the resources of this stage are deleted" },
};

/** @param moved  how many members move before this one */
function moveMember(member: CopiedMember, moved: number, members: readonly CopiedMember[]): MoveStage {
  const { name, stage, zone } = member.old;
  const [earlier, later] = [members.slice(0, moved), members.slice(moved + 1)];
  const othersServe = (plane: MoveRequirements) => [
    ...plane.serving(earlier, "new"),
    ...plane.serving(later, "old"),
    ...plane.namesOn(moved === 0 ? "old" : "new"),
    ...plane.vacated(earlier),
    plane.volumesListed(),
  ];
  return {
    name: stage,
    does: ({ config }) =>
      `Moves control plane member ${name}: terminates its machine in ${config.old.name}, and copies Auto Scaling group ${member.old.group} to ${config.new.name}, in ${zone}. The member keeps its volumes, and so its identity in etcd.`,
    gate: ({ plane }) => [
      plane.rulesKept(),
      ...plane.releasable(member.old, "old"),
      processesActive(member.old.groups, `member ${name}`, ["Terminate"]),
      ...othersServe(plane),
      ...(later.length === 0 ? plane.oldBalancerIdle() : []),
    ],
    forecast: ({ forecast }, world) => forecast.memberDrain(world, member.old),
    before: (run) => {
      run.holdGroups([member], "shrink");
      run.releaseMember(member.old, "old");
    },
    after: (run) => run.waitForMember(member.new, "new"),
    check: ({ need, plane }) => [
      need.etcdHealthy(),
      ...plane.settled(moved + 1),
      ...plane.vacated([...earlier, member]),
    ],
    sideEffects: ({ api, config }) => [
      `only ${members.length - 1} of ${members.length} members of each etcd cluster vote during the move; if another one fails, etcd accepts no writes until one of them is back`,
      "the copy is created after the old machine is terminated, and needs iam:PassRole on the control plane's role. No gate checks that permission",
      "pods that are not tied to the machine are evicted, within their PodDisruptionBudgets",
      `the owner's group ${member.old.group} has size 0 and launches nothing until 'control-plane-retire'`,
      `a cloud controller that becomes the leader on the new machine creates load balancers in ${config.new.name}, and can no longer maintain those in ${config.old.name}`,
      ...(api === undefined
        ? [
            "clients may try the old machine's address until the API's records have changed and their TTL has passed",
          ]
        : []),
    ],
    back: {
      does: `the member moves back, whatever state it is in: its machine is terminated, ${member.old.group} launches a new one with the same volumes, and the copy is deleted`,
      gate: ({ plane }) => [
        // The first member's peers are all in the old VPC, so it can go back without these rules.
        ...(moved === 0 ? [] : [plane.rulesKept()]),
        ...plane.releasable(member.new, "new", { mayBeDown: true }),
        ...othersServe(plane),
      ],
      before: (run) => run.releaseMember(member.new, "new", { mayBeDown: true }),
      after: (run) => {
        run.holdGroups([member], "none", { mayLaunch: true });
        run.waitForMember(member.old, "old");
        run.widenOldTargets();
      },
    },
  };
}

const API_NAME = "api-name";

const apiName = ({ names, balancers }: ApiSettings): MoveStage => ({
  name: API_NAME,
  does: switchesDns(names, `load balancer ${balancers.new}`),
  gate: ({ need, plane }) => [
    need.etcdHealthy(),
    ...plane.settled(1),
    ...plane.namesSwitchable(),
    ...plane.namesOn("old", "new"),
  ],
  after: (run) => {
    run.switchDns("old", "new");
  },
  check: ({ need, plane }) => [need.etcdHealthy(), ...plane.settled(1), ...plane.namesOn("new")],
  sideEffects: [
    `until the second member has moved, only one API server answers requests to ${names.join(", ")}`,
    `open connections stay on ${balancers.old} until their API server stops`,
    `API servers and their audit logs see the address of ${balancers.new} instead of the client's`,
  ],
  back: {
    does: restoresDns(balancers.old),
    gate: ({ plane, members }) => plane.serving(members.slice(1), "old"),
    after: (run) => {
      run.switchDns("new", "old");
    },
  },
});

const allMoved = ({ need, plane, members }: MoveContext) => [
  need.etcdHealthy(),
  ...plane.settled(members.length),
  ...plane.namesOn("new"),
  ...plane.vacated(members),
];

const controlPlaneRetire: MoveStage = {
  name: "control-plane-retire",
  // It deletes the program's own rules in the owner's security group.
  deletes: true,
  does: "Puts back the processes and tags of the control plane's old Auto Scaling groups, and the rules of its old security group. Nothing of the owner's is deleted.",
  gate: (context) => [context.plane.groupsGivenUp(), ...allMoved(context)],
  after: (run, { members }) => {
    run.holdGroups(members, "none");
  },
  check: (context) => [context.plane.groupsReleased(), ...allMoved(context)],
  back: { impossible: "the old groups are the owner's again, so continue with 'control-plane-moved'" },
};

const controlPlaneMoved: MoveStage = {
  name: "control-plane-moved",
  mayBeLast: true,
  does: "Writes OWNER.md again, now with the control plane.",
  gate: ({ plane }) => [plane.groupsReleased()],
  after: (run) => {
    run.reportToOwner({ peered: true });
  },
  check: allMoved,
  back: { impossible: "nothing was changed in this stage" },
};

const finalNetwork: MoveStage = {
  name: "final-network",
  deletes: true,
  does: ({ config }) => `Deletes the peering with ${config.old.name}, and its routes in both VPCs.`,
  gate: (context) => [context.plane.peeringUnused(), ...allMoved(context)],
  check: ({ need }) => need.serving("new"),
  sideEffects: ({ config }) => [
    `nothing in ${config.old.name} can reach the cluster's private addresses, or be reached from them`,
    deletionVerifiedBy("finished"),
  ],
  back: { does: "the peering and its routes are created again" },
};

const finished: MoveStage = {
  name: "finished",
  mayBeLast: true,
  does: "Verifies that the cluster works without the peering, and writes OWNER.md again.",
  gate: ({ plane }) => [plane.peeringGone()],
  after: (run) => {
    run.reportToOwner({ peered: false });
  },
  check: (context) => [
    ...allMoved(context),
    context.need.nodesReady("migration"),
    ...context.need.serving("new"),
  ],
  back: { does: "nothing was changed" },
};

/** The API's names need one member behind the new load balancer, and they move before the other members do. */
export function moveStages({ members, api, move }: CopyMove): readonly MoveStage[] {
  const moves = members.map(moveMember);
  return [
    controlPlane,
    ...moves.slice(0, 1),
    ...(api === undefined ? [] : [apiName(api)]),
    ...moves.slice(1),
    controlPlaneRetire,
    controlPlaneMoved,
    ...(move.removePeering ? [finalNetwork, finished] : []),
  ];
}

export const MOVE_OUTLINE: readonly StageOutline[] = [
  controlPlane,
  { name: API_NAME },
  controlPlaneRetire,
  controlPlaneMoved,
  finalNetwork,
  finished,
];
