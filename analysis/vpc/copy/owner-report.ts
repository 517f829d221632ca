/** The text of OWNER.md. Times come from the journal and the evidence, and the current state comes from AWS. */
import { z } from "zod";
import type { AwsFacts } from "../../aws.ts";
import { shellWord } from "../../support/shell.ts";
import { vpcsNamed } from "../select.ts";
import { COPY_OF_TAG } from "./blueprint.ts";
import { HELD_PROCESSES, HOLD_TAG, parseHold, sizeText, type Hold, type HoldEntry } from "./hold.ts";
import { OWNERS } from "./names.ts";
import { OWNER_TOOLS } from "./owner-tools.ts";

const Names = z.array(z.string());
const Switched = z.strictObject({ oldBalancer: z.string(), loadBalancer: z.string(), names: Names });

export const Handover = z.strictObject({
  owner: z.enum(OWNERS),
  vpc: z.string(),
  newVpc: z.string(),
  groups: Names,
  securityGroups: Names,
  routeTables: Names,
  ingresses: z.array(Switched.extend({ namespace: z.string(), service: z.string(), twin: z.string() })),
  /** Set once the control plane has moved. */
  controlPlane: Switched.partial({ oldBalancer: true, loadBalancer: true })
    .extend({ groups: Names, securityGroup: z.string() })
    .optional(),
  peered: z.boolean(),
});
export type Handover = z.output<typeof Handover>;

/** The part of a successful command's evidence that dates its stage. */
export const StageRun = z.object({
  stack: z.string(),
  stage: z.string(),
  verdict: z.literal("done"),
  finishedAt: z.string(),
});

export interface Observed {
  readonly aws: AwsFacts;
  readonly holds: readonly HoldEntry[];
  /** Newest first. */
  readonly runs: readonly z.output<typeof StageRun>[];
}

export function ownerReportLines(handover: Handover, observed: Observed): string[] {
  const { owner, vpc, newVpc, controlPlane } = handover;
  const tool = OWNER_TOOLS[owner];
  return [
    `# For the owner of VPC ${code(vpc)}`,
    "",
    controlPlane === undefined
      ? `The workers now run in VPC ${code(newVpc)}. The control plane has not moved.`
      : `The workers and the control plane now run in VPC ${code(newVpc)}.`,
    ...copiesLines(observed),
    ...section("Changed temporarily", [
      ...allGroups(handover).flatMap((name) => holdItems(name, observed)),
      ...ruleItems(handover, observed),
    ]),
    ...section("Still changed", lastingItems(handover, observed)),
    ...section("To do, in this order", todoItems(handover, observed.aws), true),
    ...section("Do not remove", keepItems(handover)),
    ...section(`Using ${tool.name} from now on`, [
      ...tool.afterwards,
      ...(controlPlane === undefined
        ? [
            "A new Service of type LoadBalancer does not work, because the cloud controller creates its load balancer in the old VPC.",
          ]
        : []),
      ...(handover.peered
        ? [`The new nodes need their routes and rules in the old VPC: ${tool.keepRules}.`]
        : []),
    ]),
  ];
}

function copiesLines({ aws, runs: [last] }: Observed): string[] {
  const copies = aws.groups.filter(({ tags }) => COPY_OF_TAG in tags).map(({ name }) => name);
  if (copies.length === 0) return [];
  return [
    `${last === undefined ? "A Pulumi stack" : `Pulumi stack ${code(last.stack)}`} manages that VPC and the copies of your groups: ${codes(copies)}.`,
  ];
}

const section = (title: string, items: readonly string[], numbered = false): string[] =>
  items.length === 0
    ? []
    : ["", `## ${title}`, "", ...items.map((item, index) => `${numbered ? `${index + 1}.` : "-"} ${item}`)];

/** A Markdown code span that the text cannot end. */
function code(text: string): string {
  const longest = Math.max(0, ...(text.match(/`+/g) ?? []).map(({ length }) => length));
  const fence = "`".repeat(longest + 1);
  return [fence, text.replace(/[\r\n]+/g, " "), fence].join(longest === 0 ? "" : " ");
}

const codes = (texts: readonly string[]): string => texts.map(code).join(", ");

const allGroups = ({ groups, controlPlane }: Handover): string[] => [
  ...new Set([...groups, ...(controlPlane?.groups ?? [])]),
];

const time = (at: string): string => at.replace(/\.\d+Z$/, "Z");

function stageText(stage: string, { runs }: Observed): string {
  const first = runs.findLast((run) => run.stage === stage);
  return `stage ${code(stage)}${first === undefined ? "" : ` (begun ${time(first.finishedAt)})`}`;
}

/** A group has several holds if a stage was undone and applied again. */
function holdsOf(name: string, { aws, holds }: Observed): { hold: Hold; until: string | null }[] {
  const found = new Map<string, { hold: Hold; until: string | null }>();
  for (const { group, event, at, hold } of holds)
    if (group === name) found.set(hold.since, { hold, until: event === "released" ? at : null });
  const tagged = parseHold(aws.groups.find((one) => one.name === name)?.tags[HOLD_TAG] ?? "");
  if (tagged !== null) found.set(tagged.since, { hold: tagged, until: null });
  return [...found.values()];
}

function holdItems(name: string, observed: Observed): string[] {
  const group = observed.aws.groups.find((one) => one.name === name);
  const holds = holdsOf(name, observed);
  const periods = holds.map(({ hold: { since, resume }, until }) => {
    const change = resume.length === 0 ? "tagged" : `tagged, with ${resume.join(", ")} suspended,`;
    if (until === null) return `${change} from ${time(since)}`;
    const minutes = (Date.parse(until) - Date.parse(since)) / 60_000;
    return `${change} from ${time(since)} to ${time(until)} (${minutes.toFixed(1)} min)`;
  });
  const start = `Auto Scaling group ${code(name)}: ${periods.join("; ") || "the journal has no record of it"}.`;
  if (group === undefined) return [`${start} It has since been deleted.`];
  const suspended = (holds.at(-1)?.hold.resume ?? HELD_PROCESSES).filter((one) =>
    group.suspended.includes(one),
  );
  const left = [
    ...suspended.map((one) => `${one} is suspended`),
    ...(HOLD_TAG in group.tags ? [`it has the tag ${code(HOLD_TAG)}`] : []),
  ];
  if (left.length === 0) return [`${start} Restored.`];
  return [`${start} **${holds.length === 0 ? "Check it" : "Not restored"}:** ${left.join(", ")}.`];
}

/** The ids of the old VPC's security groups that allow a security group or CIDR of the new VPC. */
function groupsAllowingNew({ vpc, newVpc }: Handover, aws: AwsFacts): string[] {
  const groupsOf = (name: string) =>
    aws.securityGroups.filter(({ vpcId }) => vpcsNamed(aws, name).some(({ id }) => id === vpcId));
  const sources = new Set([...groupsOf(newVpc).map(({ id }) => id), ...cidrsOf(newVpc, aws)]);
  return groupsOf(vpc)
    .filter(
      ({ references, allows = [] }) =>
        references.some(({ groupId }) => sources.has(groupId)) ||
        allows.some(({ range }) => sources.has(range)),
    )
    .map(({ id }) => id);
}

const cidrsOf = (vpc: string, aws: AwsFacts): string[] => vpcsNamed(aws, vpc).flatMap(({ cidrs }) => cidrs);

function tablesRoutingToNew({ routeTables, newVpc }: Handover, aws: AwsFacts): string[] {
  const cidrs = cidrsOf(newVpc, aws);
  return aws.routeTables
    .filter(
      ({ id, routes }) =>
        routeTables.includes(id) && routes.some(({ destination }) => cidrs.includes(destination)),
    )
    .map(({ id }) => id);
}

/** The rules and routes that are gone again. */
function ruleItems(handover: Handover, observed: Observed): string[] {
  const { securityGroups, routeTables, controlPlane, peered } = handover;
  const still = new Set([
    ...groupsAllowingNew(handover, observed.aws),
    ...tablesRoutingToNew(handover, observed.aws),
  ]);
  const rule = (id: string, end: string) =>
    `Security group ${code(id)}: allowed the new nodes from ${stageText("shared", observed)} ${end}. Restored.`;
  const master = controlPlane?.securityGroup;
  return [
    ...securityGroups
      .filter((id) => !still.has(id) && id !== master)
      .map((id) => rule(id, `to ${stageText("retire", observed)}`)),
    ...(master === undefined || still.has(master) ? [] : [rule(master, "until the control plane had moved")]),
    ...routeTables
      .filter((id) => !still.has(id))
      .map(
        (id) =>
          `Route table ${code(id)}: routed to the new VPC from ${stageText("network", observed)}. ${peered ? "**The route is missing, although the VPCs are still peered.**" : "Restored."}`,
      ),
  ];
}

function addressOf(balancer: string, aws: AwsFacts): string {
  return aws.loadBalancers.find(({ name }) => name === balancer)?.dnsName ?? `DNS_NAME_OF_${balancer}`;
}

function lastingItems(handover: Handover, observed: Observed): string[] {
  const { aws } = observed;
  const { ingresses, controlPlane } = handover;
  const records = (
    {
      names,
      oldBalancer,
      loadBalancer,
    }: Handover["ingresses"][number] | NonNullable<Handover["controlPlane"]>,
    when: string,
  ) =>
    names.length === 0 || oldBalancer === undefined || loadBalancer === undefined
      ? []
      : [
          `DNS records of ${codes(names)}: switched from load balancer ${code(oldBalancer)} to ${code(addressOf(loadBalancer, aws))} ${when}.`,
        ];
  return [
    ...ingresses.flatMap((one) => records(one, `at ${stageText("dns", observed)}`)),
    ...(controlPlane === undefined ? [] : records(controlPlane, "with the control plane")),
    ...tablesRoutingToNew(handover, aws).map(
      (id) => `Route table ${code(id)}: has routed to the new VPC since ${stageText("network", observed)}.`,
    ),
    ...groupsAllowingNew(handover, aws).map(
      (id) => `Security group ${code(id)}: allows traffic from the new VPC.`,
    ),
    ...aws.groups
      .filter(({ name }) => allGroups(handover).includes(name))
      .map((group) => {
        const before = holdsOf(group.name, observed).at(-1)?.hold.size;
        return `Auto Scaling group ${code(group.name)}: its minimum/desired/maximum size is ${sizeText(group)}${before === undefined ? "" : ` and was ${before}`}.`;
      }),
  ];
}

/**
 * external-dns publishes the address in a Service's or Ingress's status unless the `target` annotation overrides it, and node
 * addresses for a NodePort Service (external-dns docs, "Annotations"). So the address must change before the type does.
 */
function ingressItems(
  { namespace, service, oldBalancer, loadBalancer }: Handover["ingresses"][number],
  aws: AwsFacts,
): string[] {
  const address = addressOf(loadBalancer, aws);
  const name = code(`${namespace}/${service}`);
  const annotate = `kubectl -n ${shellWord(namespace)} annotate service ${shellWord(service)} --overwrite ${shellWord(`external-dns.alpha.kubernetes.io/target=${address}`)}`;
  return [
    `Publish the new address of ${name}. If external-dns reads the Service, run ${code(annotate)} and add the annotation to its manifest (from external-dns 0.22, omit \`.alpha\`). If it reads Ingresses, make the ingress controller write the address into their status: for ingress-nginx, replace \`--publish-service\` with ${code(`--publish-status-address=${address}`)}.`,
    ...(aws.loadBalancers.some((one) => one.name === oldBalancer)
      ? [
          `Remove load balancer ${code(oldBalancer)}. If Service ${name} has type LoadBalancer, set \`type: ClusterIP\` in its manifest or Helm values and remove its NodePorts, \`externalTrafficPolicy\` and \`loadBalancer*\` fields. Keep its annotations until its controller has deleted the load balancer. Otherwise delete the load balancer and its target groups with the tool that created them.`,
        ]
      : []),
  ];
}

function todoItems(handover: Handover, aws: AwsFacts): string[] {
  const { ingresses, controlPlane, peered, vpc, owner } = handover;
  return [
    ...ingresses.flatMap((one) => ingressItems(one, aws)),
    ...(ingresses.length === 0
      ? []
      : [
          "If you stopped external-dns, run it with `--dry-run` first. Start it only if it would neither revert nor delete the switched records.",
        ]),
    `Old groups ${codes(allGroups(handover))}: ${OWNER_TOOLS[owner].remove}`,
    ...(controlPlane?.oldBalancer === undefined
      ? []
      : [
          `The old API load balancer ${code(controlPlane.oldBalancer)} is no longer used. **If its owner points ${codes(controlPlane.names)} back to it, the API becomes unreachable.** To prevent that, ${OWNER_TOOLS[owner].keepApiName}.`,
        ]),
    ...(peered
      ? []
      : [
          `The cluster no longer uses VPC ${code(vpc)}. Delete it only if nothing else does, and if ${OWNER_TOOLS[owner].name} will not run again with it in its configuration.`,
        ]),
  ];
}

function keepItems({ ingresses, controlPlane, peered, vpc }: Handover): string[] {
  return [
    "The old groups' instance profiles, IAM roles, images, key pairs and KMS keys, because the copies launch with them.",
    "Everything that their user data needs, such as a state store, parameters, secrets and join tokens.",
    ...ingresses.map(
      ({ namespace, twin, loadBalancer }) =>
        `Service ${code(`${namespace}/${twin}`)} and the pod labels that it selects, because it serves load balancer ${code(loadBalancer)}.`,
    ),
    controlPlane === undefined
      ? `VPC ${code(vpc)} with the control plane, its load balancer and its security group.`
      : "The etcd volumes, which the new control plane uses.",
    ...(peered ? ["The peering connection and its routes, which this stack manages."] : []),
  ];
}
